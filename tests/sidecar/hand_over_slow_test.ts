/** What real sidecars tell their clients when the lead moves. */

import { rmSync, writeFileSync } from "node:fs";
import { assert, assertEquals, assertGreaterOrEqual } from "@std/assert";
import { inFullRun, sampleOf } from "../../support/base/full_run.ts";
import { Commands, eventOf } from "../cli/commands.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { sleep } from "../../support/harness/waiting.ts";

const POST = { method: "POST", headers: { authorization: "Bearer password" } };

/** Sidecars that share a local witness. */
function stage(timeout: string) {
  const folder = temporaryFolder();
  const commands = new Commands({
    DEMOCRACY_WITNESS: "local:app",
    DEMOCRACY_WITNESS_DIRECTORY: folder.cwd,
    DEMOCRACY_RESIGN_TOKEN: "password",
    DEMOCRACY_TIMEOUT: timeout,
  });
  async function start(id: string, ...flags: string[]) {
    const command = commands.start("sidecar", "--id", id, "--http", "127.0.0.1:0", ...flags);
    const url = await commands.until("it serves", () => /serving (\S+)\n/u.exec(command.stderr)?.[1]);
    const text = async (path, init?) => await (await fetch(url + path, init)).text();
    return {
      command,
      url,
      text,
      json: async (path, init?) => JSON.parse(await text(path, init)),
      event: (type) => commands.until(`${id} prints ${type}`, () => eventOf(command, type)),
      /** Collects a stream until the sidecar ends. */
      async follow(path) {
        const stream = { text: "" };
        const sink = new WritableStream({ write: (chunk) => void (stream.text += chunk) });
        (await fetch(url + path)).body.pipeThrough(new TextDecoderStream()).pipeTo(sink).catch(() => {});
        await commands.until("the stream begins", () => stream.text.endsWith("\n\n"));
        return stream;
      },
    };
  }
  async function pair(...flags: string[]) {
    const a = await start("a", "--weight", "1", ...flags);
    await a.event("elected");
    const b = await start("b", "--weight", "2", "--eligible", String(!flags.includes("--preempt")));
    await Promise.all([a.event("added"), b.event("leader")]);
    return { a, b };
  }
  const dispose = () => commands[Symbol.asyncDispose]().finally(() => folder[Symbol.dispose]());
  return { commands, start, pair, healthy: `${folder.cwd}/healthy`, [Symbol.asyncDispose]: dispose };
}

const CAUSES = {
  "SIGTERM": ({ a }) => a.command.signal("SIGTERM"),
  "/resign": ({ a }) => a.json("/resign", POST),
  "a failed check": ({ healthy }) => rmSync(healthy),
  "preempt": ({ b }) => b.json("/uncordon", POST),
  "a cordon": async ({ a, commands }) => assertEquals((await commands.run("cordon", a.url)).code, 0),
};

for (const [name, cause] of sampleOf(CAUSES, "SIGTERM", "a failed check", "a cordon")) {
  Deno.test(`after ${name}, the next leader waits for the time that a client was given`, async () => {
    // The cordon's wait is longer than the time limit of the command's other requests.
    await using scene = stage(name === "a cordon" ? "9s" : "3s");
    writeFileSync(scene.healthy, "");
    const flags = name === "preempt" ? ["--preempt", "1ms"] : [];
    const { a, b } = await scene.pair("--check", `test -e ${scene.healthy}`, "--check-interval", "100ms", ...flags);
    const events = await a.follow("/events");
    const logged = a.command.stderr.length;
    let caused, end;
    for (let polls = 0; polls < 1000; polls++) {
      const asked = Date.now();
      const { leading, remaining } = await a.json("/state");
      if (!leading) break;
      end = asked + remaining;
      caused ??= Promise.resolve(cause({ ...scene, a, b }));
      await sleep(50);
    }
    assertEquals([await a.json("/"), (await a.json("/leader")).leading], [{ name: "" }, false]);
    assertGreaterOrEqual(Date.parse((await b.event("elected")).at), end);
    await caused;
    assertEquals(events.text.match(/^event: (resigned|elected)$/gmu), ["event: resigned"]);
    assertEquals(a.command.stderr.slice(logged).replace(/.*The check fails.*\n/u, ""), "");
  });
}

const POLLS = [["/leader"], ["/elections", "x"], ...inFullRun(["/"], ["/elections/x/leader", "x"])];

