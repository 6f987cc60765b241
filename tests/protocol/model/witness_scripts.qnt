// For each weakening in witness.qnt, a run that was written by hand. It leads to two leaders, or for rule 27 with a
// term that does not grow, if the rule is weakened. Otherwise it is safe, and the replay follows it on the kernel.
// Some go on from there, to the first moment at which the rule allows what they tried.
module witness_scripts {
  import witness.* from "./witness"

  type Move = Do(List[Event]) | Wait(int)

  pure def each(processes: Set[Process], does: Process => List[Event]): List[Event] =
    range(1, PROCESSES.size() + 1).foldl([], (found, p) => if (processes.contains(p)) found.concat(does(p)) else found)

  pure val KEEP: Change = { drop: Set(), voters: Set(), timeout: TIMEOUT, outage: OUTAGE, notice: false, renews: false }
  pure val NOTICE: Change = { ...KEEP, notice: true }
  pure val DROP: Change = { ...KEEP, drop: Set(1) }
  pure def adding(voters: Set[Process]): Change = { ...KEEP, voters: voters }
  pure def replacing(voter: Process): Change = { ...DROP, voters: Set(voter) }

  pure def reads(p: Process): List[Event] = [Read(p), Take(p)]
  pure def writes(p: Process, change: Change): List[Event] = [Write((p, change)), Take(p)]
  pure def writesStood(p: Process): List[Event] = [Stood(p), Take(p)]
  pure def joins(p: Process): List[Event] = [Start(p)].concat(reads(p))
  pure def blanks(p: Process): List[Event] = reads(p).concat([Blank(p), Take(p)])
  pure def claims(p: Process, voters: Set[Process]): List[Event] =
    [Stand(p), Ask(p)].concat(voters.each(v => [Vote((v, p))]))
  pure def counts(p: Process, voters: Set[Process]): List[Event] = voters.each(v => [Count((p, v))])
  pure def campaigns(p: Process, voters: Set[Process]): List[Event] = claims(p, voters).concat(counts(p, voters))

  /// The processes 1 to 3 start, and adopt a first record.
  pure def founds(change: Change): List[Event] =
    1.to(3).each(p => [Start(p)]).concat(reads(1)).concat([Found((1, change)), Take(1)]).concat(2.to(3).each(reads))

  pure def founded(voter: Process): Move = Do(founds(adding(Set(voter))))
  pure def stands(p: Process): Move = Do(campaigns(p, Set()))
  pure def asks(p: Process, voter: Process): Move = Do(campaigns(p, Set(voter)))
  pure def stores(p: Process, change: Change): Move = Do(writes(p, change))
  pure def meet(p: Process, q: Process): Move = Do([Hear((p, q)), Hear((q, p))])
  pure def twice(moves: List[Move]): List[Move] = moves.append(Wait(1)).concat(moves)

  pure val APPENDS_3 = stores(3, adding(Set(3)))
  pure val ERASED = Do([Erase].concat(blanks(3)))
  /// Process 3 makes itself the only voter, and stands.
  pure val BY_DROP = [stores(3, DROP), stands(3)]
  pure val BY_REPLACING = [stores(3, replacing(3)), stands(3)]
  /// The same for process 4, which has not watched the notice from its start.
  pure val BY_NEWCOMER = [stores(4, replacing(4)), stands(4)]
  pure val STOOD_FOR_2 = [stores(3, NOTICE), Wait(2), Do(writesStood(3))]
  pure val MOVED_FROM_2 = [founded(2), APPENDS_3, meet(2, 3), Wait(TIMEOUT)].concat(BY_DROP)
  pure val UNHEARD_1 = [founded(1), APPENDS_3, Wait(TIMEOUT), stands(1)].concat(BY_DROP)

