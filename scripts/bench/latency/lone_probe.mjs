/**
 * Starts one member with `local()`, and prints as a JSON line how long it took to lead.
 *
 * @module
 */

/** `module` and `witnesses` are the URLs of the library's entry points. Unless it `closes`, the member runs on. */
export async function probe({ module, witnesses, directory, closes }) {
  const [{ Democracy }, { local }] = [await import(module), await import(witnesses)];
  const begun = performance.now();
  const democracy = new Democracy(local("lone", { directory }));
  await democracy.ready;
  const ready = performance.now();
  const led = await democracy.lead(() => performance.now());
  if (closes) await democracy.close();
  console.log(JSON.stringify({ ready: ready - begun, lead: led - ready }));
}
