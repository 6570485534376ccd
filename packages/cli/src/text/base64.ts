import { Buffer } from 'node:buffer';

export type Base64Result = { readonly ok: true; readonly bytes: Uint8Array } | { readonly ok: false; readonly message: string };

/** Decodes as Go's base64.StdEncoding: with strict padding, ignored line breaks, and Go's error text. */
export function decodeBase64(text: string): Base64Result {
  const offset = findIllegalByte(text);
  if (offset === undefined) return { ok: true, bytes: Buffer.from(text, 'base64') };
  return { ok: false, message: `illegal base64 data at input byte ${offset}` };
}

/** Returns the offset that Go reports. Padding may begin only after two or three symbols of a group of four. */
function findIllegalByte(text: string): number | undefined {
  const end = text.search(/[^A-Za-z0-9+/\r\n]|$/);
  const position = text.slice(0, end).replace(/[\r\n]/g, '').length % 4;
  const [first, second, third] = text.slice(end).matchAll(/[^\r\n]/g);
  if (first === undefined) return position === 0 ? undefined : text.length - position;
  if (first[0] !== '=' || position < 2) return end;
  if (position === 3) return second && end + second.index;
  if (second === undefined) return text.length;
  return second[0] === '=' ? third && end + third.index : end + second.index - 1;
}
