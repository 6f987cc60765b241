/**
 * Plays all scenes with all clients of a store side by side, on the same servers.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import { borrows, type During, SCENES } from "./scenes.ts";
import { type Client, type FaultName, PASSWORD, type SceneName, type Servers, type Store } from "./store.ts";
import { TcpRelay } from "./tcp_relay.ts";
import { Trial } from "./trial.ts";

/** A thread has room if ten short timers in a row take no longer than `limit`. Times are in ms. */
const ROOM = { timer: 20, limit: 300, longestWait: 3000 };
let lastTurn = Promise.resolve();

/** One client in one scene. */
export interface Part {
  readonly title: string;
  readonly name: string;
  readonly client: Client;
  readonly scene: SceneName;
  trial?: Trial;
  failure?: Error;
}

/** Returns the parts that exist for a store. */
export function partsOf({ name, clients, without = [] }: Store): Part[] {
  return (Object.keys(SCENES) as SceneName[]).flatMap((scene, row) =>
    Object.entries(clients).map(([kind, client], column) => (
      { title: `${name}, ${kind}: ${SCENES[scene].title}`, name: `seat${row}x${column}`, client, scene }
    ))
  ).filter(({ client, scene }) => !without.includes(scene) && !client.without?.includes(scene))
    .filter(({ client, scene }) => !SCENES[scene].takesOneClient || client === Object.values(clients)[0]);
}

/** Plays the parts, and notes each outcome in its part. */
export async function perform(store: Store, parts: readonly Part[]): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const servers = await store.start(stack, parts.map(({ name }) => name));
  stack.defer(keepCounting(servers, parts));
  const { restarts = [], others = [] } = Object.groupBy(
    parts,
    ({ scene }) => scene === "restart" ? "restarts" : "others",
  );
  await Promise.all(others.map(async (part) => {
    await takeTurn();
    await play(store, servers, part, async (work) => {
      const end = await servers.faults[part.scene as FaultName]!(part.trial!.seat);
      await work().finally(end);
    });
  }));
  if (restarts.length === 0) return;
  const stop = together(restarts.length, () => servers.primary.stop());
  const start = together(restarts.length, () => servers.primary.start());
  await Promise.all(restarts.map(async (part) => {
    await takeTurn();
    const during: During = (work) => stop(part).then(work).then(() => start(part));
    await play(store, servers, part, during);
    // The others must not wait for a part that has failed early.
    await during(() => Promise.resolve());
  }));
}

/** All parts share one thread. They begin one by one while it has room, so a busy machine runs fewer at once. */
function takeTurn(): Promise<void> {
  return lastTurn = lastTurn.then(async () => {
    for (const end = performance.now() + ROOM.longestWait; performance.now() < end;) {
      const start = performance.now();
      for (let count = 0; count < 10; count++) await sleep(ROOM.timer);
      if (performance.now() - start <= ROOM.limit) return;
    }
  });
}

/** Returns a function that waits until `count` parts have called it, and then for one run of `action`. */
function together(count: number, action: () => Promise<void>): (part: Part) => Promise<void> {
  const arrived = new Set<Part>();
  const { promise, resolve } = Promise.withResolvers<void>();
  const done = promise.then(action);
  return (part) => {
    if (arrived.add(part).size === count) resolve();
    return done;
  };
}

/** Returns what stops it. A server that gives no list gives no count, so no wait for a count ends by that. */
function keepCounting(servers: Servers, parts: readonly Part[]): () => Promise<void> {
  let isOver = false;
  const counting = (async () => {
    for (; !isOver; await sleep(400)) {
      const sessions = await (servers.sessions?.().catch(() => undefined) ?? []);
      if (sessions === undefined) continue;
      for (const part of parts) part.trial?.count(sessions.filter(({ name }) => name === part.name));
    }
  })();
  return () => {
    isOver = true;
    return counting;
  };
}

async function play(store: Store, servers: Servers, part: Part, during: During): Promise<void> {
  const { name, client } = part;
  const scene = SCENES[part.scene];
  const hasPassword = part.scene !== "noPassword";
  try {
    using relay = new TcpRelay(servers.port, store.mark);
    const port = await relay.listen();
    const seat = { name, relay, port, authority: `${name}${hasPassword ? `:${PASSWORD}` : ""}@127.0.0.1:${port}` };
    await using trial = part.trial = new Trial(seat, client, await client.open(seat, servers));
    if (hasPassword) await trial.startApplication();
    const lends = client.lendsIn?.includes(part.scene) === true;
    await (lends ? borrows : scene.play)(trial, during);
    await trial.finish(Boolean(scene.cutsAll && client.isSingle), lends);
  } catch (cause) {
    const { errors = [], warnings = [] } = part.trial ?? {};
    part.failure = new Error([cause, ...errors, ...new Set(warnings)].join("\n"), { cause });
  }
}
