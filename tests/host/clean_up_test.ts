/** A returned clean-up or a late listener closes what the work has opened. In virtual time. */

import { assertEquals, assertMatch } from "@std/assert";
import { runOnce } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { logged } from "../../support/harness/logged.ts";

const DECLARES = {
  "a loop": (member, work) => void member.whileLeading(work),
  "a shard": (member, start) => void member.spread(["a"], { start }),
};

/** Runs `work` on the first of three members. `end` makes that ineligible, and notes when it has handed over. */
async function stage(work, declare = DECLARES["a loop"]) {
  const network = memoryNetwork();
  const { warnings, logger } = logged();
  const [member] = network.cluster(3, { logger, witness: network.witness() });
  const log = [];
  const sleep = (ms) => network.sleep(ms);
  const close = () => sleep(300).then(() => log.push("closed"));
  let hasBegun = false;
  declare(member, (lead) => (hasBegun = true, work({ ...lead, log, sleep, close })));
  await network.until(() => hasBegun);
  await network.advance(100);
  const end = async () => {
    await member.update({ eligible: false });
    log.push("released");
    await network.advance(10_000);
  };
  return { network, member, log, warnings, end, [Symbol.asyncDispose]: () => network.close() };
}

const SHAPES = {
  "returns a function": ({ close }) => close,
  "returns an async stack": ({ close }) => {
    const stack = new AsyncDisposableStack();
    stack.defer(close);
    return stack;
  },
  "adds a listener": ({ signal, close }) => signal.addEventListener("abort", close),
  "adds an object with handleEvent": ({ signal, close }) => signal.addEventListener("abort", { handleEvent: close }),
  "sets onabort": ({ signal, close }) => void (signal.onabort = close),
  "adds a listener twice, and returns it": ({ signal, close }) => {
    signal.addEventListener("abort", close);
    signal.addEventListener("abort", close);
    return close;
  },
  "awaits the abort": ({ signal, close }) => new Promise((end) => signal.addEventListener("abort", end)).then(close),
};

for (const [kind, declare] of Object.entries(DECLARES)) {
  for (const [shape, open] of Object.entries(SHAPES)) {
    for (const [when, ms] of [["before", 0], ["after", 3000]]) {
      Deno.test(`${kind} that ${shape} ${when} the abort is closed once, before the release`, async () => {
        await using scene = await stage((given) => given.sleep(ms).then(() => open(given)), declare);
        await scene.end();
        assertEquals([scene.log, scene.warnings], [["closed", "released"], []]);
      });
    }
  }

  Deno.test(`${kind} that connects for longer than patience is still closed`, async () => {
    await using scene = await stage(({ sleep, close }) => sleep(12_000).then(() => close), declare);
    await scene.end();
    assertEquals(scene.log, ["released", "closed"]);
  });

  Deno.test(`the timer and the stack that ${kind} returns end with the lead`, async () => {
    const [timer, stack] = [setInterval(() => {}, 1000), new DisposableStack()];
    for (const [result, hasEnded] of [[timer, () => timer._destroyed], [stack, () => stack.disposed]]) {
      await using scene = await stage(() => result, declare);
      assertEquals(hasEnded(), false);
      await scene.end();
      assertEquals(hasEnded(), true);
    }
  });

  Deno.test(`an error of the clean-up of ${kind} is logged`, async () => {
    for (const cleanUp of [() => JSON.parse("{"), () => Promise.reject(new Error("broken"))]) {
      await using scene = await stage(() => cleanUp, declare);
      await scene.end();
      assertEquals(scene.warnings.map((text) => /was stopping|failed to stop/u.test(text)), [true]);
    }
  });
}

Deno.test("a listener that ran during the connect is called again if the work then returns it", async () => {
  await using scene = await stage(async ({ signal, sleep, close, log }) => {
    signal.addEventListener("abort", close);
    await sleep(1000);
    log.push("open");
    return close;
  });
  await scene.end();
  assertEquals(scene.log, ["closed", "open", "closed", "released"]);
});

const LEFT_ALONE = {
  "lead()": (member, work) => void member.lead(work),
  "a job": (member, work) => void runOnce(member, "job", work),
  "a start beside a stop": (member, start) => void member.spread(["a"], { start, stop() {} }),
};

for (const [name, declare] of Object.entries(LEFT_ALONE)) {
  Deno.test(`a function that ${name} returns is not called`, async () => {
    await using scene = await stage(({ close }) => close, declare);
    await scene.end();
    assertEquals(scene.log, ["released"]);
  });
}

Deno.test("the work starts again only after the clean-up of a lost lease, or after patience", async () => {
  for (const [ms, expected] of [[4000, ["open", "closed", "open"]], [60_000, ["open", "open"]]]) {
    let isFirst = true;
    await using scene = await stage(({ log, sleep }) => {
      log.push("open");
      if (isFirst) return (isFirst = false, () => sleep(ms).then(() => log.push("closed")));
    });
    scene.network.partition([scene.member]);
    await scene.network.until(() => !scene.member.isLeader());
    await scene.network.advance(200);
    scene.network.heal();
    await scene.network.advance(20_000);
    assertEquals(scene.log, expected);
  }
});

Deno.test("whileLeading resolves after the clean-up, when it is cancelled and in a close", async () => {
  for (const end of [(_, cancel) => cancel.abort(), (member) => member.close()]) {
    await using fake = new FakeDemocracy({ patience: 600_000 });
    const [log, cancel] = [[], new AbortController()];
    const cleanUp = () => new Promise((resolve) => setTimeout(resolve)).then(() => log.push("closed"));
    const ended = fake.whileLeading(() => cleanUp, { signal: cancel.signal }).then(() => log.push("resolved"));
    await fake.elect();
    await Promise.all([end(fake, cancel), ended]);
    assertEquals(log, ["closed", "resolved"]);
  }
});

const late = (work) => stage(async (given) => void (await given.sleep(700), await work(given)));

Deno.test("a late listener gets an event of the signal, and can be removed in each way", async () => {
  await using scene = await late(({ signal, log }) => {
    const [removed, other] = [() => () => log.push("removed"), new AbortController()];
    const first = removed();
    signal.addEventListener("abort", first);
    signal.removeEventListener("abort", first);
    signal.addEventListener("abort", removed(), { signal: other.signal });
    other.abort();
    signal.onabort = removed();
    signal.onabort = null;
    signal.addEventListener("abort", null);
    signal.addEventListener("abort", function ({ type, target }) {
      log.push(this === signal && target === signal && type);
    });
  });
  await scene.end();
  assertEquals([scene.log, scene.warnings], [["abort", "released"], []]);
});

Deno.test("a listener that has been called is not called again if the work adds it once more", async () => {
  await using scene = await stage(async ({ signal, sleep, close }) => {
    for (let round = 0; round < 4; round++) {
      signal.addEventListener("abort", close, { once: true });
      await sleep(400);
    }
  });
  await scene.end();
  assertEquals(scene.log, ["closed", "released"]);
});

Deno.test("the error of a late listener is logged", async () => {
  await using scene = await late(({ signal }) =>
    signal.addEventListener("abort", () => Promise.reject(new Error("x")))
  );
  await scene.end();
  assertMatch(scene.warnings.join("|"), /^An abort listener that was added after the abort[^|]*$/u);
});
