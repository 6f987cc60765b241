/** A logger that keeps the warnings and errors. */
export function logged() {
  const warnings: string[] = [];
  const keep = (text: string) => void warnings.push(text);
  return { warnings, logger: { debug() {}, info() {}, warn: keep, error: keep } };
}
