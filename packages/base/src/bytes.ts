/** Whether `bytes` has `part` at `start`. For a short part this loop is faster than a call of `Buffer.compare`. */
export function hasAt(bytes: Uint8Array, start: number, part: Uint8Array): boolean {
  if (start + part.length > bytes.length) return false;
  for (let at = 0; at < part.length; at++) if (bytes[start + at] !== part[at]) return false;
  return true;
}
