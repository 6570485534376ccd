/** CRC-32C (Castagnoli, RFC 3720 appendix B.4), which LevelDB uses. Node only provides the other CRC-32. */
const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit++) value = (value & 1) === 1 ? (value >>> 1) ^ 0x82f63b78 : value >>> 1;
  return value;
});

const MASK_DELTA = 0xa282ead8;

export function crc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) crc = step(crc ^ byte, crc);
  return (crc ^ 0xffffffff) >>> 0;
}

/** The masked form that LevelDB stores, since a checksum of data that contains checksums is weak. */
export function maskedCrc32c(bytes: Uint8Array): number {
  return mask(crc32c(bytes));
}

/** Returns the position after the first masked checksum that matches the bytes from `start` up to it, or undefined if there is none. */
export function endOfChecksummed(bytes: Buffer, start: number): number | undefined {
  let crc = 0xffffffff;
  for (let at = start + 1; at + 4 <= bytes.length; at++) {
    crc = step(crc ^ (bytes[at - 1] ?? 0), crc);
    if (mask(~crc) === bytes.readUInt32LE(at)) return at + 4;
  }
  return undefined;
}

/**
 * Whether the masked checksum `stored` would match `bytes` if one bit of either were flipped. A CRC is linear: a flipped bit changes it by
 * the same amount for any data.
 */
export function isOneBitOff(bytes: Uint8Array, stored: number): boolean {
  const unmasked = (stored - MASK_DELTA) >>> 0;
  const expected = ((unmasked >>> 17) | (unmasked << 15)) >>> 0;
  if (isPowerOfTwo((maskedCrc32c(bytes) ^ stored) >>> 0)) return true;
  const difference = (crc32c(bytes) ^ expected) >>> 0;
  // The change that each bit of the last byte causes, then of the byte before it, and so on.
  const changes = Uint32Array.from({ length: 8 }, (_, bit) => tableAt(1 << bit));
  for (let left = bytes.length; left > 0; left--) {
    if (changes.includes(difference)) return true;
    for (let bit = 0; bit < 8; bit++) {
      const change = changes[bit] ?? 0;
      changes[bit] = step(change, change);
    }
  }
  return false;
}

function mask(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + MASK_DELTA) >>> 0;
}

function step(index: number, crc: number): number {
  return tableAt(index & 0xff) ^ (crc >>> 8);
}

function tableAt(index: number): number {
  return TABLE[index] ?? 0;
}

function isPowerOfTwo(value: number): boolean {
  return value !== 0 && (value & (value - 1)) === 0;
}
