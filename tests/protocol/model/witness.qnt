// One election among members with a witness. The numbers are those of the rules in docs/internals/protocol.md.
//
// The model has no policy: any enabled event may happen at any time. Where a rule says `weak("...")`, a run can weaken
// it, and an invariant must then fail.
module witness {
  type Process = int
  type VoterSet = { number: int, voters: Set[Process], timeout: int, outage: int }
  /// `stood` is for how long the notice had stood at least, or 0. Only it may change under the same version.
  type Record = {
    lineage: int, version: int, sets: List[VoterSet], notice: bool, stood: int, ended: Set[Process], floor: int,
  }

  /// What every message says about its sender.
  type Status = { lineage: int, version: int, age: int, highestTerm: int }
  type Claim = { term: int, inOffice: bool, sentAt: int, status: Status }
  type Answer = { term: int, isGranted: bool, sentAt: int, status: Status }
  /// The witness's answer, with what the member noted when it asked.
  type Reply = { stored: Record, sentAt: int, adoptions: int }

  /// `votes` has the send time of the last claim that each voter granted. `under` is the lineage and the number of the
  /// set that was current when the deadline was counted.
  type Candidacy = {
    term: int, startedAt: int, votes: Process -> int, isElected: bool, deadline: int, under: (int, int),
  }
  type Ballot = { holder: Process, term: int, until: int }

  /// The lease of a process that has `Crashed` may still be in use, as by the command of `exec`.
  type Life = Unborn | Running | Crashed | Gone

  type Member = {
    id: Process, life: Life, highestTerm: int,
    // As a voter and as a candidate.
    vote: Ballot, promised: int, released: (Process, int), candidacy: Candidacy, lastTerm: int,
    // What it knows of the record. `base` is what its next write replaces, and it first saw that at `baseAt`.
    // It counts the base's notice from `noticeSince`.
    record: Record, adoptions: int, base: Record, baseAt: int, noticeSince: int, confirmedAt: int,
    // What it knows of the voters: the versions that they have shown, and since when half of each set has moved on.
    shown: Process -> int, ended: Set[Process], movedAt: int -> int, predecessors: Set[Process],
    // What is on its way to it. A later message of the same sender and kind replaces an earlier one.
    claims: Process -> Claim, answers: Process -> Answer, replies: List[Reply],
  }

  /// A write that drops the sets with these numbers, and appends a set unless `voters` is empty.
  type Change = { drop: Set[int], voters: Set[Process], timeout: int, outage: int, notice: bool, renews: bool }

  /// In a pair, the first process acts, and the second is the one that it hears from or about.
  type Event =
    | Start(Process) | Leave(Process) | Crash(Process) | Vanish(Process) | Prove((Process, Process))
    | Stand(Process) | Ask(Process) | Vote((Process, Process)) | Count((Process, Process))
    | Resign(Process) | Release((Process, Process)) | Hear((Process, Process))
    | Read(Process) | Found((Process, Change)) | Write((Process, Change)) | Blank(Process) | Stood(Process)
    | Reread(Process) | Take(Process) | Erase

  /// Only the invariants read `latest`, the last stored record with sets, and the last three fields.
  type World = {
    members: Process -> Member, store: Record, lineages: int,
    latest: Record, topTerm: int, termFell: bool, mayForgetTerms: bool,
  }

  var weakened: str
  /// All clocks show this time.
  var now: int
  var world: World
  /// The events of the last step, and who leads after it. The replay reads them.
  var events: List[Event]
  var leaders: Set[Process]

  def weak(name: str): bool = weakened == name

  pure val PROCESSES = 1.to(5)
  /// The options of every member. A set may have shorter times.
  pure val TIMEOUT = 3
  pure val OUTAGE = 5
  pure val NEVER = -1000

  pure val MISSING: Record = { lineage: 0, version: 0, sets: [], notice: false, stood: 0, ended: Set(), floor: 0 }
  pure val UNREAD: Record = { ...MISSING, lineage: -1 }
  pure val FREE: Ballot = { holder: 0, term: 0, until: NEVER }
  pure val IDLE: Candidacy =
    { term: 0, startedAt: NEVER, votes: Map(), isElected: false, deadline: NEVER, under: (0, 0) }

