/** Tests that the page, the log and the command's output tell a peer that has left from one that has fallen silent. */

import { assertEquals } from "@std/assert";
import { report } from "../../src/cli/output/report.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";
import { page } from "../../src/ui/mod.ts";
import { badgeOf } from "../../src/ui/page/words.ts";
import { quiet } from "../../support/harness/members.ts";
import { storyFrom, traceOf } from "./stories.ts";

const ENDS = {
  closes: {
    end: (peer) => void peer.close(),
    log: "The member b at 10.0.0.2:7000 is gone: it has left",
    output: "b at 10.0.0.2:7000 has left",
    page: ["has left; its log says why", "Left"],
  },
  crashes: {
    end: (peer, network) => network.crash(peer),
    log: "The member b at 10.0.0.2:7000 is gone",
    output: "b at 10.0.0.2:7000",
    page: ["is no longer reachable", "Not heard"],
  },
};

for (const [name, { end, ...expected }] of Object.entries(ENDS)) {
  Deno.test(`a peer that ${name}: ${expected.page[0]}`, async () => {
    await using network = memoryNetwork();
    const witness = network.witness();
    const [seen, values] = [{}, []];
    const logger = { ...quiet, info: (text, { event }) => event === "removed" && (seen.log = text) };
    const join = (id, host, options) =>
      network.join({ cluster: "shop", id, source: `10.0.0.${host}:7000`, witness, ...options });
    const [watcher, peer] = [
      join("a", 1, { logger }),
      join("b", 2, { logger: quiet }),
      join("c", 3, { logger: quiet }),
    ];
    const handler = page(watcher);
    const badge = async () => {
      const trace = traceOf(await storyFrom(await handler(new Request("http://app.example/?part=changes"))));
      const member = trace.sceneAt(trace.tracks.get("b").phases.at(-1).at).members.find(({ track }) =>
        track.id === "b"
      );
      return [
        trace.notes.findLast(({ id, text }) => id === "b" && !text.startsWith("leads")).text,
        badgeOf(member).text,
      ]
        .map((text) => text.replace(" (learned on waking)", ""));
    };
    report(watcher, "text", (line) => seen.output = /removed +(.*)/u.exec(line)?.[1] ?? seen.output);
    for (const event of ["added", "removed"]) watcher.on(event, (value) => value.id === "b" && values.push(value));
    await network.advance(10_000);
    await end(peer, network);
    await network.advance(10_000);
    assertEquals({ ...seen, page: await badge() }, expected);
    assertEquals(Reflect.ownKeys(values[1]), Reflect.ownKeys(values[0]));

    join("b", 2, { logger: quiet });
    await network.advance(10_000);
    assertEquals((await badge())[0], "is reachable");
    network.partition([watcher]);
    await network.advance(30_000);
    assertEquals(await badge(), ["is no longer reachable", "Not heard"]);
  });
}
