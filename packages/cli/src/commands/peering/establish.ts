import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { print } from '../../framework/io.ts';
import { metaFlag, nameFlag, requireFlag } from './shared.ts';

export const command = defineApiCommand({
  synopsis: 'Dial a cluster with its token',
  usage: `
Usage: {program} peering establish [options] -name=PEER -peering-token=TOKEN

  Dials the cluster that has made the token. A token can be used once.
`,
  flags: { name: nameFlag, 'peering-token': stringFlag('The token from the other cluster. Required.'), meta: metaFlag },
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    const request = { PeerName: name, PeeringToken: requireFlag(flags, 'peering-token'), Meta: flags.meta };
    await withErrorPrefix(`Error establishing peering for ${name}`, () => client().peering.establish(request));
    print(io, `Successfully established peering connection with ${name}`);
    return EXIT.ok;
  },
});
