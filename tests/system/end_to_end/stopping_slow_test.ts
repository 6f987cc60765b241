/** The programs of the README and the manual are stopped and restarted as a service is, with the packed package. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { parseAllDocuments } from "yaml";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { readExample } from "../../examples.ts";
import { FakeApiServer } from "../../kubernetes/fake/api_server.ts";
import { install } from "../../package/releases/projects.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { Child } from "../../../support/harness/child.ts";
import { runCli } from "../../../support/harness/command.ts";
import { LOOPBACK_ONLY } from "../../../support/base/process.ts";
import { freePort } from "../../../support/harness/servers.ts";
import { until } from "../../../support/harness/waiting.ts";

const WAIT = 60_000;
const IN_PROJECT = ["-A", "--no-config", "--node-modules-dir=manual"];
const NODE = ["node"];
const DENO = [Deno.execPath(), "run", "--quiet", ...IN_PROJECT];
const DENO_SERVE = [Deno.execPath(), "serve", ...IN_PROJECT, "--host=127.0.0.1", "--port=0"];
const HANDLER = 'export default { fetch: () => new Response("ok") };\n';

const project = await install([]);
addEventListener("unload", () => project[Symbol.dispose]());

/** Saves a program in the project. Its processes share a home directory, and disposal ends them. */
function saved(name, text) {
  const [home, children] = [temporaryFolder(), []];
  const save = (comment) => Deno.writeTextFileSync(`${project.cwd}/${name}`, `${text}// ${comment}\n`);
  save("first");
  return {
    save,
    start(command, ...args) {
      const env = { ...LOOPBACK_ONLY, NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1", HOME: home.cwd };
      children.push(new Child([...command, name, ...args], { cwd: project.cwd, env }));
      return children.at(-1);
    },
    async [Symbol.asyncDispose]() {
      // SIGKILL would leave the child of Node's watcher behind, and Deno's watcher outlives SIGTERM.
      for (const child of children) child.signal("SIGINT");
      await Promise.all(children.map((child) => child.overWithin(WAIT)));
      home[Symbol.dispose]();
    },
  };
}

function printed(child, pattern) {
  return until(`it prints ${pattern}`, () => pattern.test(child.stdout + child.stderr), WAIT).catch((cause) => {
    throw new Error(`No ${pattern} in: ${child.stdout}${child.stderr}`, { cause });
  });
}

/** Returns the answer of its server, which has its listeners for signals by then. */
async function answerOf(child) {
  const url = /Listening on (\S+)\s/u;
  await printed(child, url);
  return await (await fetch(url.exec(child.stdout + child.stderr)[1])).text();
}

async function assertEnds(child, signal, code = 0) {
  child.signal(signal);
  assertEquals((await child.overWithin(WAIT)).code, code, child.stderr);
}

/** The README's member.mjs, with these `peers`. */
async function memberProgram(addresses) {
  return (await docBlock("js", "// member.mjs")).replace(/(?<=peers: )\[.*\]/u, JSON.stringify(addresses));
}

/** Gives a program a task that fails once. Its next run outlasts the lead by more than one `timeout`. */
function withRealWork(text) {
  return `let runs = 0;
    async function realWork() {
      if (++runs === 1) throw new Error("The database restarts");
      console.log("I work");
      while (democracy.isLeader()) await sleep(20);
      await sleep(1200);
      console.log("I have worked");
    }
    ${text.replace('console.log("I work")', "realWork()")}`;
}

/** The README's service, with its server on loopback. It prints its URL although Deno runs quietly. */
async function service() {
  const onListen = "({ port }) => console.log(`Listening on http://127.0.0.1:${port}/`)";
  return (await docBlock("ts", "// server.ts")).replace(
    "{ port: 0",
    `$&, hostname: "127.0.0.1", onListen: ${onListen}`,
  );
}

/** Edits the program twice while `command` watches it. Each run must print what `leads` matches. */
async function assertRestarts(name, text, command, leads, ...args) {
  await using program = saved(name, `console.log("Run");\n${text}`);
  const child = program.start([...command, "--watch"], ...args);
  for (const edit of [1, 2]) {
    await printed(child, new RegExp(`^Run$[^]*${leads}`, "mu"));
    child.stdout = "";
    program.save(edit);
  }
  await printed(child, new RegExp(`^Run$[^]*${leads}`, "mu"));
  assert(!child.isOver);
}

for (const [runtime, command] of Object.entries({ Node: NODE, Deno: DENO })) {
  Deno.test(`the README's work.mjs works in one of two processes, and each ends on Ctrl-C in ${runtime}`, async () => {
    await using program = saved("work.mjs", await docBlock("js", "// work.mjs"));
    const first = program.start(command);
    await printed(first, /^I work$/mu);
    const second = program.start(command);
    await printed(first, /(^I work\n){4}/mu);
    assertEquals(second.stdout, "");
    for (const child of [first, second]) {
      await printed(child, /^I work$/mu);
      child.signal("SIGINT");
      await child.overWithin(WAIT);
      assertEquals(child.stderr.replace(/^democracy: local\(\) runs in a container.*\n/mu, ""), "");
    }
  });

  Deno.test(`the README's member.mjs outlives a failure, and finishes its task on SIGTERM and Ctrl-C in ${runtime}`, async () => {
    const addresses = await freeAddresses(3);
    const text = withRealWork(await memberProgram(addresses));
    await using program = saved("member.mjs", `${text}console.log("Up");\n`);
    const children = addresses.map((address) => program.start(command, address));
    await Promise.all(children.map((child) => printed(child, /^Up$/mu)));
    const works = (child) => !child.isOver && child.stdout.includes("I work");
    for (const [signal, code] of [["SIGTERM", 143], ["SIGINT", 130]]) {
      await until("one works", () => children.some(works), WAIT);
      const leader = children.find(works);
      await assertEnds(leader, signal, code);
      assertMatch(leader.stdout, /I lead no longer: failed\n[^]*I have worked\n[^]*I lead no longer: closed\n/u);
      assertMatch(leader.stderr, /The database restarts/u);
    }
  });

  Deno.test(`the README's member.mjs restarts under --watch in ${runtime}`, async () => {
    const addresses = await freeAddresses(1);
    await assertRestarts("member.mjs", await memberProgram(addresses), command, "I lead, ", addresses[0]);
  });
}

Deno.test("a program that uses its member after a signal has closed it is told about drain", async () => {
  await using program = saved(
    "late.mjs",
    `import { Democracy } from "@polis/democracy";
    import { local } from "@polis/democracy/witness";
    const democracy = new Democracy(local("late"));
    await democracy.ready;
    process.on("SIGTERM", () => setImmediate(() => democracy.close().then(() => democracy.publish("orders"))));
    console.log("Up");\n`,
  );
  const child = program.start(NODE);
  await printed(child, /^Up$/mu);
  child.signal("SIGTERM");
  await child.overWithin(WAIT);
  assertMatch(child.stderr, /Cannot publish: .* the process got SIGTERM.* call drain\(\) of \.\/http as soon as/u);
});

/** Runs a pod's program, which must answer the probes of the README's manifests. */
async function assertPodWorks(text) {
  const [, flags] = /democracy manifests \\\n +(.*) \|/u.exec(await docBlock("sh", "npm install --no-save"));
  const objects = parseAllDocuments((await runCli(["manifests", ...flags.split(" ")])).stdout).map((it) => it.toJS());
  const [container] = objects.find(({ kind }) => kind === "Deployment").spec.template.spec.containers;
  await using api = await FakeApiServer.start();
  const [http, udp] = [await freePort(), await freePort()];
  const environment = {
    ...Object.fromEntries(container.env.map(({ name, value }) => [name, value])),
    ...{ POD_NAME: "app-7d4b9-x2x9z", POD_IP: "127.0.0.1", POD_NAMESPACE: "shop", DEMOCRACY_SECRET_FILE: undefined },
  };
  const options = { server: api.options.server, serviceAccount: api.options.serviceAccount, port: udp, environment };
  await using program = saved(
    "main.mjs",
    withRealWork(text).replace("kubernetes()", `kubernetes(${JSON.stringify(options)})`)
      .replace("(4040)", `(${http}, "127.0.0.1")`),
  );
  const child = program.start(NODE);
  await printed(child, /^I work$/mu);
  for (
    const { httpGet: { path, port } } of [container.startupProbe, container.readinessProbe, container.livenessProbe]
  ) {
    assert(text.includes(`listen(${container.ports.find(({ name }) => name === port)?.containerPort ?? port})`));
    assertEquals((await fetch(`http://127.0.0.1:${http}${path}`, { method: "HEAD" })).status, 200, path);
  }
  assert(JSON.stringify(api.get("/apis/coordination.k8s.io/v1/namespaces/shop/leases/app")).includes(`:${udp}`));
  await assertEnds(child, "SIGTERM");
  assertMatch(child.stdout, /^I have worked$/mu);
}

Deno.test("the printed pods answer their probes, outlive a failure, finish their task and exit with 0", async () => {
  await assertPodWorks(await docBlock("js", "// main.mjs"));
  await assertPodWorks(readExample("kubernetes/main.mjs"));
});

Deno.test("with the listener of frameworks.md, member.mjs ends with the server of deno serve, also without an exit", async () => {
  const addresses = await freeAddresses(1);
  const listener = 'process.on("SIGTERM", () => democracy.close({ graceful: true }).then(() => process.exit()));\n';
  const whole = await memberProgram(addresses) + listener;
  for (const text of [whole, whole.replace(".then(() => process.exit())", "")]) {
    await using program = saved("member.mjs", text + HANDLER);
    const child = program.start(DENO_SERVE, addresses[0]);
    await printed(child, /^I lead, /mu);
    assertEquals(await answerOf(child), "ok");
    await assertEnds(child, "SIGTERM");
    assertMatch(child.stdout, /^I lead no longer: closed$/mu);
  }
});

Deno.test("under deno serve, a fixed voter without a listener ends its work on SIGTERM, and stays open", async () => {
  const text = `import { setTimeout as sleep } from "node:timers/promises";
    import { Democracy } from "@polis/democracy";
    const democracy = new Democracy({ source: Deno.args[0], peers: [Deno.args[0]], timeout: 60_000, quarantine: "until-idle" });
    democracy.whileLeading(() => (console.log("works"), () => sleep(300).then(() => console.log("saved"))));
    democracy.on("resigned", () => {
      console.log("is ready:", democracy.isReady());
      void democracy.close();
    });\n`;
  await using program = saved("voter.mjs", text + HANDLER);
  const child = program.start(DENO_SERVE, ...await freeAddresses(1));
  await printed(child, /^works$/mu);
  assertEquals(await answerOf(child), "ok");
  await assertEnds(child, "SIGTERM");
  assertEquals(child.stdout, "works\nsaved\nis ready: true\n");
});

Deno.test("the README's service hears of each leader, and hands over and ends on SIGTERM and Ctrl-C", async () => {
  await using program = saved("server.ts", await service());
  const children = [program.start(DENO), program.start(DENO)];
  const leads = async (child) => JSON.parse(await answerOf(child)).leads;
  for (const signal of ["SIGTERM", "SIGINT"]) {
    let leader;
    for (const end = Date.now() + WAIT; leader === undefined && Date.now() < end;) {
      leader = children[(await Promise.all(children.map(leads))).indexOf(true)];
    }
    children.splice(children.indexOf(leader), 1);
    await printed(leader, new RegExp(`^The leader is \\S*-${leader.pid}-`, "mu"));
    await assertEnds(leader, signal);
  }
});

Deno.test("the README's service restarts under --watch", async () => {
  await assertRestarts("server.ts", await service(), DENO, "The leader is \\S*\\d");
});

Deno.test("the channel of threads.md lets deno serve end", async () => {
  const member = `import { Democracy } from "@polis/democracy";
    import { local } from "@polis/democracy/witness";
    await new Democracy(local("web")).ready;\n`;
  await using program = saved("events.mjs", await docBlock("js", "import { BroadcastChannel }") + member + HANDLER);
  const child = program.start(DENO_SERVE);
  await printed(child, /^This process was elected$/mu);
  assertEquals(await answerOf(child), "ok");
  await assertEnds(child, "SIGTERM");
});
