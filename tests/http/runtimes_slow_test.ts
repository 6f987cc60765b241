/** Plays the scenes with the packed package. The runtimes' servers and sockets differ in many details. */

import { assertEquals } from "@std/assert";
import { once } from "node:events";
import { OUTPUT } from "../../scripts/build_npm.ts";
import { fetchRuntime } from "../../support/base/runtimes.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { makeAuthority, makeCertificate } from "../kubernetes/fake/certificate.ts";
import { Project } from "../package/recipes/project.ts";

const SCENES = ["scenes.mjs", "late_scenes.mjs", "connection_scenes.mjs"];
const COMMANDS = {
  Node: ["node"],
  Deno: [Deno.execPath(), "run", "--quiet", "-A"],
  Bun: [(await fetchRuntime("Bun", "1", OUTPUT)).program],
};

Deno.test("requests pass through a follower, and a late response is withheld", async (t) => {
  await using project = new Project();
  await project.install(["express", "hono", "@hono/node-server"]);
  for (const name of [...SCENES, "replicas.mjs", "still_clock.mjs"]) {
    project.write(name, await Deno.readTextFile(new URL(name, import.meta.url)));
  }
  const [ending] = (await docBlock("js", "// server_hono.mjs")).match(
    /const response = await forward.*c\.res = response;/su,
  );
  project.write("hono_ending.txt", ending);
  const authority = makeAuthority("shop");
  const { certificate, key } = makeCertificate(1, authority);
  project.write("authority.pem", authority.certificate);
  project.write("certificate.pem", certificate);
  project.write("key.pem", key);
  const trust = { NODE_EXTRA_CA_CERTS: "authority.pem", DENO_CERT: "authority.pem" };
  for (const [runtime, command] of Object.entries(COMMANDS)) {
    await t.step(runtime, async () => {
      for (const scenes of SCENES) {
        await project.reset();
        const [code] = await once(project.start([...command, scenes], trust), "close");
        assertEquals([code, project.output.match(/warning|legacy/i)], [0, null], project.output);
      }
    });
  }
  await t.step("a Bun that prints a response in another way still has its streams followed", async () => {
    const patch = `const { inspect } = Bun;
      Bun.inspect = (...given) => inspect(...given).replace("ReadableStream {", "body: ReadableStream {");
      await import("./late_scenes.mjs");`;
    project.write("other_format.mjs", patch);
    await project.reset();
    const [code] = await once(project.start([...COMMANDS.Bun, "other_format.mjs", "streamed Response"]), "close");
    assertEquals(code, 0, project.output);
  });
});
