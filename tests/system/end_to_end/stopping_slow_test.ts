/** The programs of the README and the manual are stopped and restarted as a service is, with the packed package. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { docBlock } from "../../doc_pages.ts";
import { install } from "../../package/releases/projects.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { freeAddresses } from "../../support/harness/addresses.ts";
import { Child } from "../../support/harness/child.ts";
import { LOOPBACK_ONLY } from "../../support/harness/process.ts";
import { until } from "../../support/harness/waiting.ts";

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

async function assertEnds(child, signal) {
  child.signal(signal);
  assertEquals((await child.overWithin(WAIT)).code, 0, child.stderr);
}

/** The README's first program, with these `peers`. */
async function firstProgram(addresses) {
  return (await docBlock("js", "// member.mjs")).replace(/(?<=peers: )\[.*\]/u, JSON.stringify(addresses));
}

/** The README's service, with its server on loopback. It prints its URL although Deno runs quietly. */
async function service() {
  const onListen = "({ port }) => console.log(`Listening on http://127.0.0.1:${port}/`)";
  return (await docBlock("ts", "// service.ts")).replace(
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
  Deno.test(`the README's first program hands over and ends on SIGTERM and Ctrl-C in ${runtime}`, async () => {
    const addresses = await freeAddresses(3);
    const work = await docBlock("js", "democracy.whileLeading(({ signal }) => consume");
    const consume = 'function consume(signal) { signal.onabort = () => console.log("I stop"); }\n';
    await using program = saved("member.mjs", `${await firstProgram(addresses)}${consume}${work}console.log("Up");\n`);
    const children = addresses.map((address) => program.start(command, address));
    await Promise.all(children.map((child) => printed(child, /^Up$/mu)));
    const leads = ({ stdout }) => stdout.lastIndexOf("I lead, ") > stdout.lastIndexOf("I lead no");
    for (const signal of ["SIGTERM", "SIGINT"]) {
      await until("one leads", () => children.some(leads), WAIT);
      const leader = children.find(leads);
      await assertEnds(leader, signal);
      assertMatch(leader.stdout, /I stop\n(.*\n)*I lead no longer: closed\n/u);
    }
  });

  Deno.test(`the README's first program restarts under --watch in ${runtime}`, async () => {
    const addresses = await freeAddresses(1);
    await assertRestarts("member.mjs", await firstProgram(addresses), command, "I lead, ", addresses[0]);
  });

  Deno.test(`the manual's server publishes from a request that SIGTERM finds open in ${runtime}`, async () => {
    const saveOrder = `async function saveOrder() {
      console.log("Saving");
      await new Promise((resolve) => process.once("SIGTERM", () => setTimeout(resolve, 300)));
    }
    server.on("listening", () => console.log("Port", server.address().port));\n`;
    const text = (await docBlock("js", "// drain.mjs")).replace("listen(3000)", 'listen(0, "127.0.0.1")') + saveOrder;
    const order = async (program) => {
      const child = program.start(command);
      await printed(child, /^Port \d+\n/mu);
      const url = `http://127.0.0.1:${/^Port (\d+)/mu.exec(child.stdout)[1]}`;
      const answer = fetch(url, { headers: { connection: "close" } }).then((reply) => reply.text(), () => "none");
      await printed(child, /^Saving$/mu);
      child.signal("SIGTERM");
      return [await answer, (await child.overWithin(WAIT)).code, child.stderr];
    };
    await using draining = saved("drain.mjs", text);
    assertEquals((await order(draining)).slice(0, 2), ["saved", 0]);
    await using closing = saved("closing.mjs", text.replace(", signals: []", ""));
    assertMatch((await order(closing))[2], /Cannot publish: .* the process got SIGTERM.* set signals: \[\], drain/u);
  });
}

Deno.test("the README's first program ends with the server of deno serve, also without its exit", async () => {
  const addresses = await freeAddresses(1);
  const whole = await firstProgram(addresses);
  for (const text of [whole, whole.replace(".then(() => process.exit())", "")]) {
    await using program = saved("member.mjs", text + HANDLER);
    const child = program.start(DENO_SERVE, addresses[0]);
    await printed(child, /^I lead, /mu);
    assertEquals(await answerOf(child), "ok");
    await assertEnds(child, "SIGTERM");
    assertMatch(child.stdout, /^I lead no longer: closed$/mu);
  }
});

Deno.test("the README's service hears of each leader, and hands over and ends on SIGTERM and Ctrl-C", async () => {
  await using program = saved("service.ts", await service());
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
  await assertRestarts("service.ts", await service(), DENO, "The leader is \\S*\\d");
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