  pure def newMember(id: Process): Member = {
    id: id, life: Unborn, highestTerm: 0, vote: FREE, promised: 0, released: (0, 0), candidacy: IDLE, lastTerm: 0,
    record: MISSING, adoptions: 0, base: UNREAD, baseAt: NEVER, noticeSince: NEVER, confirmedAt: NEVER,
    shown: Map(), ended: Set(), movedAt: Map(), predecessors: Set(), claims: Map(), answers: Map(), replies: [],
  }

  pure def max(a: int, b: int): int = if (a > b) a else b
  pure def min(a: int, b: int): int = if (a < b) a else b
  pure def has(entries: int -> a, key: int): bool = entries.keys().contains(key)
  pure def only(entries: int -> a, kept: Set[int]): int -> a = entries.keys().intersect(kept).mapBy(k => entries.get(k))
  pure def without(entries: int -> a, key: int): int -> a = entries.only(entries.keys().exclude(Set(key)))

  pure def hasSets(r: Record): bool = r.sets.length() > 0
  pure def current(r: Record): VoterSet = r.sets[r.sets.length() - 1]
  pure def numbers(r: Record): Set[int] = r.sets.foldl(Set(), (found, s) => found.union(Set(s.number)))
  pure def listed(sets: List[VoterSet]): Set[Process] = sets.foldl(Set(), (found, s) => found.union(s.voters))
  pure def isSame(a: Record, b: Record): bool = a.lineage == b.lineage and a.version == b.version
  pure def half(s: VoterSet): int = (s.voters.size() + 1) / 2
  pure def hasLeft(m: Member): bool = m.ended.contains(m.id)

  // ---- Adopting a record

  def statusOf(m: Member): Status =
    { lineage: m.record.lineage, version: m.record.version, age: now - m.confirmedAt, highestTerm: m.highestTerm }

  /// Rule 20.
  def isKin(m: Member, status: Status): bool =
    m.record.hasSets() and (status.lineage == m.record.lineage or weak("20 another lineage counts"))

  /// Rule 19.
  def isNewer(m: Member, r: Record): bool = r.lineage == m.record.lineage and
    (r.version > m.record.version or (r.version < m.record.version and weak("19 a lower version is adopted")))

  def examine(m: Member, r: Record): Member = {
    val keepsTime = isSame(m.base, r) or (weak("25 the wait outlives its version") and m.base.notice and r.notice)
    val after = { ...m, base: r, highestTerm: max(m.highestTerm, r.floor) }
    if (keepsTime) after else { ...after, baseAt: now, noticeSince: now }
  }

  /// Rule 25: takes the base's `stood` as of the time `at`.
  pure def inherit(m: Member, at: int): Member =
    if (m.base.stood == 0) m else { ...m, noticeSince: min(m.noticeSince, at - m.base.stood) }

  def adopt(m: Member, r: Record): Member = {
    val isOfLineage = r.lineage == m.record.lineage
    val voters = listed(r.sets)
    { ...m.examine(r), record: { ...r, stood: 0 }, adoptions: m.adoptions + 1, ended: m.ended.union(r.ended),
      shown: if (isOfLineage) m.shown.only(voters) else Map(),
      movedAt: if (isOfLineage) m.movedAt.only(r.numbers()) else Map(),
      candidacy: { ...m.candidacy, votes: m.candidacy.votes.only(voters.union(Set(m.id))) } }
  }

  /// Rules 19, 20, 22 and 25. An answer may be older than what the member has adopted since it asked.
  def takeReply(m: Member, reply: Reply): Member = {
    val r = reply.stored
    val receivedAt = if (weak("25 stood counts from the request")) reply.sentAt else now
    val after =
      if (r.hasSets() and m.isNewer(r)) m.adopt(r).inherit(receivedAt)
      else if (reply.adoptions != m.adoptions and not(weak("20 a late answer changes the lineage"))) m
      else if (r.hasSets() and r.lineage != m.record.lineage) m.adopt(r).inherit(receivedAt)
      else m.examine(r).inherit(receivedAt)
    val confirms = r.hasSets() and isSame(r, after.record) and (not(r.notice) or weak("22 a notice confirms"))
    val at = if (weak("22 a read counts from its answer")) now else reply.sentAt
    if (confirms) { ...after, confirmedAt: max(after.confirmedAt, at) } else after
  }

