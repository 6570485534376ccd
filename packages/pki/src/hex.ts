/** `0a:1b:2c`, as Consul writes fingerprints, key ids and serial numbers. */
export function colonHex(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex').match(/../g)?.join(':') ?? '';
}
