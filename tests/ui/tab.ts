/**
 * Runs the page's modules on its HTML without a browser. The test plays the server, and time is virtual.
 *
 * @module
 */

// This entry is the whole library in one file, which loads in half the time.
import { parseHTML } from "linkedom/worker";
import { start } from "../../src/ui/page/main.ts";

const HTML = Deno.readTextFileSync(new URL("../../src/ui/page/page.html", import.meta.url));

/** Noon in the local time zone, so that the hours around it are on the same day. */
export const NOON = new Date(2026, 5, 15, 12).getTime();

const JOB = {
  state: "ok",
  pattern: "@daily",
  words: "every day",
  next: null,
  overdueSince: null,
  failures: 0,
  isTriggered: false,
  runs: [],
  historyError: null,
};

export const jobOf = (name, fields = {}) => ({ ...JOB, name, ...fields });

/** Returns a member's answer about these jobs. */
export function overviewOf(jobs = [], fields = {}) {
  const none = { count: 0, names: [] };
  const problems = { faults: [], unattended: none, catchingUp: none, undone: { firings: 0, ...none } };
  const health = { error: null, paused: 0, absent: [], ...problems };
  const list = { total: jobs.length, found: jobs.length, offset: 0, jobs };
  return {
    cluster: "shop",
    now: NOON,
    age: 0,
    hasActions: true,
    voters: null,
    notes: [],
    ...health,
    ...list,
    ...fields,
  };
}

/** Lets all promises go on that wait only for each other. */
async function settle() {
  for (let turn = 0; turn < 100; turn++) await undefined;
}

/** A browser's tab with the page. It replaces the browser's globals until it is disposed. */
export class Tab {
  document = parseHTML(HTML).document;
  /** Answers the page's requests. */
  serve = (_url, _init) => Response.json(overviewOf());
  /** The page's `EventSource`s, the oldest first. */
  streams = [];
  /** What the page has asked in dialogs, and the user's answer. */
  questions = [];
  agrees = true;
  #requests = [];
  #now = 0;
  #timers = new Map();
  #lastTimer = 0;
  #frames = [];
  #window = new EventTarget();
  #undo = [];

  static async open(mode, serve = undefined) {
    const tab = new Tab();
    tab.serve = serve ?? tab.serve;
    tab.document.documentElement.setAttribute("data-mode", mode);
    await start();
    await settle();
    return tab;
  }

  constructor() {
    const { document, streams } = this;
    const globals = {
      document,
      setTimeout: (run, ms) => this.#schedule({ run, at: this.#now + ms }),
      setInterval: (run, ms) => this.#schedule({ run, at: this.#now + ms, every: ms }),
      clearTimeout: (id) => this.#timers.delete(id),
      requestAnimationFrame: (run) => this.#frames.push(run),
      addEventListener: (type, listener) => this.#window.addEventListener(type, listener),
      confirm: (question) => {
        this.questions.push(question);
        return this.agrees;
      },
      fetch: async (url, init = {}) => {
        this.#requests.push([init.method, url, init.body].filter(Boolean).join(" "));
        return await this.serve(url, init);
      },
      EventSource: class extends EventTarget {
        static CLOSED = 2;
        readyState = 1;
        constructor(url) {
          super();
          streams.push(Object.assign(this, { url }));
        }
        close() {
          this.readyState = 2;
        }
      },
    };
    for (const [name, value] of Object.entries(globals)) this.#replace(globalThis, name, value);
    this.#replace(performance, "now", () => this.#now);
    this.#replace(Date, "now", () => NOON + this.#now);
    this.#replace(AbortSignal, "timeout", (ms) => {
      const controller = new AbortController();
      setTimeout(() => controller.abort(), ms);
      return controller.signal;
    });
    // linkedom has no layout, and no menu that selects its first option or takes a value.
    Object.defineProperties(this.find("#axis"), {
      clientWidth: { value: 440, writable: true },
      getBoundingClientRect: { value: () => ({ left: 100, width: 440 }) },
    });
    Object.defineProperties(document.documentElement, { scrollLeft: { value: 0 }, scrollTop: { value: 0 } });
    // Nor does it know whether the keyboard is in use.
    const { prototype } = document.defaultView.Element;
    const { matches } = prototype;
    this.#replace(prototype, "matches", function (selector) {
      return selector !== ":focus-visible" && matches.call(this, selector);
    });
    for (const menu of this.all("select")) {
      let chosen;
      const initial = () => (menu.querySelector("[selected]") ?? menu.firstElementChild)?.getAttribute("value");
      Object.defineProperty(menu, "value", { get: () => chosen ?? initial(), set: (value) => void (chosen = value) });
    }
  }

  [Symbol.dispose]() {
    for (const undo of this.#undo) undo();
  }

  all(selector) {
    return [...this.document.querySelectorAll(selector)];
  }

  find(selector) {
    const element = this.document.querySelector(selector);
    if (element === null) throw new Error(`The page has no ${selector}`);
    return element;
  }

  /** Returns the text of the first match of each selector. */
  read(...selectors) {
    return selectors.map((selector) => this.find(selector).textContent);
  }

  /** Returns the texts of all matches that are not hidden. */
  texts(selector) {
    return this.all(selector).filter((each) => !each.closest("[hidden]")).map((each) => each.textContent);
  }

  /** Returns the texts of the children of each match. */
  rows(selector) {
    return this.all(selector).map((row) => [...row.children].map((cell) => cell.textContent));
  }

  attributes(selector, name) {
    return this.all(selector).map((each) => each.getAttribute(name));
  }

  styles(selector, name) {
    return this.all(selector).map((each) => each.style.getPropertyValue(name));
  }

  /** Returns the requests since the last call. */
  requests() {
    return this.#requests.splice(0);
  }

  /** Sends an event to an element, or to "document" or "window". */
  async fire(target, type, fields = {}) {
    if (target === "window") this.#window.dispatchEvent(new Event(type));
    else {
      const event = Object.assign(new this.document.defaultView.Event(type), fields);
      (target === "document" ? this.document : this.find(target)).dispatchEvent(event);
    }
    await settle();
  }

  click(selector, detail = 1) {
    return this.fire(selector, "click", { detail });
  }

  enter(selector, value) {
    const element = this.find(selector);
    element.value = value;
    return this.fire(selector, element.localName === "select" ? "change" : "input");
  }

  /** Sends an event of the server on the latest stream. */
  send(type, data = undefined) {
    this.streams.at(-1).dispatchEvent(new MessageEvent(type, { data: JSON.stringify(data) }));
  }

  /** Lets time pass, and runs the timers that fall due. */
  async pass(ms) {
    const end = this.#now + ms;
    while (true) {
      await settle();
      const [id, timer] = [...this.#timers].sort(([, one], [, other]) => one.at - other.at)[0] ?? [];
      if (timer === undefined || timer.at > end) break;
      this.#now = timer.at;
      if (timer.every) timer.at += timer.every;
      else this.#timers.delete(id);
      timer.run();
    }
    this.#now = end;
  }

  /** Paints a frame after `ms`. Returns how many callbacks had waited for it. */
  async paint(ms) {
    await this.pass(ms);
    return this.#frames.splice(0).map((run) => run(this.#now)).length;
  }

  #schedule(timer) {
    this.#timers.set(++this.#lastTimer, timer);
    return this.#lastTimer;
  }

  #replace(owner, name, value) {
    const former = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, { value, configurable: true, writable: true });
    this.#undo.push(() => former ? Object.defineProperty(owner, name, former) : delete owner[name]);
  }
}
