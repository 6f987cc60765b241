/** The warning of a leader that has never had work, in virtual time. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { Democracy } from "../../mod.ts";
import { Sidecar } from "../../src/sidecar/sidecar.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

const nothing = (): void => {};

/** Three members, of which `web` leads. */
class Shop implements AsyncDisposable {
  readonly network = memoryNetwork();
  readonly warnings: string[] = [];
  readonly #members = this.network.cluster(3, (index) => {
    const warn = (text: string): void => void this.warnings.push(`${index}: ${text}`);
    return { interval: 1000, timeout: 3000, logger: { debug: nothing, info: nothing, warn, error: warn } };
  });
  readonly web = this.#members[0]!;
  readonly bystander = this.#members[1]!;
  readonly worker = this.#members[2]!;

  async elect(): Promise<void> {
    await this.network.until(() => this.web.isLeader());
  }

  async warningsAfter(ms: number): Promise<number> {
    await this.network.advance(ms);
    return this.warnings.length;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.network.close();
  }
}

Deno.test("a member warns once after 30 s behind a leader without work, and no lead moves", async () => {
  await using shop = new Shop();
  void shop.worker.whileLeading(nothing);
  void shop.web.election("other").whileLeading(nothing);
  await shop.elect();
  assertEquals(await shop.warningsAfter(29_000), 0);
  const [{ token }, { dropped }] = [shop.web, shop.bystander.stats()];
  assertEquals(await shop.warningsAfter(2000), 1);
  assertMatch(shop.warnings[0]!, /^2: .* leader member-0 .* eligible: false .* named election/);
  assertEquals(await shop.warningsAfter(60_000), 1);
  assertEquals(shop.web.token, token);
  assertEquals(shop.bystander.stats().dropped, dropped);
});

Deno.test("a member that begins to wait later has its own 30 s", async () => {
  await using shop = new Shop();
  assertEquals(await shop.warningsAfter(60_000), 0);
  void shop.worker.whileLeading(nothing);
  assertEquals(await shop.warningsAfter(29_000), 0);
  assertEquals(await shop.warningsAfter(12_000), 1);
});

Deno.test("a new leader has 30 s to declare its work", async () => {
  await using shop = new Shop();
  void shop.worker.whileLeading(nothing);
  await shop.elect();
  await shop.network.advance(20_000);
  void shop.web.resign({ to: shop.bystander.id });
  assertEquals(await shop.warningsAfter(29_000), 0);
  assertEquals(await shop.warningsAfter(5000), 1);
  assertMatch(shop.warnings[0]!, /leader member-1 /);
});

const HEALTHY: Record<string, (members: Record<"web" | "worker", Democracy>, loop: AbortController) => unknown> = {
  "the leader has a loop": ({ web }) => web.whileLeading(nothing),
  "the leader's work is done": ({ web }) => web.lead(nothing),
  "the leader is a sidecar": ({ web }) => new Sidecar({ democracy: web, cluster: "shop", timeout: 3000 }).stop(),
  "the wait was cancelled": (_, loop) => loop.abort(),
  "the waiting member is not eligible": ({ worker }) => worker.update({ eligible: false }),
};

for (const [name, act] of Object.entries(HEALTHY)) {
  Deno.test(`nobody warns if ${name}`, async () => {
    await using shop = new Shop();
    const loop = new AbortController();
    void shop.worker.whileLeading(nothing, { signal: loop.signal });
    await shop.elect();
    await shop.network.advance(20_000);
    act(shop, loop);
    assertEquals(await shop.warningsAfter(45_000), 0);
    assert(shop.web.isLeader());
  });
}
