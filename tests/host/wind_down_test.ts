/** How a hand-over ends requests, work and abort listeners under the default options. In virtual time. */

import { assertAlmostEquals, assertEquals, assertGreater, assertLess, assertMatch } from "@std/assert";
import { EventEmitter } from "node:events";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";
import { drain, onLeader, onOwner } from "../../src/http/mod.ts";
import { runOnce } from "../../src/jobs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

const never = () => new Promise(() => {});
const aborted = ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve));
const stuck = (member) => onOwner(member.spread(["room"], { start() {}, stop: never }), () => "room", never);
const request = (method = "POST") => new Request("http://app.example/", { method });

/** Runs `program` on each member, and returns the one whose work runs. `at` notes the time of a named step. */
async function stage(program, options = {}, count = 3) {
  const network = memoryNetwork();
  const warnings = [];
  const warn = (text) => warnings.push(text);
  const logger = { debug() {}, info() {}, warn, error: warn };
  const members = network.cluster(count, { witness: network.witness(), logger, ...options });
  const times = {};
  let since = Infinity;
  const at = (step) => void (network.now >= since && (times[step] ??= network.now - since));
  const results = members.map((member) => program(member, { at, sleep: (ms) => network.sleep(ms) }));
  await network.advance(15_000);
  const owner = members[0].elections().room?.id;
  const index = members.findIndex((member) => owner ? member.id === owner : member.isLeader());
  since = network.now;
  return {
    network,
    members,
    warnings,
    times,
    at,
    leader: members[index],
    result: results[index],
    [Symbol.asyncDispose]: () => network.close(),
  };
}

function assertTimes(times, expected) {
  assertEquals(Object.keys(times).sort(), Object.keys(expected).sort());
  for (const step in expected) assertAlmostEquals(times[step], expected[step], 50, `${step} at ${times[step]}`);
}

/** Work that ends `ms` after its abort, or never. */
const stopsIn = (ms, { at, sleep }) => async (lead) => {
  at("next");
  await aborted(lead);
  at("abort");
  await (ms === Infinity ? never() : sleep(ms));
};

const WAITS = [
  // The options, the ms that the request and the work need, and when the abort and the next leader come.
  [{}, 0, 0, 0, 0],
  [{}, 0, 4900, 0, 4900],
  [{}, 2400, 4900, 2400, 7300],
  [{}, 100, Infinity, 100, 5100],
  [{}, 60_000, Infinity, 2500, 7500],
  [{ patience: 700 }, 60_000, Infinity, 700, 1400],
  [{ patience: 8000 }, 60_000, Infinity, 8000, 16_000],
  [{ timeout: 3000 }, 60_000, Infinity, 3000, 8000],
  [{ timeout: 6000 }, 60_000, Infinity, 6000, 12_000],
];
for (const [options, requestTime, workTime, abort, next] of WAITS) {
  const name = `with ${JSON.stringify(options)}, a request of ${requestTime} ms and work that stops in ${workTime} ms`;
  Deno.test(`${name} are aborted after ${abort} ms, and hand over after ${next} ms`, async () => {
    await using scene = await stage((member, steps) => {
      void member.whileLeading(stopsIn(workTime, steps));
      return onLeader(member, () => steps.sleep(requestTime).then(() => new Response()));
    }, options);
    if (requestTime > 0) void scene.result(request());
    await scene.leader.resign();
    await scene.network.advance(100);
    assertTimes(scene.times, { abort, next });
    assertEquals(scene.warnings.length, Number(requestTime === 60_000) + Number(workTime === Infinity));
  });
}

Deno.test("a request without work beside it gets 5 s, and is answered even if it is late", async () => {
  await using scene = await stage((member, { sleep }) =>
    onLeader(member, () => sleep(6000).then(() => new Response()))
  );
  const response = scene.result(request());
  await scene.leader.resign();
  scene.at("resigned");
  await scene.network.advance(2000);
  assertTimes(scene.times, { resigned: 5000 });
  assertEquals((await response).status, 200);
});

