import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { parseHostPort } from '@lictor/base';
import { runController } from '@lictor/kubernetes';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { openRelease, releaseFlags } from './release.ts';

export const command = defineApiCommand({
  synopsis: 'Inject sidecars, and keep the mesh current from Kubernetes',
  usage: `
Usage: {program} kubernetes controller -settings FILE [options]

  Serves the webhooks that inject sidecars and check custom resources. The
  replica that holds the lease also registers pods, writes config entries and
  runs gateways. The Helm chart starts this command.
`,
  flags: {
    ...releaseFlags,
    'metrics-addr': stringFlag('Serve /metrics to Prometheus at this address. Default: none.', '', 'address'),
    'webhook-addr': stringFlag('Serve the webhooks and /ready at this address. Default: :8443.', ':8443', 'address'),
  },
  handlesSignals: true,
  outlives: 'any reader',
  run: ({ flags, io, client }) =>
    withErrorPrefix('Error running the controller', async () => {
      const webhookAddress = parseHostPort(flags['webhook-addr']);
      if (webhookAddress === undefined) throw new CommandFailure('-webhook-addr must be HOST:PORT or :PORT');
      const metricsAddress = parseHostPort(flags['metrics-addr']);
      if (metricsAddress === undefined && flags['metrics-addr'] !== '')
        throw new CommandFailure('-metrics-addr must be HOST:PORT or :PORT');
      using release = await openRelease(flags, io);
      const caFile = flags['ca-file'] || io.env['CONSUL_CACERT'];
      const serverCaPem = caFile ? await readFile(caFile, 'utf8') : '';
      await runController({
        ...release,
        servers: client(),
        serverCaPem,
        webhookAddress,
        metricsAddress,
        identity: `${hostname()}-${process.pid}`,
      });
      return EXIT.ok;
    }),
});
