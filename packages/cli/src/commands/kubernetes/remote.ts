import { systemClock as clock } from '@lictor/base/system';
import { openRemoteRelease, type RemoteRelease } from '@lictor/kubernetes';
import { withErrorPrefix } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import type { FlagValues } from '../../framework/flags.ts';
import { type Io, printError } from '../../framework/io.ts';

/** The flags of every command that reaches a release from outside of its cluster. */
export const remoteFlags = {
  kubeconfig: stringFlag('The kubeconfig of the cluster. Default: KUBECONFIG, or ~/.kube/config.'),
  context: stringFlag('The context in the kubeconfig. Default: the current one.'),
  'release-namespace': stringFlag('The namespace of the Helm release. Default: that of the only one.'),
};

export function openRemote(flags: FlagValues<typeof remoteFlags>, io: Io, port = 0): Promise<RemoteRelease> {
  const { kubeconfig, context, 'release-namespace': releaseNamespace } = flags;
  const options = { kubeconfig, context, releaseNamespace, port, env: io.env, onError: (message: string) => printError(io, message) };
  return withErrorPrefix('Error reaching the release', () => openRemoteRelease(options, { clock, signal: io.signal }));
}

/** Returns the user's own token, or else the management token of the release. */
export async function tokenFor(release: RemoteRelease, { env }: Io): Promise<string> {
  const failure = 'Error reading the management token, which is used when CONSUL_HTTP_TOKEN is not set';
  return env['CONSUL_HTTP_TOKEN'] || (await withErrorPrefix(failure, () => release.readToken())).reveal();
}
