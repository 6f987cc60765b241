// The record of one job. The numbers are those of the rules under "Jobs" in docs/internals/protocol.md.
//
// The election is taken as given: one member at a time has its lease. Members choose freely which lease they write.
// Where a rule says `weak("...")`, a run can weaken it, and an invariant must then fail.
module jobs {
  type Process = int
  /// `LeaderWaits` has a `duration` that never ends.
  type Lease = NoLease | Duration(int) | LeaderWaits(int)
  type Text = { isRunning: bool, runId: int, runner: Process, token: int, lease: Lease, renewals: int }
  type Swap = { writer: Process, base: Text, text: Text, sentAt: int }

  /// A run is `Stopped` once its work has ended or was aborted.
  type Phase = Idle | Claiming | Working | Stopped

  type Member = {
    id: Process, seen: Text, seenAt: int, phase: Phase,
    // Its last write, the store's answer if that is on its way, and its claims under which no work will begin.
    write: Swap, answers: List[Text], unused: Set[Swap],
    // What its run counts on: the term of a lead, and a lease in the record.
    term: int, needsWinner: bool, leaseEnd: int, leaseLength: int,
  }

  /// A write in `inFlight` may be stored at any later time. Only the invariants read the last two fields.
  type World = {
    members: Process -> Member, store: Text, inFlight: Set[Swap], runs: int,
    lead: { holder: Process, term: int, until: int }, lastBegun: Text, tokenFell: bool,
  }

  var weakened: str
  var now: int
  var world: World

  def weak(name: str): bool = weakened == name

  pure val PROCESSES = 1.to(3)
  pure val TIMEOUT = 2
  pure val LEASES = Set(NoLease, Duration(1), Duration(3), LeaderWaits(1), LeaderWaits(3))
  pure val EMPTY: Text = { isRunning: false, runId: 0, runner: 0, token: 0, lease: NoLease, renewals: 0 }

  pure def update(w: World, m: Member): World = { ...w, members: w.members.set(m.id, m) }
  pure def lengthOf(lease: Lease): int =
    match lease { | NoLease => 0 | Duration(time) => time | LeaderWaits(time) => time }
  pure def isForWinner(lease: Lease): bool = match lease { | Duration(_) => false | _ => true }

  /// The term of the member's lead, or 0 if it has none.
  pure def termOf(w: World, p: Process, time: int): int =
    if (w.lead.holder == p and time < w.lead.until) w.lead.term else 0

  // ---- The rules

  /// Rules 2 and 3.
  def mayReplace(w: World, m: Member): bool = {
    val isWinner = w.termOf(m.id, now) > 0
    val stood = now - m.seenAt + (if (weak("3 a shorter wait")) 1 else 0)
    not(m.seen.isRunning) or match m.seen.lease {
      | NoLease => isWinner or (weak("2 a lead that has ended is enough") and m.term > 0)
      | Duration(time) => stood >= time
      | LeaderWaits(time) => stood >= time and (isWinner or weak("3 leaderWaits serves any member"))
    }
  }

  /// Rules 4 and 5.
  pure def isCovered(w: World, m: Member, time: int): bool =
    time < m.leaseEnd or (m.needsWinner and m.term > 0 and m.term == w.termOf(m.id, time))

  /// Rule 6.
  def review(w: World, m: Member, time: int): Member =
    if (m.phase != Working) m
    else if (time < m.leaseEnd or weak("6 any later lead counts")) { ...m, term: w.termOf(m.id, time) }
    else if (w.isCovered(m, time)) m
    else { ...m, phase: Stopped }

  /// Rule 3: the time counts from when the member first saw the text.
  def see(m: Member, text: Text): Member = if (text == m.seen) m else { ...m, seen: text, seenAt: now }

  pure def post(w: World, m: Member, write: Swap): World =
    { ...w.update({ ...m, write: write, answers: [] }), inFlight: w.inFlight.union(Set(write)) }

  def send(w: World, m: Member, text: Text): World = w.post(m, { writer: m.id, base: m.seen, text: text, sentAt: now })

  /// Rule 7. `wanted` stands for the lead's token or the wall clock, and may be too low.
  def tokenAfter(last: Text, runner: Process, wanted: int): int = {
    val mayShare = runner == last.runner or weak("7 two runners share a token")
    if (wanted > last.token or (wanted == last.token and mayShare)) wanted else last.token + 1
  }

