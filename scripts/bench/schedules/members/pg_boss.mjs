/** A pattern that stands in until `arm`. */
const LEAP_DAY = "0 0 29 2 *";

/**
 * pg-boss with default options. A schedule belongs to a queue, so each job has a queue of its own, and a worker on every
 * member. Only the first member creates them, as a migration would.
 */
export async function join({ url, names, isFirst }, tally, load) {
  const { PgBoss } = load("pg-boss");
  const boss = new PgBoss(url).on("error", (error) => tally.warnings.push(error.message));
  await boss.start();
  for (const name of isFirst ? names : []) {
    await boss.createQueue(name);
    await boss.schedule(name, LEAP_DAY);
  }
  for (const name of names) {
    await boss.work(name, ([{ data: { at } }]) => void tally.runs.push({ name, at, begunAt: Date.now() }));
  }
  return {
    async arm({ at }) {
      await Promise.all(names.map((name) => boss.schedule(name, `${new Date(at).getUTCMinutes()} * * * *`, { at })));
    },
  };
}
