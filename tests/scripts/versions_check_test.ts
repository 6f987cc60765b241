/** Holds the versions that tests spell out to the table in support/base/versions.ts. */

import { assertEquals, assertGreater } from "@std/assert";
import { modulesIn } from "../../scripts/test/groups.ts";
import { STORE_KINDS } from "../../src/witness/connection/kinds.ts";
import { ROOT } from "../../support/base/process.ts";
import { latest, rowOf } from "../../support/base/versions.ts";

/** These are not supported. Tests show that they are refused, or do no harm. */
const UNSUPPORTED = ["mysql2@2.3.3", "@aws-sdk/client-s3@3.600.0"];
/** The tests of the scripts make specifiers up. */
const CODE = modulesIn("tests", "scripts", "support").filter((path) => !path.startsWith("tests/scripts/"));

function specifiers(pattern) {
  return CODE.flatMap((file) =>
    [...Deno.readTextFileSync(`${ROOT}/${file}`).matchAll(pattern)].map(([text, name]) => ({ file, text, name }))
  );
}

Deno.test("each import from npm names the latest release in the table", () => {
  const imports = specifiers(/(?<=npm:)((?:@[\w-]+\/)?[\w.-]+)@[~^]?\d[\d.]*/gu);
  assertGreater(imports.length, 10);
  assertEquals(imports.filter(({ text, name }) => text !== latest(name)), []);
});

Deno.test("an install takes its versions from the table", () => {
  const spelt = specifiers(/(?<=")((?:@[\w-]+\/)?[\w.-]+)@[~^]?\d[\d.]*(?=")/gu)
    .filter(({ name }) => rowOf(name));
  assertEquals(spelt.map(({ text }) => text).sort(), UNSUPPORTED.toSorted());
});

Deno.test("the drivers that Deno fetches for a URL are those that every change tests", () => {
  for (const { fetched, packages: [name] } of Object.values(STORE_KINDS)) assertEquals(fetched, `npm:${latest(name)}`);
});
