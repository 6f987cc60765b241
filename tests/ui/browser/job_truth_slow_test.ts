/** What an operator sees of retries, catch-ups and cancels, on a page that the packed package serves from Deno and Bun. */

import { assertEquals, assertMatch } from "@std/assert";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { Project } from "../../package/recipes/project.ts";
import { browserTest } from "./chromium.ts";

const MINUTE = 60_000;

const SCENES = {
  async retries({ step, shows, press, page }) {
    await step("declare", { pattern: "1 0 * * *", retries: 2, backoff: 1000 });
    await step("advance", MINUTE + 8000);
    await step("fail", { status: 503, password: "s3" });
    const error = "{ status: 503, password: '***' }";
    await step("advance", 2000);
    await shows("Failing, attempt 2", "1 job is failing", "bad");
    await page.getByText(`Earlier attempt: ${error}`).waitFor();
    for (const _ of [2, 3]) await step("fail", "down").then(() => step("advance", 8000));
    await page.getByText("1 firing can be retried").click();
    await press("Retry: a");
    await step("advance", 2000);
    await shows("Failing, attempt 4", "1 job is failing", "bad");
    await step("succeed");
    await shows("OK", "All is well", "good");
  },

  async catchUp({ step, shows, page }) {
    await step("declare", { pattern: "* * * * *", catchUp: "all" });
    await step("advance", 11 * MINUTE + 30_000);
    await step("succeed");
    await step("advance", 1500);
    await shows("Catching up", "1 job is catching up", "plain");
    assertMatch(await page.locator("main").innerText(), /^(?![^]*jobs remove)[^]*Running for 1 s/u);
    await step("advance", 70_000);
    await shows("Hung", "1 job is hung", "bad");
  },

  async cancelledAttempts({ step, shows, press, page }) {
    await step("declare", { pattern: "1 0 * * *", retries: 5, backoff: 30 * MINUTE });
    await step("advance", MINUTE + 500);
    await step("fail", "down");
    await step("advance", 10 * MINUTE);
    await press("Cancel attempts: a");
    await page.getByText("Its remaining attempts were cancelled").waitFor();
    await shows("Failing", "1 job is failing", "bad");
    const lines = await page.locator("#log li", { has: page.locator(".who", { hasText: /^a$/u }) }).allTextContents();
    assertMatch(lines.join("\n"), /^.*:\d[16]:00.*had its remaining attempts cancelled\n.*failed on web-1: down$/u);
    assertEquals([
      await page.locator(".job-error").innerText(),
      new Set(lines.map((line) => /\d+:\d+/u.exec(line)[0])).size,
    ], ["down", 2]);
  },

  async pauseAndCancel({ step, shows, press, page, questions }) {
    await step("declare", { pattern: "* * * * *", patience: 1000 });
    await step("advance", 3 * MINUTE);
    await press("Run now: a");
    await page.getByText("Triggered, not yet begun").waitFor();
    await press("Pause: a");
    await page.getByText("a is paused, but its triggered run still begins").waitFor();
    await page.getByText("Triggered, and runs despite the pause").waitFor();
    await press("Cancel run: a");
    await page.getByText("its trigger is withdrawn").waitFor();
    assertMatch(questions.at(-1), /and withdraw the trigger that is waiting\?/u);
    assertEquals(await step("advance", 5 * MINUTE), 1, "no further run begins");
    await page.getByText("No firing until resumed").waitFor();
    await shows("Paused", "All is well", "good");
  },
};

async function play(browser, origin, name) {
  const stepTo = async (step, value = null) =>
    await (await fetch(`${origin}/${name}/${step}?${new URLSearchParams({ value: JSON.stringify(value) })}`)).json();
  const page = await browser.newPage();
  const questions = [];
  page.on("dialog", (dialog) => (questions.push(dialog.message()), dialog.accept()));
  await SCENES[name]({
    page,
    questions,
    async step(step, value) {
      const runs = await stepTo(step, value);
      if (step === "declare") await page.goto(`${origin}/${name}`);
      return runs;
    },
    press: (label) => page.getByRole("button", { name: label }).click(),
    async shows(badge, title, tone) {
      await page.locator(".job-badge").getByText(badge, { exact: true }).waitFor();
      await page.locator(`#verdict[data-tone=${tone}]`).getByText(title, { exact: true }).waitFor();
      assertEquals(await page.title(), `${title} · Democracy`);
    },
  });
  await page.close();
}

const COMMANDS = {
  Deno: () => [Deno.execPath(), "run", "--quiet", "-A"],
  Bun: async () => [(await fetchRuntime("Bun", "1", OUTPUT)).program],
};

for (const [runtime, command] of Object.entries(COMMANDS)) {
  browserTest(`a page from ${runtime} tells the truth about retries, catch-ups and cancels`, async (browser) => {
    await using project = new Project();
    await project.install([]);
    project.write("served_jobs.mjs", await Deno.readTextFile(new URL("served_jobs.mjs", import.meta.url)));
    project.start([...await command(), "served_jobs.mjs"]);
    const port = await project.until("it listens", () => /^port (\d+)\n/mu.exec(project.output)?.[1]);
    await Promise.all(Object.keys(SCENES).map((name) => play(browser, `http://127.0.0.1:${port}`, name)));
  });
}
