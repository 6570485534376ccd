import { messageOf } from '@lictor/base';
import { type CompiledIntentions, compileIntentions } from '@lictor/mesh';
import type { Admission, AuthenticatedPeer } from '@lictor/traffic/internal';
import type { ControlPlane, IntentionSet } from '../control-plane/control-plane.ts';

/**
 * Decides about callers at an agent that sends no snapshots, from the intentions that a blocking query watches. The agent is asked only
 * while they are not known. Errors deny.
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
  decide({ id, uri, peerName: peer = '' }: AuthenticatedPeer): Admission | undefined {
    if (id.kind !== 'service') return { allowed: false, reason: `${uri} is not a service` };
    // The agent would take it for our service of the same name.
    if (peer !== '' && this.#compiled === undefined) return { allowed: false, reason: 'the intentions are not known' };
    const decision = this.#compiled?.decide({ name: id.service, peer });
    return decision === undefined ? undefined : { allowed: decision.verdict === 'allow', reason: decision.reason, decision };
  }

  /** Has the agent decide, for a caller about whom `decide` knows nothing. */
  async askAgent(peer: AuthenticatedPeer, done: (verdict: Admission) => void): Promise<void> {
    let verdict: Admission;
    try {
      const reply = await this.#controlPlane.authorize(this.#service, peer.uri, peer.serial);
      verdict = { allowed: reply.authorized, reason: reply.reason };
    } catch (error) {
      verdict = { allowed: false, reason: `authz call failed: ${messageOf(error)}` };
    }
    done(verdict);
  }
}
