import type { SnapshotSource } from '@lictor/traffic/internal';
import type { ControlPlane, Read } from './control-plane.ts';

/** All that a registered proxy needs from a source that always has snapshots. */
export type SnapshotControlPlane = SnapshotSource & Required<Pick<ControlPlane, 'executeQuery' | 'lookUpInstance' | 'reportTraffic'>>;

/** Creates the control plane of a proxy without an agent. A proxy that gets snapshots calls none of the methods that are refused here. */
export function createSnapshotControlPlane(source: SnapshotControlPlane): ControlPlane {
  return {
    ...refusingControlPlane('this proxy has no agent'),
    readSnapshots: (request) => {
      const read = readStream((signal) => source.open(request, signal));
      return async (cursor, signal) => {
        const reading = await read(cursor, signal);
        if (reading.value === undefined) throw new Error('the stream of snapshots has ended');
        return reading;
      };
    },
    refusalOf: (error) => source.refusalOf(error),
    executeQuery: (...query) => source.executeQuery(...query),
    lookUpInstance: (...place) => source.lookUpInstance(...place),
    reportTraffic: (...report) => source.reportTraffic(...report),
    reportReady: () => Promise.resolve(),
  };
}

/** Returns a control plane whose required methods all reject with the reason. */
export function refusingControlPlane(reason: string): ControlPlane {
  const refuse = (): Promise<never> => Promise.reject(new Error(reason));
  return {
    readRegistration: () => refuse,
    readRoots: () => refuse,
    readLeaf: () => refuse,
    readIntentions: () => refuse,
    readInstances: () => refuse,
    executeQuery: refuse,
    authorize: refuse,
    reportReady: refuse,
    register: refuse,
    passCheck: refuse,
    deregister: refuse,
  };
}

/** Adapts a stream to a `Read`: a call without a cursor opens the stream, and a call with one takes its next value. */
export function readStream<T>(open: (signal: AbortSignal) => AsyncIterable<T>): Read<T | undefined> {
  let stream: AsyncIterator<T, undefined> | undefined;
  let count = 0;
  return async (cursor, signal) => {
    if (cursor === undefined || stream === undefined) {
      await stream?.return?.();
      stream = open(signal)[Symbol.asyncIterator]();
    }
    return { value: (await stream.next()).value, cursor: String(++count) };
  };
}
