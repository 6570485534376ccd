import { Secret } from '@lictor/protocol/internal';
import type { KeyringPool } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../framework/command.ts';
import { loadTextArgument } from '../framework/data-source.ts';
import { booleanFlag, integerFlag, stringFlag } from '../framework/flags.ts';
import { type Io, print } from '../framework/io.ts';

const MAX_RELAYS = 5;
const PROGRESS_TEXTS = {
  list: 'Gathering installed encryption keys...',
  'list-primary': 'Gathering installed primary encryption keys...',
  install: 'Installing new gossip encryption key...',
  use: 'Changing primary gossip encryption key...',
  remove: 'Removing gossip encryption key...',
} as const;
const ACTIONS = ['list', 'list-primary', 'install', 'use', 'remove'] as const;

export const command = defineApiCommand({
  usage: `
Usage: {program} keyring [options]

  Shows or changes the keys that encrypt gossip, in the LAN pools of all
  datacenters and in the WAN pool. To change the key, run the command with
  -install, then with -use, and then -remove the old key. Wait after each step
  until all members have answered. The exit code is 1 if a member fails or does
  not answer. Write a key as @FILE, or as - for standard input, because other
  users of the machine can see arguments.

      $ {program} keygen > next && {program} keyring -install @next
`,
  flags: {
    list: booleanFlag('Show the installed keys and the number of members that have each.'),
    'list-primary': booleanFlag('Show the primary keys, with which members encrypt.'),
    install: stringFlag('Install this key on all members. They continue to encrypt with their primary key.', '', 'key'),
    use: stringFlag('Make this key the primary key of all members. It must be installed.', '', 'key'),
    remove: stringFlag('Remove this key from all members. It must not be the primary key.', '', 'key'),
    'relay-factor': integerFlag(
      'Send each answer through this many other members as well, from 0 to 5. This helps if the network loses packets. Default: 0.',
    ),
    'local-only': booleanFlag('Show only the LAN pool of this datacenter. Requires -list.'),
  },
  takesNoArguments: true,
  run: async ({ flags, io, help, client }) => {
    const asked = ACTIONS.filter((name) => flags[name] !== false && flags[name] !== '');
    const [action] = asked;
    if (action === undefined) throw new CommandFailure(help);
    if (asked.length > 1) throw new CommandFailure('Only a single action is allowed');
    const relayFactor = flags['relay-factor'];
    if (relayFactor < 0 || relayFactor > MAX_RELAYS)
      throw new CommandFailure('Error parsing relay factor: Relay factor must be in range: [0, 5]');
    if (flags['local-only'] && action !== 'list')
      throw new CommandFailure('Error validating local-only: local-only can only be set for list requests');
    const { operator } = client();
    print(io, `==> ${PROGRESS_TEXTS[action]}`);
    const options = { relayFactor };
    await withErrorPrefix('error', async () => {
      if (action === 'install') return operator.installKey(await readKey(flags.install, io), options);
      if (action === 'use') return operator.useKey(await readKey(flags.use, io), options);
      if (action === 'remove') return operator.removeKey(await readKey(flags.remove, io), options);
      const pools = await operator.keyring({ ...options, localOnly: flags['local-only'] });
      for (const pool of pools) print(io, describePool(pool, action === 'list' ? pool.Keys : pool.PrimaryKeys));
    });
  },
});

/** Reads a key, `@FILE`, or `-` for standard input. No key in base64 begins with @ or is a dash. */
async function readKey(argument: string, io: Io): Promise<Secret> {
  const { text } = await loadTextArgument(argument, io);
  return new Secret(text.trim());
}

/** Describes a pool. Consul prints a blank line before each one. */
function describePool({ WAN, Datacenter, Segment, Messages, NumNodes }: KeyringPool, keys: KeyringPool['Keys']): string {
  const name = WAN ? 'WAN' : `${Datacenter} (LAN)`;
  const messages = Object.entries(Messages ?? {}).map(([from, text]) => `  ===> ${from}: ${text}`);
  const counts = Object.entries(keys ?? {}).map(([key, count]) => `  ${key} [${count}/${NumNodes}]`);
  return ['', `${name}${Segment === '' ? '' : ` [${Segment}]`}:`, ...messages, ...counts].join('\n');
}
