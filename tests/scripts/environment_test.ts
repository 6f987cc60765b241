import { assertEquals } from "@std/assert";
import { ROOT } from "../../support/base/process.ts";
import { isolated } from "../../scripts/test/environment.ts";
import { modulesIn } from "../../scripts/test/groups.ts";

const FIXED = { TZ: "UTC", LANG: "C.UTF-8" };
const namesIn = (paths, pattern) => [
  ...new Set(paths.flatMap((path) => Deno.readTextFileSync(`${ROOT}/${path}`).match(pattern) ?? [])),
];
const isKept = (name) => isolated({ [name]: "the user's" })[name] === "the user's";

Deno.test("no variable that the source reads by name reaches the tests", () => {
  const read =
    /(?<=optionalVariable\("|\b(?:env|environment|variables)(?:\.|(?:\(\))?, ")|_VARIABLE = ")[A-Z][A-Z\d_]+\b/gu;
  const names = namesIn(modulesIn("src"), read);
  assertEquals(
    ["PGSSLMODE", "NODE_OPTIONS", "POD_NAME", "DENO_KV_ACCESS_TOKEN"].filter((name) => !names.includes(name)),
    [],
  );
  assertEquals([...names, "TZ", "CRON_TZ", "FORCE_COLOR", "LC_ALL", "DATABASE_URL", "GIT_DIR"].filter(isKept), []);
});

Deno.test("the documented controls reach the tests, and so does what a fetch needs", () => {
  const controls = namesIn(["tests/README.md", ".github/CONTRIBUTING.md", ".ci/run"], /DEMOCRACY_\w+/gu);
  assertEquals(["DEMOCRACY_TARBALL", "DEMOCRACY_SCENES"].filter((name) => !controls.includes(name)), []);
  const needed =
    `PATH HOME CI DENO_DIR XDG_CACHE_HOME KUBEBUILDER_ASSETS HTTPS_PROXY npm_config_registry JSR_URL GOPROXY
    NODE_AUTH_TOKEN AWS_CODEARTIFACT_TOKEN DENO_AUTH_TOKENS NODE_EXTRA_CA_CERTS DENO_CERT DENO_TLS_CA_STORE`;
  assertEquals([...controls, ...needed.split(/\s+/u)].filter((name) => !isKept(name)), []);
});

Deno.test("NODE_OPTIONS keeps its choice of certificates, and loses its preloads", () => {
  const NODE_OPTIONS = "--require ./agent.js --use-system-ca --inspect";
  assertEquals(isolated({ NODE_OPTIONS }), { ...FIXED, NODE_OPTIONS: "--use-system-ca" });
  assertEquals(isolated({ NODE_OPTIONS: "--inspect" }), FIXED);
});

Deno.test("a proxy keeps its exceptions, and loopback is added to them", () => {
  const https_proxy = "http://127.0.0.1:9";
  const hosts = ".corp.example,localhost,127.0.0.1,127.0.0.0/8,0.0.0.0,::1";
  const expected = { ...FIXED, https_proxy, NO_PROXY: hosts, no_proxy: hosts };
  assertEquals(isolated({ https_proxy, no_proxy: ".corp.example, localhost" }), expected);
  assertEquals(isolated({ https_proxy, NO_PROXY: "*" }).no_proxy, "*");
});
