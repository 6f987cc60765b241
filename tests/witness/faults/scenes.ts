/**
 * The scenes. `Trial.finish` checks the bound on connections and the application's client after each.
 *
 * @module
 */

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { sleep } from "../../../support/harness/waiting.ts";
import type { SceneName } from "./store.ts";
import type { Trial } from "./trial.ts";

/** How long a fault lasts at least, in ms. */
const FAULT_TIME = 8000;
/** A spare connection is kept for 5 s, and then gets the usual time to close. In ms. */
const IDLING_TIME = 25_000;
/** New connections per second. A connection for each call would make 10. */
const MAX_RATE = 6;
/** Jobs that each try again after about `pause` ms, and the round trips per second that they may cause, with logins. */
const MANY_JOBS = { count: 40, pause: 250, maxRate: 25 };

/** Causes the scene's fault for as long as `work` takes. */
export type During = (work: () => Promise<unknown>) => Promise<void>;

interface Scene {
  readonly title: string;
  /** Whether it also breaks the application's connections. */
  readonly cutsAll?: boolean;
  /** Whether the kind of client makes no difference. */
  readonly takesOneClient?: boolean;
  play(trial: Trial, during: During): Promise<void>;
}

/** Starts `calls` every `pause` ms while `work` lasts. Resolves to the values of those that succeeded. */
async function underLoad(calls: () => Promise<unknown>[], pause: number, work: (errors: Error[]) => Promise<unknown>) {
  const [values, errors]: [unknown[], Error[]] = [[], []];
  const round = () =>
    calls().forEach((call) => call.then((value) => values.push(value), (error) => errors.push(error)));
  const timer = setInterval(round, pause);
  round();
  await Promise.all([sleep(FAULT_TIME), work(errors)]).finally(() => clearInterval(timer));
  return values;
}

/** Checks that all calls fail, with the reason, and that they open few connections. */
async function isRefused(trial: Trial, reason: RegExp): Promise<void> {
  const { relay } = trial.seat;
  const [start, before] = [performance.now(), relay.accepted];
  const values = await underLoad(
    () => trial.keys("refused", 2).map((key) => trial.read(key, 15_000)),
    200,
    (errors) =>
      trial.until("a call gives the reason", () => errors.some(({ message }) => reason.test(message)))
        .catch(() => assertMatch(String(errors.at(-1)), reason)),
  );
  assertEquals(values.length, 0, "calls were answered");
  const rate = (relay.accepted - before) / (performance.now() - start) * 1000;
  trial.figures.push(`${rate.toFixed(1)} connections/s`);
  assert(rate <= MAX_RATE, `it opened ${rate.toFixed(1)} connections per second`);
}

const LOGIN = /password|login|auth|access denied|signature|token/iu;

async function isLoginRefused(trial: Trial): Promise<void> {
  await isRefused(trial, LOGIN);
  await trial.until("an error is logged", () => trial.errors.length > 0);
  assertEquals(trial.errors.length, 1, "errors in the log");
  assertMatch(trial.errors[0]!, LOGIN);
}

function recovers(trial: Trial): Promise<void> {
  return trial.time("back", trial.write(trial.keys("free", 6)));
}

/** Keeps abandoning swaps on 20 locked rows during `work`. Their statements must end while the lock is still held. */
async function meetLocks(trial: Trial, during: During, work: () => Promise<void>): Promise<void> {
  const locked = trial.keys("locked", 20);
  await trial.join();
  await trial.write(locked, "before");
  await during(async () => {
    const values = await underLoad(() => locked.map((key) => trial.swap(key, "before", "after", 1500)), 2000, work);
    assertEquals(values.length, 0, "swaps on locked rows were answered");
    await sleep(1500);
    // MySQL's default ends a wait for a row after 50 s.
    await trial.time("statements ended", trial.fallsTo(0, "busy", 35_000));
  });
  await trial.time("back", trial.write(locked));
}

/** Takes the place of a scene in which the server refuses new connections, and the application lends an open one. */
export async function borrows(trial: Trial, during: During): Promise<void> {
  await during(async () => {
    await trial.startMember()();
    await trial.write(trial.keys("free", 6));
    assertMatch(trial.warnings.join("\n"), /shares its connections/u);
  });
  await recovers(trial);
}

