import { Buffer } from 'node:buffer';
import type { Random } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { defineCommand } from '../framework/command.ts';
import { print } from '../framework/io.ts';

const KEY_BYTES = 32;

export const command = defineCommand({
  usage: `
Usage: {program} keygen

  Prints a new random 32-byte key in base64 for the "encrypt" option of the
  agents.
`,
  flags: {},
  run: async ({ io }) => {
    print(io, createGossipKey(systemRandom));
  },
});

export function createGossipKey(random: Random): string {
  return Buffer.from(random.bytes(KEY_BYTES)).toString('base64');
}
