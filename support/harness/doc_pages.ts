/**
 * Reads the documentation, so that tests can run its examples.
 *
 * @module
 */

import { ROOT } from "../base/process.ts";
import { pagePaths } from "../base/pages.ts";

/** The text of every page, by path. */
export async function readPages(): Promise<Map<string, string>> {
  const pages = new Map<string, string>();
  for (const path of await pagePaths()) pages.set(path, await Deno.readTextFile(`${ROOT}/${path}`));
  return pages;
}

/** A fenced code block. */
export interface Block {
  readonly path: string;
  readonly language: string;
  /** Whether `deno test --doc` is told to skip it. */
  readonly ignored: boolean;
  readonly text: string;
}

/** Every code block of the documentation. */
export async function docBlocks(): Promise<Block[]> {
  return [...await readPages()].flatMap(([path, page]) =>
    [...page.matchAll(/^```(\w+)( [^\n]*)?\n(.*?)^```$/gmsu)]
      .map(([, language = "", flags = "", text = ""]) => ({ path, language, ignored: flags.includes("ignore"), text }))
  );
}

/** The only block in that language that starts with `beginning`, on any page. */
export async function docBlock(language: string, beginning: string): Promise<string> {
  const found = (await docBlocks()).filter((each) => each.language === language && each.text.startsWith(beginning));
  if (found.length !== 1) {
    throw new Error(
      `Expected one ${language} block that starts with ${JSON.stringify(beginning)}, found ${found.length}`,
    );
  }
  return found[0]!.text;
}

/** A code span that starts with one of these programs is a command. */
const INLINE_COMMAND = /(?<=`)(?:bun|curl|democracy|deno|docker|kubectl|node|npm|npx|openssl)\s[^`]+/gu;

/**
 * Every command in a shell block or in the text. Pipelines are split, comments and variables are removed,
 * and launchers such as `npx` are replaced by the program that they start.
 */
export async function docCommands(): Promise<string[]> {
  const lines = (await docBlocks()).filter(({ language }) => language === "sh")
    // A script with a loop runs only as a whole, so it counts as one command.
    .map(({ text }) => /^ *done$/mu.test(text) ? text.split(/ \||\n/u)[0]! : text)
    .flatMap((text) => text.replaceAll("\\\n", "").replaceAll(/(^| )#.*$/gmu, "").split(/\n| \| | && /u));
  const texts = [...(await readPages()).values(), await Deno.readTextFile(`${ROOT}/.github/CONTRIBUTING.md`)];
  const inline = texts.flatMap((text) => text.match(INLINE_COMMAND) ?? []);
  const commands = [...lines, ...inline].map((line) =>
    line.trim().replaceAll(/\s+/gu, " ").replace(/^(\w+=\S+ )+/u, "").replace("npx -y deno@2", "deno")
      .replace(/^(npx (--no |-- |-p \S+ )*(@polis\/)?|node_modules\/\.bin\/)democracy/u, "democracy")
  );
  return [...new Set(commands)].filter((command) => command !== "");
}

/** The documented commands that match. Throws if there is none, so that a test cannot pass without running one. */
export async function commandsLike(pattern: RegExp): Promise<string[]> {
  const commands = (await docCommands()).filter((command) => pattern.test(command));
  if (commands.length === 0) throw new Error(`The documentation should have a command like ${pattern}`);
  return commands;
}
