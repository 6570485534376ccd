import { type CompiledIntentions, compileIntentions, type Decision } from '@lictor/mesh';
import type { AuthenticatedPeer } from '@lictor/traffic';
import type { ControlPlane, IntentionSet } from '../control-plane/control-plane.ts';

export interface AuthzVerdict {
  readonly allowed: boolean;
  /** Names the rule that decided, in Consul's wording. */
  readonly reason: string;
  /** Absent when the agent has decided, which then counts the call, and when the intentions were not asked. */
  readonly decision?: Decision;
}

/**
 * Decides whether a peer may connect to this service, from the watched intentions. The agent is asked only while they are
 * not known. Errors deny.
 */
export class IntentionAuthorizer {
  readonly #service: string;
  readonly #controlPlane: Pick<ControlPlane, 'authorize'>;
  #compiled: CompiledIntentions | undefined;

  constructor(service: string, controlPlane: Pick<ControlPlane, 'authorize'>) {
    this.#service = service;
    this.#controlPlane = controlPlane;
  }

  update(set: IntentionSet): void {
    this.#compiled = compileIntentions(this.#service, set.intentions, {
      defaultVerdict: set.defaultAllow ? 'allow' : 'deny',
      defaultOrigin: 'acl',
      audit: set.audit,
    });
  }

  /** Intentions that the token may no longer read would go out of date, so the agent is asked until the next update. */
  forget(): void {
    this.#compiled = undefined;
  }

  /** Undefined until intentions have been read. */
  decide({ id, uri, peerName: peer = '' }: AuthenticatedPeer): AuthzVerdict | undefined {
    if (id.kind !== 'service') return { allowed: false, reason: `${uri} is not a service` };
    // The agent would take it for our service of the same name.
    if (peer !== '' && this.#compiled === undefined) return { allowed: false, reason: 'the intentions are not known' };
    const decision = this.#compiled?.decide({ name: id.service, peer });
    return decision === undefined ? undefined : { allowed: decision.verdict === 'allow', reason: decision.reason, decision };
  }

  /** Calls back once: synchronously when intentions have been read, otherwise after the agent's answer. */
  authorize(peer: AuthenticatedPeer, done: (verdict: AuthzVerdict) => void): void {
    const known = this.decide(peer);
    if (known !== undefined) {
      done(known);
      return;
    }
    void this.#askAgent(peer, done);
  }

  async #askAgent(peer: AuthenticatedPeer, done: (verdict: AuthzVerdict) => void): Promise<void> {
    let verdict: AuthzVerdict;
    try {
      const reply = await this.#controlPlane.authorize(this.#service, peer.uri, peer.serial);
      verdict = { allowed: reply.authorized, reason: reply.reason };
    } catch (error) {
      verdict = { allowed: false, reason: `authz call failed: ${error instanceof Error ? error.message : String(error)}` };
    }
    done(verdict);
  }
}
