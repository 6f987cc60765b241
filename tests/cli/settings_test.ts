import process from "node:process";
import { assertEquals, assertThrows } from "@std/assert";
import { MANIFEST_SETTINGS } from "../../src/cli/settings/manifest_settings.ts";
import { misspeltVariables, readSettings as readAndWarn } from "../../src/cli/settings/read_settings.ts";
import {
  EXEC_SETTINGS,
  flagOf,
  JOIN_SETTINGS,
  MEMBER_SETTINGS,
  SECRET_VARIABLES,
  SIDECAR_SETTINGS,
  variableOf,
} from "../../src/cli/settings/settings.ts";
import { UsageError } from "../../src/cli/errors/usage_error.ts";

const readSettings = (settings, flags, environment) => readAndWarn(settings, flags, environment, () => {});

async function withFile(content: string, test: (path: string) => void): Promise<void> {
  const path = await Deno.makeTempFile({ prefix: "democracy_", suffix: ".yaml" });
  try {
    await Deno.writeTextFile(path, content);
    test(path);
  } finally {
    await Deno.remove(path);
  }
}

Deno.test("flags override variables, which override the file", async () => {
  await withFile("timeout: 10s\ninterval: 300\nweight: 3\npeers: [a:1, b:2]\ngrace: 1s\n", (path) => {
    const flags = { config: path, timeout: "2s" };
    const environment = {
      DEMOCRACY_TIMEOUT: "5s",
      DEMOCRACY_WEIGHT: "7",
      DEMOCRACY_CLUSTER_SIZE: "5",
      DEMOCRACY_ID: "",
    };
    assertEquals(readSettings(MEMBER_SETTINGS, flags, environment), {
      peers: ["a:1", "b:2"],
      weight: 7,
      interval: 300,
      timeout: 2000,
      clusterSize: 5,
    });
    assertEquals(readSettings(EXEC_SETTINGS, {}, { DEMOCRACY_CONFIG: path }), { grace: 1000 });
  });
});

Deno.test("a file may be JSON, or empty", async () => {
  await withFile('{"source": "127.0.0.1:1", "eligible": false}', (config) => {
    assertEquals(readSettings(MEMBER_SETTINGS, { config }, {}), { source: "127.0.0.1:1", eligible: false });
  });
  await withFile("", (config) => assertEquals(readSettings(MEMBER_SETTINGS, { config }, {}), {}));
});

Deno.test("an invalid file is reported with its name and the problem", async () => {
  await withFile("timout: 10s", (config) => {
    const error = assertThrows(
      () => readSettings(MEMBER_SETTINGS, { config }, {}),
      UsageError,
      'mean "timeout"?',
    );
    assertEquals(error.message.startsWith(config), true);
  });
  await withFile("zzzzzzzzzzzzzzzz: 1", (config) => {
    const { message } = assertThrows(
      () => readSettings(MEMBER_SETTINGS, { config }, {}),
      UsageError,
      "one of source, ",
    );
    const names = message.split("one of ")[1].split(", ");
    assertEquals(names, [...new Set(names)]);
  });
  await withFile("- a", (config) => {
    assertThrows(() => readSettings(MEMBER_SETTINGS, { config }, {}), UsageError, "must be a mapping");
  });
  await withFile("a: [", (config) => {
    assertThrows(
      () => readSettings(MEMBER_SETTINGS, { config }, {}),
      UsageError,
      `Cannot read the configuration`,
    );
  });
  const types: readonly (readonly [string, string])[] = [
    ["ui: 1", "ui in CONFIG must be true or false, got 1"],
    ["ttl: [1]", "ttl in CONFIG must be a duration"],
    ["id: 5", "id in CONFIG must be text, in quotes if it looks like another type, got 5"],
    ["secret: false", "secret in CONFIG cannot be false; set DEMOCRACY_ALLOW_NO_SECRET=true instead"],
    ["peers: [a:1, 5]", "peers in CONFIG must be text"],
    ["format: xml", 'format in CONFIG must be one of text, json, got "xml"'],
    ["resignToken: 12345", "resignToken in CONFIG must be text, in quotes if it looks like another type"],
  ];
  for (const [content, message] of types) {
    await withFile(content, (config) => {
      const read = () => readSettings(JOIN_SETTINGS, { config }, {});
      assertThrows(read, UsageError, message.replace("CONFIG", config));
    });
  }
  await withFile("weight: heavy", (config) => {
    assertThrows(
      () => readSettings(MEMBER_SETTINGS, { config }, {}),
      UsageError,
      `weight in ${config} must be a number`,
    );
  });
  assertThrows(() => readSettings(MEMBER_SETTINGS, { config: "/none/such" }, {}), UsageError, "ENOENT");
});

