import { memoised, type Random, shuffled } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { Secret } from '@lictor/protocol/internal';
import { type CachedResponse, ResponseCache, type CacheUse } from '../cache/response-cache.ts';
import { RecordedReads } from '../cache/recorded-reads.ts';
import { type FitOptions, fitResponse } from './fit.ts';
import type { DnsRequest, Resolution } from './record.ts';

/** An estimate of the memory of a record with its encoded parts. */
const RECORD_BYTES = 2048;
const ID_BYTES = 2;
/** Three answers have six orders, whose messages need less memory than their records. */
const MAX_ANSWERS_OF_CACHED_MESSAGE = 3;

/** The encoded messages of a question, by the order of their answers. They are strings, because a small buffer would hold its whole pool. */
const messagesOf = memoised((_resolved: CachedRecords): string[] => []);

/** A decoded request with its records. */
export interface CachedRecords {
  readonly request: DnsRequest;
  readonly resolution: Resolution;
}

/** What the answers to all questions depend on, besides their reads. */
export interface CacheScope {
  readonly config: RuntimeConfig;
  readonly token: Secret;
}

/** The resolution of a question whose records may be cached. */
export interface ResolutionRecording {
  readonly reads: RecordedReads;
  store(resolved: CachedRecords): void;
}

/**
 * The cached records of questions, by the bytes of their messages. The records are shuffled for each request, so that every client gets
 * an order and a choice of its own.
 */
export class DnsRecordCache {
  readonly #answers = new ResponseCache<CachedRecords & CachedResponse>();
  #scope: CacheScope | undefined;

  find(key: string, scope: CacheScope, purpose: CacheUse = 'send'): CachedRecords | undefined {
    if (!this.#isFor(scope)) {
      this.#answers.clear();
      this.#scope = scope;
    }
    return this.#answers.use(key, purpose);
  }

  /** Returns undefined for a message whose records are not worth caching. */
  begin(message: Buffer, scope: CacheScope): ResolutionRecording | undefined {
    const key = keyOf(message);
    if (!this.#answers.admits(key)) return undefined;
    const reads = new RecordedReads();
    const store = ({ request, resolution }: CachedRecords): void => {
      const { validity } = reads;
      if (validity === undefined || resolution.order === undefined || !this.#isFor(scope)) return;
      this.#answers.store(key, { request, resolution, validity }, sizeOf(resolution));
    };
    return { reads, store };
  }

  #isFor({ config, token }: CacheScope): boolean {
    return config === this.#scope?.config && token === this.#scope.token;
  }
}

/** Puts the answer to one message together from cached records. They end with the configuration, so their options for UDP stay the same. */
export function encodeCached(resolved: CachedRecords, message: Buffer, options: FitOptions, random: Random): Buffer {
  const { request, resolution } = resolved;
  const answers = resolution.order === 'random' ? shuffled(resolution.answers, random) : resolution.answers;
  const encode = (): Buffer => fitResponse(request, { ...resolution, answers }, options);
  let response: Buffer;
  if (options.transport === 'udp' && answers.length <= MAX_ANSWERS_OF_CACHED_MESSAGE) {
    const order = answers.reduce((number, answer) => number * answers.length + resolution.answers.indexOf(answer), 0);
    response = Buffer.from((messagesOf(resolved)[order] ??= encode().toString('latin1')), 'latin1');
  } else response = encode();
  response.writeUInt16BE(message.readUInt16BE(0));
  return response;
}

/** An estimate of the memory of cached records. */
export function sizeOf(resolution: Resolution): number {
  const records = resolution.answers.reduce((sum, { additionals, metadata = [] }) => sum + 1 + additionals.length + metadata.length, 0);
  return records * RECORD_BYTES;
}

export function keyOf(message: Buffer): string {
  return message.toString('latin1', ID_BYTES);
}
