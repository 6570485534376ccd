import { isSameName } from '@lictor/protocol/internal';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { print } from '../../framework/io.ts';
import { commaSeparated, requireFlag } from '../peering/shared.ts';

export const command = defineApiCommand({
  synopsis: 'Export a service to peers',
  usage: `
Usage: {program} services export [options] -name=SERVICE -consumer-peers=PEERS

  Adds a service and its consumers to the exported-services config entry.
`,
  flags: {
    name: stringFlag('The name of the service. Required.'),
    'consumer-peers': stringFlag('The peers, separated by commas. Required.'),
  },
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const peers = commaSeparated(requireFlag(flags, 'consumer-peers'));
    const { config } = client();
    const { value } = await withErrorPrefix('Error reading config entry exported-services/default', () => config.list('exported-services'));
    const [stored] = value;
    const entry = {
      ...stored,
      Kind: 'exported-services',
      Name: 'default',
      Services: withExport((stored?.['Services'] ?? []) as Export[], name, peers),
    };
    const isWritten = await withErrorPrefix('Error writing config entry', () => config.set(entry, { cas: stored?.ModifyIndex ?? 0 }));
    if (!isWritten) throw new CommandFailure('Config entry was changed during update. Please try again');
    print(io, `Successfully exported service ${JSON.stringify(name)} to cluster peers ${JSON.stringify(flags['consumer-peers'])}`);
    return EXIT.ok;
  },
});

interface Export {
  readonly Name: string;
  readonly Consumers: readonly { readonly Peer?: string }[];
}

function withExport(exports: readonly Export[], Name: string, peers: readonly string[]): readonly Export[] {
  const own = exports.find((each) => isSameName(each.Name, Name));
  const known = own?.Consumers ?? [];
  const added = [...new Set(peers)].filter((peer) => !known.some(({ Peer }) => Peer === peer));
  const changed = { Name, ...own, Consumers: [...known, ...added.map((Peer) => ({ Peer }))] };
  return own === undefined ? [...exports, changed] : exports.with(exports.indexOf(own), changed);
}
