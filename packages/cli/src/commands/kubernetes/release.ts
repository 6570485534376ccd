import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { messageOf, parseHostPort } from '@lictor/base';
import { systemClock as clock, systemRandom as random } from '@lictor/base/system';
import {
  cleanUp,
  connectToKubernetes,
  isUninstalling,
  type KubeDeps,
  runController,
  type Settings,
  settingsSchema,
  setUp,
} from '@lictor/kubernetes';
import { decode } from '@lictor/protocol/internal';
import { createTextLogger } from '@lictor/proxy/internal';
import { CommandFailure, defineApiCommand, defineCommand, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, stringFlag } from '../../framework/flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { runUntilCaChanges } from './server-ca.ts';

/** The flags of every command that works for a release of the chart. */
const releaseFlags = {
  settings: stringFlag('The JSON file in which the chart has put its values. Required.'),
  kubeconfig: stringFlag("The kubeconfig of the cluster. Default: the service account of this command's pod."),
};

interface Release extends KubeDeps, Disposable {
  readonly settings: Settings;
}

export const setupCommand = defineCommand({
  usage: `
Usage: {program} kubernetes setup -settings FILE [options]

  Creates the CA, the servers' certificate, the gossip key and the management
  token. It never changes a Secret that exists. The Helm chart runs this command
  before each install and upgrade.
`,
  flags: releaseFlags,
  takesNoArguments: true,
  run: ({ flags, io }) =>
    withErrorPrefix('Error setting up the release', async () => {
      using release = await openRelease(flags, io);
      await setUp(release);
    }),
});

export const controllerCommand = defineApiCommand({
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
  takesNoArguments: true,
  run: ({ flags, io, client }) =>
    withErrorPrefix('Error running the controller', async () => {
      const webhookAddress = parseHostPort(flags['webhook-addr']);
      if (webhookAddress === undefined) throw new CommandFailure('-webhook-addr must be HOST:PORT or :PORT');
      const metricsAddress = parseHostPort(flags['metrics-addr']);
      if (metricsAddress === undefined && flags['metrics-addr'] !== '')
        throw new CommandFailure('-metrics-addr must be HOST:PORT or :PORT');
      using release = await openRelease(flags, io);
      const caFile = flags['ca-file'] || io.env['CONSUL_CACERT'];
      const readCa = (): Promise<string> => (caFile ? readFile(caFile, 'utf8') : Promise.resolve(''));
      const identity = `${hostname()}-${process.pid}`;
      await runUntilCaChanges(readCa, release, (serverCaPem, signal) =>
        runController({ ...release, signal, servers: client(), serverCaPem, webhookAddress, metricsAddress, identity }),
      );
    }),
});

export const cleanupCommand = defineCommand({
  usage: `
Usage: {program} kubernetes cleanup -settings FILE [options]

  Stops the controller, removes its finalizers, and deletes the Secrets, the
  gateways and the other objects that the release has created. The volumes of
  the servers stay. The Helm chart runs this command before an uninstall.

  See deploy/helm/lictor/README.md.
`,
  flags: { ...releaseFlags, force: booleanFlag('Clean up even when Helm is not uninstalling the release.') },
  takesNoArguments: true,
  run: ({ flags, io }) =>
    withErrorPrefix('Error cleaning up the release', async () => {
      using release = await openRelease(flags, io);
      if (flags.force || (await isUninstalling(release))) await cleanUp(release);
      else release.logger.warn('nothing is removed, because Helm is not uninstalling this release and -force is not given');
    }),
});

/** Reads the settings of a release and connects to its cluster. */
async function openRelease(flags: { readonly settings: string; readonly kubeconfig: string }, io: Io): Promise<Release> {
  const settings = await readSettings(flags.settings);
  const { logLevel: level, logJSON: json } = settings.global;
  const logger = createTextLogger({ name: 'kubernetes', level, json, clock, writeLine: (line) => print(io, line) });
  const kube = connectToKubernetes(flags.kubeconfig, io.env, { clock, signal: io.signal });
  return { settings, kube, clock, random, logger, signal: io.signal, [Symbol.dispose]: () => kube.close() };
}

async function readSettings(path: string): Promise<Settings> {
  if (path === '') throw new CommandFailure('-settings is required');
  try {
    return decode(settingsSchema, JSON.parse(await readFile(path, 'utf8')));
  } catch (error) {
    throw new CommandFailure(`Error reading ${path}: ${messageOf(error)}`);
  }
}
