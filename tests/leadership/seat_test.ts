import { assertEquals } from "@std/assert";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { Requests } from "../../src/leadership/requests.ts";
import { Seat } from "../../src/leadership/seat.ts";
import { SharedView } from "../../src/leadership/shared_view.ts";

/** A seat whose shared view shows `shown.term`, whatever has been reported. */
function seatWith(shown: { term: number }, settle = 0): Seat {
  const ignore = (): void => {};
  const view = Object.assign(new SharedView(), { term: () => shown.term });
  return new Seat({ election: undefined, settle }, view, new EventTarget(), {
    self: { id: "a", source: "127.0.0.1:1", weight: 1, eligible: true, voter: true },
    over: new AbortController().signal,
    requests: new Requests(),
    fencing: undefined,
    period: 1000,
    clock: SYSTEM_CLOCK,
    isLeaving: () => false,
    post: ignore,
    warn: ignore,
    info: ignore,
  });
}

Deno.test("seat: a late report of a lost lead aborts the work of that lead only", async () => {
  const shown = { term: 1 };
  const seat = seatWith(shown);
  seat.take({ id: "a", token: 1 });
  const aborted = await seat.work.lead((first) => {
    shown.term = 2;
    return seat.work.lead((second) => {
      seat.lose("lease-expired");
      return [first.signal.aborted, second.signal.aborted];
    });
  });
  assertEquals(aborted, [true, false], "work under token 1 should stop, and work under token 2 should continue");
});

Deno.test("seat: with settle, work begins under a token that was raised in office", async () => {
  const seat = seatWith({ term: 2 }, 1);
  seat.take({ id: "a", token: 1 });
  const led = seat.work.lead(({ token }) => token);
  seat.follow({ id: "a", source: "127.0.0.1:1", token: 2 });
  assertEquals(await led, 2, "work should run under the raised token");
});
