/** What a small screen shows of the jobs. */

import { assertEquals, assertLess } from "@std/assert";
import { browserTest } from "./chromium.ts";
import { FAILED, openStage, RUNNING } from "./stage.ts";

const SMALL = { viewport: { width: 360, height: 640 } };
const NAMES = ["a", "b", "c", "d", "e", "f"].map((letter) => `${letter}-monthly-invoices-of-the-tenants`);

browserTest(
  "the first failing job's reason is on the first screen, below jobs that hang or are overdue",
  async (browser) => {
    await using stage = await openStage(browser, NAMES, SMALL);
    const plan = { pattern: "* * * * * *", timezone: "UTC", since: 1000 };
    for (const [index, fields] of [{ plan, ...RUNNING }, { plan }, { plan }, FAILED].entries()) {
      stage.set(
        NAMES[index],
        fields,
      );
    }
    await stage.shows(stage.page.getByText("1 job is hung, 2 jobs are overdue, 1 job is failing"));
    const details = stage.page.locator("#verdict-details");
    const { y, height } = await details.boundingBox();
    assertEquals((await details.innerText()).split("\n").at(-1), `${NAMES[3]}: full`);
    assertLess(y + height, SMALL.viewport.height);
  },
);

browserTest("the sticky header hides no focused control, also when a receipt makes it grow", async (browser) => {
  await using stage = await openStage(browser, NAMES, SMALL);
  const { page } = stage;
  for (const name of NAMES) stage.set(name, { givenUp: [[1000, 1, 1001]] });
  await stage.shows(page.locator(".job summary:visible").last());
  const hiddenPixels = () =>
    page.evaluate(() => {
      const { bottom } = document.querySelector("#jobs-head").getBoundingClientRect();
      return Math.max(0, Math.floor(bottom - document.activeElement.getBoundingClientRect().top));
    });
  const pause = stage.button(`Pause: ${NAMES[3]}`);
  await page.keyboard.press("Tab");
  await pause.focus();
  await pause.evaluate((button) => button.scrollIntoView({ block: "start" }));
  await page.clock.runFor(6000);
  await page.keyboard.press("Enter");
  await page.getByText("is paused.").waitFor();
  await stage.settle();
  const hidden = [await hiddenPixels()];
  for (let presses = 0; presses < 12; presses++) {
    await page.keyboard.press("Shift+Tab");
    hidden.push(await hiddenPixels());
  }
  assertEquals(hidden, Array(13).fill(0));
});
