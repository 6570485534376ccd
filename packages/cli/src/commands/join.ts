import { CommandFailure, defineApiCommand, describeError } from '../framework/command.ts';
import { EXIT } from '../framework/exit-codes.ts';
import { booleanFlag } from '../framework/flag-types.ts';
import { partitionFlag } from '../framework/http-flags.ts';
import { print, printError } from '../framework/io.ts';

export const command = defineApiCommand({
  synopsis: 'Join the agent to a cluster',
  usage: `
Usage: {program} join [options] ADDRESS...

  Makes the agent join the cluster of the members at these addresses.
`,
  flags: { ...partitionFlag, wan: booleanFlag('Join the WAN pool, which connects the servers of all datacenters.') },
  run: async ({ flags, args, io, help, client }) => {
    if (args.length === 0) throw new CommandFailure(`At least one address to join must be specified.\n\n${help}`);
    const { agent } = client();
    let joined = 0;
    for (const address of args) {
      try {
        await agent.join(address, flags.wan);
        joined++;
      } catch (error) {
        printError(io, `Error joining address '${address}': ${describeError(error)}`);
      }
    }
    if (joined === 0) throw new CommandFailure('Failed to join any nodes.');
    print(io, `Successfully joined cluster by contacting ${joined} nodes.`);
    return EXIT.ok;
  },
});
