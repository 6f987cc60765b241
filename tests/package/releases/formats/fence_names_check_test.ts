/** A leader's cursor through the upgrade from 0.16.0, which has no names, and through a rollback. */

import { assertEquals, assertRejects } from "@std/assert";
import * as today from "../../../../src/fence/mod.ts";
import * as holders from "../../../../src/host/work/holder.ts";
import { leads } from "../../../fence/holders.ts";
import { Session } from "../../../fence/stand_in.ts";
import { skipIf } from "../../../tools.ts";
import { loadRelease, whyNoHistory } from "../history.ts";

const ADVICE = 'pass { name: "default" }';

/** Returns a function for each release. It becomes the next leader, advances a cursor, and returns its new value. */
async function leadersOn(db) {
  const release = await loadRelease("84342e6a", "fence/mod", "host/work/holder");
  const holder = holders.holderOf((await leads(1))[0]);
  let token = 0;
  const leaderOf = ({ fence, setHolder }) => (options = {}) =>
    db.transaction(async () => {
      const { signal } = new AbortController();
      setHolder(signal, { ...holder, token: ++token });
      const { progress = 0, save } = await fence(db.query, { signal }, { ...options, dialect: db.dialect });
      await save(progress + 1);
      return progress + 1;
    });
  return { old: leaderOf(release), current: leaderOf({ ...today, ...holders }) };
}

const SCENES = {
  async 'a loop that gets the name "default" with the upgrade, and loses it in a rollback, keeps its cursor'(
    { old, current },
  ) {
    const [kept, added] = [{ name: "default" }, { name: "mails" }];
    await assertRejects(() => old(kept), TypeError, '"name"');
    assertEquals(await old(), 1);
    for (const options of [{}, added]) await assertRejects(() => current(options), TypeError, ADVICE);
    assertEquals([await current(kept), await old(), await current(kept)], [2, 3, 4]);
    assertEquals([await current(added), await old(), await current(added), await current(kept)], [1, 5, 2, 6]);
  },

  async "a loop with a new name is refused once an old member has saved the first progress"({ old, current }) {
    assertEquals([await current({ name: "orders" }), await old(), await old()], [1, 1, 2]);
    await assertRejects(() => current({ name: "orders" }), TypeError, ADVICE);
    assertEquals(await current({ name: "default" }), 3);
  },
};

for (const dialect of ["postgres", "mysql"]) {
  for (const [name, scene] of Object.entries(SCENES)) {
    Deno.test(skipIf(await whyNoHistory(), `${dialect}: ${name}`), async () => {
      using db = new Session(dialect);
      await scene(await leadersOn(db));
    });
  }
}
