/**
 * What a release wrote once, in `add.ts`. Never change a fixture.
 *
 * @module
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";

export function fixturePath(commit: string, name: string): string {
  return fileURLToPath(new URL(`fixtures/${commit}/${name}`, import.meta.url));
}

export function readFixture<Value>(commit: string, name: string): Value {
  return JSON.parse(Deno.readTextFileSync(fixturePath(commit, name)));
}

/** Throws if the fixture exists. */
export function writeFixture(commit: string, name: string, value: unknown): void {
  const path = fixturePath(commit, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`, { flag: "wx" });
}
