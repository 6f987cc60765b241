/**
 * The suite that every store must pass.
 *
 * @module
 */

import { assertEquals, assertMatch } from "@std/assert";
import { runBlocked } from "../../../support/harness/blocked.ts";
import { runCli } from "../../../support/harness/command.ts";
import { checkWitness } from "../../../src/testing/mod.ts";
import { eventually, NEVER } from "../support.ts";
import { Fleet } from "./fleet.ts";
import { keepsWait } from "./long_wait.ts";
import type { RunningStore, Subject } from "./subject.ts";

/** Registers the suite for a store, or skips it with the reason. */
export async function testStore(subject: Subject): Promise<void> {
  const why = await subject.missing();
  Deno.test({
    name: `every store: ${subject.name}${why === undefined ? "" : ` (skipped: ${why})`}`,
    ignore: why !== undefined,
    // The drivers close their sockets and timers some time after they say so.
    sanitizeOps: false,
    sanitizeResources: false,
    async fn({ step }) {
      await using store = await subject.start();
      // It runs alone. Beside the other steps and their servers, a busy machine can starve it for a whole lease.
      await step("a blocked leader stays", async () => {
        assertEquals(await runBlocked([store.url], store.environment), "kept\n");
      });
      await step("two clients keep the contract", async () => {
        await using client = await store.byClient();
        await checkWitness(await store.byUrl(), { second: client.witness });
      });
      await step("keys that look alike stay apart", () => keepsKeysApart(store));
      await step("the wait for lost voters survives a restart", async () => keepsWait(await store.byUrl()));
      await using fleet = new Fleet(store);
      await step("a fleet grows, with one migration and one run of each firing", async () => {
        for (const count of [2, 2]) await fleet.grow(count).then(() => fleet.works());
      });
      await step("the commands read the store", () => servesCommands(store));
      for (const fault of ["restart", "losePrimary"] as const) {
        if (store[fault] === undefined) continue;
        await step(fault === "restart" ? "the server restarts" : "the primary is lost", async () => {
          await keepsWrites(store, fault);
          await fleet.grow(1);
          await fleet.closeLeader();
        });
      }
      await step("the fleet shrinks to one", async () => {
        for (let closed = 0; closed < 3; closed++) await fleet.closeLeader();
      });
    },
  });
}

async function keepsKeysApart(store: RunningStore): Promise<void> {
  const witness = await store.byUrl();
  const alike = [
    "a",
    "A",
    "a ",
    "a/",
    "a/b",
    "a//b",
    "a/../a",
    "a%2Fb",
    "a+b",
    "a b",
    "é",
    "e\u0301",
    "e",
    "'\\?#$",
    "🗳",
  ];
  const long = ["1", "2"].map((last) => `${"選".repeat(84)}/jobs-history/${"n".repeat(59)}${last}`);
  const keys = [...alike, ...long];
  for (const key of keys) assertEquals(await witness.swap(key, undefined, `of ${key}`, NEVER), true, key);
  for (const key of keys) assertEquals(await witness.read(key, NEVER), `of ${key}`);
}

async function servesCommands({ url, environment }: RunningStore): Promise<void> {
  const variables = { DEMOCRACY_WITNESS: url, DEMOCRACY_CLUSTER: "billing", ...environment };
  const run = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runCli(args, variables);
    assertEquals(code, 0, stderr);
    return stdout;
  };
  assertMatch(await run("status", "--witness"), /127\.0\.0\.1:\d+/u);
  assertMatch(await run("jobs", "--witness"), /migration.*tick/su);
  assertMatch(await run("members", "--all", "--wait", "30s"), /^\S+ at 127\.0\.0\.1:\d+ leads[^]*^ +job:tick /mu);
}

async function keepsWrites(store: RunningStore, fault: "restart" | "losePrimary"): Promise<void> {
  const witness = await store.byUrl();
  assertEquals(await witness.swap(fault, undefined, "kept", NEVER), true);
  await store[fault]!();
  assertEquals(await eventually(() => witness.read(fault, AbortSignal.timeout(10_000))), "kept");
}
