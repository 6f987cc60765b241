// The runs of jobs.qnt that the code can follow, one event in each step.
//
// There, a member may do anything that the rules allow. Here it has one call to the store open at a time, and chooses
// its lease as run_lease.ts does.
module jobs_runs {
  import jobs.* from "./jobs"

  /// What the choice of a lease depends on: whether the lead runs low, and the time that a slow store calls for.
  type Need = { isLow: bool, time: int }

  /// With `Store`, the member's last write arrives. `Fail` ends a call without an answer, and its write may still arrive.
  type Event =
    | Tick | Elect | Depose | Read | Claim({ need: Need, token: int }) | Renew(Need) | Finish
    | Store | Arrive(Swap) | Answer | Fail

  /// A member that `BacksOff` renews nothing until the next tick.
  type Call = NoCall | BacksOff | Claims | Amends | Withdraws

  var steps: int
  var event: Event
  var actor: Process
  var calls: Process -> Call
  /// The members that may replace the text that they have seen, before the event.
  var entitled: Set[Process]

  def hasLead(m: Member): bool = m.term > 0 and m.term == world.termOf(m.id, now)

  def leaseFor(m: Member, need: Need): Lease = {
    val time = if (need.time < m.leaseLength) m.leaseLength else need.time
    if (not(m.hasLead())) Duration(time) else if (m.needsWinner and not(need.isLow)) NoLease else LeaderWaits(time)
  }

  /// Rule 1: enough is the lead, or half of the lease in the record.
  def hasEnough(m: Member): bool =
    (m.write.text.lease.isForWinner() and m.hasLead()) or 2 * (now - m.write.sentAt) < m.write.text.lease.lengthOf()

  def answered(m: Member): World = {
    val w = (if (m.hasEnough()) world else world.abandon(m)).takeAnswer(m.id)
    match calls.get(m.id) {
      | Amends => w.retry(w.members.get(m.id))
      | Withdraws => w.withdraw(w.members.get(m.id))
      | _ => w
    }
  }

  def after(m: Member, e: Event): World = match e {
    | Tick => world
    | Elect => world.elect(m.id)
    | Depose => { ...world, lead: { ...world.lead, until: now } }.elect(m.id)
    | Read => world.update(m.see(world.store)).withdraw(m.see(world.store))
    | Claim(c) =>
      world.claim(m, { ...m, term: world.termOf(m.id, now), needsWinner: true, leaseLength: 0 }.leaseFor(c.need), c.token)
    | Renew(need) => world.renew(m, m.leaseFor(need))
    | Finish => { val w = world.finish(m)  w.update({ ...w.members.get(m.id), phase: Idle }) }
    | Store => world.arrive(m.write)
    | Arrive(write) => world.arrive(write)
    | Answer => m.answered()
    | Fail => world.abandon(m)
  }

  def callAfter(m: Member, e: Event, w: World): Call = {
    val sends = w.members.get(m.id).write != m.write
    match e {
      | Claim(_) => Claims
      | Renew(_) => Amends
      | Finish => if (sends) Amends else NoCall
      | Read => if (m.unused.exists(c => c.text == world.store)) Withdraws else NoCall
      | Answer => if (sends) calls.get(m.id) else NoCall
      | Fail => BacksOff
      | _ => calls.get(m.id)
    }
  }

  /// What the member does next, or what becomes of its call.
  def moveOf(m: Member, luck: int, need: Need, token: int): Event =
    if (not(Set(NoCall, BacksOff).contains(calls.get(m.id))))
      if (luck == 1) Fail else if (m.answers == []) Store else Answer
    else if (m.phase == Stopped or (m.phase == Working and luck == 1)) Finish
    else if (m.phase == Working) if (calls.get(m.id) == BacksOff) Tick else Renew(need)
    else if (world.mayReplace(m) and (m.seen == world.store or luck == 1)) Claim({ need: need, token: token })
    else Read

