import { assertEquals } from "@std/assert";
import { History } from "../../src/jobs/records/history.ts";
import { turn } from "../../src/base/turn.ts";

Deno.test("a run is written to the history once, again if it is cancelled, and again after a failed write", async () => {
  const [writes, store] = [[], { isAway: false }];
  const client = {
    updateFrom(_key, text, change) {
      if (store.isAway) return Promise.reject(new Error("refused"));
      writes.push(JSON.parse(change(text)).runs.map(({ token }) => token));
      return Promise.resolve(undefined);
    },
  };
  const history = new History(client, { enter() {}, leave() {} }, "shop", "report");
  const writesOf = async (run) => (history.add(run), await turn(), writes.splice(0));
  assertEquals([await writesOf({ token: 1 }), await writesOf({ token: 1 })], [[[1]], []]);
  assertEquals(await writesOf({ token: 1, isCancelled: true }), [[1]]);
  store.isAway = true;
  assertEquals(await writesOf({ token: 2 }), []);
  store.isAway = false;
  assertEquals(await writesOf({ token: 2 }), [[2]]);
});
