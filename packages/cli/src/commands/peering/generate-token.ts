import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { formatFlags } from '../acl/shared/output.ts';
import { commaSeparated, metaFlag, nameFlag, printAs, requireFlag } from './shared.ts';

export const command = defineApiCommand({
  synopsis: 'Make a token with which a cluster can dial this one',
  usage: `
Usage: {program} peering generate-token [options] -name=PEER

  Prints a secret token for "peering establish" in the other cluster. Earlier
  tokens for this name become invalid.
`,
  flags: {
    name: nameFlag,
    meta: metaFlag,
    'server-external-addresses': stringFlag('Let the peer dial these comma-separated addresses, such as that of a load balancer.'),
    ...formatFlags,
  },
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const request = { PeerName: name, Meta: flags.meta, ServerExternalAddresses: commaSeparated(flags['server-external-addresses']) };
    const token = await withErrorPrefix(`Error generating peering token for ${name}`, () => client().peering.generateToken(request));
    printAs(io, flags.format, { PeeringToken: token }, token);
    return EXIT.ok;
  },
});
