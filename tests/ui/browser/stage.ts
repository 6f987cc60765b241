/**
 * A page with buttons on a store whose records the test writes. The page's clock moves only when the test says so.
 *
 * @module
 */

import { jobAdmin } from "../../../src/jobs/mod.ts";
import { formatNames } from "../../../src/jobs/records/names.ts";
import { formatJob, jobKey } from "../../../src/jobs/records/record.ts";
import { page as pageOf } from "../../../src/ui/mod.ts";
import { mapStore } from "../../../support/harness/map_store.ts";
import { sleep } from "../../../support/harness/waiting.ts";

export const DESKTOP = { viewport: { width: 1280, height: 900 } };
export const PHONE = { viewport: { width: 390, height: 1400 }, hasTouch: true, isMobile: true };

const STARTED = Date.now() - 60_000;
const RUN = { at: STARTED, startedAt: STARTED, duration: 5, runner: "m", attempt: 1, token: 1, error: null };

/** Fields of a job's record. */
export const RUNNING = { last: { ...RUN, duration: null, outcome: "running" } };
export const FAILED = { last: { ...RUN, outcome: "failed", error: "full" }, failures: 1 };

/** Opens the page of a cluster with these healthy jobs. Dispose of the result before the browser closes. */
export async function openStage(browser, names, device = DESKTOP) {
  const store = mapStore({ [jobKey("shop")]: formatNames(names) });
  const source = { cluster: "shop", store };
  let handler;
  /** Replaces a job's record. The page sees that at its next request. */
  const set = (name, fields = {}) => {
    const plan = { pattern: "0 3 29 2 *", timezone: "UTC", since: Date.now() };
    const record = { plan, last: { ...RUN, outcome: "succeeded" }, failures: 0, ...fields };
    store.texts.set(jobKey("shop", name), formatJob(record));
    handler = pageOf(source, { actions: true });
  };
  for (const name of names) set(name);
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => handler(request));
  const page = await browser.newPage(device);
  const stage = {
    page,
    set,
    admin: jobAdmin(source),
    /** What the page has asked, and the user's answer. */
    questions: [],
    agrees: false,
    /** What the page has sent, such as "pause a". */
    commands: [],
    button: (name) => page.getByRole("button", { name, exact: true }),
    /** Returns the middle of a control. */
    async placeOf(locator) {
      const { x, y, width, height } = await locator.boundingBox();
      return [x + width / 2, y + height / 2];
    },
    /** Returns the label of the button at a place. */
    labelAt: ([x, y]) => page.evaluate(`document.elementFromPoint(${x}, ${y}).getAttribute("aria-label")`),
    /** Clicks or taps, and waits until any command has been answered. */
    async press(place) {
      // The browser counts two quick taps on one spot as a double click, by the real time.
      if (device.hasTouch) await sleep(500);
      await page.evaluate(`void (window.clicked = new Promise((end) => addEventListener("click", end, true)))`);
      await (device.hasTouch ? page.touchscreen.tap(...place) : page.mouse.click(...place));
      await page.evaluate("window.clicked");
      await stage.settle();
    },
    settle: () => page.locator(".job [aria-disabled]").waitFor({ state: "detached" }),
    /** Lets the page's time pass until it shows this. */
    async shows(locator) {
      for (let turn = 0; await locator.count() === 0; turn++) {
        if (turn === 600) throw new Error(`The page does not show ${locator}`);
        await page.clock.runFor(250);
        await sleep(25);
      }
      await page.clock.runFor(250);
    },
    async [Symbol.asyncDispose]() {
      await page.close();
      await server.shutdown();
    },
  };
  page.on("dialog", (dialog) => {
    stage.questions.push(dialog.message());
    return stage.agrees ? dialog.accept() : dialog.dismiss();
  });
  page.on("request", (request) => {
    const { searchParams } = new URL(request.url());
    if (request.method() === "POST") stage.commands.push([...searchParams.values()].slice(1).join(" "));
  });
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3_600_000);
  await page.goto(`http://127.0.0.1:${server.addr.port}/`);
  await stage.shows(page.getByText("All jobs are well"));
  await page.clock.runFor(6000);
  return stage;
}