  def takeStatus(m: Member, peer: Process, status: Status): Member = {
    val shows = m.isKin(status) and listed(m.record.sets).contains(peer) and
      (not(m.shown.has(peer)) or status.version > m.shown.get(peer))
    { ...m, highestTerm: max(m.highestTerm, status.highestTerm),
      shown: if (shows) m.shown.put(peer, status.version) else m.shown }
  }

  // ---- Voting

  def isHeldAgainst(m: Member, candidate: Process): bool =
    now < m.vote.until and m.vote.holder != candidate and not(weak("3 a vote need not be free"))

  /// Rule 18.
  def answersClaims(m: Member): bool = not(m.hasLeft()) or weak("18 a voter that has ended votes")

  /// Rules 3 and 4. A candidate has promised its term to itself.
  def grants(m: Member, candidate: Process, claim: Claim): bool = and {
    m.answersClaims(),
    not(m.isHeldAgainst(candidate)),
    m.released._1 != candidate or claim.term > m.released._2,
    or {
      claim.inOffice,
      claim.term > m.promised,
      claim.term == m.promised and candidate == m.id,
      m.vote.holder == candidate and m.vote.term == claim.term and now < m.vote.until,
    },
  }

  /// Rules 1 and 2. Any request renews the support, and with it a vote that is still in force.
  def support(m: Member, candidate: Process, claim: Claim): Member =
    if (m.grants(candidate, claim))
      { ...m, vote: { holder: candidate, term: claim.term, until: now + TIMEOUT },
        promised: max(m.promised, claim.term) }
    else if (m.answersClaims() and m.vote.holder == candidate and now < m.vote.until)
      { ...m, vote: { ...m.vote, until: now + TIMEOUT } }
    else m

  pure def freeVote(m: Member, holder: Process): Member = if (m.vote.holder == holder) { ...m, vote: FREE } else m

  // ---- Counting a lease

  pure def resign(m: Member): Member =
    { ...m.freeVote(m.id), candidacy: IDLE, lastTerm: max(m.lastTerm, m.candidacy.term) }

  pure def withVote(m: Member, voter: Process, sentAt: int): Member =
    { ...m, candidacy: { ...m.candidacy, votes: m.candidacy.votes.put(voter, sentAt) } }

  /// Rules 9, 19, 20 and 22.
  def takeAnswer(m: Member, voter: Process, a: Answer): Member =
    if (not(m.isKin(a.status)) or (a.status.version > m.record.version and not(weak("19 a newer answer counts")))) m
    else {
      val askedAt = if (weak("22 an age counts from its receipt")) now else a.sentAt
      val after = { ...m, confirmedAt: max(m.confirmedAt, askedAt - a.status.age) }
      val sentAt = if (weak("9 a lease counts from the answer")) now else a.sentAt
      if (a.isGranted and a.term == m.candidacy.term) after.withVote(voter, sentAt) else after
    }

  /// Rule 21.
  def needed(r: Record, s: VoterSet): int =
    if (s.number != r.current().number) s.half() - (if (weak("21 less than half of an outgoing set")) 1 else 0)
    else if (weak("21 half of the current set")) s.half()
    else s.voters.size() / 2 + 1

  /// The send time of the latest claim that enough of a set have granted.
  pure def grantedAt(votes: Process -> int, s: VoterSet, enough: int): int = {
    val voters = s.voters.intersect(votes.keys())
    voters.fold(NEVER, (best, v) =>
      if (voters.filter(u => votes.get(u) >= votes.get(v)).size() >= enough) max(best, votes.get(v)) else best)
  }

  /// Rules 21 and 22.
  def leaseEnd(m: Member): int = {
    val r = m.record
    val span = if (weak("21 a vote outlasts the set's timeout")) TIMEOUT else r.current().timeout
    val confirmedUntil =
      if (weak("22 a lease needs no confirmation")) now + span else m.confirmedAt + r.current().outage
    r.sets.foldl(confirmedUntil, (end, s) =>
      if (needed(r, s) == 0) end else min(end, m.candidacy.votes.grantedAt(s, needed(r, s)) + span))
  }

