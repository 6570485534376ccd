// These functions narrow values of the type `unknown`: what `catch` binds, and what a parser returns.

/** Returns the message of an error, or the text of any other thrown value. */
export function messageOf(thrown: unknown): string {
  // Node gives no message to the error of a connection that has failed at every address of a host.
  if (thrown instanceof AggregateError && thrown.message === '') return thrown.errors.map(messageOf).join('; ');
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** Returns an error unchanged, and wraps any other thrown value in one. */
export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/** Whether a value is an object in the sense of JSON, which excludes `null` and arrays. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the `code` of an error, such as `ENOENT`, or undefined for a thrown value without one. */
export function errorCodeOf(thrown: unknown): string | undefined {
  return thrown instanceof Error && 'code' in thrown ? String(thrown.code) : undefined;
}

/** Returns undefined for a text that is not JSON. The parser's error is dropped, because it quotes the text. */
export function maybeParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