for (const [path, election] of POLLS) {
  Deno.test(`a hand-over waits until the client that polls ${path} has asked again, whoever else asks`, async () => {
    await using scene = stage("3s");
    const a = await scene.start("a", "--patience", "10m", ...election ? ["--elections", election] : []);
    const prefix = election ? `/elections/${election}` : "";
    const probe = () => a.json(`${prefix}/leader`, { headers: { "user-agent": "probe" } });
    for (let polls = 0; polls < 1000 && !(await probe()).leading; polls++) await sleep(50);
    await a.text(path);
    await sleep(3000);
    await a.text(path);
    const order = [];
    const resigned = a.json(`${prefix}/resign`, POST).then(() => order.push("resigned"));
    while ((await probe()).leading) await sleep(50);
    await sleep(500);
    order.push("asks");
    await Promise.all([a.text(path), resigned]);
    assertEquals(order, ["asks", "resigned"]);
  });
}

const WATCHERS = {
  "no single answer without a time delays a hand-over": [["--ui"], "/leader"],
  "--patience bounds the wait, without a warning": [["--patience", "300ms"], "/state"],
} as const;

for (const [name, [flags, path]] of Object.entries(WATCHERS)) {
  Deno.test(name, async () => {
    // A wait for this lease would fail the test.
    await using scene = stage("10m");
    const a = await scene.start("a", ...flags);
    await a.event("elected");
    assert((await a.json(path)).leading);
    for (const each of ["/", "/members", "/metrics", "/elections", "/ui/"]) await a.text(each);
    for (const each of flags[0] === "--ui" ? ["/sse", "/ui/?part=changes"] : []) await a.follow(each);
    assertEquals((await scene.commands.run("status", a.url)).code, 0);
    const { stderr } = a.command;
    await Promise.all([a.json("/resign", POST), a.event("resigned")]);
    assertEquals(a.command.stderr, stderr);
  });
}

Deno.test("during --settle, only the leader's own answers hide its lead", async () => {
  await using scene = stage("3s");
  const a = await scene.start("a", "--settle", "10m", "--elections", "x", "--eligible", "false");
  const streams = [await a.follow("/events"), await a.follow("/sse")];
  await a.json("/uncordon", POST);
  await a.event("elected");
  const b = await scene.start("b");
  for (let polls = 0; polls < 1000 && (await b.json("/elections/x/leader")).leader === null; polls++) await sleep(50);
  await b.event("leader");
  assertEquals([await b.json("/"), (await b.json("/elections"))[0].leader.id], [{ name: "a" }, "a"]);

  const nobody = { leading: false, token: null, leader: null };
  assertEquals(await a.json("/"), { name: "" });
  for (const path of ["/leader", "/elections/x/leader"]) assertEquals(await a.json(path), nobody);
  assertEquals(await a.json("/elections"), [{ name: "x", ...nobody }]);
  const { leading, token, remaining, leader } = await a.json("/state");
  assertEquals([leading, token, remaining, leader.id], [false, null, 0, "a"]);
  assertEquals((await scene.commands.run("status", a.url)).code, 0);
  assertEquals(await a.json("/resign", POST), { resigned: true });
  const names = (id) => new RegExp(`"leader":\\{"id":"${id}"|"name":"${id}"`, "u");
  await scene.commands.until("the streams name b", () => streams.every(({ text }) => names("b").test(text)));
  for (const { text } of streams) assert(!names("a").test(text) && !/event: (elected|resigned)/u.test(text), text);
});

Deno.test("after --settle, the leader says so everywhere", async () => {
  await using scene = stage("3s");
  const a = await scene.start("a", "--settle", "500ms", "--elections", "x", "--eligible", "false");
  const [events, nais] = [await a.follow("/events"), await a.follow("/sse")];
  const began = performance.now();
  await a.json("/uncordon", POST);
  await scene.commands.until("/sse names it", () => nais.text.includes('"name":"a"'));
  assertGreaterOrEqual(performance.now() - began, 500);
  await scene.commands.until("both are told", () => events.text.match(/^event: (elected|leader)$/gmu)?.length === 4);
  for (const path of ["/leader", "/elections/x/leader", "/state"]) assert((await a.json(path)).leading, path);
  await sleep(1000);
  await a.json("/resign", POST);
  await scene.commands.until("/sse names nobody", () => nais.text.includes('{"last_update"'));
  assertEquals(new Set(nais.text.match(/"last_update":"[^"]+"/gu).slice(0, 2)).size, 2);
});
