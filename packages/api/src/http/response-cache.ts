import type { Secret } from '@lictor/protocol/internal';
import { type CachedResponse, ResponseCache } from '../cache/response-cache.ts';
import { RecordedReads } from '../cache/recorded-reads.ts';
import type { ApiDeps } from './deps.ts';
import type { RequestHead } from './exchange.ts';
import type { Answer } from './reply/answer.ts';
import { LAST_CONTACT_HEADER, lastContactText } from './reply/reply.ts';
import { type ApiRequest, headerOf } from './request/api-request.ts';
import type { RequestTarget } from './request/target.ts';
import type { Endpoint } from './routing/router.ts';

/** The encoded answer to a GET, with what the metrics and the log say about its request. */
export interface CachedHttpResponse extends CachedResponse {
  readonly endpoint: Endpoint;
  readonly target: RequestTarget;
  /** The headers that were read for the answer, with their values. It fits no request that differs in one of them. */
  readonly varies: readonly (readonly [name: string, value: string])[];
  readonly defaultToken: Secret;
  answer: Answer;
  lastContactMs: number;
}

/** The making of an answer that may be cached. */
export interface ReplyRecording {
  readonly reads: RecordedReads;
  store(answer: Answer): void;
}

/** The cached answers of the HTTP API, by token and URL. */
export class HttpResponseCache {
  readonly #answers = new ResponseCache<CachedHttpResponse>();
  readonly #deps: Pick<ApiDeps, 'config' | 'tokens'>;

  constructor(deps: Pick<ApiDeps, 'config' | 'tokens'>) {
    this.#deps = deps;
  }

  /** Returns the reply that the route would make now, if it is cached. */
  find(message: RequestHead): CachedHttpResponse | undefined {
    const cached = this.#answers.use(keyOf(message), 'send', (reply) => this.#fits(reply, message));
    if (cached === undefined) return undefined;
    const lastContactMs = Math.trunc(cached.validity.lastContactMs());
    if (lastContactMs !== cached.lastContactMs) {
      cached.lastContactMs = lastContactMs;
      cached.answer = cached.answer.withHeader(LAST_CONTACT_HEADER, lastContactText(lastContactMs));
    }
    return cached;
  }

  /** Resolves with the cached reply that `find` has left, to a consistent read or on a follower, once other servers have confirmed it. */
  confirm({ message }: ApiRequest): Promise<CachedHttpResponse | undefined> | undefined {
    return this.#answers.useConfirmed(keyOf(message), (reply) => this.#fits(reply, message));
  }

  /** Returns undefined for a request whose answer is not worth caching. */
  begin(endpoint: Endpoint, request: ApiRequest): ReplyRecording | undefined {
    const { message, query, target } = request;
    // Blocking queries are not cached, nor are requests with `?token=`, which must be logged.
    if (query.has('index') || query.has('token')) return undefined;
    const key = keyOf(message);
    if (!this.#answers.admits(key)) return undefined;
    const reads = new RecordedReads();
    const headersRead = request.recordHeaders();
    const defaultToken = this.#deps.tokens.get('default');
    const store = (answer: Answer): void => {
      const { validity } = reads;
      if (validity === undefined || request.hasWaited || request.config !== this.#deps.config()) return;
      const cached = { validity, endpoint, target, varies: [...headersRead], defaultToken, answer, lastContactMs: Number.NaN };
      // A Buffer holds all the memory of which it is a part.
      const bodyBytes = typeof answer.body === 'string' ? Buffer.byteLength(answer.body) : answer.body.buffer.byteLength;
      this.#answers.store(key, cached, answer.head.length + bodyBytes + String(cached.varies).length);
    };
    return { reads, store };
  }

  /** Drops all answers, because they were made with another configuration. */
  clear(): void {
    this.#answers.clear();
  }

  #fits({ defaultToken, varies }: CachedHttpResponse, message: RequestHead): boolean {
    return defaultToken === this.#deps.tokens.get('default') && varies.every(([name, value]) => headerOf(message, name) === value);
  }
}

/** No header contains a line break, so the parts cannot be mistaken for each other. */
function keyOf(message: RequestHead): string {
  const { headers, url } = message;
  return `${url ?? ''}\n${headerOf(message, 'x-consul-token')}\n${headers.authorization ?? ''}\n${headers['accept-encoding'] ?? ''}`;
}
