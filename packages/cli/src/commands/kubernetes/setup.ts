import { setUp } from '@lictor/kubernetes';
import { defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { openRelease, releaseFlags } from './release.ts';

export const command = defineCommand({
  synopsis: 'Create the Secrets of a release that do not exist',
  usage: `
Usage: {program} kubernetes setup -settings FILE [options]

  Creates the CA, the servers' certificate, the gossip key and the management
  token. It never changes a Secret that exists. The Helm chart runs this command
  before each install and upgrade.
`,
  flags: releaseFlags,
  run: ({ flags, io }) =>
    withErrorPrefix('Error setting up the release', async () => {
      using release = await openRelease(flags, io);
      await setUp(release);
      return EXIT.ok;
    }),
});
