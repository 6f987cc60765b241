// Runs of the model in witness.qnt. Single events at random would hardly ever elect a leader, so a step is a whole
// exchange, such as a round of claims, with some of its messages lost or late.
module witness_runs {
  import witness.* from "./witness"
  import witness_scripts.* from "./witness_scripts"

  /// The faults and writes of this run. A run with a few kinds gets further with them than one with all.
  var kinds: List[str]
  /// What is left of the script that this run follows.
  var script: List[Move]

  pure val USUAL = ["wait", "wait", "wait", "campaign", "renew", "renew", "read", "hear"]
  pure val THEMES = Set(
    ["append", "append", "drop", "drop", "drop", "gossip"],
    ["notice", "notice", "replace", "replace", "replace", "wait"],
    ["erase", "blank", "replace", "replace", "wait", "wait"],
    ["leave", "crash", "prove", "prove", "start", "replace", "replace"],
    ["crash", "vanish", "start", "restart", "replace"],
    ["late claim", "late answer", "late read", "deliver", "deliver"],
    ["hand over", "campaign"],
  )

  action initWith(name: str): bool = {
    nondet first = THEMES.oneOf()
    nondet second = THEMES.oneOf()
    all { begin(name), kinds' = USUAL.concat(first).concat(second), script' = [] }
  }

  action init = initWith("")

  def exchange(kind: str, p: Process, others: Set[Process], change: Change): List[Event] = {
    val m = world.member(p)
    val leader = leaders.fold(p, (_, q) => q)
    val lapsed = m.base.sets.select(s => m.hasLapsed(s)).foldl(Set(), (found, s) => found.union(Set(s.number)))
    val waiting = PROCESSES.filter(q => world.isEnabled(Stood(q)))
    val newcomer = world.those(Set(Unborn)).fold(PROCESSES.size(), min)
    val givesUp = if (m.candidacy.isElected) [] else [Resign(p)]
    if (world.lineages == 0) founds(change)
    else if (kind == "campaign") givesUp.concat(campaigns(p, others))
    else if (kind == "renew" and leaders == Set()) givesUp.concat(reads(p)).concat(campaigns(p, PROCESSES))
    else if (kind == "renew") campaigns(leader, others)
    else if (kind == "hand over")
      [Resign(leader)].concat(others.each(v => [Release((v, leader))])).concat(campaigns(p, PROCESSES))
    else if (kind == "read") reads(p).concat(reads(leader)).concat(others.intersect(waiting).each(writesStood))
    else if (kind == "hear") others.each(q => [Hear((p, q))])
    else if (kind == "gossip") others.each(q => [Hear((q, p)), Hear((p, q))])
    else if (kind == "late claim") claims(p, Set())
    else if (kind == "late answer") givesUp.concat(claims(p, others))
    else if (kind == "late read") [Read(p)]
    else if (kind == "deliver") (if (change.timeout == TIMEOUT) [Take(p)] else [Reread(p), Take(p)])
      .concat(others.each(v => [Vote((v, p))])).concat(counts(p, PROCESSES))
    else if (kind == "append") writes(p, { ...change, drop: lapsed })
    else if (kind == "notice") writes(p, { ...KEEP, notice: change.notice or not(m.base.notice) })
    // These two try even if the sets have not lapsed, so that the replay sees the kernel refuse.
    else if (kind == "drop") others.each(q => if (world.member(q).base.sets.length() < 2) [] else
      writes(q, { ...KEEP, drop: Set(world.member(q).base.sets[0].number) }))
    else if (kind == "replace") others.each(q =>
      writes(q, { ...change, drop: world.member(q).base.numbers(), notice: false, renews: change.notice }))
    else if (kind == "erase") if (world.store.hasSets()) [Erase].concat(blanks(p)) else others.each(reads)
    else if (kind == "blank") if (world.store.hasSets() and change.notice) blanks(p) else others.each(reads)
    else if (kind == "leave") [Leave(p)].concat(others.each(q => [Hear((q, p))]))
    else if (kind == "crash") if (world.those(Set(Running)).size() > 2) [Crash(p)] else []
    else if (kind == "vanish") others.each(q => [Vanish(q)])
    else if (kind == "prove")
      world.those(Set(Crashed, Gone)).fold([], (found, q) => found.concat(others.each(r => [Prove((r, q))])))
    else if (kind == "start") [Start(newcomer)].concat(reads(newcomer))
    // What is left is "restart".
    else if (world.member(newcomer).life != Unborn) []
    else others.each(q => [Crash(q), Vanish(q)]).append(Start(newcomer)).concat(reads(newcomer))
  }

  action step = {
    val running = if (world.lineages == 0) 1.to(3) else world.those(Set(Running))
    nondet place = kinds.indices().oneOf()
    nondet p = running.oneOf()
    nondet lost = running.powerset().oneOf()
    nondet missed = running.powerset().oneOf()
    nondet voter = running.oneOf()
    nondet voters = running.powerset().oneOf()
    nondet timeout = Set(TIMEOUT - 1, TIMEOUT).oneOf()
    nondet outage = Set(OUTAGE - 2, OUTAGE).oneOf()
    nondet die = 1.to(4).oneOf()
    val chosen = if (world.lineages == 0) 1.to(min(die, 3)) else voters.union(Set(voter))
    val change = { ...KEEP, voters: chosen, timeout: timeout, outage: outage, notice: die == 1 }
    all {
      kinds' = kinds, script' = script,
      if (kinds[place] == "wait") wait(1)
      else happen(exchange(kinds[place], p, running.exclude(lost.intersect(missed)), change)),
    }
  }

  action initScript(name: str, isWeakened: bool): bool =
    all { begin(if (isWeakened) name else ""), kinds' = [], script' = SCRIPTS.get(name) }

  action followScript = all {
    script != [],
    kinds' = kinds, script' = script.tail(),
    match script.head() { | Do(wanted) => happen(wanted) | Wait(time) => wait(time) },
  }
}
