/** This library with default options. `module` is the URL of its main entry point, beside which the others lie. */
export async function join({ module, url, folder, isPooled, names, pattern }, tally, load) {
  const { Democracy } = await import(module);
  const { postgres } = await import(new URL("witness.js", module));
  const { schedule } = await import(new URL("jobs.js", module));
  const driver = load("pg");
  const client = isPooled ? new driver.Pool({ connectionString: url }) : url;
  const witness = postgres(client, { driver, directory: folder });
  for (const method of ["read", "swap"]) {
    const call = witness[method].bind(witness);
    witness[method] = (...values) => {
      tally.calls++;
      return call(...values);
    };
  }
  const warn = (...parts) => tally.warnings.push(parts.join(" "));
  const logger = { debug() {}, info() {}, warn, error: warn };
  const democracy = new Democracy({ cluster: "bench", witness, logger });
  for (const name of names) {
    schedule(democracy, name, pattern, ({ at, token }) => {
      tally.runs.push({ name, at: at.getTime(), begunAt: Date.now(), token });
    });
  }
  await democracy.ready;
  return {
    led: () => Object.values(democracy.elections()).filter((leader) => leader?.id === democracy.id).length,
  };
}
