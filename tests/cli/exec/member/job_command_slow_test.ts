/** How a run of `exec --job` counts when a signal reaches more than `exec`. The guards and commands are real. */

import { writeFileSync } from "node:fs";
import process from "node:process";
import { assertEquals, assertRejects } from "@std/assert";
import { JobCommand } from "../../../../src/cli/exec/member/job_command.ts";
import { StoppedRun } from "../../../../src/jobs/context.ts";
import { temporaryFolder } from "../../../repository_copy.ts";
import { LACKS } from "../../../../support/harness/system.ts";
import { skipIf } from "../../../tools.ts";
import { type Family, familyIn, SHOWS_GUARD, sweep } from "../../guard_family.ts";
import { UNTIL_ALLOWED } from "../../job_stage.ts";

const ENDLESS = 600_000;

const SENDERS = {
  "all": sweep,
  "exec alone": () => {},
  "exec and the guard": ({ guard }: Family, name: NodeJS.Signals) => process.kill(guard, name),
  "exec and the sentinel": ({ sentinel }: Family, name: NodeJS.Signals) => process.kill(sentinel, name),
  "exec, the guard and the command": ({ guard }: Family, name: NodeJS.Signals) => process.kill(-guard, name),
  "all but exec": sweep,
};

/** The signal, who gets it, the command's traps, and how the run counts. */
const ROWS = [
  ["SIGTERM", "all", "true", "lost"],
  ["SIGTERM", "all", 'trap "exit 0" TERM', "succeeded"],
  ["SIGINT", "all", 'trap "exit 1" INT', "lost"],
  ["SIGTERM", "all", 'trap "" TERM', "succeeded"],
  ["SIGTERM", "exec, the guard and the command", "true", "lost"],
  ["SIGTERM", "exec and the guard", 'trap "exit 3" EXIT', "failed"],
  ["SIGTERM", "exec and the sentinel", 'trap "exit 3" EXIT', "failed"],
  ["SIGTERM", "exec and the guard", "true", "succeeded"],
  ["SIGTERM", "exec alone", 'trap "exit 143" EXIT', "lost"],
  ["SIGTERM", "exec alone", 'trap "sleep 600 & exit 1" EXIT', "failed"],
  ["SIGTERM", "all but exec", "true", "failed"],
] as const;

for (const [name, sender, traps, expected] of ROWS) {
  Deno.test(
    skipIf(LACKS.linux, `${name} to ${sender}, after \`${traps}\`: the run counts as ${expected}`),
    async () => {
      using folder = temporaryFolder();
      const command = new JobCommand({
        command: ["sh", "-c", `cd "$0"; exec 2>&-; ${traps}; ${SHOWS_GUARD}; ${UNTIL_ALLOWED}; exit 0`, folder.cwd],
        environment: process.env,
        timing: { grace: ENDLESS, margin: 10, period: 20 },
        leave: () => [],
        tell: () => {},
      }, ENDLESS);
      const context = { token: 1, attempt: 1, signal: new AbortController().signal, remaining: () => 2 * ENDLESS };
      const run = command.run(context).then(
        () => "succeeded",
        (error) => error instanceof StoppedRun ? "lost" : "failed",
      );
      try {
        const family = await familyIn(folder.cwd);
        SENDERS[sender](family, name);
        if (sender !== "all but exec") {
          command.closedBy = name;
        }
      } finally {
        writeFileSync(`${folder.cwd}/go`, "");
      }
      assertEquals(await run, expected);
    },
  );
}

for (const isLate of [true, false]) {
  const cause = isLate ? "a late renewal" : "the death of the guard";
  Deno.test(
    skipIf(LACKS.linux, `a run that ${cause} stops ${isLate ? "names" : "does not name"} --timeout`),
    async () => {
      using folder = temporaryFolder();
      let left = 2 * ENDLESS;
      const told = [];
      const command = new JobCommand({
        command: ["sh", "-c", `cd "$0"; exec 2>&-; ${SHOWS_GUARD}; ${UNTIL_ALLOWED}`, folder.cwd],
        environment: process.env,
        timing: { grace: ENDLESS, margin: 10, period: 20 },
        leave: () => [],
        tell: (line) => told.push(line),
      }, ENDLESS);
      const remaining = () => command.guarded === undefined ? 2 * ENDLESS : left;
      const run = command.run({ token: 1, attempt: 1, signal: new AbortController().signal, remaining });
      const { guard } = await familyIn(folder.cwd);
      if (isLate) left = ENDLESS / 2;
      else process.kill(guard, "SIGKILL");
      await assertRejects(() => run, StoppedRun);
      assertEquals(told.at(-1).includes("--timeout"), isLate);
    },
  );
}
