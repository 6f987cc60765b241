/** This library with fixed voters. `module` is the URL of `mod.ts`, or of the package's entry. */
export async function join({ index, ports, interval, timeout, module }) {
  const { Democracy } = await import(module);
  const democracy = new Democracy({
    source: `127.0.0.1:${ports[index]}`,
    peers: ports.map((port) => `127.0.0.1:${port}`),
    id: String(index),
    cluster: "peers",
    interval,
    timeout,
  });
  return await commandsOf(democracy);
}

/** Resolves with what member.mjs asks of a member, once it is ready. */
export async function commandsOf(democracy) {
  await democracy.ready;
  return {
    leads: () => democracy.isLeader(),
    onChange(listener) {
      democracy.on("elected", listener);
      democracy.on("resigned", listener);
    },
    stop: () => democracy.close(),
    resign: () => democracy.resign(),
    status: () => ({ sent: democracy.stats().sent }),
  };
}