  /// Rules 12, 21 and 27. A lease that lacks votes under a new record keeps its deadline.
  def recount(m: Member): Member = {
    val c = m.candidacy
    val end = m.leaseEnd()
    val under = (m.record.lineage, m.record.current().number)
    if (c.term == 0) m
    else if (not(c.isElected) and c.term <= m.record.floor) m.resign()
    else if (end <= now) m
    else if (not(c.isElected) and now >= c.startedAt + TIMEOUT) m.resign()
    else { ...m, candidacy: { ...c, isElected: true, deadline: end, under: under } }
  }

  // ---- Writing the record

  /// Rule 24: notes the sets of which half has adopted a later one, or has ended.
  def noteMoves(m: Member): Member = m.record.sets.foldl(m, (after, s) => {
    val later = m.record.sets.select(each => each.number > s.number)
    val moved = s.voters.filter(v => or {
      m.ended.contains(v),
      later.length() > 0 and (v == m.id or (m.shown.has(v) and m.shown.get(v) >= later[0].number)),
      weak("24 silence is an end") and v != m.id and not(m.shown.has(v)),
    })
    val enough = s.half() - (if (weak("24 less than half has moved")) 1 else 0)
    if (m.movedAt.has(s.number) or moved.size() < enough) after
    else { ...after, movedAt: after.movedAt.put(s.number, now) }
  })

  /// Rule 24.
  def isOutvoted(m: Member, s: VoterSet): bool = m.movedAt.has(s.number) and
    now >= m.movedAt.get(s.number) + s.timeout - (if (weak("24 a shorter wait")) 1 else 0)

  def stoodFor(m: Member): int = now - m.noticeSince

  /// Rules 25 and 26. The member has watched a fifth of that time itself.
  def hasWaited(m: Member, time: int): bool = m.stoodFor() >= time and 5 * (now - m.baseAt) >= time

  /// Rule 25.
  def isNoticeOver(m: Member, s: VoterSet): bool =
    m.base.notice and m.hasWaited(s.outage - (if (weak("25 a shorter wait")) 1 else 0))

  /// Rules 24, 25 and 29.
  def hasLapsed(m: Member, s: VoterSet): bool =
    m.isOutvoted(s) or m.isNoticeOver(s) or s.voters.intersect(m.predecessors).size() >= s.half()

  pure def kept(r: Record, change: Change): List[VoterSet] = r.sets.select(s => not(change.drop.contains(s.number)))

  /// Rules 23, 25 and 26.
  def mayWrite(m: Member, change: Change): bool = {
    val appends = change.voters != Set()
    if (not(m.base.hasSets())) and {
      m.base.notice, appends, not(change.renews),
      m.hasWaited(OUTAGE - (if (weak("26 a shorter wait")) 1 else 0)),
    } else and {
      isSame(m.base, m.record),
      m.base.sets.select(s => change.drop.contains(s.number) and not(m.hasLapsed(s))) == [],
      appends or not(change.drop.contains(m.base.current().number)),
      change.renews implies (m.base.kept(change) == [] and m.base.sets.select(s => not(m.isNoticeOver(s))) == []),
    }
  }

  /// Rule 25: the `stood` of the next version. A new lineage always appends a set.
  def carried(m: Member, base: Record, change: Change): int =
    if (base.notice and change.notice and change.voters == Set()) m.stoodFor()
    else if (weak("25 stood outlives its notice")) base.stood
    else 0

  /// Rule 25: the base under the same version, with this member's count.
  def withStood(m: Member): Record =
    { ...m.base, stood: m.stoodFor() + (if (weak("25 stood is overstated")) 1 else 0) }

  /// The version that follows `base`. Rule 27 gives its floor.
  def following(m: Member, base: Record, change: Change, lineage: int): Record = {
    val added = { number: base.version + 1, voters: change.voters, timeout: change.timeout, outage: change.outage }
    val sets = if (change.voters == Set()) base.kept(change) else base.kept(change).append(added)
    { lineage: lineage, version: base.version + 1, sets: sets, notice: change.notice, stood: m.carried(base, change),
      ended: m.ended.intersect(listed(sets)), floor: if (weak("27 no floor")) 0 else m.highestTerm }
  }

