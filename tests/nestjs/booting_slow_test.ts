/** Who leads while replicas are still booting, in virtual time. */

import { Test } from "@nestjs/testing";
import { assert, assertEquals } from "@std/assert";
import { Democracy } from "../../mod.ts";
import { DemocracyModule, RunOnce, WhileLeading } from "../../src/nestjs/mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { decorate } from "./application.ts";

function deployment(common = {}) {
  const network = memoryNetwork();
  const witness = network.witness();
  /** The replicas on which a method has begun, in order. */
  const starts = [];
  const members = [];
  let count = 0;

  /** Starts a replica, whose boot waits in `step` until `finish` is called. Later replicas rank higher. */
  async function boot(id, { step = "hook", decorators = [WhileLeading()], isFromFactory = false } = {}) {
    const member = network.join({
      id,
      cluster: "shop",
      source: `10.0.0.${++count}:7000`,
      weight: count,
      witness,
      ...common,
    });
    members.push(member);
    const [reached, gate] = [Promise.withResolvers(), Promise.withResolvers()];
    const waitIn = (current) => current === step ? (reached.resolve(), gate.promise) : undefined;
    class Relay {
      onModuleInit() {
        return waitIn("hook");
      }
      work() {
        starts.push(id);
      }
    }
    decorate(Relay, "work", ...decorators);
    const providers = [
      isFromFactory ? { provide: Relay, useFactory: () => new Relay() } : Relay,
      { provide: "slow", useFactory: () => waitIn("factory") },
    ];
    const imports = [DemocracyModule.forRoot({ peers: [] })];
    const builder = Test.createTestingModule({ imports, providers }).overrideProvider(Democracy).useValue(member);
    const started = builder.compile().then((app) => app.init());
    await reached.promise;
    await network.advance(10_000);
    return { member, started, finish: gate.resolve };
  }

  async function up(id, options) {
    const replica = await boot(id, options);
    replica.finish();
    await replica.started;
    await network.advance(5000);
    return replica.member;
  }

  return { network, starts, members, boot, up, [Symbol.asyncDispose]: () => network.close() };
}

for (const options of [{ step: "hook" }, { step: "factory" }, { isFromFactory: true }]) {
  Deno.test(`a replica that is up succeeds the leader, not one that boots: ${JSON.stringify(options)}`, async () => {
    await using cluster = deployment();
    const [old, other] = [await cluster.up("old"), await cluster.up("up")];
    const booting = await cluster.boot("new", options);
    await old.close();
    await cluster.network.advance(1000);
    assertEquals(cluster.starts, ["old", "up"]);

    booting.finish();
    await booting.started;
    await cluster.network.advance(1000);
    await other.resign();
    await cluster.network.advance(1000);
    assertEquals(cluster.starts, ["old", "up", "new"]);
  });
}

Deno.test("a booting replica leads if no other can, and hands over to the first that is up", async () => {
  await using cluster = deployment();
  const old = await cluster.up("old");
  const replicas = [await cluster.boot("a"), await cluster.boot("b")];
  await old.close();
  await cluster.network.until(() => replicas.some(({ member }) => member.isLeader()));
  const follower = replicas.find(({ member }) => !member.isLeader());
  follower.finish();
  await cluster.network.until(() => cluster.starts.length > 1);
  assertEquals(cluster.starts, ["old", follower.member.id]);
});

Deno.test("the winner of the first election hands over to a replica that is up sooner", async () => {
  await using cluster = deployment();
  const first = await cluster.boot("first");
  assert(first.member.isLeader());
  await cluster.up("second");
  first.finish();
  await first.started;
  await cluster.network.advance(5000);
  assertEquals(cluster.starts, ["second"]);
});

Deno.test("a replica without work in the default election stands as usual while it boots", async () => {
  await using cluster = deployment();
  const options = { decorators: [WhileLeading({ election: "feed" })] };
  const old = await cluster.up("old", options);
  await cluster.up("up", options);
  const { member } = await cluster.boot("new", options);
  await old.close();
  await cluster.network.advance(1000);
  assert(member.isLeader());
});

Deno.test("a booting replica runs its migration without delay", async () => {
  await using cluster = deployment();
  await cluster.up("old");
  const booting = await cluster.boot("new", { decorators: [RunOnce("migration"), WhileLeading()] });
  booting.finish();
  await cluster.network.advance(1000);
  assertEquals(cluster.starts, ["old", "new"]);
});

Deno.test("a standby that calls lead() in its boot gets the lead, and keeps it while that runs", async () => {
  await using cluster = deployment();
  const old = await cluster.up("old");
  const { member, finish, started } = await cluster.boot("standby");
  const elected = member.lead(({ token }) => started.then(() => token));
  await cluster.network.advance(1000);
  await old.resign({ to: "standby" });
  await cluster.network.advance(10_000);
  const [token, starts] = [member.token, [...cluster.starts]];
  finish();
  assertEquals([token, starts], [await elected, ["old"]]);
});

const HAND_OVERS = {
  "close()": (old) => old.close(),
  "resign()": (old) => old.resign(),
  "preempt": () => {},
};

for (const [cause, handOver] of Object.entries(HAND_OVERS)) {
  Deno.test(`a standby that waits in lead() leads after ${cause}, and through its boot`, async () => {
    await using cluster = deployment({ preempt: cause === "preempt" });
    await cluster.up("old");
    const { member, finish, started } = await cluster.boot("standby");
    const leader = cluster.members.find((each) => each.isLeader());
    const elected = member.lead(() => started);
    await cluster.network.advance(5000);
    void handOver(leader);
    await cluster.network.advance(1000);
    assert(member.isLeader());
    const { token } = member;
    await cluster.network.advance(30_000);
    finish();
    await elected;
    await cluster.network.advance(1000);
    assertEquals([cluster.starts.at(-1), member.token], ["standby", token]);
  });
}