Deno.test("an unreadable file is not quoted, and causes no warning", async () => {
  const broken: readonly string[] = [
    "secret: hunter2: x",
    "secret: @hunter2",
    "secret: *hunter2",
    'secret: "hunter2',
    'secret: "\\qhunter2"',
    "secret: hunter2\nsecret: hunter3",
    "secret:\n\thunter2",
    "secret: [hunter2",
    '{"secret": "hunter2",',
    "secret: hunter2\n id: x",
    "- hunter2",
    "secret: !hunter2 x",
    "%hunter2\n---\nsecret: x",
    "secret: &hunter2",
    "secret: #hunter2",
    "{secret:hunter2}",
    "{secret: a,hunter2}",
    "timeout: 5s\n  secret:hunter2",
    "peers:\n  secret: hunter2",
    "secret hunter2",
    "a: &a [hunter2,hunter2]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: [*b,*b,*b,*b,*b,*b,*b,*b,*b,*b,*b,*b]",
  ];
  const warnings: unknown[] = [];
  const warned = (warning: unknown): void => void warnings.push(warning);
  process.on("warning", warned);
  for (const content of broken) {
    await withFile(content, (config) => {
      const read = () => readSettings(MEMBER_SETTINGS, { config }, {});
      const { message } = assertThrows(read, UsageError);
      assertEquals(message.includes("hunter"), false, `${JSON.stringify(content)}: ${message}`);
      assertEquals(message.includes(config), true, message);
    });
  }
  await new Promise((resolve) => setTimeout(resolve, 20));
  process.off("warning", warned);
  assertEquals(warnings, []);
  await withFile("id: x\nsecret: @hunter2", (config) => {
    assertThrows(
      () => readSettings(MEMBER_SETTINGS, { config }, {}),
      UsageError,
      `Cannot read the configuration ${config}: it is not plain YAML or JSON at line 2, column 9 (BAD_SCALAR_START)`,
    );
  });
});

Deno.test("the secret variables are the redacted settings and the file name", () => {
  assertEquals(SECRET_VARIABLES, [
    "DEMOCRACY_WITNESS",
    "DEMOCRACY_SECRET",
    "DEMOCRACY_SECRET_FILE",
    "DEMOCRACY_RESIGN_TOKEN",
    "DEMOCRACY_STORE",
  ]);
});

Deno.test("the flag and the variable follow from the name", () => {
  assertEquals([flagOf("maxPacketSize"), variableOf("maxPacketSize")], [
    "--max-packet-size",
    "DEMOCRACY_MAX_PACKET_SIZE",
  ]);
});

Deno.test("a misspelled variable is reported, and unrelated ones are ignored", () => {
  assertEquals(misspeltVariables({ DEMOCRACY_INTERVALL: "5", DEMOCRACY_PEER: "", DEMOCRACY_INTERVAL: "5" }), [
    "DEMOCRACY_INTERVALL is not a setting; did you mean DEMOCRACY_INTERVAL?",
    "DEMOCRACY_PEER is not a setting; did you mean DEMOCRACY_PEERS?",
  ]);
  const others = ["DEMOCRACY_TOKEN", "DEMOCRACY_SERVICE_HOST", "DEMOCRACY_PORT_12345_UDP_ADDR", "OTHER_INTERVALL"];
  assertEquals(misspeltVariables(Object.fromEntries(others.map((name) => [name, "1"]))), []);
});

Deno.test("a command ignores another command's form of a shared setting, except in a flag", async () => {
  await withFile("voters: [alpha:1, beta:1]\nformat: json", (config) => {
    assertEquals(readSettings(MANIFEST_SETTINGS, { config }, {}), {});
  });
  await withFile("voters: 3\nformat: kustomize", (config) => {
    const environment = { DEMOCRACY_VOTERS: "alpha:1,beta:1", DEMOCRACY_FORMAT: "text" };
    assertEquals(readSettings(MANIFEST_SETTINGS, { config }, environment), { voters: 3, format: "kustomize" });
    assertEquals(readSettings(SIDECAR_SETTINGS, { config }, {}), {});
  });
  assertThrows(() => readSettings(MANIFEST_SETTINGS, { voters: "alpha:1" }, {}), UsageError, "--voters");
  assertThrows(() => readSettings(MANIFEST_SETTINGS, {}, { DEMOCRACY_FORMAT: "xml" }), UsageError, "one of");
});
