export function decodeBase64(base64: string | null): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(base64 ?? ''), (character) => character.charCodeAt(0));
}

/** Returns the text of UTF-8 bytes with its byte order mark, or undefined for binary data. */
export function maybeText(bytes: Uint8Array): string | undefined {
  if (bytes.includes(0)) return undefined;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** Ends every line with LF, as a <textarea> does. */
export function withLineFeeds(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n');
}

/** A <textarea> ends every line with LF. A text whose lines all ended with CRLF gets those back. */
export function keepLineEndings(original: string, edited: string): string {
  const isCrlf = original.includes('\r\n') && !/(?<!\r)\n/.test(original);
  return isCrlf ? edited.replaceAll(/\r?\n/g, '\r\n') : edited;
}
