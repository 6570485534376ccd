import { defineApiCommand, withErrorPrefix } from '../framework/command.ts';
import { EXIT } from '../framework/exit-codes.ts';
import { print, printError } from '../framework/io.ts';

export const command = defineApiCommand({
  synopsis: 'Make the agent read its configuration again',
  usage: `
Usage: {program} reload [options]

  Makes the agent reload its configuration files, as SIGHUP does, and names the
  changed keys that need a restart.
`,
  flags: {},
  run: async ({ io, client }) => {
    const { ignoredKeys } = await withErrorPrefix('Error reloading', () => client().agent.reloadAndReport());
    print(io, 'Configuration reload triggered');
    if (ignoredKeys.length > 0) printError(io, `These changes take effect after a restart only: ${ignoredKeys.join(', ')}`);
    return EXIT.ok;
  },
});
