import { assertEquals } from "@std/assert";
import { threadFlags } from "../../src/ipc/thread_flags.ts";

Deno.test("a thread gets no preload and no flag of the whole process, but what its connections and imports need", () => {
  const dropped = "-r a --require=b --import c --loader d --experimental_loader=e --import ./my.pnp.cjs --title x " +
    "--max-old-space-size=99 --use-openssl-ca --tls-cipher-list=A --input-type module --allow-natives-syntax";
  const kept = "--tls-min-v1.3 --dns_result_order ipv4first --no-network-family-autoselection -C dev --no-warnings " +
    "--enable-source-maps -r /app/.pnp.cjs --require=./.pnp.js --experimental-loader file:///app/.pnp.loader.mjs";
  const all = `${dropped} ${kept} ${dropped}`;
  assertEquals(threadFlags(all, [], true), kept.split(" "));
  assertEquals(threadFlags("", all.split(" "), true), kept.split(" "));
});

Deno.test("NODE_OPTIONS is split as Node does it, and comes before the command line", () => {
  const variable = String.raw` -r "C:\\a \"b\"\\.pnp.cjs"  --import "x --no-warnings" --require=C:\c\.pnp.cjs -C="d e"`;
  const words = ["-r", 'C:\\a "b"\\.pnp.cjs', "--require=C:\\c\\.pnp.cjs", "-C=d e", "-C", "f"];
  assertEquals(threadFlags(variable, ["-C", "f"], true), words);
});

Deno.test("the permission model goes with all its grants, to a confined thread or from NODE_OPTIONS", () => {
  for (const model of ["--permission", "--experimental-permission"]) {
    assertEquals(threadFlags("--allow-net", [model], true), ["--allow-net", model]);
    assertEquals(threadFlags("--allow-net", [model], false), []);
    assertEquals(threadFlags(model, ["--allow-fs-read", "/a"], false), [model, "--allow-fs-read", "/a"]);
  }
});
