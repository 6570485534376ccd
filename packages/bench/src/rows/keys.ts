import { type HttpCall, httpCall } from '../load/http-load.ts';
import { transactAll } from '../load/send-all.ts';

export const VALUE = 'x'.repeat(100);
/** The number of keys that loads of writes change in turn. */
export const WRITTEN_KEYS = 1000;

/** Writes the keys `bench/0` and so on. */
export function putKeys(port: number, count: number): Promise<void> {
  const Value = Buffer.from(VALUE).toString('base64');
  return transactAll(port, count, (key) => ({ KV: { Verb: 'set', Key: `bench/${key}`, Value } }));
}

export function getCall(key: number, query = '', token?: string): HttpCall {
  return httpCall('GET', `/v1/kv/bench/${key}${query}`, `"bench/${key}"`, { token });
}

/** The n-th write of a load. Its value differs from the one before, because Consul skips the work for a value that has not changed. */
export function putCall(sequence: number, keys = WRITTEN_KEYS): HttpCall {
  return httpCall('PUT', `/v1/kv/bench/${sequence % keys}`, 'true', { body: String(sequence).padEnd(VALUE.length, 'x') });
}

/** Writes that can be repeated without end: each key gets two values in turn. */
export function putCalls(): HttpCall[] {
  return Array.from({ length: 2 * WRITTEN_KEYS }, (_, sequence) => putCall(sequence));
}
