/**
 * Saves and restores the machine-wide sysctls that kubelet changes.
 *
 * @module
 */

const SET_BY_KUBELET = [
  "vm/overcommit_memory",
  "vm/panic_on_oom",
  "kernel/panic",
  "kernel/panic_on_oops",
  "kernel/keys/root_maxkeys",
  "kernel/keys/root_maxbytes",
];

/** Saves the current values to `file`. */
export async function saveSysctls(file: string): Promise<void> {
  const values: Record<string, string> = {};
  for (const name of SET_BY_KUBELET) {
    const value = await Deno.readTextFile(`/proc/sys/${name}`).catch(() => undefined);
    if (value !== undefined) values[name] = value;
  }
  await Deno.writeTextFile(file, JSON.stringify(values));
}

/** Restores the values that differ from those in `file`. */
export async function restoreSysctls(file: string): Promise<void> {
  const text = await Deno.readTextFile(file).catch(() => "{}");
  for (const [name, value] of Object.entries(JSON.parse(text))) {
    if (await Deno.readTextFile(`/proc/sys/${name}`) !== value) {
      await Deno.writeTextFile(`/proc/sys/${name}`, String(value));
    }
  }
}
