import { isFailedResponse } from '@lictor/mesh/internal';
import {
  type BodySink,
  type HeaderList,
  type HttpRequest,
  type InboundRules,
  replyLocally,
  RequestNotes,
  type ResponseSink,
} from '@lictor/traffic/internal';

/** The response with which the inbound layers refuse a request. */
export interface RefusalResponse {
  readonly status: number;
  readonly headers: HeaderList;
  readonly body: Buffer;
}

/** A server's callbacks for one request. Either `allow` or `refuse` is called, and `revoke` when the request has to end at once. */
export interface DecisionCallbacks {
  /** Gets the request with its canonical target, and with the headers that the inbound layers have set. */
  allow(request: HttpRequest): void;
  refuse(refusal: RefusalResponse): void;
  revoke(reason: string): void;
  /** Is called when the request ends, and notes what the program has answered. */
  noteResult(notes: Pick<RequestNotes, 'status' | 'grpcStatus'>): void;
}

export type IncomingRequest = Omit<HttpRequest, 'notes' | 'hasBody'>;

/**
 * Checks a request against the intentions, and again whenever they change. The caller calls the returned function when the request ends.
 */
export type Authorize = (request: IncomingRequest, callbacks: DecisionCallbacks) => () => void;

type PendingRequest = HttpRequest & { readonly decision: DecisionSink };

/** The inbound layers match only a path. Node also accepts whole URLs and fragments, from which a framework could read another path. */
const PATH = /^(?:\/[^#]*|\*)$/;
const NO_PATH = { status: 400, reason: 'the target of a request must be a path without a fragment' };
const ENDED = { kind: 'cancelled', reason: 'the request has ended' } as const;

/** Passes only a request's head through the inbound layers of a sidecar. Its body and its response stay with Node's server. */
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
      callbacks.noteResult(notes);
      notes.hasFailed = isFailedResponse(notes.status ?? 0, notes.grpcStatus);
      sink.abort(ENDED);
    };
  };
}

/** Receives the result of the inbound layers: as their response sink it gets a refusal, and as their last handler the allowed request. */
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
    // An allowed request can only be aborted and not refused, because the program may have begun its own response.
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