  /// Rule 26. A blank is safe at any time. A floor above 0 says that its writer knew of a cluster.
  pure def blank(m: Member, lineage: int): Record =
    { ...MISSING, lineage: lineage, version: 1, notice: true,
      floor: max(m.highestTerm, if (m.record.hasSets()) 1 else 0) }

  // ---- Events

  pure def member(w: World, p: Process): Member = w.members.get(p)
  pure def those(w: World, lives: Set[Life]): Set[Process] = PROCESSES.filter(p => lives.contains(w.member(p).life))
  pure def update(w: World, m: Member): World = { ...w, members: w.members.set(m.id, m) }

  /// Stores a member that has learned something, after it has drawn the conclusions.
  def settle(w: World, m: Member): World = {
    val after = m.noteMoves().recount()
    val term = after.candidacy.term
    if (m.candidacy.isElected or not(after.candidacy.isElected)) w.update(after)
    else { ...w.update(after), topTerm: term, termFell: w.termFell or term <= w.topTerm }
  }

  /// The witness answers with what it holds now. The answer arrives with `Take`.
  def read(w: World, m: Member): World =
    w.update({ ...m, replies: [{ stored: w.store, sentAt: now, adoptions: m.adoptions }] })

  /// A request may reach the witness late, and a refused write is followed by a read. So an answer may show what the
  /// witness held at any time since the member asked.
  pure def reread(w: World, m: Member): World = w.update({ ...m, replies: [{ ...m.replies[0], stored: w.store }] })

  /// Rules 19 and 23. The witness compares texts, so `stood` counts even for a member that ignores it.
  def swap(w: World, m: Member, r: Record): World = {
    val isStored = or {
      isSame(w.store, m.base) and w.store.stood == m.base.stood,
      weak("23 a write does not compare"),
      weak("23 a write of stood does not compare") and isSame(r, m.base),
    }
    val forgets = not(r.hasSets()) or
      m.base.sets.select(s => not(r.numbers().contains(s.number) or m.isOutvoted(s))) != []
    val after = if (not(isStored)) w else
      { ...w, store: r, latest: if (r.hasSets()) r else w.latest, mayForgetTerms: w.mayForgetTerms or forgets }
    { ...after, lineages: max(w.lineages, r.lineage) }
      .read(if (weak("19 a record is adopted before it is stored") and r.hasSets()) m.adopt(r) else m)
  }

  /// Rule 29.
  def start(w: World, m: Member): World = {
    val isAlone = w.those(Set(Running, Crashed)) == Set() or weak("29 the writer was not alone")
    val gone = if (isAlone) w.those(Set(Gone)) else Set()
    { ...w, mayForgetTerms: w.mayForgetTerms or gone != Set() }
      .update({ ...m, life: Running, predecessors: gone, ended: gone })
  }

  /// Rules 2 and 28: the peer has ended, and nothing uses its lease. Its late claims are ignored.
  pure def takeLeave(m: Member, peer: Process): Member =
    { ...m.freeVote(peer), ended: m.ended.union(Set(peer)), claims: m.claims.without(peer) }

  /// Rules 24 and 28.
  def prove(w: World, m: Member, peer: Member): World = { ...w, mayForgetTerms: true }.settle(
    if (peer.life == Gone or weak("28 an end frees the votes")) m.takeLeave(peer.id)
    else { ...m, ended: m.ended.union(Set(peer.id)) })

  /// A heartbeat with the peer's record. Only a member that has none takes one of another lineage.
  def hear(w: World, m: Member, peer: Member): World = {
    val takes = peer.record.hasSets() and (not(m.record.hasSets()) or m.isNewer(peer.record))
    val after = (if (takes) m.adopt(peer.record) else m).takeStatus(peer.id, peer.statusOf())
    w.settle(if (peer.hasLeft()) after.takeLeave(peer.id) else after)
  }

