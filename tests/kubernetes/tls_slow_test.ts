import { writeFile } from "node:fs/promises";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { capture } from "../../support/base/process.ts";
import { FakeApiServer } from "./fake/api_server.ts";
import { type Authority, makeAuthority, makeCertificate } from "./fake/certificate.ts";
import { HAS_IPV6 } from "../../support/harness/loopbacks.ts";
import { skipIf } from "../tools.ts";
import { fileURLToPath } from "node:url";

const PROBE = fileURLToPath(new URL("./tls_probe.ts", import.meta.url));
/** Environment variables that users set to work around TLS errors. */
const CARELESS: readonly Readonly<Record<string, string>>[] = [
  {},
  { NODE_TLS_REJECT_UNAUTHORIZED: "0" },
  { NODE_TLS_REJECT_UNAUTHORIZED: "0", NODE_OPTIONS: "--no-warnings", DENO_TLS_CA_STORE: "system" },
];

/** Ways to run the probe on this machine. */
async function* runtimes(
  folder: string,
): AsyncGenerator<{ readonly name: string; readonly command: readonly string[] }> {
  yield { name: "Deno", command: [Deno.execPath(), "run", "-A", "--quiet", PROBE] };
  const script = `${folder}/tls_probe.mjs`;
  const bundled = await capture(Deno.execPath(), ["bundle", "--quiet", "--platform", "deno", "-o", script, PROBE]);
  if (!bundled.ok) throw new Error(bundled.stderr);
  yield { name: "Node", command: ["node", script] };
}

Deno.test("the API server's certificate is verified, whatever variable is set", async () => {
  await using api = await FakeApiServer.start();
  const trusted = await Deno.readTextFile(`${api.folder}/ca.crt`);
  for await (const { name, command: [program = "", ...args] } of runtimes(api.folder)) {
    for (const env of CARELESS) {
      const ask = async (): Promise<string> => {
        const { stdout, stderr } = await capture(program, [...args, api.options.server, api.folder], { env });
        return stdout + stderr;
      };
      const what = `${name} with ${JSON.stringify(env)}`;
      await writeFile(`${api.folder}/ca.crt`, trusted);
      assertStringIncludes(await ask(), "answered", what);
      const before = api.seen.length;
      await writeFile(`${api.folder}/ca.crt`, makeCertificate().certificate);
      assertStringIncludes(await ask(), "refused: ", what);
      assertEquals(api.seen.length, before, `${what}: no token was shown to a server that is not the real one`);
    }
  }
});

Deno.test("an intermediate authority is trusted without its root, and its siblings are not", async () => {
  const root = makeAuthority("company");
  const [cluster, sibling] = [makeAuthority("cluster", root), makeAuthority("sibling", root)];
  const serve = async (issuer: Authority): Promise<FakeApiServer> => {
    const { certificate, key } = makeCertificate(1, issuer);
    const chain = certificate + issuer.certificate + root.certificate;
    const api = await FakeApiServer.start("127.0.0.1", { certificate: chain, key });
    await writeFile(`${api.folder}/ca.crt`, makeAuthority("former").certificate + cluster.certificate);
    return api;
  };
  await using own = await serve(cluster);
  await using other = await serve(sibling);
  for await (const { name, command: [program = "", ...args] } of runtimes(own.folder)) {
    const ask = async ({ options, folder }: FakeApiServer): Promise<string> =>
      (await capture(program, [...args, options.server, folder])).stdout;
    assertStringIncludes(await ask(own), "answered", name);
    assertStringIncludes(await ask(other), "refused: ", name);
  }
  assertEquals(other.seen, [], "no token was shown to the sibling's server");
});

Deno.test(
  skipIf(!HAS_IPV6 && "this machine has no IPv6", "an API server on IPv6 needs a trusted certificate for its address"),
  async () => {
    await using valid = await FakeApiServer.start("::1");
    await using elsewhere = await FakeApiServer.start("::1", makeCertificate(2));
    await using untrusted = await FakeApiServer.start("::1", makeCertificate());
    await Deno.copyFile(`${valid.folder}/ca.crt`, `${untrusted.folder}/ca.crt`);
    for await (const { name, command: [program = "", ...args] } of runtimes(valid.folder)) {
      const ask = async ({ options, folder }: FakeApiServer): Promise<string> =>
        (await capture(program, [...args, options.server, folder], { env: CARELESS[1] })).stdout;
      assertStringIncludes(await ask(valid), "answered", name);
      assertStringIncludes(await ask(elsewhere), "refused: The API server's certificate is not for ::1", name);
      assertStringIncludes(await ask(untrusted), "refused: ", name);
      assertEquals([elsewhere.seen, untrusted.seen], [[], []], `${name}: no token was shown to either`);
    }
  },
);
