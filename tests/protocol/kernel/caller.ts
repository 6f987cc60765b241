/**
 * A policy without any sense. It makes every call that the kernel offers, with arguments that are often wrong: terms that
 * still run, grants that were never given, sets that have not lapsed. It only never forges a fact.
 *
 * @module
 */

import { recordStatusOf } from "../../../support/harness/kernel.ts";
import type { Candidacy, HeldAnswers, LeaseState, PeerClaim } from "../../../src/core/lease/mod.ts";
import type { Answer, Request, TermId, Vote } from "../../../src/core/message/message.ts";
import type { RecordStatus } from "../../../src/core/message/record.ts";
import type { Change, Draft, NewSet, Process, Recorded } from "../../../src/core/voters/mod.ts";
import { type Dice, ELECTIONS, lease, type Member, OUTAGE, TIMEOUT, voters, World } from "./world.ts";

type Action = (member: Member) => void;

/** Plays one seed. Throws if two members lead at once. */
export function play(seed: number, steps: number): void {
  const world = new World(seed);
  const actions = new Caller(world).actions();
  for (let step = 0; step < steps; step++) {
    const vacant = world.addresses.filter((address) => !world.running.some((member) => member.address === address));
    if (world.running.length === 0 || (vacant.length > 0 && world.dice.chance(0.03))) {
      world.start(world.dice.pick(vacant));
    }
    world.dice.pick(actions)(world.dice.pick(world.running));
    world.serveCalls();
  }
}

function processOf({ address, boot }: Member): Process {
  return { address, boot };
}

