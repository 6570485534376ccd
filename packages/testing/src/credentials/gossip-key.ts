import type { Random } from '@lictor/base';

const KEY_BYTES = 32;

/** Creates a gossip key for the option `encrypt`: 32 bytes for AES-256, in base64. */
export function createGossipKey(random: Random): string {
  return Buffer.from(random.bytes(KEY_BYTES)).toString('base64');
}
