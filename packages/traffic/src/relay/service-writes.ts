import { WriteBatch } from '@lictor/base/system';
import { ReadPacer } from './read-pacer.ts';

const ofProcess = new WriteBatch();
const ofServices = new WeakMap<ReadPacer, WriteBatch>();

/**
 * Returns the batch of writes of the service whose code is running. Services do not share one, because a write and all that follows from it
 * would be attributed to the service that began the batch.
 */
export function serviceWrites(): WriteBatch {
  const service = ReadPacer.current();
  if (service === undefined) return ofProcess;
  const batch = ofServices.get(service) ?? new WriteBatch();
  ofServices.set(service, batch);
  return batch;
}
