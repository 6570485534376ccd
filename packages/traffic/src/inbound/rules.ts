import type { Clock, Logger, ProxySnapshot, Random } from '@lictor/protocol';
import type { HttpLayer, HttpRequest } from '../http/exchange.ts';
import type { LocalReply } from '../http/local-reply.ts';
import type { AuthenticatedPeer } from '../identity/authenticate.ts';
import { GuardedExchange } from './guarded-exchange.ts';
import type { Tokens } from './jwt/providers.ts';
import { compilePolicy, type Policy, type PolicyDeps } from './policy.ts';
import { InboundSettings } from './settings.ts';

export interface InboundRulesDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** With `new-connections`, requests in progress go on when an update denies them. The default is `live`. */
  readonly revocation?: 'live' | 'new-connections';
}

/** An allowed request as the intentions have seen it. */
interface Admission {
  readonly request: HttpRequest;
  readonly tokens: Tokens;
}

type Outcome = Admission | LocalReply;

const NO_RULES: LocalReply = { status: 503, reason: 'the rules of this service are not known yet' };
/** An update decides about this many requests in progress in one turn of the event loop. */
const REVIEW_BATCH = 256;

/** The rules for calls to one service. Everything is refused before the first `update`. */
export class InboundRules {
  readonly #deps: PolicyDeps;
  readonly #isLive: boolean;
  readonly #abort = new AbortController();
  readonly #inProgress = new Map<GuardedExchange, Admission>();
  readonly #forget = (exchange: GuardedExchange): void => void this.#inProgress.delete(exchange);
  #snapshot: ProxySnapshot | undefined;
  #policy: Policy | undefined;

  constructor({ clock, random, logger, revocation }: InboundRulesDeps) {
    this.#deps = { clock, random, logger, signal: this.#abort.signal, settings: new InboundSettings(logger) };
    this.#isLive = revocation !== 'new-connections';
  }

  /** All inbound layers. It follows updates, and ends the requests in progress that one denies. */
  readonly layer: HttpLayer = (next) => (request, response) => {
    const exchange = new GuardedExchange(request, response, this.#forget);
    this.#screen(request, (outcome) => {
      if ('status' in outcome) exchange.refuse(outcome);
      else if (!exchange.isOver) {
        if (this.#isLive) this.#inProgress.set(exchange, outcome);
        exchange.start(next);
      }
    });
    return exchange.body;
  };

  update(snapshot: ProxySnapshot): void {
    const before = this.#snapshot;
    this.#snapshot = snapshot;
    if (snapshot.Inbound === before?.Inbound && snapshot.Mesh === before.Mesh && snapshot.Leaf === before.Leaf) return;
    this.#policy = compilePolicy(snapshot, this.#deps, this.#policy);
    this.#review([...this.#inProgress], this.#policy);
  }

  /** Decides about a connection whose bytes are not read as HTTP. A rule that depends on requests denies it. */
  admit(peer: AuthenticatedPeer): { readonly allowed: boolean; readonly reason: string } {
    const decision = this.#policy?.intentions.decide(peer);
    return { allowed: decision?.verdict === 'allow', reason: (decision ?? NO_RULES).reason };
  }

  close(): void {
    this.#abort.abort();
  }

  #screen(request: HttpRequest, conclude: (outcome: Outcome) => void): void {
    const policy = this.#policy;
    if (policy === undefined) return conclude(NO_RULES);
    for (const screen of policy.screens) {
      const refusal = screen(request);
      if (refusal !== undefined) return conclude(refusal);
    }
    const tokens = policy.jwt.verify(request);
    if (!(tokens instanceof Promise)) return conclude(decide(policy, request, tokens));
    // The rules may change while the token is verified, and the newest ones count.
    void tokens.then((verified) =>
      policy === this.#policy ? conclude(decide(policy, request, verified)) : this.#screen(request, conclude),
    );
  }

  /** A token that was valid when its request began stays so, like the certificate of an open connection. */
  #review(waiting: [GuardedExchange, Admission][], policy: Policy): void {
    if (policy !== this.#policy) return;
    for (const [exchange, { request, tokens }] of waiting.splice(-REVIEW_BATCH)) {
      const conclude = (verified: Tokens): void => {
        if (policy !== this.#policy || exchange.isOver) return;
        const refusal = policy.intentions.authorize(request, verified);
        if (refusal === undefined) this.#inProgress.set(exchange, { request, tokens: verified });
        else exchange.refuse(refusal);
      };
      const present = policy.jwt.verify(request, tokens);
      if (present instanceof Promise) void present.then(conclude);
      else conclude(present);
    }
    if (waiting.length > 0) this.#deps.clock.setTimer(0, () => this.#review(waiting, policy));
  }
}

function decide({ intentions, rate, jwt }: Policy, request: HttpRequest, tokens: Tokens): Outcome {
  const refusal = intentions.authorize(request, tokens) ?? rate?.screen?.(request);
  if (refusal !== undefined) return refusal;
  const admission = { request: { ...request }, tokens };
  jwt.forward(request, tokens);
  return admission;
}
