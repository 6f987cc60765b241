/**
 * The values that a field of a cron pattern matches.
 *
 * @module
 */

/** Returns a field's values in order, or undefined unless the field is a valid list of numbers, ranges and steps. */
export function valuesIn(field: string, min: number, max: number): number[] | undefined {
  const values = new Set<number>();
  for (const part of field.split(",")) {
    const [match, from, to, step] = /^(?:\*|(\d+)(?:-(\d+))?|(?=\/))(?:\/(\d+))?$/u.exec(part) ?? [];
    const first = Number(from ?? min);
    const last = Number(to ?? (step ? max : from ?? max));
    const stride = Number(step ?? 1);
    if (!match || first < min || last > max || first > last || stride < 1 || stride > max - min + 1) return undefined;
    for (let value = first; value <= last; value += stride) values.add(value);
  }
  return [...values].sort((a, b) => a - b);
}

/** Replaces the three-letter names in a field with numbers. `names[0]` becomes `first`. */
export function withNumbers(field: string, names: readonly string[], first: number): string {
  return names.reduce(
    (text, name, index) => text.replaceAll(RegExp(name.slice(0, 3), "giu"), `${first + index}`),
    field,
  );
}