  action initEvents = all {
    init, steps' = 0, event' = Tick, actor' = 1, calls' = PROCESSES.mapBy(_ => NoCall), entitled' = PROCESSES,
  }

  action perform(m: Member, e: Event): bool = {
    val w = m.after(e)
    all {
      become(w, if (e == Tick) now + 1 else now),
      steps' = steps + 1, event' = e, actor' = m.id,
      calls' =
        if (e == Tick) PROCESSES.mapBy(p => if (calls.get(p) == BacksOff) NoCall else calls.get(p))
        else calls.set(m.id, m.callAfter(e, w)),
      entitled' = PROCESSES.filter(p => world.mayReplace(world.members.get(p))),
    }
  }

  /// Most events concern the runner in the record.
  action nextEvent = {
    nondet kind = 1.to(20).oneOf()
    nondet anyone = PROCESSES.oneOf()
    nondet luck = 1.to(8).oneOf()
    nondet isLow = Bool.oneOf()
    nondet time = Set(1, 3).oneOf()
    nondet ahead = (-1).to(1).oneOf()
    nondet late = world.inFlight.union(Set(world.members.get(anyone).write)).oneOf()
    val m = world.members.get(if (kind > 9 and world.store.isRunning) world.store.runner else anyone)
    val e =
      if (kind <= 2) Tick
      else if (kind == 3 and world.inFlight.contains(late)) Arrive(late)
      else if (kind == 9 or kind == 10) Depose
      else if (kind == 11) Elect
      else m.moveOf(luck, { isLow: isLow, time: time }, if (m.seen.token < 2) 2 else m.seen.token + ahead)
    perform(m, e)
  }

  // ---- A script that meets each rule where it matters. Random runs rarely reach some of these states.

  pure val HEALTHY = { isLow: false, time: 3 }
  pure val LOW = { isLow: true, time: 3 }
  pure val BRIEF = { isLow: true, time: 1 }

  pure def claiming(need: Need): Event = Claim({ need: need, token: 5 })
  pure def by(p: Process, events: List[Event]): List[(Process, Event)] = events.foldl([], (l, e) => l.append((p, e)))

  pure val SCRIPT = [
    // Rules 1, 2, 7 and 8: a claim is refused, the next winner takes over, and the former runner's outcome comes late.
    by(1, [Elect, claiming(HEALTHY), Store, Answer]),
    by(2, [claiming(HEALTHY), Store, Answer, Depose, claiming(HEALTHY), Store, Answer]),
    by(1, [Finish, Store, Answer]),
    by(2, [Finish, Store, Answer]),
    // Rule 1: a claim is answered too late. It is taken back only after another claim.
    by(1, [Read, claiming(BRIEF), Store, Tick, Answer, Tick, claiming(BRIEF), Fail, Read, Store, Answer]),
    // Rules 3 and 4: a renewal is answered late, and the winner waits for its lease.
    by(1, [claiming(LOW), Store, Answer, Tick, Renew(BRIEF), Tick, Store, Answer]),
    by(2, [Read, Elect, Tick, Tick, Tick]),
    by(1, [Finish, Store, Answer]),
    // Rule 5: the lead comes back while a lease for any member is on its way.
    by(1, [Elect, claiming(LOW), Store, Answer, Tick, Tick, Renew(LOW), Elect, Store, Answer, Finish, Store, Answer]),
    // Rules 3, 5 and 6: the lease is given back without an answer, a shorter one ends, and a new lead comes too late.
    by(1, [claiming(LOW), Store, Answer]),
    by(2, [Read]),
    by(1, [Renew(HEALTHY), Store, Fail, Tick, Renew(BRIEF), Store, Answer, Store, Answer]),
    by(1, [Elect, Tick, Elect, Tick, Depose, Finish, Store, Answer]),
  ].foldl([], (events, part) => events.concat(part))

  action followScript = all { steps < SCRIPT.length(), perform(world.members.get(SCRIPT[steps]._1), SCRIPT[steps]._2) }
}
