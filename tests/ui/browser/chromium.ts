/**
 * Provides a real browser for tests, if one is installed.
 *
 * @module
 */

import type { Browser, Page } from "playwright-core";
import { skipIf } from "../../tools.ts";

/** Paths to search for Chromium if none is configured. */
const PLACES = [
  "/usr/bin/chromium",
  "/usr/bin/chromium-browser",
  "/usr/bin/google-chrome",
  "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];
const VARIABLE = "DEMOCRACY_CHROMIUM";

const FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

const LIMIT = 30_000;

/** A page's errors and its requests to other origins. */
export interface Trouble {
  readonly complaints: string[];
  readonly strangers: string[];
}

function find(): string | undefined {
  return [Deno.env.get(VARIABLE) ?? "", ...PLACES].find((path) => {
    try {
      return path !== "" && Deno.statSync(path).isFile;
    } catch {
      return false;
    }
  });
}

/** Returns the reason why no browser is available, or undefined if one is. */
export async function whyMissing(): Promise<string | undefined> {
  if (find() === undefined) return `no Chromium in ${PLACES.join(", ")}, nor in ${VARIABLE}`;
  try {
    await import("playwright-core");
    return undefined;
  } catch (error) {
    return `playwright-core cannot be loaded: ${error instanceof Error ? error.message : error}`;
  }
}

/** Starts Chromium. */
export async function openBrowser(): Promise<Browser> {
  const { chromium } = await import("playwright-core");
  return await chromium.launch({ executablePath: find(), headless: true, args: FLAGS, timeout: LIMIT });
}

const missing = await whyMissing();

/**
 * Registers a test with its own browser. If none is available, or `lacks` names something else that is missing, skips
 * the test and adds the reason to its name.
 */
export function browserTest(name: string, run: (browser: Browser) => Promise<void>, lacks?: string): void {
  Deno.test({
    ...skipIf(missing ?? lacks, `browser: ${name}`),
    // The driver's timers and pipes outlive the browser.
    sanitizeOps: false,
    sanitizeResources: false,
    async fn(): Promise<void> {
      const browser = await openBrowser();
      try {
        await run(browser);
      } finally {
        await browser.close();
      }
    },
  });
}

/** Opens a page of this size and colour scheme. */
export async function openPage(
  browser: Browser,
  url: string,
  { width, scheme = "light" }: { readonly width: number; readonly scheme?: "light" | "dark" },
): Promise<{ readonly page: Page; readonly trouble: Trouble }> {
  const page = await browser.newPage({ viewport: { width, height: 800 }, colorScheme: scheme });
  page.setDefaultTimeout(LIMIT);
  const trouble: Trouble = { complaints: [], strangers: [] };
  page.on("console", (message) => message.type() === "error" && trouble.complaints.push(message.text()));
  page.on("pageerror", ({ message }) => trouble.complaints.push(message));
  page.on("request", (request) => {
    if (!request.url().startsWith(new URL(url).origin)) trouble.strangers.push(request.url());
  });
  await page.goto(url);
  return { page, trouble };
}

/** Runs in the page. Computes the WCAG 2 contrast ratio between an element's text and its background. */
const CONTRAST = `(selector) => {
  const channels = (color) => color.match(/[\\d.]+/g).map(Number);
  const luminance = ([r, g, b]) => [r, g, b].map((value) => value / 255)
    .map((value) => value <= 0.03928 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4)
    .reduce((sum, value, index) => sum + value * [0.2126, 0.7152, 0.0722][index], 0);
  const element = document.querySelector(selector);
  let behind = element;
  let ground = [0, 0, 0, 0];
  for (; behind !== null && (ground[3] ?? 1) === 0; behind = behind.parentElement) {
    ground = channels(getComputedStyle(behind).backgroundColor);
  }
  const [light, dark] = [luminance(channels(getComputedStyle(element).color)), luminance(ground)].sort((a, b) => b - a);
  return (light + 0.05) / (dark + 0.05);
}`;

/** Returns the contrast ratio of the first element that matches each selector. */
export async function contrasts(page: Page, selectors: readonly string[]): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for (const selector of selectors) {
    found.set(selector, Number(await page.evaluate(`(${CONTRAST})(${JSON.stringify(selector)})`)));
  }
  return found;
}

/** Returns the page's horizontal overflow in pixels. */
export async function overflow(page: Page): Promise<number> {
  return Number(await page.evaluate("document.documentElement.scrollWidth - window.innerWidth"));
}
