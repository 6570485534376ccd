import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { runController } from '@lictor/kubernetes';
import { defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { openRelease, releaseFlags } from './release.ts';

export const command = defineApiCommand({
  synopsis: 'Inject sidecars, and keep the mesh current from Kubernetes',
  usage: `
Usage: {program} kubernetes controller -settings FILE [options]

  Serves the webhooks that inject sidecars and check custom resources. The
  replica that holds the lease also registers pods, writes config entries and
  runs gateways. The Helm chart starts this command.
`,
  flags: releaseFlags,
  handlesSignals: true,
  run: ({ flags, io, client }) =>
    withErrorPrefix('Error running the controller', async () => {
      using release = await openRelease(flags, io);
      const caFile = flags['ca-file'] || io.env['CONSUL_CACERT'];
      const serverCaPem = caFile ? await readFile(caFile, 'utf8') : '';
      await runController({ ...release, servers: client(), serverCaPem, identity: `${hostname()}-${process.pid}` });
      return EXIT.ok;
    }),
});
