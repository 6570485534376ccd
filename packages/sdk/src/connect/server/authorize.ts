import { type BodySink, type HeaderList, type HttpRequest, replyLocally, type ResponseSink } from '@lictor/traffic';
import { type InboundRules, RequestNotes } from '@lictor/traffic/internal';

export interface RefusalResponse {
  readonly status: number;
  readonly headers: HeaderList;
  readonly body: Buffer;
}

/** What a server does with the decision on a request. It gets `allow` or `refuse`, and `revoke` when the request has to end at once. */
export interface DecisionCallbacks {
  /** The request has its canonical target now, and the headers that the rules have set. */
  allow(request: HttpRequest): void;
  refuse(refusal: RefusalResponse): void;
  revoke(reason: string): void;
  /** Asked at the end: whether the program has answered with an error of its own. */
  hasFailed(): boolean;
}

export type IncomingRequest = Omit<HttpRequest, 'notes' | 'hasBody'>;

/** Applies the rules to a request, and again when they change, until the returned function says that the request has ended. */
export type Authorize = (request: IncomingRequest, callbacks: DecisionCallbacks) => () => void;

type PendingRequest = HttpRequest & { readonly decision: DecisionSink };

/** The rules expect a path. Node also passes on whole URLs and fragments, which a framework would read in its own way. */
const PATH = /^(?:\/[^#]*|\*)$/;
const NO_PATH = { status: 400, reason: 'the target of a request must be a path without a fragment' };
const ENDED = { kind: 'cancelled', reason: 'the request has ended' } as const;

/** Only a request's head passes the proxy's layers. Its body and its response stay with Node's server. */
export function createAuthorize(rules: InboundRules): Authorize {
  const handle = rules.layer((request) => (request as PendingRequest).decision.allow(request));
  return ({ method, target, authority, headers, upgrade, version, caller }, callbacks) => {
    const decision = new DecisionSink(callbacks);
    const notes = new RequestNotes();
    const request: PendingRequest = {
      method,
      target,
      authority,
      headers,
      hasBody: upgrade !== '',
      upgrade,
      version,
      caller,
      notes,
      decision,
    };
    const sink = PATH.test(target) ? handle(request, decision) : replyLocally(request, decision, NO_PATH);
    return () => {
      decision.state = 'over';
      notes.hasFailed = callbacks.hasFailed();
      sink.abort(ENDED);
    };
  };
}

/** Stands on both sides of the layers: it takes their refusal, or the request that they pass on. */
class DecisionSink implements ResponseSink {
  state: 'pending' | 'allowed' | 'over' = 'pending';
  readonly #callbacks: DecisionCallbacks;
  #refusal: RefusalResponse | undefined;

  constructor(callbacks: DecisionCallbacks) {
    this.#callbacks = callbacks;
  }

  allow(request: HttpRequest): BodySink {
    this.state = 'allowed';
    this.#callbacks.allow(request);
    return this;
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    this.#refusal = { status, headers, body: Buffer.alloc(0) };
    if (!hasBody) this.end();
  }

  write(chunk: Buffer): boolean {
    this.#refusal &&= { ...this.#refusal, body: Buffer.concat([this.#refusal.body, chunk]) };
    return true;
  }

  end(): void {
    // Once the program has the request, it may have begun its own response.
    if (this.state !== 'pending' || this.#refusal === undefined) return this.abort({ reason: 'the request is no longer allowed' });
    this.state = 'over';
    this.#callbacks.refuse(this.#refusal);
  }

  resume(): void {}

  abort({ reason }: { readonly reason: string }): void {
    if (this.state === 'over') return;
    this.state = 'over';
    this.#callbacks.revoke(reason);
  }
}