  pure val SCRIPTS: str -> List[Move] = Map(
    "3 a vote need not be free" -> [
      founded(2), asks(1, 2), meet(3, 2), asks(3, 2), Do([Resign(1), Release((2, 1))].concat(campaigns(3, Set(2)))),
    ],
    "9 a lease counts from the answer" ->
      [founded(2), Do(claims(1, Set(2))), Wait(2), Do([Count((1, 2))]), Wait(1), meet(3, 2), asks(3, 2)],
    "18 a voter is an address" -> [founded(2), asks(1, 2), Do([Crash(2)].concat(reads(2))), asks(3, 2)],
    "18 a voter that has ended votes" ->
      [founded(2), Do([Leave(2), Hear((3, 2))]), Wait(TIMEOUT), asks(1, 2)].concat(BY_REPLACING),
    "19 a record is adopted before it is stored" -> [
      founded(2), stores(1, KEEP), Do([Write((3, adding(Set(3))))]), meet(2, 3), Wait(TIMEOUT),
      Do([Write((3, DROP))]), stands(3), asks(1, 2),
    ],
    "19 a lower version is adopted" -> MOVED_FROM_2.concat([Do([Hear((2, 1))]), asks(1, 2)]),
    "19 a newer answer counts" -> MOVED_FROM_2.append(asks(1, 2)),
    "20 another lineage counts" ->
      [founded(2), stores(1, KEEP), ERASED, Wait(OUTAGE), APPENDS_3, stands(3), Do(reads(2)), asks(1, 2)],
    "20 a late answer changes the lineage" -> [
      founded(4), Do([Start(4), Read(4)]), ERASED, Wait(OUTAGE), APPENDS_3, stands(3), meet(4, 3), asks(4, 3),
      Do([Take(4)]),
    ],
    "21 half of the current set" -> [Do(founds(adding(Set(1, 2)))), stands(1), stands(2)],
    "21 less than half of an outgoing set" -> [founded(1), stands(1), APPENDS_3, stands(3)],
    "21 a vote outlasts the set's timeout" ->
      [Do(founds({ ...adding(Set(2)), timeout: 2 })), asks(1, 2), APPENDS_3, meet(2, 3), Wait(2)].concat(BY_DROP),
    "22 a lease needs no confirmation" -> [founded(1), stores(3, NOTICE), Wait(OUTAGE), stands(1)].concat(BY_REPLACING),
    "22 a notice confirms" ->
      [founded(1), stores(3, NOTICE), Wait(OUTAGE), Do(reads(1)), stands(1)].concat(BY_REPLACING),
    "22 a read counts from its answer" ->
      [founded(1), Do([Read(1)]), stores(3, NOTICE), Wait(OUTAGE), Do([Take(1)]), stands(1)].concat(BY_REPLACING),
    "22 an age counts from its receipt" -> [
      founded(1), Do(claims(1, Set(2))), stores(3, NOTICE), Wait(2), Do([Count((1, 2))]), Wait(3), stands(1),
    ].concat(BY_REPLACING),
    "23 a write does not compare" ->
      [founded(1), APPENDS_3, meet(1, 3), Wait(TIMEOUT)].concat(BY_DROP)
        .concat([stores(2, adding(Set(2))), asks(2, 1)]),
    "23 a write of stood does not compare" -> [
      founded(1), stores(3, NOTICE), Wait(OUTAGE - 1), Do(reads(1)), stores(1, KEEP), Do(writesStood(3)), Wait(1),
      stands(1),
    ].concat(BY_REPLACING)
      // A write fails on a count that its member has not read. Its next one succeeds.
      .concat(STOOD_FOR_2).concat([Do(reads(2)), Wait(1), Do(writesStood(3)), stores(2, NOTICE), stores(2, NOTICE)]),
    "24 less than half has moved" -> UNHEARD_1,
    "24 silence is an end" -> UNHEARD_1,
    "24 a shorter wait" -> [founded(2), asks(1, 2), APPENDS_3, meet(2, 3), Wait(TIMEOUT - 1)].concat(twice(BY_DROP)),
    "25 a shorter wait" -> [founded(1), stores(3, NOTICE), Wait(OUTAGE - 1), stands(1)].concat(twice(BY_REPLACING)),
    "25 the wait outlives its version" -> [
      founded(1), stores(3, NOTICE), Wait(OUTAGE - 1), Do(reads(1)), stores(1, KEEP), stores(1, NOTICE), Do(reads(3)),
      Wait(1), stands(1),
    ].concat(BY_REPLACING),
    "25 stood is overstated" ->
      [founded(1)].concat(STOOD_FOR_2).concat([Do(joins(4)), Wait(2), stands(1)]).concat(twice(BY_NEWCOMER))
        // A newcomer inherits the wait for a blank too, but for its last fifth.
        .concat([ERASED, Wait(OUTAGE), Do(writesStood(3).concat(joins(5)))])
        .concat(twice([stores(5, adding(Set(5))), stands(5)])),
    "25 stood counts from the request" -> [founded(1), Do([Start(4), Read(4)])].concat(STOOD_FOR_2)
      .concat([Do([Reread(4), Take(4)]), Wait(2), stands(1)]).concat(twice(BY_NEWCOMER)),
    "25 stood outlives its notice" -> [founded(1)].concat(STOOD_FOR_2).concat([
      Do(reads(1)), stores(1, KEEP), stores(1, NOTICE), Do(reads(3)), Wait(OUTAGE - 1), stands(1),
    ]).concat(BY_REPLACING)
      // A write that keeps the notice carries the count on.
      .concat([stores(3, NOTICE), Do(joins(4)), Wait(1)]).concat(BY_NEWCOMER),
    "26 a shorter wait" -> [founded(1), ERASED, Wait(OUTAGE - 1), stands(1)].concat(twice([APPENDS_3, stands(3)])),
    "27 no floor" -> [
      founded(1), stands(1), Do([Resign(1)]), stores(1, adding(Set(2))), Wait(TIMEOUT), stores(1, DROP), Do(reads(2)),
      stands(2),
    ],
    "28 an end frees the votes" -> [
      founded(2), asks(1, 2), Do([Crash(1), Prove((2, 1))]), meet(3, 2), asks(3, 2),
      Do([Vanish(1), Prove((2, 1))]), asks(3, 2),
    ],
    "29 the writer was not alone" -> [
      founded(2), asks(1, 2), Do([Crash(2), Vanish(2), Start(4)].concat(reads(4))), stores(4, replacing(4)), stands(4),
      Do(1.to(4).each(p => [Crash(p), Vanish(p)]).append(Start(5)).concat(reads(5))),
      stores(5, replacing(5)), stands(5),
    ],
  )
}