  /// Rule 1.
  def claim(w: World, m: Member, lease: Lease, wanted: int): World =
    if (m.phase == Working or not(w.mayReplace(m))) w
    else { ...w, runs: w.runs + 1 }.send(
      { ...m, phase: Claiming, term: w.termOf(m.id, now),
        needsWinner: false, leaseEnd: 0, leaseLength: 0 },
      { isRunning: true, runId: w.runs + 1, runner: m.id, token: tokenAfter(m.seen, m.id, wanted),
        lease: lease, renewals: 0 })

  pure def seesOwnRun(m: Member): bool = m.seen.isRunning and m.seen.runId == m.write.text.runId

  /// Rules 3, 4 and 5. The runner gives up what a write takes away when it sends it.
  def renew(w: World, m: Member, lease: Lease): World = {
    val isShorter = lease != NoLease and lease.lengthOf() < m.leaseLength and not(weak("4 a renewal may be shorter"))
    val renewals = m.write.text.renewals + (if (weak("3 a text comes back")) 0 else 1)
    val keepsLead = lease.isForWinner() or weak("5 the lead counts until the answer")
    val keepsLease = lease != NoLease or weak("5 the lease counts until the answer")
    val leaseEnd =
      if (not(keepsLease)) 0
      else if (lease != NoLease and weak("4 a lease counts before the answer")) now + lease.lengthOf()
      else m.leaseEnd
    val after = { ...m, needsWinner: m.needsWinner and keepsLead, leaseEnd: leaseEnd,
      leaseLength: if (keepsLease) m.leaseLength else 0 }
    if (m.phase != Working or not(m.seesOwnRun()) or isShorter) w
    else w.send(after, { ...m.seen, lease: lease, renewals: renewals })
  }

  /// Rules 4 and 8: a write that has met an earlier one of its run is sent again. Its lease counts from the first time.
  def retry(w: World, m: Member): World =
    if (m.write.base.runId == m.write.text.runId and m.seesOwnRun() and m.seen != m.write.text)
      w.post(m, { ...m.write, base: m.seen })
    else w

  /// Rule 1: a member may give up a claim at any time before the work begins.
  pure def abandon(w: World, m: Member): World =
    if (m.phase == Claiming) w.update({ ...m, phase: Idle, unused: m.unused.union(Set(m.write)) }) else w

  /// Rule 1: a member that sees any such claim restores the former record.
  def withdraw(w: World, m: Member): World =
    m.unused.filter(c => c.text == m.seen).fold(w, (_, c) => w.send({ ...m, phase: Idle }, c.base))

  /// Rule 8.
  def finish(w: World, m: Member): World =
    if (Set(Working, Stopped).contains(m.phase) and (m.seesOwnRun() or weak("8 an outcome replaces any text")))
      w.send({ ...m, phase: Stopped }, { ...m.seen, isRunning: false, lease: NoLease })
    else w

  /// Rule 1: the store compares and swaps, and answers with what it then holds.
  def arrive(w: World, write: Swap): World = {
    val stored = if (w.store == write.base or weak("1 a write does not compare")) write.text else w.store
    val m = w.members.get(write.writer)
    val answered = if (m.write == write) { ...m, answers: [stored] } else m
    if (not(w.inFlight.contains(write))) w
    else { ...w.update(answered), store: stored, inFlight: w.inFlight.exclude(Set(write)) }
  }

  /// Rules 1, 4 and 5. The runner counts on what a write adds only after the answer.
  def takeAnswer(w: World, p: Process): World = {
    val before = w.members.get(p)
    if (before.answers == []) w else {
      val m = { ...before.see(before.answers[0]), answers: [] }
      val text = m.write.text
      val countsFrom = if (weak("4 a lease counts from the answer")) now else m.write.sentAt
      val held = { ...m, needsWinner: text.lease.isForWinner(), leaseLength: text.lease.lengthOf(),
        leaseEnd: countsFrom + text.lease.lengthOf() }
      if (m.seen != text) w.update(m)
      else if (m.phase == Working) w.update(held)
      else if (m.phase != Claiming) w.update(m)
      else if (not(w.isCovered(held, now))) w.abandon(m)
      else {
        val least = w.lastBegun.token + (if (w.lastBegun.runner == p) 0 else 1)
        { ...w.update({ ...held, phase: Working }), lastBegun: text, tokenFell: w.tokenFell or text.token < least }
      }
    }
  }

