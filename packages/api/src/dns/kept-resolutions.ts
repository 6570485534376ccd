import { memoised, type Random, shuffled } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { Secret } from '@lictor/protocol/internal';
import { type KeptAnswer, KeptAnswers, type Purpose } from '../kept/kept-answers.ts';
import { RecordedReads } from '../kept/recorded-reads.ts';
import { type FitOptions, fitResponse } from './fit.ts';
import type { DnsRequest, Resolution } from './record.ts';

/** An estimate of the memory of a record with its encoded parts. */
const RECORD_BYTES = 2048;
const ID_BYTES = 2;
/** Three answers have six orders, whose messages need less memory than their records. */
const MAX_ANSWERS_OF_KEPT_MESSAGE = 3;

/** The encoded messages of a question, by the order of their answers. They are strings, because a small buffer would hold its whole pool. */
const messagesOf = memoised((_resolved: Resolved): string[] => []);

/** A decoded request with its records. */
export interface Resolved {
  readonly request: DnsRequest;
  readonly resolution: Resolution;
}

/** What the answers to all questions depend on, besides their reads. */
export interface Circumstances {
  readonly config: RuntimeConfig;
  readonly token: Secret;
}

/** The resolution of a question whose records may be kept. */
export interface ResolutionRecording {
  readonly reads: RecordedReads;
  keep(resolved: Resolved): void;
}

/**
 * The kept records of questions, by the bytes of their messages. The records are shuffled for each request, so that every client gets
 * an order and a choice of its own.
 */
export class KeptResolutions {
  readonly #answers = new KeptAnswers<Resolved & KeptAnswer>();
  #circumstances: Circumstances | undefined;

  find(key: string, circumstances: Circumstances, purpose: Purpose = 'send'): Resolved | undefined {
    if (!this.#isFor(circumstances)) {
      this.#answers.clear();
      this.#circumstances = circumstances;
    }
    return this.#answers.use(key, purpose);
  }

  /** Returns undefined for a message whose records are not worth keeping. */
  begin(message: Buffer, circumstances: Circumstances): ResolutionRecording | undefined {
    const key = keyOf(message);
    if (!this.#answers.admits(key)) return undefined;
    const reads = new RecordedReads();
    const keep = ({ request, resolution }: Resolved): void => {
      const { validity } = reads;
      if (validity === undefined || resolution.order === undefined || !this.#isFor(circumstances)) return;
      this.#answers.keep(key, { request, resolution, validity }, sizeOf(resolution));
    };
    return { reads, keep };
  }

  #isFor({ config, token }: Circumstances): boolean {
    return config === this.#circumstances?.config && token === this.#circumstances.token;
  }
}

/** Puts the answer to one message together from kept records. They end with the configuration, so their options for UDP stay the same. */
export function encodeKept(resolved: Resolved, message: Buffer, options: FitOptions, random: Random): Buffer {
  const { request, resolution } = resolved;
  const answers = resolution.order === 'random' ? shuffled(resolution.answers, random) : resolution.answers;
  const encode = (): Buffer => fitResponse(request, { ...resolution, answers }, options);
  let response: Buffer;
  if (options.transport === 'udp' && answers.length <= MAX_ANSWERS_OF_KEPT_MESSAGE) {
    const order = answers.reduce((number, answer) => number * answers.length + resolution.answers.indexOf(answer), 0);
    response = Buffer.from((messagesOf(resolved)[order] ??= encode().toString('latin1')), 'latin1');
  } else response = encode();
  response.writeUInt16BE(message.readUInt16BE(0));
  return response;
}

/** An estimate of the memory of kept records. */
export function sizeOf(resolution: Resolution): number {
  const records = resolution.answers.reduce((sum, { additionals, metadata = [] }) => sum + 1 + additionals.length + metadata.length, 0);
  return records * RECORD_BYTES;
}

export function keyOf(message: Buffer): string {
  return message.toString('latin1', ID_BYTES);
}
