const SERIAL_BYTES = 16;

/** A positive serial number with 128 random bits. */
export function createSerial(draw: (length: number) => Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(draw(SERIAL_BYTES)).toString('hex')}`) || 1n;
}
