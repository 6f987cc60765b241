/** This library with default options. `module` is the URL of its main entry point, beside which the others lie. */
export async function join({ module, database, url, source, folder, isPooled, names, pattern }, tally, load) {
  const { Democracy } = await import(module);
  const witnesses = await import(new URL("witness.js", module));
  const { schedule } = await import(new URL("jobs.js", module));
  const driver = load(database.driver);
  const client = isPooled ? new driver.Pool({ connectionString: url }) : url;
  const witness = witnesses[database.witness](client, { driver, directory: folder });
  for (const method of ["read", "swap"]) {
    const call = witness[method].bind(witness);
    witness[method] = (key, expected, ...rest) => {
      tally.calls++;
      const answer = call(key, expected, ...rest);
      const isNewRecord = expected === undefined && key.startsWith("bench/jobs/");
      answer.then((isStored) => {
        tally.answers++;
        if (isNewRecord && isStored) tally.records++;
      }, () => {});
      return answer;
    };
  }
  // A store loses some traits if a call is replaced. These calls only count, and must cost what the store's own do.
  Object.assign(witness[Symbol.for("@polis/democracy/store-traits")], { read: witness.read, swap: witness.swap });
  const warn = (message) => tally.warnings.push(message);
  const leads = new Set();
  // Only the log has the events of a job's election.
  const debug = (message, { event, election, reason }) => {
    if (event === "elected") {
      leads.add(election);
      tally.elected++;
    }
    if (event === "resigned") leads.delete(election);
    tally.led = leads.size;
    if (event === "resigned" && reason !== "outweighed") warn(message);
  };
  const info = (message, { event }) => event === "resigned" && warn(message);
  const logger = { debug, info, warn, error: warn };
  const democracy = new Democracy({ cluster: "bench", source, witness, patient: false, logger });
  for (const name of names) {
    schedule(democracy, name, pattern, ({ at }) => {
      tally.runs.push({ name, at: at.getTime(), begunAt: Date.now(), isWithoutLead: !leads.has(`job:${name}`) });
    });
  }
  await democracy.ready;
}
