/** The user stays in place: the list stays in view, the focus in the list, and every column on the screen. */

import { assert, assertEquals } from "@std/assert";
import { schedule } from "../../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../../src/testing/mod.ts";
import { page as pageOf } from "../../../src/ui/mod.ts";
import { browserTest, openPage } from "./chromium.ts";
import { openStage, RUNNING } from "./stage.ts";

const NAMES = Array.from({ length: 45 }, (_, index) => `job-${index + 10}`);

const focusOf = (page) =>
  page.evaluate(`(({ ariaLabel, firstChild }) => ariaLabel ?? firstChild.textContent)(document.activeElement)`);

/** Whether nothing covers the middle of an element, and it is in the window. */
const isSeen = (locator) =>
  locator.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

browserTest("Next and the filter show the start of the list", async (browser) => {
  await using stage = await openStage(browser, NAMES);
  const { page } = stage;
  const first = (name) => page.locator(".job:first-child h3", { hasText: name });
  await stage.button("Next").click();
  await stage.shows(first("job-30"));
  assertEquals([await isSeen(first("job-30")), await focusOf(page)], [true, "Runs of job-30"]);
  await stage.button("Next").scrollIntoViewIfNeeded();
  await page.locator("#jobs-filter").fill("job");
  await stage.shows(first("job-10"));
  assertEquals([await isSeen(first("job-10")), await page.evaluate("document.activeElement.id")], [
    true,
    "jobs-filter",
  ]);
});

browserTest("the focus stays in the list when its button or its row goes", async (browser) => {
  await using stage = await openStage(browser, NAMES);
  const { page } = stage;
  stage.agrees = true;
  await stage.admin.pause("job-54");
  stage.set("job-12", RUNNING);
  await stage.shows(stage.button("Cancel run: job-12"));
  const focusAfter = async (name) => {
    await stage.button(name).press("Enter");
    await stage.button(name).waitFor({ state: "detached" });
    return await focusOf(page);
  };
  assertEquals(await focusAfter("Cancel run: job-12"), "Runs of job-12");
  assertEquals(await focusAfter("Resume: job-54"), "Runs of job-10");
});

/** Calls `act` with the page of a member, which has more sections below its jobs. */
async function withPageOf(democracy, browser, width, act) {
  const handler = pageOf(democracy, { actions: true });
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => handler(request));
  try {
    await act((await openPage(browser, `http://127.0.0.1:${server.addr.port}/`, { width })).page);
  } finally {
    handler.close();
    for (const context of browser.contexts()) await context.close();
    await server.shutdown();
  }
}

browserTest("the view stays when a job leaves the list of a member's page", async (browser) => {
  await using democracy = new FakeDemocracy();
  await democracy.elect();
  for (const name of NAMES) schedule(democracy, name, "0 3 29 2 *", () => {});
  await democracy.advance(1000);
  await withPageOf(democracy, browser, 1280, async (page) => {
    page.on("dialog", (dialog) => dialog.accept());
    await page.getByRole("button", { name: "Next" }).click();
    const pause = page.getByRole("button", { name: "Pause: job-45" });
    await pause.evaluate((button) => button.scrollIntoView({ block: "center" }));
    await pause.click();
    await pause.waitFor({ state: "detached" });
    assert(await isSeen(page.locator(".job h3", { hasText: "job-46" })));
  });
});

browserTest("the view follows the keyboard's focus when its row moves", async (browser) => {
  await using stage = await openStage(browser, NAMES.slice(0, 20));
  await stage.button("Pause: job-29").press("Enter");
  await stage.shows(stage.page.locator(".job:first-child h3", { hasText: "job-29" }));
  assert(await isSeen(stage.button("Resume: job-29")));
});

browserTest("a phone shows every column of the elections", async (browser) => {
  await using democracy = new FakeDemocracy({ id: "worker-7f9c6d5b8-x2x4k" });
  democracy.election("invoices-of-the-month");
  await democracy.elect({ election: "invoices-of-the-month", token: 1_800_000_000_000 });
  await withPageOf(democracy, browser, 360, async (page) => {
    await page.locator("#elections-rows tr").waitFor();
    const frame = page.locator(".elections-frame");
    assertEquals(await frame.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth), 0);
    await frame.scrollIntoViewIfNeeded();
    for (const cell of await frame.locator("thead th").all()) assert(await isSeen(cell), await cell.innerText());
  });
});