const STATEFUL = {
  onLeader(member, start, stop, handler) {
    void member.whileLeading((lead) => (start(), aborted(lead).then(stop)));
    return onLeader(member, handler);
  },
  "onLeader beside an abort listener"(member, start, stop, handler) {
    void member.whileLeading(({ signal }) => (start(), signal.addEventListener("abort", stop)));
    return onLeader(member, handler);
  },
  "onLeader beside the listener of a lead() that has returned"(member, start, stop, handler) {
    const listen = ({ signal }) => signal.addEventListener("abort", stop);
    member.lead((lead) => (start(), lead)).then(listen, () => {});
    return onLeader(member, handler);
  },
  onOwner: (member, start, stop, handler) => onOwner(member.spread(["room"], { start, stop }), () => "room", handler),
};
for (const [name, wrap] of Object.entries(STATEFUL)) {
  for (const [ms, isSaved] of [[2400, true], [2600, false]]) {
    for (const isStreamed of [false, true]) {
      const write = `${isStreamed ? "streamed " : ""}write of ${ms} ms`;
      Deno.test(`behind ${name}, a ${write} is ${isSaved ? "saved" : "not confirmed"}`, async () => {
        let stored = 0;
        await using scene = await stage((member, { sleep }) => {
          let count;
          const change = () => sleep(ms).then(() => (count++, "done"));
          const stream = async function* () {
            yield new TextEncoder().encode(await change());
          };
          const save = (saved = count) => sleep(600).then(() => stored = saved);
          const handler = async () => new Response(isStreamed ? ReadableStream.from(stream()) : await change());
          return wrap(member, () => count = stored, () => save(), handler);
        });
        const answer = Promise.resolve(scene.result(request()))
          .then(async (response) => `${response.status} ${await response.text()}`).catch(() => "broken off");
        await scene.leader.close();
        assertMatch(await answer, isSaved ? /^200 done$/u : isStreamed ? /^broken off$/u : /^502 /u);
        assertEquals(stored, Number(isSaved));
      });
    }
  }
}

Deno.test("a late GET beside work is answered", async () => {
  await using scene = await stage((member, { sleep }) => {
    void member.whileLeading(aborted);
    return onLeader(member, () => sleep(2600).then(() => new Response()));
  });
  const response = scene.result(request("GET"));
  await scene.leader.resign();
  await scene.network.advance(200);
  assertEquals((await response).status, 200);
});

Deno.test("no request begins under a new lead before the work has been called", async () => {
  let answer;
  await using scene = await stage(
    (member) => {
      let loaded = "nothing";
      void member.whileLeading(({ token }) => void (loaded = token));
      const handler = onLeader(member, () => Response.json(loaded));
      member.on("elected", () => answer = handler(request()));
    },
    {},
    1,
  );
  assertEquals(await (await answer).json(), scene.leader.token);
});

const LISTENERS = {
  "a listener": (member, end) => member.whileLeading(({ signal }) => signal.addEventListener("abort", end)),
  "onabort": (member, end) => member.whileLeading(({ signal }) => void (signal.onabort = end)),
  "handleEvent": (member, end) =>
    member.whileLeading(({ signal }) => signal.addEventListener("abort", { handleEvent: end })),
  "a thenable": (member, end) =>
    member.whileLeading(({ signal }) => signal.addEventListener("abort", () => ({ then: (go) => end().then(go) }))),
  "a listener of lead": (member, end) =>
    member.lead(({ signal }) => signal.addEventListener("abort", end)).catch(() => {}),
  "a listener of a shard": (member, end) =>
    member.spread(["room"], { start: ({ signal }) => signal.addEventListener("abort", end) }),
  "a listener that first turns its member ineligible": (member, end) =>
    LISTENERS["a listener"](member, () => member.update({ eligible: false }).then(end)),
  "a listener that first leaves another election": (member, end) =>
    member.whileLeading(({ signal }) => {
      const other = member.election("other");
      signal.addEventListener("abort", () => other.resign().then(end));
    }),
};
for (const [name, declare] of Object.entries(LISTENERS)) {
  Deno.test(`a close waits for the promise of ${name}`, async () => {
    await using scene = await stage(
      (member, { at, sleep }) => {
        member.on("resigned", () => at("resigned"));
        void declare(member, () => sleep(4000).then(() => at("ended")));
      },
      {},
      1,
    );
    await scene.leader.close();
    scene.at("closed");
    assertAlmostEquals(scene.times.ended, 4000, 50);
    assertLess(scene.times.ended, scene.times.closed + 1);
    assertEquals(scene.warnings, []);
  });
}

