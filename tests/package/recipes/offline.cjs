// Keeps `fetch` on loopback. `next dev` would ask the registry for its latest version.
const { fetch } = globalThis;

globalThis.fetch = (input, init) => {
  const { hostname } = new URL(input.url ?? input);
  if (["", "localhost", "127.0.0.1"].includes(hostname)) return fetch(input, init);
  return Promise.reject(new TypeError(`The test does not let fetch reach ${hostname}`));
};
