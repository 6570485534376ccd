import { systemClock as clock } from '@lictor/base/system';
import { explainCall, openRemoteRelease, type RemoteRelease } from '@lictor/kubernetes';
import { createClient } from '@lictor/sdk';
import { openBrowser } from '../../framework/browser.ts';
import { CommandFailure, defineCommand, EXIT, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, type FlagValues, integerFlag, stringFlag } from '../../framework/flags.ts';
import { type Io, print, printError, stopRequested } from '../../framework/io.ts';
import { command as doctor } from '../doctor/index.ts';
import { printFinding } from '../troubleshoot/diagnosis.ts';

const PLACE = /^(?:(?<namespace>[a-z\d-]+)\/)?(?<name>[a-z\d][a-z\d.-]*)(?::(?<port>[a-z\d-]+))?$/;

/** The flags of every command that reaches a release from outside of its cluster. */
const remoteFlags = {
  kubeconfig: stringFlag('The kubeconfig of the cluster. Default: KUBECONFIG, or ~/.kube/config.'),
  context: stringFlag('The context in the kubeconfig. Default: the current one.'),
  'release-namespace': stringFlag('The namespace of the Helm release. Default: detected if there is only one release.'),
};

export const doctorCommand = defineCommand({
  usage: `
Usage: {program} kubernetes doctor [options] [-- OPTIONS OF DOCTOR]

  Runs "{program} doctor" against the servers of the Helm release, with nothing
  but a kubeconfig.

  See docs/reference/doctor.md.
`,
  flags: remoteFlags,
  run: async ({ flags, args, io }) => {
    using release = await openRemote(flags, io);
    return await doctor.run(args, { ...io, env: { CONSUL_HTTP_ADDR: release.url, CONSUL_HTTP_TOKEN: await tokenFor(release, io) } });
  },
});

export const explainCommand = defineCommand({
  usage: `
Usage: {program} kubernetes explain [options] CALLER SERVICE[:PORT]

  Follows a call from a pod or a workload to a Service: the sidecars, the
  endpoints, the routing and the intentions. Both names may begin with
  NAMESPACE/. Each fault is marked with ! and comes with fixes, and the exit
  code is then 2.

      $ {program} kubernetes explain shop/client web
      $ {program} kubernetes explain shop/client billing/api:9090

  See docs/guides/troubleshooting.md.
`,
  flags: remoteFlags,
  run: async ({ flags, args, io }) => {
    const [from, to] = args.map((text) => PLACE.exec(text)?.groups);
    if (args.length !== 2 || from?.['name'] === undefined || to?.['name'] === undefined)
      throw new CommandFailure('Expected two arguments: [NAMESPACE/]CALLER [NAMESPACE/]SERVICE[:PORT]');
    using release = await openRemote(flags, io);
    const caller = { namespace: from['namespace'] ?? release.namespace, name: from['name'] };
    // The name of a Service has no dot, so one shows that the user has copied the name in DNS.
    const [name = '', namespace = to['namespace'] ?? caller.namespace] = to['name'].split('.');
    const servers = createClient({ address: release.url, token: await tokenFor(release, io) });
    const call = { caller, service: { namespace, name }, port: to['port'] ?? '' };
    let hasFault = false;
    await withErrorPrefix('Error following the call', async () => {
      for await (const { message, remedies = [] } of explainCall(call, { kube: release.kube, servers })) {
        printFinding({ isGood: remedies.length === 0, message, remedies }, io);
        hasFault ||= remedies.length > 0;
      }
    }).finally(() => void servers.close());
    if (hasFault) return EXIT.other;
    print(io, 'The mesh lets this call pass. If it still fails, look at the application, and at NetworkPolicies.');
    return EXIT.ok;
  },
});

export const uiCommand = defineCommand({
  usage: `
Usage: {program} kubernetes ui [options]

  Forwards a port of this machine to the servers of the Helm release, and opens
  the UI in the browser. The port also has the HTTP API, and adds no token to
  its requests. The command runs until it is interrupted.
`,
  flags: {
    ...remoteFlags,
    port: integerFlag('Listen on this port of 127.0.0.1; 0 picks a free port. Default: 8500.', 8500),
    'no-browser': booleanFlag('Only print the address.'),
  },
  handlesSignals: true,
  printsLog: true,
  run: async ({ flags, args, io }) => {
    limitArguments(args, 0);
    using release = await openRemote(flags, io, flags.port);
    const url = new URL('/ui/', release.url);
    print(io, `The UI is at ${url.href} until you press Ctrl-C.`);
    if (release.tokenCommand !== '') print(io, `This prints a token to log in with:\n  ${release.tokenCommand}`);
    if (!flags['no-browser']) openBrowser(url, io);
    await stopRequested(io);
  },
});

function openRemote(flags: FlagValues<typeof remoteFlags>, io: Io, port = 0): Promise<RemoteRelease> {
  const { kubeconfig, context, 'release-namespace': releaseNamespace } = flags;
  const options = { kubeconfig, context, releaseNamespace, port, env: io.env, onError: (message: string) => printError(io, message) };
  return withErrorPrefix('Error reaching the release', () => openRemoteRelease(options, { clock, signal: io.signal }));
}

/** Returns the user's own token, or else the management token of the release. */
async function tokenFor(release: RemoteRelease, { env }: Io): Promise<string> {
  const failure = 'Error reading the management token, which is used when CONSUL_HTTP_TOKEN is not set';
  return env['CONSUL_HTTP_TOKEN'] || (await withErrorPrefix(failure, () => release.readToken())).reveal();
}