Deno.test("a close waits for the promise of a job's abort listener", async () => {
  await using scene = await stage(
    (member, { at, sleep }) => {
      const work = (
        { signal },
      ) => (signal.addEventListener("abort", () => sleep(800).then(() => at("ended"))), aborted({ signal }));
      runOnce(member, "report", work).catch(() => {});
    },
    {},
    1,
  );
  await scene.leader.close();
  assertTimes(scene.times, { ended: 25_800 });
});

Deno.test("a listener that never ends is given up after 5 s, with a warning", async () => {
  await using scene = await stage((member) => void LISTENERS["a listener"](member, never));
  await scene.leader.resign();
  scene.at("resigned");
  assertTimes(scene.times, { resigned: 5000 });
  assertMatch(scene.warnings.join(), /^The work is still running 5000 ms after its signal aborted/u);
});

for (const call of ["close", "resign", "lead", "whileLeading"]) {
  for (const form of ["a listener", "onabort"]) {
    Deno.test(`${form} that calls ${call} is not awaited`, async () => {
      await using scene = await stage((member, { at }) => {
        member.on("elected", () => at("next"));
        const listener = () => member[call](/lead/iu.test(call) ? () => {} : undefined).catch(() => {});
        const listen = ({ signal }) =>
          void (form === "onabort" ? signal.onabort = listener : signal.addEventListener("abort", listener));
        member.lead(listen).catch(() => {});
      });
      await scene.leader.resign();
      await scene.network.advance(100);
      assertTimes(scene.times, { next: 0 });
      assertEquals(scene.warnings, []);
    });
  }
}

Deno.test("the work's signal treats listeners as any other signal does", async () => {
  const calls = [];
  await using scene = await stage(
    (member) =>
      void member.whileLeading(({ signal }) => {
        const [twice, removed, other] = [() => calls.push("twice"), () => calls.push("removed"), new AbortController()];
        for (const listener of [twice, twice, removed, null]) signal.addEventListener("abort", listener);
        signal.removeEventListener("abort", removed);
        signal.addEventListener("abort", removed, { signal: other.signal });
        other.abort();
        calls.push(signal.onabort);
        signal.onabort = removed;
        calls.push(signal.onabort === removed);
        signal.onabort = function ({ type }) {
          calls.push(this === signal && type);
        };
      }),
    {},
    1,
  );
  await scene.leader.close();
  assertEquals(calls, [null, true, "twice", "abort"]);
});

Deno.test("close() in a handler that the work has triggered waits for the work", async () => {
  const pool = new EventEmitter();
  await using scene = await stage(
    (member, { at, sleep }) => {
      pool.on("error", () => member.close().then(() => at("closed")));
      void member.whileLeading(async () => {
        await sleep(20_000);
        pool.emit("error");
        await sleep(4000);
        at("saved");
      });
    },
    {},
    1,
  );
  await scene.network.advance(30_000);
  assertEquals([Object.keys(scene.times), scene.warnings], [["saved", "closed"], []]);
});

