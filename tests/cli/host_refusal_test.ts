/** What the commands that ask a sidecar say when it refuses their host name. */

import { Socket } from "node:net";
import process from "node:process";
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { run } from "../../src/cli/program.ts";
import { listen } from "../../src/sidecar/mod.ts";
import { withSidecar } from "../sidecar/serving.ts";

const NAME = "app-0.invalid";

/** Runs a command in this process, where every name leads to loopback. */
async function ask(command, address) {
  const { connect } = Socket.prototype;
  const writes = [process.stdout.write, process.stderr.write];
  let text = "";
  Socket.prototype.connect = function () {
    return connect.call(this, { host: "127.0.0.1", port: Number(address.split(":")[1]) });
  };
  process.stdout.write = process.stderr.write = (chunk) => Boolean(text += chunk);
  try {
    const code = await run([command, address.replace("127.0.0.1", NAME)], { DEMOCRACY_RESIGN_TOKEN: "sesame" });
    return { code, text };
  } finally {
    Socket.prototype.connect = connect;
    [process.stdout.write, process.stderr.write] = writes;
  }
}

Deno.test("a refused name is reported with --http-hosts", async () => {
  await withSidecar({ resignToken: "sesame" }, async ({ address }) => {
    for (const command of ["status", "cordon", "uncordon"]) {
      const { code, text } = await ask(command, address);
      assertEquals(code, 69);
      assertStringIncludes(text, `refuses the host name "${NAME}"`);
      assertStringIncludes(text, "--http-hosts");
      assert(!text.includes("No member answers"), text);
    }
  });
});

Deno.test("status from another machine names the cure, and cordon needs none", async () => {
  await withSidecar({ hosts: [NAME], from: "10.0.0.8", resignToken: "sesame" }, async ({ address }) => {
    const { code, text } = await ask("status", address);
    assertEquals(code, 69);
    assertStringIncludes(text, "only to loopback");
    assertStringIncludes(text, `add "${NAME}" to its --http-hosts`);
    assertEquals((await ask("uncordon", address)).code, 0);
  });
});

Deno.test("an allowed name works, and the 403 for a missing token keeps its own reason", async () => {
  await withSidecar({ hosts: [NAME] }, async ({ address }) => {
    assertEquals((await ask("status", address)).code, 0);
    const { code, text } = await ask("cordon", address);
    assertEquals(code, 1);
    assertStringIncludes(text, "Cordoning is off");
  });
});

Deno.test("an application's own server is no sidecar, and no sidecar is advised that could take its lead", async () => {
  const { address, close } = await listen(() => new Response("<!doctype html>"), { host: "127.0.0.1", port: 0 });
  const { code, text } = await ask("status", address).finally(close);
  assertEquals([code, text.match(/"democracy \w+"/gu)], [69, ['"democracy members"']]);
  assertStringIncludes(text, "it is not a democracy sidecar");
});

Deno.test("a proxy's 403 is not blamed on the name", async () => {
  const { address, close } = await listen(() => new Response("No", { status: 403 }), { host: "127.0.0.1", port: 0 });
  const { text } = await ask("status", address).finally(close);
  assertStringIncludes(text, "No member answers");
});
