import type { HttpsIdentity } from '@lictor/api/internal';
import { type Clock, doneWithin, isObject, shareCalls } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import { probesItsService } from '@lictor/mesh/internal';
import { type AgentVitals, type DiskUsage, LICTOR_VERSION, type ServerVitals } from '@lictor/protocol/internal';
import { OwnCertificates } from './own-certificates.ts';
import { findUnknownTokens } from './own-tokens.ts';

export interface VitalsDeps {
  readonly clock: Clock;
  readonly httpsIdentity: HttpsIdentity | undefined;
  readonly measureDisk: (folder: string) => Promise<DiskUsage>;
  /** Undefined on a client agent. */
  readonly serverVitals?: (() => ServerVitals | undefined) | undefined;
}

/** The vitals without the times, which are those of sending them. */
export type Readings = Omit<AgentVitals, 'nowMs' | 'heldMs'>;
type DiskReading = Pick<Readings, 'disk' | 'diskError'>;

/** It leaves half of the shortest survey for the network. */
const DISK_TIMEOUT_MS = 1000;

/** Returns the function that examines this agent. Calls that overlap share one examination, so that a flood of queries costs little. */
export function createVitalsReader(agent: Agent, { clock, httpsIdentity, measureDisk, serverVitals }: VitalsDeps): () => Promise<Readings> {
  const certificates = new OwnCertificates(agent, httpsIdentity, clock);
  // A call to a hung file system holds a thread of the pool for good, so no second one is made while it lasts.
  const measure = shareCalls(measureDisk);
  const readDisk = async (folder: string | null): Promise<DiskReading> => {
    if (folder === null) return { disk: null, diskError: '' };
    const reading = measure(folder).then(
      (disk) => ({ disk, diskError: '' }),
      (error: unknown) => ({ disk: null, diskError: isObject(error) && typeof error['code'] === 'string' ? error['code'] : 'EIO' }),
    );
    return (await doneWithin(clock, DISK_TIMEOUT_MS, reading)) ? reading : { disk: null, diskError: 'ETIMEDOUT' };
  };
  return shareCalls(async () => {
    const { dataDir, server, snapshots } = agent.config();
    const { error = '', deniedWrites = 0, refusals = [] } = agent.lastSync() ?? {};
    const ofServer = serverVitals?.();
    const [disk, unknownTokens] = await Promise.all([readDisk(dataDir), findUnknownTokens(agent, clock)]);
    return {
      version: LICTOR_VERSION,
      ...disk,
      certificates: await certificates.list(),
      syncError: error,
      deniedWrites,
      refusedWrites: refusals.length - deniedWrites,
      ...(unknownTokens.length > 0 && { unknownTokens: unknownTokens.length }),
      absentProxies: countAbsentProxies(agent),
      snapshotIntervalMs: server ? Math.round(snapshots?.intervalMs ?? 0) : 0,
      ...(ofServer !== undefined && { server: ofServer }),
    };
  });
}

function countAbsentProxies({ services, checks, proxyStreams }: Agent): number {
  const probed = new Set([...checks.list().values()].filter(probesItsService).map(({ ServiceID }) => ServiceID));
  const unprobed = [...services.list().values()].filter(({ Kind, ID }) => Kind !== '' && !probed.has(ID));
  if (unprobed.length === 0) return 0;
  const connected = new Set(Array.from(proxyStreams, (report) => report().ProxyID));
  return unprobed.filter(({ ID }) => !connected.has(ID)).length;
}
