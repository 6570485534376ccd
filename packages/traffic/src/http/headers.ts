/** Names and values in turn, in the order of the message. Names are in lower case, and a character of a value is one byte (latin1). */
export type HeaderList = string[];

/** Returns the first value of a header. The name must be in lower case. */
export function getHeader(headers: HeaderList, name: string): string | undefined {
  for (let at = 0; at < headers.length; at += 2) if (headers[at] === name) return headers[at + 1];
  return undefined;
}

/** Removes all values of a header from the list. The name must be in lower case. */
export function removeHeader(headers: HeaderList, name: string): void {
  for (let at = headers.length - 2; at >= 0; at -= 2) if (headers[at] === name) headers.splice(at, 2);
}

/** Replaces all values of a header with one. The name must be in lower case. */
export function setHeader(headers: HeaderList, name: string, value: string): void {
  removeHeader(headers, name);
  headers.push(name, value);
}
