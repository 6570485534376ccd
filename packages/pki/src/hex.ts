/** `0a:1b:2c`, as Consul writes fingerprints, key ids and serial numbers. */
export function colonHex(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex').match(/../g)?.join(':') ?? '';
}

/**
 * Decodes colon-separated or plain hex; undefined for any other text.
 * @deprecated Use `Buffer.from(text.replaceAll(':', ''), 'hex')`.
 */
export function parseColonHex(text: string): Buffer | undefined {
  const plain = text.replaceAll(':', '');
  if (plain.length % 2 !== 0 || !/^[0-9a-fA-F]*$/.test(plain)) return undefined;
  return Buffer.from(plain, 'hex');
}
