export const HASH_RANGE = 2 ** 32;

/** Hashes a text by FNV-1a and a final mix. It has no secret, so that all processes agree, and must not index a table that grows. */
export function hashText(text: string, seed = 0): number {
  let hash = 0x811c9dc5 ^ seed;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return rehash(hash, 0);
}

/** Derives an independent hash for each `round`, by the finalizer of MurmurHash3. */
export function rehash(hash: number, round: number): number {
  let mixed = hash ^ Math.imul(round, 0x9e3779b9);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
