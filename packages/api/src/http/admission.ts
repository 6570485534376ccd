import { IncomingMessage } from 'node:http';
import { type Clock, FairQueue, type FairQueueLimits, type Metrics, type Permit } from '@lictor/base';
import { LictorError, WRITE_ADMISSION, WRITE_OVERHEAD_BYTES } from '@lictor/protocol/internal';
import type { Responder } from './exchange.ts';
import type { LongBody } from './reply/sliced-json.ts';
import type { ApiRequest } from './request/api-request.ts';
import { announcedLength } from './request/body.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** In the first second of a storm a server also accepts connections, compiles code and grows its heap, so writes take three times as long. */
const WRITES: FairQueueLimits = { ...WRITE_ADMISSION, initialBytes: MIB };

/** An answer holds its memory until the client has read it, or has been idle for so long that its connection is closed. */
const LONG_ANSWERS: FairQueueLimits = { ...WRITE_ADMISSION, sharedBytes: 48 * MIB, maxBytes: 96 * MIB, smallBytes: 0, holdMs: Infinity };
/** Answers up to this size have a budget of their own, because one slow reader of a huge answer can hold the other budget for minutes. */
const MEDIUM_ANSWER_BYTES = 8 * MIB;
const MEDIUM_ANSWERS: FairQueueLimits = { ...LONG_ANSWERS, sharedBytes: 32 * MIB, maxBytes: 64 * MIB };

/** The size that is assumed for a body in chunks. */
const CHUNKED_BYTES = 128 * KIB;

/** Sessions and checks expire unless these writes arrive, connections wait for their authorisation, and operators repair a cluster by them. */
const FIRST = /^\/v1\/(?:session\/renew\/|agent\/check\/(?:pass|warn|fail|update)\/|agent\/connect\/|connect\/ca\/|operator\/|snapshot$)/;

/** Makes a caller that asks for too much wait, and no other. A caller is an address with a token. */
export class Admission {
  readonly #writes: FairQueue;
  readonly #longAnswers: FairQueue;
  readonly #mediumAnswers: FairQueue;
  readonly #metrics: Metrics;

  constructor({ clock, metrics }: { readonly clock: Clock; readonly metrics: Metrics }) {
    this.#writes = new FairQueue(WRITES, clock);
    this.#longAnswers = new FairQueue(LONG_ANSWERS, clock);
    this.#mediumAnswers = new FairQueue(MEDIUM_ANSWERS, clock);
    this.#metrics = metrics;
  }

  /**
   * Admits a write before its body is read. Returns undefined for one that never waits.
   * @throws LictorError `rate-limited`
   */
  write(request: ApiRequest): Permit | Promise<Permit> | undefined {
    if (FIRST.test(request.target.path)) return undefined;
    // A body above the limit of its route is refused unread, so its announced length must not take all the room.
    const bodyBytes = Math.min(announcedLength(request.message) ?? CHUNKED_BYTES, WRITE_ADMISSION.sharedBytes);
    const admitted = this.#admit(this.#writes, 'writes', request, WRITE_OVERHEAD_BYTES + bodyBytes);
    if (!(admitted instanceof Promise) || !(request.message instanceof IncomingMessage) || bodyBytes <= WRITE_ADMISSION.smallBytes)
      return admitted;
    // Node would otherwise read another 64 KiB of each body that waits. HTTP/2 has flow control for that.
    const { socket } = request.message;
    socket.pause();
    return admitted.finally(() => socket.resume());
  }

  /**
   * Begins to encode a long answer when there is room for it. Nothing is encoded for a client that has left. Resolves with undefined when
   * the encoding has begun for another request, whose bytes this one shares.
   * @throws LictorError `rate-limited`
   */
  async longAnswer(request: ApiRequest, body: LongBody, responder: Responder): Promise<Permit | undefined> {
    if (body.hasBegun) return undefined;
    const queue = body.estimatedBytes > MEDIUM_ANSWER_BYTES ? this.#longAnswers : this.#mediumAnswers;
    const admitted = this.#admit(queue, 'long answers', request, body.estimatedBytes);
    if (admitted instanceof Promise) body.dropBeginning();
    const permit = admitted instanceof Promise ? await admitted : admitted;
    if (responder.isGone) permit.release();
    else body.encode().catch(() => undefined);
    return permit;
  }

  #admit(queue: FairQueue, what: string, { message, token }: ApiRequest, bytes: number): Permit | Promise<Permit> {
    const admitted = queue.admit(`${message.socket.remoteAddress} ${token.reveal()}`, bytes);
    if (!(admitted instanceof Promise)) return admitted;
    this.#metrics.incrCounter('api.admission.delayed');
    return admitted.then((permit) => {
      if (permit !== undefined) return permit;
      this.#metrics.incrCounter('api.admission.shed');
      throw new LictorError('rate-limited', `too many ${what} are in progress, try again later`);
    });
  }
}
