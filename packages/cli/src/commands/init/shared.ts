// The flags and steps that several subcommands of `init` have in common.
import { systemClock, systemRandom } from '@lictor/base/system';
import { describeError, withErrorPrefix } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flags.ts';
import { type Io, printError } from '../../framework/io.ts';
import type { Cluster } from './cluster.ts';
import { ClusterFolder } from './folder.ts';
import type { Grant } from './grants.ts';
import { Servers } from './servers.ts';
import { DEFAULT_DIR } from './steps.ts';
import { createTokens } from './tokens.ts';

export const READ_ERROR = "Error reading the cluster's folder";
export const WRITE_ERROR = "Error writing the cluster's folder";

export const dirFlag = stringFlag(`Keep the cluster's files in this folder. Default: ${DEFAULT_DIR}.`, DEFAULT_DIR, 'path');
export const addressFlag = stringFlag(
  'Call this address instead, such as the end of a tunnel: host:port for HTTPS, or a URL.',
  '',
  'address',
);

export interface OpenCluster {
  readonly folder: ClusterFolder;
  readonly cluster: Cluster;
  readonly servers: Servers;
}

/** Reads an existing folder. No server is called yet. @throws CommandFailure */
export async function openCluster(
  io: Io,
  { dir, address = '', wait = 0 }: { readonly dir: string; readonly address?: string; readonly wait?: number },
): Promise<OpenCluster> {
  const folder = new ClusterFolder(io, dir);
  const cluster = await withErrorPrefix(READ_ERROR, async () => folder.mustReadCluster());
  return { folder, cluster, servers: new Servers(folder, cluster, { address, waitMs: wait, clock: systemClock, signal: io.signal }) };
}

/** A failure is only a warning, because the cluster may not run yet, or may be out of this machine's reach. */
export async function maybeCreateTokens(servers: Servers, grants: readonly Grant[], unused: readonly Grant[], io: Io): Promise<boolean> {
  try {
    await servers.call((session) => createTokens(session, grants, unused, systemRandom));
    return true;
  } catch (error) {
    printError(io, `Warning: the tokens do not exist yet: ${describeError(error)}`);
    return false;
  }
}