  // ---- Runs

  /// A member wins a vacant election, or renews its lead.
  def elect(w: World, p: Process): World =
    if (w.termOf(p, now) > 0) { ...w, lead: { ...w.lead, until: now + TIMEOUT } }
    else if (now < w.lead.until) w
    else { ...w, lead: { holder: p, term: w.lead.term + 1, until: now + TIMEOUT } }

  action become(w: World, time: int): bool = all {
    world' = { ...w, members: PROCESSES.mapBy(p => w.review(w.members.get(p), time)) },
    now' = time, weakened' = weakened,
  }

  action initWith(name: str): bool = all {
    weakened' = name,
    now' = 0,
    world' = {
      members: PROCESSES.mapBy(p => {
        id: p, seen: EMPTY, seenAt: 0, phase: Idle, write: { writer: p, base: EMPTY, text: EMPTY, sentAt: 0 },
        answers: [], unused: Set(), term: 0, needsWinner: false, leaseEnd: 0, leaseLength: 0,
      }),
      store: EMPTY, inFlight: Set(), runs: 0, lead: { holder: 0, term: 0, until: 0 },
      lastBegun: EMPTY, tokenFell: false,
    },
  }

  action init = initWith("")

  /// A write is answered at once, or only stored, or neither.
  def carry(w: World, p: Process, luck: int): World = {
    val stored = w.arrive(w.members.get(p).write)
    if (luck == 1) w else if (luck == 2) stored else stored.takeAnswer(p)
  }

  /// The members without a run read the record.
  def poll(w: World): World =
    { ...w, members: PROCESSES.mapBy(p =>
      if (w.members.get(p).phase == Working) w.members.get(p) else w.members.get(p).see(w.store)) }

  /// Most steps concern a run in progress and its rivals, because little else can go wrong.
  action step = {
    nondet kind = 1.to(16).oneOf()
    nondet p = PROCESSES.oneOf()
    nondet lease = LEASES.oneOf()
    nondet luck = 1.to(4).oneOf()
    nondet ahead = (-1).to(1).oneOf()
    nondet late = world.inFlight.union(Set(world.members.get(p).write)).oneOf()
    val m = world.members.get(p)
    val runner = PROCESSES.fold(m, (found, q) =>
      if (world.members.get(q).phase == Working) world.members.get(q) else found)
    val claimed = world.claim(m, lease, m.seen.token + ahead)
    if (kind <= 2) become(world, now + 1)
    else become(
      if (kind == 3) world.elect(runner.id)
      else if (kind == 4) { ...world, lead: { ...world.lead, until: now } }.elect(p)
      else if (kind <= 7) claimed.carry(p, 3).poll()
      else if (kind == 8) claimed.carry(p, luck)
      else if (kind <= 11 and runner.phase == Working) world.renew(runner, lease).carry(runner.id, luck).poll()
      else if (kind <= 11) world.elect(p).claim(m, lease, m.seen.token + ahead).carry(p, 3).poll()
      else if (kind == 12) world.update(m.see(world.store)).takeAnswer(p)
      else if (kind == 13) world.finish(m).carry(p, luck)
      else if (kind == 14) (if (m.phase == Claiming) world.abandon(m) else world.withdraw(m)).carry(p, luck)
      else if (kind == 15) world.retry(runner.see(world.store)).carry(runner.id, luck)
      else world.arrive(late),
      now)
  }

  // ---- Invariants

  def works(p: Process): bool = world.members.get(p).phase == Working and world.isCovered(world.members.get(p), now)

  val atMostOneRun = PROCESSES.filter(works).size() <= 1

  /// The reason for it: the record shows the run of whoever works.
  val runsAreRecorded = PROCESSES.filter(works).forall(p => world.store.isRunning and world.store.runner == p)

  val tokensGrow = not(world.tokenFell)

  val safety = atMostOneRun and runsAreRecorded and tokensGrow
}