for (const [options, held] of [[{}, 5000], [{ patience: 700 }, 700], [{ patience: 60_000 }, 5000]]) {
  Deno.test(`with ${JSON.stringify(options)}, work that awaits close() goes on after ${held} ms, and alone`, async () => {
    let go;
    const asked = new Promise((resolve) => go = resolve);
    await using scene = await stage((member, { at, sleep }) =>
      void member.whileLeading(async () => {
        at("next");
        if (await asked !== member) return;
        await member.close();
        await member.close();
        at("released");
        await sleep(600);
      }), options);
    go(scene.leader);
    await scene.network.advance(10_000);
    assertTimes(scene.times, { released: held, next: held + 600 });
    assertEquals(scene.warnings.length, 1);
    assertMatch(scene.warnings[0], /^close\(\) was called inside the work/u);
  });
}

Deno.test("a job that awaits close() runs once, even with a short patience", async () => {
  let runs = 0;
  await using _ = await stage((member) => {
    runOnce(member, "report", () => (runs++, member.close()), { patience: 700 }).catch(() => {});
  });
  assertEquals(runs, 1);
});

Deno.test("a drain with shards ends within 30 s, although a connection, a request and the work are stuck", async () => {
  await using scene = await stage(stuck, {}, 1);
  // The drain's wait for its connections is on the system's clock.
  const { after } = SYSTEM_CLOCK;
  SYSTEM_CLOCK.after = (ms, run) => (void scene.network.sleep(ms).then(run), () => {});
  try {
    void scene.result(request());
    await drain(scene.leader, { shutdown: never });
  } finally {
    SYSTEM_CLOCK.after = after;
  }
  scene.at("drained");
  assertMatch(scene.warnings[0], /"timeLimit" of 17000 ms/u);
  assertGreater(scene.times.drained, 17_000 + 7500 - 1);
  assertLess(scene.times.drained, 30_000);
});

Deno.test("work that calls close() and then hangs beside a stuck request still closes within 10 s", async () => {
  await using scene = await stage((member) => {
    void member.whileLeading((lead) => aborted(lead).then(() => member.close()).then(never));
    return onLeader(member, never);
  });
  void scene.result(request());
  await scene.leader.close();
  scene.at("closed");
  assertLess(scene.times.closed, 10_000);
});

Deno.test("a short streamed write that is complete holds up no hand-over, even if it is read only afterwards", async () => {
  const parts = ["sa", "v", "ed"].map((text) => new TextEncoder().encode(text));
  await using scene = await stage((member) => {
    void member.whileLeading(aborted);
    return onLeader(member, () => new Response(ReadableStream.from(parts)));
  });
  const response = await scene.result(request());
  await scene.leader.resign();
  assertEquals([await response.text(), scene.warnings], ["saved", []]);
});

Deno.test("a streamed write whose body nobody reads stops counting after patience", async () => {
  const respond = () => new Response(new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(1024)) }));
  await using scene = await stage((member) => onLeader(member, respond), { patience: 20 });
  await scene.result(request());
  await new Promise((resolve) => setTimeout(resolve, 100));
  await scene.leader.resign();
  assertEquals(scene.warnings, []);
});

const STOPS = {
  "alone": [1, () => {}],
  "beside one peer": [2, () => {}],
  "beside two peers": [3, () => {}],
  "with all peers": [3, (others) => others.forEach((other) => void other.close())],
  "beside cordoned peers": [3, (others) => Promise.all(others.map((other) => other.update({ eligible: false })))],
};
for (const [name, [count, prepare]] of Object.entries(STOPS)) {
  for (const setUp of [{}, { witness: undefined }]) {
    const where = `${"witness" in setUp ? "a fixed voter" : "a member with a witness"} ${name}`;
    Deno.test(`${where} closes within 10 s, although a request and the work are stuck`, async () => {
      await using scene = await stage(stuck, setUp, count);
      await prepare(scene.members.filter((member) => member !== scene.leader));
      void scene.result(request());
      await scene.leader.close({ graceful: true });
      scene.at("closed");
      assertLess(scene.times.closed, 10_000);
    });
  }
}
