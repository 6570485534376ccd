import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { print } from '../../framework/io.ts';
import { nameFlag, requireFlag } from './shared.ts';

export const command = defineApiCommand({
  synopsis: 'End a peering',
  usage: `
Usage: {program} peering delete [options] -name=PEER

  Ends the trust in a peer at once, and removes the services that were
  imported from it. The peer sees the peering as TERMINATED.
`,
  flags: { name: nameFlag },
  run: async ({ flags, io, client }) => {
    const name = requireFlag(flags, 'name');
    await withErrorPrefix(`Error deleting peering for ${name}`, () => client().peering.delete(name));
    print(io, `Successfully submitted peering connection, ${name}, for deletion`);
    return EXIT.ok;
  },
});
