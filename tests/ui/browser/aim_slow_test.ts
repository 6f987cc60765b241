/** A press acts on what the user aimed at, or asks first. */

import { assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { browserTest } from "./chromium.ts";
import { DESKTOP, FAILED, openStage, PHONE } from "./stage.ts";

const NAMES = ["a", "b", "c", "d", "e"];
const doubt = (command) => `The page has changed where you pressed.\n\nDo you mean to ${command}?`;

/**
 * Lets the first job fail, which keeps the order. The rows grow by an amount that depends on the fonts, so the error is
 * padded until the Pause of "b" lies where that of "c" was.
 */
async function pushDown(stage) {
  const { page } = stage;
  const [, target] = await stage.placeOf(stage.button("Pause: c"));
  stage.set("a", FAILED);
  await stage.shows(page.getByText("1 job is failing"));
  const [, y] = await stage.placeOf(stage.button("Pause: b"));
  await page.locator(".job-error").first().evaluate((line, px) => line.style.marginBottom = `${px}px`, target - y);
  await page.clock.runFor(250);
}

browserTest("Pause asks first if the rows have grown beneath the pointer or the finger", async (browser) => {
  for (const device of [DESKTOP, PHONE]) {
    await using stage = await openStage(browser, NAMES, device);
    const place = await stage.placeOf(stage.button("Pause: c"));
    if (device === DESKTOP) await stage.page.mouse.move(...place);
    await pushDown(stage);
    if (device === DESKTOP) {
      // A pointer that rests or trembles keeps its aim.
      await stage.page.clock.runFor(20_000);
      await stage.page.mouse.move(place[0] + 2, place[1] + 2);
    }
    await stage.press(place);
    assertEquals([stage.questions.splice(0), stage.commands], [[doubt("pause b")], []]);
    stage.agrees = true;
    await stage.press(place);
    assertEquals([stage.questions.splice(0), stage.commands.splice(0)], [[doubt("pause b")], ["pause b"]]);

    await stage.page.clock.runFor(6000);
    await stage.press(await stage.placeOf(stage.button("Pause: d")));
    assertEquals([stage.questions, stage.commands], [[], ["pause d"]]);
  }
});

browserTest("a button asks first if the rows have swapped, or if it has changed its meaning", async (browser) => {
  await using stage = await openStage(browser, NAMES);
  const { page } = stage;
  const place = await stage.placeOf(stage.button("Pause: a"));
  await page.mouse.move(...place);
  await stage.button("Pause: e").focus();
  await stage.admin.pause("e");
  stage.set("e");
  await stage.shows(page.locator(".job:first-child", { hasText: "Paused" }));
  await page.clock.runFor(6000);
  await page.keyboard.press("Enter");
  await stage.press(place);
  assertEquals([stage.questions, stage.commands], [[doubt("resume e"), doubt("resume e")], []]);
});

browserTest("Retry names its firing, and warns if another has taken its place", async (browser) => {
  await using stage = await openStage(browser, NAMES);
  const { page } = stage;
  const fail = (...times) => stage.set("a", { ...FAILED, givenUp: times.map((at) => [at, 1, at]) });
  fail(1000);
  await stage.shows(page.getByText("1 job is failing"));
  await page.getByText("1 firing can be retried").press("Enter");
  const place = await stage.placeOf(page.getByRole("button", { name: "Retry" }));
  await page.mouse.move(...place);
  const meant = await stage.labelAt(place);
  fail(1000, 2000);
  await stage.shows(page.getByText("2 firings can be retried"));
  assertNotEquals(await stage.labelAt(place), meant);
  await stage.press(place);
  assertMatch(stage.questions.pop(), /^The page has changed .*\n\nRetry the firing of a for .*:02 .*\?$/u);
  assertEquals(stage.commands, []);

  await page.clock.runFor(6000);
  stage.agrees = true;
  await stage.button(meant).click();
  await stage.settle();
  assertMatch(stage.questions.pop(), /^Retry the firing of a for .*:01 .*\?$/u);
  assertEquals(stage.commands, ["retry a 1000"]);
});

browserTest("a stray second press asks, but a user whose page is steady is never asked", async (browser) => {
  for (const device of [DESKTOP, { ...PHONE, viewport: { width: 390, height: 700 } }]) {
    await using stage = await openStage(browser, [...NAMES, ..."fghijklmnop"], device);
    const press = async (name) => {
      await stage.button(name).scrollIntoViewIfNeeded();
      await stage.press(await stage.placeOf(stage.button(name)));
    };
    await press("Pause: b");
    await stage.button("Resume: b").press("Enter");
    assertEquals(stage.questions.splice(0), [doubt("resume b")]);
    await stage.page.clock.runFor(1100);
    for (const name of ["Resume: b", "Pause: c", "Pause: n", "Pause: o"]) await press(name);
    assertEquals([stage.questions, stage.commands], [[], ["pause b", "resume b", "pause c", "pause n", "pause o"]]);
  }
});