class Caller {
  readonly #world: World;
  readonly #dice: Dice;
  /** Every candidacy that any member has begun. */
  readonly #candidacies: { readonly owner: Member; readonly id: TermId; readonly candidacy: Candidacy }[] = [];
  readonly #claims: {
    readonly voter: Member;
    readonly from: Member;
    readonly claim: PeerClaim;
  }[] = [];
  readonly #held = new Map<Member, HeldAnswers>();
  /** The share of writes that are made without a look at the rules. */
  readonly #folly: number;

  constructor(world: World) {
    this.#world = world;
    this.#dice = world.dice;
    this.#folly = world.dice.pick([0.03, 0.1, 0.3]);
  }

  /** Returns the actions, each repeated by its weight. Each seed leaves some out, so that the others go further. */
  actions(): Action[] {
    const [world, dice] = [this.#world, this.#dice];
    const usual: [number, Action][] = [
      [12, () => world.time += dice.pick([1, 5, 10, 20, 40]) * dice.unit()],
      [8, (member) => this.#stand(member)],
      [8, (member) => this.#ask(member)],
      [
        10,
        () =>
          world.running.filter(({ kernel }) => kernel.proposer.leases.some(Boolean)).forEach((each) => this.#ask(each)),
      ],
      [4, () => dice.recent(world.datagrams)?.()],
      [8, (member) => this.#ping(member)],
      [4, (member) => member.step((kernel) => this.#review(kernel))],
      [2, (member) => this.#end(member)],
      [1, (member) => member.kernel.hasLeft && world.end(member)],
    ];
    const withWitness: [number, Action][] = [
      [12, (member) => member.step(({ context }) => voters.sendRead(context.voters.recorded!))],
      [dice.pick([2, 5]), (member) => this.#write(member)],
    ];
    const rare: [number, Action][] = [
      [1, () => world.time += dice.pick([TIMEOUT, OUTAGE]) * dice.pick([0.5, 0.9, 1])],
      [1, () => world.side = new Set(dice.some(world.addresses, 0.3))],
      [1, () => world.offline = new Set(dice.some(world.addresses, 0.3))],
      [1, () => dice.chance(0.4) && world.start(dice.pick(world.addresses))],
      [1, () => dice.chance(0.1) && dice.some(world.running, 0.8).forEach((member) => world.end(member))],
      [1, (member) => dice.chance(0.1) && (member.skew += 2 * TIMEOUT)],
      [1, () => dice.chance(0.3) && world.deleteRecord()],
      [1, (member) => dice.chance(0.3) && this.#leave(member)],
      [2, (member) => this.#release(member)],
      [2, (member) => this.#grantUnasked(member)],
      [2, () => this.#voteLate()],
      [2, (member) => member.step((kernel) => this.#meddle(kernel))],
    ];
    const chosen = [...usual, ...world.hasWitness ? withWitness : [], ...dice.some(rare, 0.6)];
    return chosen.flatMap(([weight, action]) => Array(weight).fill(action));
  }

  #own(member: Member): Candidacy[] {
    const former = this.#candidacies.findLast(({ owner }) => owner === member);
    return [
      ...member.kernel.proposer.candidacies.values(),
      ...former && this.#dice.chance(0.05) ? [former.candidacy] : [],
    ];
  }

  #tellAll(from: Member, receive: (receiver: Member) => void): void {
    for (const to of this.#dice.some(this.#world.running, 0.85)) this.#world.send(from, to, receive);
  }

  #stand(member: Member, election = this.#dice.pick(ELECTIONS)): void {
    const succeeds = this.#dice.chance(0.5) ? this.#dice.recent(this.#candidacies)?.id : undefined;
    const candidacy = member.step((kernel) => {
      const running = kernel.proposer.candidacies.get(election);
      if (running?.elected === false && this.#dice.chance(0.7)) lease.endCandidacy(kernel, running, "requested");
      if (this.#dice.chance(0.7)) lease.noteTerm(kernel, election, (this.#candidacies.at(-1)?.id.term ?? 0) + 1);
      return lease.beginCandidacy(kernel, election, succeeds);
    });
    if (candidacy) {
      this.#candidacies.push({ owner: member, id: { boot: member.boot, term: candidacy.term }, candidacy });
    }
    if (this.#dice.chance(0.7)) this.#ask(member);
  }

  #end(member: Member): void {
    const candidacy = this.#dice.pick(this.#own(member));
    if (candidacy === undefined) return;
    member.step((kernel) => {
      if (this.#dice.chance(0.1)) lease.raiseTerm(kernel, candidacy, candidacy.term + 1);
      lease.endCandidacy(kernel, candidacy, "requested");
    });
    this.#release(member, candidacy);
  }

  #release(member: Member, candidacy = this.#dice.recent(this.#candidacies)?.candidacy): void {
    if (candidacy === undefined) return;
    const dice = this.#dice;
    const term = candidacy.term + dice.pick([0, 0, 0, 10_000]);
    const released = {
      election: candidacy.election,
      term,
      successor: dice.pick(this.#world.running).boot,
      unanswered: false,
    };
    const release = member.step((kernel) => lease.releaseWith(kernel, 0, [released]));
    const { address, boot } = member;
    if (release !== undefined) {
      this.#tellAll(member, (to) =>
        to.step((kernel) => {
          lease.deliver(kernel, address, boot, release);
          lease.freeReleased(kernel, 0);
        }));
    }
  }

  #ask(member: Member): void {
    const dice = this.#dice;
    const request = member.step((kernel): Request => {
      const isNew = dice.chance(0.9);
      if (isNew) lease.openRequest(kernel, dice.chance(0.9) ? TIMEOUT : dice.pick([TIMEOUT / 2, 2 * TIMEOUT]));
      return { ...lease.requestWith(kernel, isNew ? 0 : 1, true, dice.some(this.#own(member), 0.9)) };
    });
    const [process, status] = [processOf(member), recordStatusOf(member.kernel)];
    const record = member.kernel.context.voters.recorded?.record;
    if (request === undefined) return;
    this.#tellAll(member, (voter) =>
      this.#answer(voter, member, process, (kernel) => {
        if (record !== undefined && dice.chance(0.5)) voters.takeFromPeer(kernel.context.voters.recorded!, record);
        lease.deliver(kernel, process.address, process.boot, { kind: "claims", request, witness: status });
        const claims = lease.supportRequest(kernel);
        if (typeof claims !== "object") return undefined;
        for (const claim of claims) this.#claims.push({ voter, from: member, claim });
        return dice.some(claims, 0.9).map((claim) =>
          lease.vote(kernel, claim, dice.chance(0.05) ? dice.pick(["held", "future-term"] as const) : undefined)
        );
      }));
  }

  #voteLate(): void {
    const { voter, from, claim } = this.#dice.recent(this.#claims) ?? {};
    if (claim === undefined) return;
    const late = claim.term % 2 === 0 ? claim : lease.deferredClaim(claim);
    this.#answer(voter!, from!, claim, (kernel) => [lease.vote(kernel, late)]);
  }

  #grantUnasked(voter: Member): void {
    const { owner, candidacy } = this.#dice.recent(this.#candidacies) ?? {};
    if (owner === undefined) return;
    const { election, term } = candidacy!;
    this.#answer(voter, owner, processOf(owner), () => [{ election, term, refusal: undefined, limit: 0 }]);
  }

  #answer(voter: Member, to: Member, asker: Process, votesOf: (kernel: LeaseState) => Vote[] | undefined): void {
    const answer = voter.step((kernel): Answer | undefined => {
      const votes = votesOf(kernel);
      return votes && { ...lease.answerWith(kernel, asker.boot, votes) };
    });
    const [from, status] = [processOf(voter), recordStatusOf(voter.kernel)];
    if (answer === undefined || to.boot !== asker.boot) return;
    this.#world.send(voter, to, () => to.step((kernel) => this.#count(to, kernel, from, answer, status)));
  }

  #count(member: Member, kernel: LeaseState, from: Process, answer: Answer, status?: RecordStatus): void {
    lease.deliver(kernel, from.address, from.boot, { kind: "votes", answer, witness: status });
    if (this.#dice.chance(0.9)) return void lease.countReceived(kernel);
    const held = lease.holdAnswer(kernel, this.#held.get(member));
    this.#held.set(member, held);
    if (this.#dice.chance(0.5)) lease.countHeld(kernel, held);
  }

  /** Each peer answers with its status and its record. */
  #ping(member: Member): void {
    const sentAt = member.clocks;
    this.#tellAll(member, (peer) => {
      const said = peer.step((kernel) => ({
        isIdle: lease.isIdle(kernel),
        record: kernel.context.voters.recorded?.record,
      }));
      if (said === undefined) return;
      const [from, status] = [processOf(peer), recordStatusOf(peer.kernel)];
      this.#world.send(peer, member, () =>
        member.step((kernel) => {
          const { recorded } = kernel.context.voters;
          if (said.isIdle) lease.noteIdle(kernel, from.address);
          if (recorded === undefined) return;
          if (said.record !== undefined && this.#dice.chance(0.5)) voters.takeFromPeer(recorded, said.record);
          voters.noteStatus(recorded, from.boot, status!);
          voters.confirmByAnswer(kernel.context.voters, status, sentAt);
        }));
    });
  }

  #leave(member: Member): void {
    const isIdle = member.step((kernel) => {
      for (const each of this.#dice.some(this.#own(member), 0.7)) lease.endCandidacy(kernel, each, "closed");
      return lease.leave(kernel);
    });
    const from = processOf(member);
    if (isIdle === undefined) return;
    this.#tellAll(member, (peer) =>
      peer.step((kernel) => {
        voters.noteLeave(kernel.context.voters, from, isIdle);
        lease.freeLeaver(kernel, from);
      }));
  }

  #review(kernel: LeaseState): void {
    const { recorded } = kernel.context.voters;
    const reviews = [
      () => lease.reviewVoters(kernel),
      () => lease.reviewLeases(kernel),
      () => lease.reviewFloor(kernel),
      () => lease.restoreVotes(kernel),
      () => lease.shortenQuarantine(kernel, () => -Infinity),
      () => voters.reviewSize(kernel.context.voters),
      () => recorded && voters.reviewMoves(recorded),
      () => recorded && lease.freeGone(kernel, this.#world.ends()),
    ];
    for (const review of this.#dice.some(reviews, 0.7)) review();
  }

  #meddle(kernel: LeaseState): void {
    const [world, dice, own] = [this.#world, this.#dice, kernel.context.voters];
    const { listed, recorded } = own;
    const term = lease.highestTermOf(kernel) + dice.pick([-50, 1, 50]);
    const calls = listed
      ? [
        () => voters.takeVoters(listed, dice.pick(world.lists), dice.chance(0.2)),
        () => voters.setDelisted(listed, dice.chance(0.3)),
        () => voters.retire(listed, dice.pick(world.addresses)),
        () => voters.notePromise(listed, processOf(dice.pick(world.members))),
      ]
      : [
        () => voters.noteDiscovered(recorded, dice.some(world.addresses)),
        () => voters.followRecord(recorded),
        () => voters.raiseFloor(recorded, term),
        () => voters.takeEnds(recorded, world.ends()),
        () => dice.chance(0.2) && voters.endOwnBoot(own),
      ];
    const election = dice.pick(ELECTIONS);
    dice.pick([...calls, () => lease.noteTerm(kernel, election, term), () => lease.noteContested(kernel, election)])();
  }

  #write(member: Member): void {
    const dice = this.#dice;
    member.step((kernel) => {
      const recorded = kernel.context.voters.recorded!;
      voters.reviewMoves(recorded);
      const draft = dice.chance(this.#folly) ? this.#anyDraft(member, recorded) : this.#likelyDraft(member, recorded);
      if (draft === undefined) return;
      if (dice.chance(0.8)) lease.writeRecord(kernel, draft);
      else voters.sendWrite(recorded, draft, 0);
    });
    if (dice.chance(0.3)) return;
    // A wrong write shows only if somebody wins while the former leader's lease lasts.
    this.#world.serveCalls();
    for (const election of ELECTIONS) this.#stand(member, election);
  }

  #anyDraft(writer: Member, { base }: Recorded): Draft {
    const [dice, set] = [this.#dice, this.#anySet(writer)];
    const append = dice.chance(0.5) ? { voters: [processOf(writer)], timeout: TIMEOUT, outage: OUTAGE } : set;
    const change = {
      keep: dice.some(base?.sets ?? [], dice.pick([0, 0.5])),
      append: dice.chance(0.8) ? append : undefined,
      notice: dice.chance(0.2),
      waiter: this.#anyWaiter(),
      renews: dice.chance(0.2),
    };
    return dice.pick<Draft>([change, change, change, { found: append }, { found: append }, "blank", "stood"]);
  }

  /** Returns a draft that the kernel says it allows, so that the record gets somewhere. */
  #likelyDraft(writer: Member, recorded: Recorded): Draft | undefined {
    const { base, record, config, owner: { now } } = recorded;
    const [dice, append] = [this.#dice, this.#anySet(writer)];
    if (base === undefined) return undefined;
    if (voters.knowsNoCluster(recorded) && config.founding === "quick") return { found: append };
    if (base === null || (base !== record && base.sets.length > 0)) return "blank";
    const keep = base.sets.filter((set) => now < voters.lapsesAt(recorded, set));
    const isWaiting = base.notice &&
      (base === record ? keep.length === base.sets.length : now < voters.blankEnds(recorded));
    if (isWaiting && (base !== record || dice.chance(0.9))) {
      // Most writes would make the wait begin again.
      const hasGrown = voters.stoodFor(recorded) > (voters.storedBase(recorded)!.stood ?? 0);
      if (hasGrown && dice.chance(0.3)) return base === record && dice.chance(0.3) ? { keep, notice: true } : "stood";
      this.#world.time += dice.unit() * Math.min(TIMEOUT, voters.blankOutage(recorded)) / 2;
      return undefined;
    }
    const isNeeded = !keep.includes(base.sets.at(-1)!);
    const notice = !base.notice && dice.chance(keep.length > 1 ? 0.2 : 0.1);
    return {
      keep,
      append: isNeeded || dice.chance(0.4) ? append : undefined,
      notice,
      waiter: this.#anyWaiter(),
      renews: isNeeded && keep.length === 0 && dice.chance(0.2),
    };
  }

  #anyWaiter(): Change["waiter"] {
    return this.#dice.pick<Change["waiter"]>([undefined, "loop", "refused"]);
  }

  /** Its voters even come with the places of other processes. */
  #anySet(writer: Member): NewSet {
    const [world, dice] = [this.#world, this.#dice];
    const chosen = dice.pick([
      [writer],
      world.running,
      dice.some(world.running, 0.7),
      dice.some(world.members.slice(-6)),
    ]);
    const place = (): string => dice.pick(world.members).kernel.context.voters.recorded!.place;
    return {
      voters: chosen.map((member) => ({ ...processOf(member), place: place() })),
      timeout: dice.pick([TIMEOUT, TIMEOUT, TIMEOUT / 2]),
      outage: dice.pick([OUTAGE, OUTAGE, OUTAGE / 2, 3 * OUTAGE]),
    };
  }
}
