/** The highest limit that can be configured for a request's headers, and the fixed limit for a response's headers. */
export const MAX_HEADER_BYTES = 96 * 1024;

/**
 * Returns how many bytes the headers of a request may have, at most 96 KiB, or undefined for the codec's default. It is called for each
 * request, so that open connections follow a change.
 */
export type HeaderLimit = () => number | undefined;

/** Names and values in turn, in the order of the message. Names are in lower case, and a character of a value is one byte (latin1). */
export type HeaderList = string[];

export const HEADER_NAME = /^[a-z0-9!#$%&'*+.^_`|~-]+$/;
/** Characters above 0xFF are refused too: as latin1, U+010A would become a line feed. */
export const HEADER_VALUE = /^[\t -~\x80-\xff]*$/;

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

/** `String.prototype.trim` would also remove the byte 0xA0, which can end a character in UTF-8. */
export function trimBlanks(text: string, start = 0, end = text.length): string {
  let from = start;
  let to = end;
  while (from < to && isBlank(text.charCodeAt(from))) from++;
  while (to > from && isBlank(text.charCodeAt(to - 1))) to--;
  return text.slice(from, to);
}

function isBlank(code: number): boolean {
  return code === 0x20 || code === 0x09;
}
