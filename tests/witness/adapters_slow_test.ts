import { assert, assertMatch, assertThrows } from "@std/assert";
import { capture } from "../../scripts/base/process.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { redis } from "../../src/witness/redis.ts";

Deno.test("stores: what is no client gets a TypeError that quotes no URL", () => {
  const url = "postgres://app:hunter2@db/app";
  const otherLibrary = { query() {}, connect() {}, eval() {} };
  const values = [{ url }, [url], Promise.resolve(), undefined, null, 5, class {}, otherLibrary];
  for (const adapter of [postgres, redis]) {
    const messageFor = (value: unknown): string => assertThrows(() => adapter(value as never), TypeError).message;
    for (const message of values.map(messageFor)) {
      assert(message.startsWith(`${adapter.name}() takes a `) && !message.includes("hunter2"), message);
    }
    assertMatch(messageFor(otherLibrary), /A URL works beside/u);
    assertMatch(messageFor(Promise.resolve()), /await it/u);
  }
});

Deno.test("stores: invalid options are refused", () => {
  const away = (): Promise<never> => Promise.reject(new Error("away"));
  const client = { query: away, connect: away, totalCount: 0, eval: away, isOpen: true };
  const cases: [unknown, RegExp][] = [
    [null, /"options" must be an object/u],
    ["postgres://app:hunter2@db", /got a string$/u],
    [{ proof: false }, /did you mean "proofs"/u],
    [{ proofs: "false" }, /"proofs" must be true or false/u],
    [{ proofs: false, directory: "" }, /"directory" must not be empty/u],
  ];
  for (const adapter of [postgres, redis]) {
    for (const [options, expected] of cases) {
      assertMatch(assertThrows(() => adapter(client, options as never), TypeError).message, expected);
    }
  }
});

Deno.test("stores: both warn of PM2's kill_timeout, if they may read it", async () => {
  const cases: [Record<string, string>, string[], RegExp][] = [
    [{ pm_id: "0" }, ["--allow-env"], /^(PM2 kills this process 1600 ms .* "outage".* at least 6000.*\n){2}$/u],
    [{ pm_id: "0", kill_timeout: "5999" }, ["--allow-env"], /^PM2 kills this process 5999 ms/u],
    [{ pm_id: "0", kill_timeout: "6000" }, ["--allow-env"], /^$/u],
    [{ pm_id: "0", PM2_KILL_TIMEOUT: "6000" }, ["--allow-env"], /^$/u],
    [{}, ["--allow-env"], /^$/u],
    [{ pm_id: "0" }, [], /^$/u],
    [{ pm_id: "0", kill_timeout: "6000" }, ["--allow-env=pm_id"], /^$/u],
  ];
  for (const [env, flags, expected] of cases) {
    const args = ["run", "--quiet", "--no-prompt", ...flags, "tests/witness/print_warnings.ts"];
    const { ok, stdout, stderr } = await capture(Deno.execPath(), args, { env });
    assert(ok, stderr);
    assertMatch(stdout, expected);
  }
});
