/**
 * Shared argument handling for scripts.
 *
 * @module
 */

/** Returns the parsed arguments, or an exit code after printing the usage or an error. */
export function readWanted<Wanted extends { readonly help: boolean }>(
  parse: (args: readonly string[]) => Wanted,
  args: readonly string[],
  usage: string,
): Wanted | number {
  let wanted: Wanted;
  try {
    wanted = parse(args);
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${usage}`);
    return 2;
  }
  if (!wanted.help) return wanted;
  console.log(usage);
  return 0;
}
