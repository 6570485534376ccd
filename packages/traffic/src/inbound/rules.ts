import type { Clock, Logger, Random } from '@lictor/base';
import { type AuditLog, type CallFacts, type Decision, type EdgeTally, outcomeOf, Tap, type TrafficMeter } from '@lictor/mesh/internal';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { type Counters, OWN_COUNTERS } from '../counters/counter.ts';
import type { HttpLayer, HttpRequest } from '../http/exchange.ts';
import type { LocalReply } from '../http/local-reply.ts';
import { TransientMap } from '../http/transient-map.ts';
import type { AuthenticatedPeer } from '../identity/authenticate.ts';
import { GuardedExchange } from './guarded-exchange.ts';
import type { JwtResult } from './jwt/providers.ts';
import { compilePolicy, type InboundPolicy, type PolicyDeps } from './policy.ts';
import { InboundSettings } from './settings.ts';

export interface InboundRulesDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Records the decision on each request that is let through. Default: none. */
  readonly auditLog?: AuditLog;
  /** With `live`, the default, an update ends the requests in progress that it denies. With `new-connections` they go on. */
  readonly revocation?: 'live' | 'new-connections';
  /** Counts the requests by the intentions' decision on them. Default: none. */
  readonly meter?: TrafficMeter;
  /** Holds what limits read. Default: counters that no other thread shares. */
  readonly counters?: Counters | undefined;
}

/** An allowed request as the intentions saw it, before its JWTs were removed. It is kept so that an update can authorise it again. */
interface AllowedRequest {
  readonly request: HttpRequest;
  readonly tokens: JwtResult;
}

type FilterOutcome = AllowedRequest | LocalReply;

const NO_RULES: LocalReply = { status: 503, reason: 'the rules of this service are not known yet' };
/** After an update, this many requests in progress are authorised again in each turn of the event loop. */
const REAUTHORIZE_BATCH = 256;

/** The rules for calls to one service. Everything is refused before the first `update`. */
export class InboundRules {
  readonly #deps: PolicyDeps;
  readonly #isLive: boolean;
  readonly #auditLog: AuditLog | undefined;
  readonly #abort = new AbortController();
  readonly #inProgress = new TransientMap<GuardedExchange, AllowedRequest>();
  readonly #meter: TrafficMeter | undefined;
  #snapshot: ProxySnapshot | undefined;
  #policy: InboundPolicy | undefined;
  #tap: Tap | undefined;

  constructor({ clock, random, logger, revocation, meter, auditLog, counters = OWN_COUNTERS }: InboundRulesDeps) {
    this.#meter = meter;
    this.#deps = { clock, random, logger, counters, signal: this.#abort.signal, settings: new InboundSettings(logger) };
    this.#auditLog = auditLog;
    this.#isLive = revocation !== 'new-connections';
  }

  /** All inbound layers as one. It always applies the newest snapshot, and ends the requests in progress that an update denies. */
  readonly layer: HttpLayer = (next) => (request, response) => {
    const { clock } = this.#deps;
    const { notes } = request;
    const startedMs = clock.monotonic();
    let open: EdgeTally | undefined;
    const exchange = new GuardedExchange(request, response, (ended) => {
      this.#inProgress.delete(ended);
      open?.close(notes.hasFailed, request.upgrade === '' ? clock.monotonic() - startedMs : undefined);
      if (this.#tap !== undefined) recordRequest(this.#tap, request, clock.monotonic() - startedMs);
    });
    this.#filter(request, (outcome) => {
      const tally = notes.decision && this.#meter?.count(notes.decision, 'http');
      if ('status' in outcome) exchange.refuse(outcome);
      else if (!exchange.isOver) {
        if (this.#isLive) this.#inProgress.set(exchange, outcome);
        open = tally?.open();
        this.#auditLog?.record(notes.decision);
        exchange.start(next);
      }
    });
    return exchange.body;
  };

