import { defineCommand } from '../../framework/command.ts';
import { command as doctor } from '../doctor/index.ts';
import { openRemote, remoteFlags, tokenFor } from './remote.ts';

export const command = defineCommand({
  synopsis: 'Check the release in a cluster, and say how to repair it',
  usage: `
Usage: {program} kubernetes doctor [options] [-- OPTIONS OF DOCTOR]

  Runs "{program} doctor" against the servers of the Helm release, with nothing
  but a kubeconfig.
`,
  flags: remoteFlags,
  run: async ({ flags, args, io }) => {
    using release = await openRemote(flags, io);
    return await doctor.run(args, { ...io, env: { CONSUL_HTTP_ADDR: release.url, CONSUL_HTTP_TOKEN: await tokenFor(release, io) } });
  },
});
