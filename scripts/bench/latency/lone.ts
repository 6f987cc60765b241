/**
 * How soon a process that is alone leads with `local()`.
 *
 * @module
 */

import { follow, NPM_IMPORTS } from "../../../support/base/process.ts";
import { until } from "../../../support/harness/waiting.ts";
import { entriesFor, wantProgram } from "../peers/installs.ts";
import { bounded, type Figure, type Section } from "../figure.ts";

/** From `ready` to the lead, in ms. */
const LONE_LEAD = 150;
/** Time allowed for one start, in ms. It includes a needless wait for an `outage`, so that one shows as a figure. */
const LEAD_TIMEOUT = 60_000;

const COMMANDS = {
  Deno: [Deno.execPath(), "run", "--quiet", "--no-check", "--allow-all", NPM_IMPORTS],
  Node: ["node"],
};

/** The starts in one directory, in order. */
const OCCASIONS = ["first start", "after SIGKILL", "after close()", "after a restart by --watch"];

/** One start, in ms: from the constructor to `ready`, and from there to the lead. */
interface Start {
  readonly ready: number;
  readonly lead: number;
}

/** Runs `source` as `file` until it has reported `count` starts, and kills it. Each further start follows a save. */
async function startsOf(command: readonly string[], file: string, source: string, count: number): Promise<Start[]> {
  const [program = "", ...flags] = [...command, ...count > 1 ? ["--watch"] : []];
  let [output, hasEnded] = ["", false];
  const starts = (): Start[] => output.match(/\{"ready".*\}/gu)?.map((line) => JSON.parse(line)) ?? [];
  await Deno.writeTextFile(file, source);
  const child = follow(program, [...flags, file], {}, (text) => output += text);
  const ended = child.ended.then(() => hasEnded = true);
  try {
    for (let seen = 0; seen < count; seen++) {
      if (seen > 0) await Deno.writeTextFile(file, `${source}// ${seen}\n`);
      await until("the process leads", () => starts().length > seen || hasEnded, LEAD_TIMEOUT);
      if (starts().length === seen) throw new Error(`A process ended before it led\n${output}`);
    }
    return starts().slice(0, count);
  } finally {
    child.kill();
    await ended;
  }
}

/** Returns one start for each of the occasions. */
async function sampleOf(runtime: keyof typeof COMMANDS): Promise<Start[]> {
  const entries = await entriesFor(runtime);
  const folder = await Deno.makeTempDir({ prefix: "democracy_lone_" });
  const run = (closes: boolean, count: number): Promise<Start[]> => {
    const settings = JSON.stringify({ ...entries, directory: `${folder}/records`, closes });
    const source = `import { probe } from "${import.meta.resolve("./lone_probe.mjs")}";\nawait probe(${settings});\n`;
    return startsOf(COMMANDS[runtime], `${folder}/main.mjs`, source, count);
  };
  try {
    return [...await run(false, 1), ...await run(true, 1), ...await run(false, 2)];
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Measures the time from `ready` to the lead. */
export const LONE: Section = {
  name: "lone",
  about: "one process with local(), from the sources in Deno and the npm package in Node: a first start, and restarts",
  async *run(effort): AsyncGenerator<Figure> {
    for (const runtime of ["Deno", "Node"] as const) {
      if (runtime === "Node") await wantProgram("node");
      const samples: Start[][] = [];
      for (let taken = 0; taken < effort.samples(10, 3); taken++) samples.push(await sampleOf(runtime));
      const readies = samples.flat().map(({ ready }) => ready);
      yield bounded({ what: `local() in ${runtime}: new Democracy() to ready`, unit: "ms", values: readies }, {});
      for (const [index, occasion] of OCCASIONS.entries()) {
        const values = samples.map((starts) => starts[index]!.lead);
        yield bounded({ what: `  ready to lead, ${occasion}`, unit: "ms", values }, { most: LONE_LEAD });
      }
    }
  },
};