  update(snapshot: ProxySnapshot): void {
    const before = this.#snapshot;
    this.#snapshot = snapshot;
    if (snapshot.Taps !== before?.Taps) this.#tap = this.#tapOf(snapshot);
    if (snapshot.Inbound === before?.Inbound && snapshot.Mesh === before.Mesh && snapshot.Leaf === before.Leaf) return;
    this.#policy = compilePolicy(snapshot, this.#deps, this.#policy);
    this.#reauthorize([...this.#inProgress], this.#policy);
    if (this.#isLive) this.#meter?.review(snapshot.Service, (source) => this.#policy?.intentions.decideFor(source));
  }

  /** Authorises a connection whose bytes are not read as HTTP. An intention with HTTP permissions denies such a connection. */
  admit(peer: AuthenticatedPeer): { readonly allowed: boolean; readonly reason: string; readonly decision: Decision | undefined } {
    const decision = this.#policy?.intentions.decide(peer);
    return { allowed: decision?.verdict === 'allow', reason: (decision ?? NO_RULES).reason, decision };
  }

  /** Records the beginning or the end of a connection with the present decision on it. Undefined while the service is not tapped. */
  get tapConnection(): ((peer: AuthenticatedPeer, facts: CallFacts) => void) | undefined {
    return this.#tap === undefined ? undefined : this.#recordConnection;
  }

  close(): void {
    this.#abort.abort();
  }

  readonly #recordConnection = (peer: AuthenticatedPeer, facts: CallFacts): void => {
    if (this.#policy !== undefined) this.#tap?.record(this.#policy.intentions.decide(peer), facts);
  };

  #tapOf({ Taps = [], Service }: ProxySnapshot): Tap | undefined {
    const orders = Taps.filter(({ Destination }) => Destination === Service);
    return orders.length === 0 || this.#meter === undefined ? undefined : new Tap(orders, this.#meter.taps, this.#deps.clock);
  }

  #filter(request: HttpRequest, conclude: (outcome: FilterOutcome) => void): void {
    const policy = this.#policy;
    if (policy === undefined) return conclude(NO_RULES);
    for (const filter of policy.filters) {
      const refusal = filter(request);
      if (refusal !== undefined) return conclude(refusal);
    }
    const tokens = policy.jwt.verify(request);
    if (!(tokens instanceof Promise)) return conclude(decide(policy, request, tokens));
    // If the rules have changed while the token was verified, the request starts over with the new ones.
    void tokens.then((verified) =>
      policy === this.#policy ? conclude(decide(policy, request, verified)) : this.#filter(request, conclude),
    );
  }

  /**
   * Authorises the requests in progress again after an update. A JWT that was valid when its request began stays valid, like the
   * certificate of an open connection.
   */
  #reauthorize(waiting: [GuardedExchange, AllowedRequest][], policy: InboundPolicy): void {
    if (policy !== this.#policy) return;
    for (const [exchange, { request, tokens }] of waiting.splice(-REAUTHORIZE_BATCH)) {
      const conclude = (verified: JwtResult): void => {
        if (policy !== this.#policy || exchange.isOver) return;
        const before = request.notes.decision;
        const refusal = policy.intentions.authorize(request, verified);
        const { decision } = request.notes;
        if (before && decision && outcomeOf(before) !== outcomeOf(decision)) this.#meter?.count(decision, 'http');
        if (refusal === undefined) this.#inProgress.set(exchange, { request, tokens: verified });
        else exchange.refuse(refusal);
      };
      const present = policy.jwt.verify(request, tokens);
      if (present instanceof Promise) void present.then(conclude);
      else conclude(present);
    }
    if (waiting.length > 0) this.#deps.clock.setTimer(0, () => this.#reauthorize(waiting, policy));
  }
}

function recordRequest(tap: Tap, { method, target, notes }: HttpRequest, durationMs: number): void {
  const { decision, status, grpcStatus, hasFailed } = notes;
  if (decision !== undefined) tap.record(decision, { kind: 'request', method, target, status, grpcStatus, durationMs, hasFailed });
}

function decide({ intentions, rate, jwt }: InboundPolicy, request: HttpRequest, tokens: JwtResult): FilterOutcome {
  const refusal = intentions.authorize(request, tokens) ?? rate?.filter?.(request);
  if (refusal !== undefined) return refusal;
  const allowed = { request: { ...request }, tokens };
  jwt.forward(request, tokens);
  return allowed;
}
