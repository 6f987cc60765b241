/** The recipe that declares a schedule in a shard's `start`, as printed, in virtual time. */

import { once } from "node:events";
import { assert, assertEquals } from "@std/assert";
import { schedule } from "../../../src/jobs/mod.ts";
import { memoryNetwork } from "../../../src/testing/mod.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { quiet } from "../../../support/harness/members.ts";

const RECIPE = await docBlock("js", "// sync_tenants.mjs");
const TENANTS = ["a", "b", "c", "d"];
const [MINUTE, STEP, STEPS] = [60_000, 250, 80];

/** Replicas whose `sync` takes 20 s, and which note each step that a run should not have made. */
class Fleet {
  readonly network = memoryNetwork({ seed: 1 });
  readonly live = [];
  readonly finished = [];
  readonly faults = new Set();
  aborted = 0;
  connectTime = 1500;
  readonly #witness = this.network.witness();
  readonly #latest = new Map();
  readonly #syncTenants;
  #count = 0;

  constructor(text) {
    const body = text.replace(/^import .*/gmu, "").replace("export", "return");
    this.#syncTenants = new Function("once", "schedule", body.replace(/^\/\/.*/u, ""))(once, schedule);
  }

  add() {
    const source = `10.0.0.${++this.#count}:7000`;
    const member = this.network.join({ source, cluster: "shop", witness: this.#witness, logger: quiet });
    const replica = { member: member.on("error", () => {}), isDead: false };
    replica.shards = this.#syncTenants(member, TENANTS, (name) => this.#connect(name, replica));
    this.live.push(replica);
  }

  async #connect(name, replica) {
    const { network } = this;
    let isOpen = true;
    const sync = async ({ at, signal }) => {
      for (let step = 0; step < STEPS; step++) {
        if (replica.isDead) return;
        if (signal.aborted) return void this.aborted++;
        if (!isOpen) this.faults.add("a run without its connection");
        if (this.#latest.get(name) !== replica) this.faults.add("a run beside the next owner");
        await network.sleep(STEP);
      }
      if (!signal.aborted) this.finished.push({ name, at: at.getTime() });
    };
    this.#latest.set(name, replica);
    await network.sleep(this.connectTime);
    return { sync, close: () => isOpen = false };
  }

  busiest() {
    return this.live.reduce((a, b) => b.shards.owned().length > a.shards.owned().length ? b : a);
  }

  remove(replica) {
    this.live.splice(this.live.indexOf(replica), 1);
    return replica.member;
  }
}

const FAULTS = {
  async "a rolling deploy"(fleet) {
    for (const old of [...fleet.live]) {
      fleet.add();
      await fleet.network.advance(4000);
      await fleet.remove(old).close();
    }
  },
  async "a crash"(fleet) {
    const replica = Object.assign(fleet.busiest(), { isDead: true });
    await fleet.network.crash(fleet.remove(replica));
  },
  async "a partition"({ network }, owner) {
    network.partition([owner.member]);
    await network.advance(40_000);
    network.heal();
  },
  async "moves during slow connects"(fleet) {
    await Promise.all([...fleet.live].map((replica) => fleet.remove(replica).close()));
    fleet.connectTime = 12_000;
    for (let n = 0; n < 3; n++) {
      fleet.add();
      await fleet.network.advance(1500);
    }
  },
};

/** Lets the fault strike 3 s into a run. */
async function play(text, fault) {
  const fleet = new Fleet(text);
  await using network = fleet.network;
  for (let n = 0; n < 3; n++) fleet.add();
  await network.until(() => fleet.finished.length > 0, { within: 2 * MINUTE });
  await network.advance(MINUTE - STEP * STEPS + 3000);
  await fault(fleet, fleet.busiest());
  await network.advance(150_000);
  return { ...fleet, finished: [...fleet.finished] };
}

for (const [name, fault] of Object.entries(FAULTS)) {
  Deno.test(`through ${name}, each firing finishes once, on its shard's owner`, async () => {
    const { finished, faults } = await play(RECIPE, fault);
    assertEquals([...faults], []);
    for (const tenant of TENANTS) {
      const minutes = finished.filter(({ name }) => name === tenant).map(({ at }) => (at - finished[0].at) / MINUTE);
      assertEquals(minutes.slice(0, 4), [0, 1, 2, 3], tenant);
    }
  });
}

// Such a move logs warnings. Nobody runs the schedule while the new owner connects, so a connection that takes longer
// than the schedule's period needs `catchUp: "all"`.
Deno.test("a move aborts a running firing", async () => {
  assert((await play(RECIPE, FAULTS["a rolling deploy"])).aborted > 0);
});

Deno.test("with the job's default patience, a former owner's run goes on after a partition", async () => {
  const { faults } = await play(RECIPE.replace("{ patience: 0 }", "{}"), FAULTS["a partition"]);
  assert(faults.has("a run beside the next owner"));
});
