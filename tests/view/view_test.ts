import { assert, assertEquals, assertThrows } from "@std/assert";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { LeaseClock } from "../../src/ipc/lease_clock.ts";
import { LeaseView, SharedLeases } from "../../src/ipc/lease_view.ts";
import { ReaderClock } from "../../src/view/reader_clock.ts";
import { attach } from "../../src/view/mod.ts";

const LEASE = 1000;
const HOUR = 3_600_000;

/** A reader whose monotonic clock is `ahead` ms ahead of the owner's. */
function threads(ahead: number) {
  const time = { now: 2 * HOUR, skew: 1_800_000_000_000 };
  const wall = () => time.now + time.skew;
  const leases = new SharedLeases();
  const reader = new LeaseView(
    leases,
    undefined,
    new ReaderClock({ ...SYSTEM_CLOCK, now: () => time.now + ahead, wall }),
  );
  reader.publish({ leading: true, term: 7, slot: 0, generation: 1 });
  const renew = () =>
    leases.publish({ slot: 0, generation: 1, deadline: time.now + LEASE, wallDeadline: wall() + LEASE });
  const assertOneLease = (): void => {
    time.now += LEASE - 10;
    assert(reader.isLeader(), "the reader leads until shortly before the deadline");
    assert(reader.remaining() <= 10, `at most 10 ms remain, got ${reader.remaining()}`);
    time.now += 10;
    assertEquals([reader.isLeader(), reader.remaining()], [false, 0], "the reader's lead ends at the deadline");
  };
  return { time, reader, renew, assertOneLease };
}

for (const ahead of [-HOUR, 0, HOUR]) {
  Deno.test(`a lease ends on time in a thread whose clock is ${ahead} ms ahead`, () => {
    const { renew, assertOneLease } = threads(ahead);
    renew();
    assertOneLease();
  });
}

Deno.test("setting the wall clock back neither prolongs an unseen renewal nor shortens later ones", () => {
  const { time, renew, assertOneLease } = threads(-HOUR);
  renew();
  assertOneLease();
  renew();
  time.skew -= HOUR;
  assertOneLease();
  renew();
  assertOneLease();
});

Deno.test("a suspend ends the reader's lease, and later leases have their full length", () => {
  const { time, reader, renew, assertOneLease } = threads(-HOUR);
  renew();
  assert(reader.isLeader(), "the reader leads before the suspend");
  time.skew += HOUR;
  assert(!reader.isLeader(), "the reader does not lead after the suspend");
  renew();
  time.now += 0.5;
  assert(reader.isLeader(), "the reader leads again");
  time.skew -= 2 * HOUR;
  assertOneLease();
});

Deno.test("silencing a view reaches attached views", () => {
  const lease = { leading: true, term: 7, slot: 0, generation: 1, deadline: Infinity, wallDeadline: Infinity };
  const leases = new SharedLeases();
  leases.publish(lease);
  const owner = new LeaseView(leases);
  const view = attach(owner.share());
  assertEquals(view.token, null);
  owner.publish(lease);
  assertEquals(view.token, 7);
  owner.silence(true);
  assertEquals([view.isLeader(), view.token, view.remaining()], [false, null, 0]);
});

Deno.test("attach refuses an invalid handle", () => {
  const handle = new LeaseView(new SharedLeases()).share();
  assertThrows(() => attach(undefined as never), TypeError, "must come from share()");
  assertThrows(() => attach({ ...handle, format: "democracy-view/0" }), TypeError, "this version");
  assertThrows(() => attach(JSON.parse(JSON.stringify(handle))), TypeError, "lost its shared memory");
});

for (const leading of [true, false]) {
  Deno.test(`a view follows a lead that ${leading ? "moves to another lease" : "ends"} while it is read`, () => {
    const first = { leading: true, term: 7, slot: 0, generation: 1, deadline: Infinity, wallDeadline: Infinity };
    const second = { ...first, leading, slot: 1, generation: 2 };
    const leases = new SharedLeases();
    for (const lease of [first, second]) leases.publish(lease);
    const loop = new LeaseView(leases);
    loop.publish(first);
    const writes = [second];
    const wall = (): number => {
      for (const lead of writes.splice(0)) loop.publish(lead);
      return 0;
    };
    assertEquals(new LeaseView(leases, loop.buffer, new LeaseClock({ ...SYSTEM_CLOCK, wall })).isLeader(), leading);
  });
}