export const SCENES: Readonly<Record<SceneName, Scene>> = {
  burst: {
    title: "a burst of calls, then none",
    async play(trial) {
      await trial.join();
      await trial.write(trial.keys("burst", 16));
      if (!trial.client.isShared) await trial.time("idle", trial.fallsTo(1, "held", IDLING_TIME));
      await trial.until("a connection is counted", () => {
        trial.read(trial.seat.name).catch(() => {});
        return trial.peak > 0;
      });
    },
  },
  wrongPassword: {
    title: "a wrong password",
    async play(trial, during) {
      let works!: () => Promise<void>;
      await during(() => {
        works = trial.startMember();
        return isLoginRefused(trial);
      });
      await Promise.all([recovers(trial), trial.time("fired", works())]);
    },
  },
  noPassword: {
    title: "no password",
    play(trial) {
      trial.startMember();
      return isLoginRefused(trial);
    },
  },
  failingCalls: {
    title: "many jobs whose calls fail",
    takesOneClient: true,
    async play(trial, during) {
      const [{ relay }, keys] = [trial.seat, trial.keys("failing", MANY_JOBS.count)];
      const fail = (key: string) => assertRejects(() => trial.putAsJob(key, 60_000));
      await trial.join();
      await during(async () => {
        await Promise.all(keys.map(fail));
        const [start, before] = [performance.now(), relay.sent];
        await Promise.all(keys.map(async (key, index) => {
          while (performance.now() - start < FAULT_TIME) await sleep(MANY_JOBS.pause + 3 * index).then(() => fail(key));
        }));
        const rate = (relay.sent - before) / (performance.now() - start) * 1000;
        trial.figures.push(`${rate.toFixed(1)} round trips/s`);
        assert(rate <= MANY_JOBS.maxRate, `they caused ${rate.toFixed(1)} round trips per second`);
      });
      await trial.time("back", trial.write(keys));
    },
  },
  lockedRows: {
    title: "locked rows",
    play: (trial, during) =>
      meetLocks(trial, during, async () => {
        for (let round = 0; round < 3; round++) {
          await sleep(2100);
          await Promise.all([
            trial.time("voters", trial.write([trial.seat.name])),
            trial.time("other jobs", trial.write(trial.keys("free", 2))),
          ]);
        }
      }),
  },
  lockedTable: {
    title: "a locked table",
    play: (trial, during) => meetLocks(trial, during, () => Promise.resolve()),
  },
  replica: {
    title: "a replica behind the name",
    cutsAll: true,
    async play(trial, during) {
      const works = trial.startMember();
      await works();
      await during(() => {
        trial.seat.relay.cut();
        return isRefused(trial, /replica|read.?only|primary/iu);
      });
      await Promise.all([recovers(trial), trial.time("fired", works())]);
    },
  },
  silence: {
    title: "silent connections",
    async play(trial) {
      const { seat: { relay }, client } = trial;
      // Redis is asked for its database on the application's connection, which must stay open.
      const theirs = client.isShared ? [] : relay.open();
      const isWaiting = () => relay.open().some((each) => each.isUnanswered && !theirs.includes(each));
      await trial.join();
      await trial.write(trial.keys("free", 6));
      const resume = relay.silence();
      if (client.keepsSilent) trial.apart = relay.open().length;
      if (client.staysSilent) {
        assertMatch(trial.warnings.join("\n"), /connection/u, "no warning that it cannot recover");
        await underLoad(() => [trial.read(trial.seat.name, 500)], 1000, () => trial.until("a call waits", isWaiting));
      } else {
        await recovers(trial);
        if (!client.keepsSilent) {
          await trial.time(
            "dropped",
            trial.until("the silent connections are closed", () => !isWaiting()),
          );
        }
      }
      resume();
      await trial.write([trial.seat.name]);
    },
  },
  full: {
    title: "no free connection",
    async play(trial, during) {
      trial.seat.relay.spare();
      await trial.join();
      await during(() => {
        trial.seat.relay.cut();
        // Redis and MongoDB hang up at once, so a driver may see no more than that.
        return isRefused(trial, /too many|max.(client|number|user)|closed|ECONNRESET|EPIPE/iu);
      });
      await recovers(trial);
    },
  },
  restart: {
    title: "a restart",
    cutsAll: true,
    async play(trial, during) {
      const works = trial.startMember();
      await works();
      await during(() => sleep(3000));
      await Promise.all([recovers(trial), trial.time("fired", works())]);
    },
  },
};