  def stand(w: World, m: Member): World = {
    val term = m.highestTerm + 1
    w.update({ ...m, highestTerm: term, promised: term, candidacy: { ...IDLE, term: term, startedAt: now } })
  }

  def claimOf(m: Member): Claim =
    { term: m.candidacy.term, inOffice: m.candidacy.isElected, sentAt: now, status: m.statusOf() }

  /// Rule 10: a candidate's own vote follows the same rules as any. Then its claim goes to all others.
  def ask(w: World, m: Member): World = {
    val supported = m.support(m.id, m.claimOf())
    val after = w.settle(if (m.grants(m.id, m.claimOf())) supported.withVote(m.id, now) else supported)
    val claim = after.member(m.id).claimOf()
    if (claim.term == 0) after
    else w.those(Set(Running)).exclude(Set(m.id))
      .fold(after, (sent, v) => sent.update({ ...w.member(v), claims: w.member(v).claims.put(m.id, claim) }))
  }

  def vote(w: World, voter: Member, candidate: Member): World = {
    val claim = voter.claims.get(candidate.id)
    val m = { ...voter, claims: voter.claims.without(candidate.id) }.takeStatus(candidate.id, claim.status)
    val answer =
      { term: claim.term, isGranted: m.grants(candidate.id, claim), sentAt: claim.sentAt, status: m.statusOf() }
    if (not(m.isKin(claim.status) and m.answersClaims())) w.settle(m)
    else w.update({ ...candidate, answers: candidate.answers.put(m.id, answer) }).settle(m.support(candidate.id, claim))
  }

  def count(w: World, m: Member, voter: Process): World = {
    val answer = m.answers.get(voter)
    w.settle({ ...m, answers: m.answers.without(voter) }.takeStatus(voter, answer.status).takeAnswer(voter, answer))
  }

  /// Rules 3 and 13: a term is released only after it has ended.
  pure def release(m: Member, peer: Process, term: int): Member = {
    ...if (m.vote.term <= term) m.freeVote(peer) else m,
    released: (peer, term), promised: max(m.promised, term), highestTerm: max(m.highestTerm, term),
  }

  def isEnabled(w: World, event: Event): bool = {
    def runs(p) = w.member(p).life == Running
    def meet(pair) = runs(pair._1) and pair._1 != pair._2
    match event {
      | Start(p) => w.member(p).life == Unborn
      | Leave(p) => runs(p) and not(w.member(p).hasLeft())
      | Crash(p) => runs(p)
      | Vanish(p) => w.member(p).life == Crashed
      | Prove(pair) => meet(pair) and Set(Crashed, Gone).contains(w.member(pair._2).life)
      | Stand(p) => runs(p) and w.member(p).record.hasSets() and w.member(p).candidacy.term == 0 and
        not(w.member(p).hasLeft())
      | Ask(p) => runs(p) and w.member(p).candidacy.term > 0
      | Vote(pair) => meet(pair) and w.member(pair._1).claims.has(pair._2)
      // A candidate forgets its requests after a timeout. It may find no answer, where a faulty kernel has sent one.
      | Count(pair) => meet(pair) and
        (w.member(pair._1).answers.has(pair._2) implies now <= w.member(pair._1).answers.get(pair._2).sentAt + TIMEOUT)
      | Resign(p) => runs(p) and w.member(p).candidacy.term > 0
      | Release(pair) => meet(pair) and runs(pair._2) and w.member(pair._2).lastTerm > 0
      | Hear(pair) => meet(pair) and runs(pair._2)
      | Read(p) => runs(p)
      // Founding assumes that no member of an earlier cluster runs.
      | Found(write) => runs(write._1) and w.member(write._1).base == MISSING and w.lineages == 0
      // A record has room for three sets.
      | Write(write) => runs(write._1) and w.member(write._1).base.lineage > 0 and
        w.member(write._1).base.kept(write._2).length() < 3
      | Blank(p) => runs(p) and w.member(p).base != UNREAD
      | Stood(p) => runs(p) and w.member(p).base.notice and w.member(p).stoodFor() > w.member(p).base.stood
      | Reread(p) => runs(p) and w.member(p).replies.length() > 0
      | Take(p) => runs(p) and w.member(p).replies.length() > 0
      | Erase => true
    }
  }

