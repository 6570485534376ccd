import type { ProxySnapshot } from '@lictor/protocol/internal';
import type { SnapshotSource } from '@lictor/traffic/internal';
import type { ControlPlane } from './control-plane.ts';

/** All that a registered proxy needs from a source that always has snapshots. */
export type SnapshotControlPlane = SnapshotSource & Required<Pick<ControlPlane, 'executeQuery' | 'lookUpInstance' | 'reportTraffic'>>;

/** Creates the control plane of a proxy without an agent. A proxy that gets snapshots calls none of the methods that are refused here. */
export function createSnapshotControlPlane(source: SnapshotControlPlane): ControlPlane {
  const refuse = (): Promise<never> => Promise.reject(new Error('this proxy has no agent'));
  return {
    readSnapshots: (request) => {
      let stream: AsyncIterator<ProxySnapshot, undefined> | undefined;
      return async (cursor, signal) => {
        if (cursor === undefined || stream === undefined) {
          await stream?.return?.();
          stream = source.open(request, signal)[Symbol.asyncIterator]();
        }
        const { value } = await stream.next();
        if (value === undefined) throw new Error('the stream of snapshots has ended');
        return { value, cursor: 'open' };
      };
    },
    refusalOf: (error) => source.refusalOf(error),
    executeQuery: (...query) => source.executeQuery(...query),
    lookUpInstance: (...place) => source.lookUpInstance(...place),
    reportTraffic: (...report) => source.reportTraffic(...report),
    reportReady: () => Promise.resolve(),
    readRegistration: () => refuse,
    readRoots: () => refuse,
    readLeaf: () => refuse,
    readIntentions: () => refuse,
    readInstances: () => refuse,
    authorize: refuse,
    register: refuse,
    passCheck: refuse,
    deregister: refuse,
  };
}
