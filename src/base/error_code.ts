/**
 * Recognizes an error, and reads its code, message and causes.
 *
 * @module
 */

/** Node's own errors fail `instanceof` in Jest's sandbox, and Bun's `DOMException` fails `Error.isError`. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}

/** Returns an error's message, or the text of whatever else was thrown. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}

/** Returns a code such as `ENOENT`, if the error has one. */
export function codeOf(error: unknown): string | undefined {
  return typeof error === "object" && error !== null && "code" in error ? String(error.code) : undefined;
}

const WRAPPED_ERRORS = 32;

/** Returns an error, followed by its causes and the errors that it aggregates. */
export function errorsIn(error: unknown): object[] {
  const found = new Set<Partial<AggregateError>>([Object(error)]);
  for (const { cause, errors } of found) {
    for (const each of [cause, ...Array.isArray(errors) ? errors.slice(0, WRAPPED_ERRORS) : []]) {
      if (typeof each === "object" && each !== null && found.size < WRAPPED_ERRORS) found.add(each);
    }
  }
  return [...found];
}

/**
 * Returns the messages of an error and its causes. A message is left out if an earlier message already contains it. An
 * error without a message contributes its code instead.
 */
export function messagesIn(error: unknown): string[] {
  const messages: string[] = [];
  for (const each of errorsIn(error) as Partial<AggregateError>[]) {
    for (const text of [each.message || (each.errors ? undefined : codeOf(each)), each.cause]) {
      if (typeof text === "string" && text !== "" && !messages.some((said) => said.includes(text))) messages.push(text);
    }
  }
  return messages;
}