  def handle(w: World, event: Event): World = match event {
    | Start(p) => w.start(w.member(p))
    | Leave(p) => w.settle({ ...w.member(p).resign(), ended: w.member(p).ended.union(Set(p)) })
    // Rule 18: a process never comes back. What starts at its address is another.
    | Crash(p) => w.update(
      if (weak("18 a voter is an address")) { ...newMember(p), life: Running } else { ...w.member(p), life: Crashed })
    | Vanish(p) => w.update({ ...w.member(p), life: Gone, candidacy: IDLE })
    | Prove(pair) => w.prove(w.member(pair._1), w.member(pair._2))
    | Stand(p) => w.stand(w.member(p))
    | Ask(p) => w.ask(w.member(p))
    | Vote(pair) => w.vote(w.member(pair._1), w.member(pair._2))
    | Count(pair) => if (w.member(pair._1).answers.has(pair._2)) w.count(w.member(pair._1), pair._2) else w
    | Resign(p) => w.update(w.member(p).resign())
    | Release(pair) => w.update(w.member(pair._1).release(pair._2, w.member(pair._2).lastTerm))
    | Hear(pair) => w.hear(w.member(pair._1), w.member(pair._2))
    | Read(p) => w.read(w.member(p))
    | Found(write) =>
      w.swap(w.member(write._1), w.member(write._1).following(MISSING, { ...write._2, notice: false }, 1))
    | Write(write) => {
      val m = w.member(write._1)
      val lineage = if (write._2.renews) w.lineages + 1 else m.base.lineage
      if (m.mayWrite(write._2)) w.swap(m, m.following(m.base, write._2, lineage)) else w
    }
    | Blank(p) => w.swap(w.member(p), w.member(p).blank(w.lineages + 1))
    | Stood(p) => w.swap(w.member(p), w.member(p).withStood())
    | Reread(p) => w.reread(w.member(p))
    | Take(p) => w.settle({ ...w.member(p), replies: [] }.takeReply(w.member(p).replies[0]))
    | Erase => { ...w, store: MISSING }
  }

  action become(w: World, time: int, happened: List[Event], name: str): bool = all {
    world' = w, now' = time, events' = happened, weakened' = name,
    leaders' = PROCESSES.filter(p => time < w.member(p).candidacy.deadline),
  }

  /// Begins with no record and no process, and with the rule of that name weakened, if there is one.
  action begin(name: str): bool = become({
    members: PROCESSES.mapBy(newMember), store: MISSING, lineages: 0,
    latest: MISSING, topTerm: 0, termFell: false, mayForgetTerms: false,
  }, 0, [], name)

  /// Those of the events that are enabled happen in order, while no time passes.
  action happen(wanted: List[Event]): bool = {
    val after = wanted.foldl((world, []), (so, event) =>
      if (so._1.isEnabled(event)) (so._1.handle(event), so._2.append(event)) else so)
    become(after._1, now, after._2, weakened)
  }

  /// Rules 12 and 14: a lease ends by itself, and its term with it.
  action wait(time: int): bool = {
    val expired = leaders.filter(p => world.member(p).candidacy.deadline <= now + time)
    become(expired.fold(world, (w, p) => w.update(w.member(p).resign())), now + time, [], weakened)
  }

  // ---- Invariants

  val atMostOneLeader = leaders.size() <= 1

  /// The reason for it: the witness still lists the set under which a lease was counted.
  val leasesAreListed = leaders.forall(p => {
    val under = world.member(p).candidacy.under
    under._1 == world.latest.lineage and world.latest.numbers().contains(under._2)
  })

  /// After a notice, a blank or a proof of an end, the voters that knew the last term may be lost. Then only the wall
  /// clock keeps terms growing, and the model has none.
  val termsGrow = world.termFell implies world.mayForgetTerms

  /// The reason why a member may inherit `stood`: nobody has a confirmation from the time that it covers.
  val stoodIsTrue = PROCESSES.forall(p => now - world.member(p).confirmedAt >= world.store.stood)

  val safety = atMostOneLeader and leasesAreListed and termsGrow and stoodIsTrue
}
