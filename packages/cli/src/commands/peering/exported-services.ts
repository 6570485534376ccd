import { defineApiCommand } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { formatFlags } from '../acl/shared/output.ts';
import { nameFlag, printAs, readPeering, requireFlag } from './shared.ts';

export const command = defineApiCommand({
  synopsis: 'List the services that a peer gets',
  usage: `
Usage: {program} peering exported-services [options] -name=PEER

  Lists the services that this cluster exports to a peer.
`,
  flags: { name: nameFlag, ...formatFlags },
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const services = (await readPeering(client(), name)).StreamStatus.ExportedServices ?? [];
    printAs(
      io,
      flags.format,
      services.map((ID) => ({ ID })),
      services.join('\n'),
    );
    return EXIT.ok;
  },
});
