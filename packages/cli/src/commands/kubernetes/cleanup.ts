import { cleanUp, isUninstalling } from '@lictor/kubernetes';
import { defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { booleanFlag } from '../../framework/flag-types.ts';
import { openRelease, releaseFlags } from './release.ts';

export const command = defineCommand({
  synopsis: 'Remove what a release has created at run time',
  usage: `
Usage: {program} kubernetes cleanup -settings FILE [options]

  Stops the controller, removes its finalizers, and deletes the Secrets, the
  gateways and the other objects that the release has created. The volumes of
  the servers stay. The Helm chart runs this command before an uninstall.
`,
  flags: { ...releaseFlags, force: booleanFlag('Clean up even when Helm is not uninstalling the release.') },
  run: ({ flags, io }) =>
    withErrorPrefix('Error cleaning up the release', async () => {
      using release = await openRelease(flags, io);
      if (flags.force || (await isUninstalling(release))) await cleanUp(release);
      else release.logger.warn('nothing is removed, because Helm is not uninstalling this release and -force is not given');
      return EXIT.ok;
    }),
});
