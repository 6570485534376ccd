import { type Clock, type Logger, sleep } from '@lictor/base';
import { PEERS_FILE } from './peers-file.ts';
import type { RaftDirectory } from './raft-directory.ts';

const IGNORED = `${PEERS_FILE}.ignored`;
/** A file must be there at two checks, so that an operator who writes it first has this long to stop all servers. */
export const STRAY_CHECK_MS = 300_000;

export interface StrayPeersDeps {
  readonly directory: Pick<RaftDirectory, 'read' | 'rename'>;
  readonly logger: Logger;
}

export const HAS_QUORUM = 'the cluster still has a quorum: stop all servers before a recovery';

/** Renames `peers.json`, if there is one, so that no later start applies it. */
export async function ignorePeersFile(reason: string, { directory, logger }: StrayPeersDeps): Promise<void> {
  if ((await directory.read(PEERS_FILE)) === undefined) return;
  await directory.rename(PEERS_FILE, IGNORED);
  logger.error(`ignored ${PEERS_FILE}, because ${reason}`, { kept_as: IGNORED });
}

/**
 * Ignores a `peers.json` that stays in a working cluster, until the signal aborts. After a restart of all servers, the first one could no
 * longer tell that file from a real recovery. It never rejects.
 */
export async function watchStrayPeers(
  deps: StrayPeersDeps & { readonly clock: Clock; readonly hasQuorum: () => Promise<boolean> },
  signal: AbortSignal,
): Promise<void> {
  for (let wasStray = false; !signal.aborted; ) {
    try {
      await sleep(deps.clock, STRAY_CHECK_MS, signal);
      const isStray = (await deps.directory.read(PEERS_FILE)) !== undefined && (await deps.hasQuorum());
      if (isStray && wasStray && !signal.aborted) await ignorePeersFile(HAS_QUORUM, deps);
      wasStray = isStray && !wasStray;
    } catch (error) {
      if (!signal.aborted) deps.logger.warn(`could not check for a leftover ${PEERS_FILE}`, { error });
    }
  }
}
