import { messageOf } from '@lictor/base';
import { type CompiledIntentions, compileIntentions } from '@lictor/mesh/internal';
import type { Admission, AuthenticatedPeer } from '@lictor/traffic/internal';
import type { ControlPlane, IntentionSet } from '../control-plane/control-plane.ts';

/**
 * Authorises callers when the agent sends no snapshots, from the intentions that a blocking query watches. The agent's authorize endpoint
 * is called only while the intentions are not known. Errors deny.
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

  /** Drops the intentions when the token may no longer read them, because they would go stale. The agent decides until the next update. */
  forget(): void {
    this.#compiled = undefined;
  }

  /** Returns whether the caller is allowed, or undefined when the intentions are not known and the agent has to decide. */
  decide({ id, uri, peerName: peer = '' }: AuthenticatedPeer): Admission | undefined {
    if (id.kind !== 'service') return { allowed: false, reason: `${uri} is not a service` };
    // The agent's authorize endpoint would mistake a service of a cluster peer for the local service of the same name.
    if (peer !== '' && this.#compiled === undefined) return { allowed: false, reason: 'the intentions are not known' };
    const decision = this.#compiled?.decide({ name: id.service, peer });
    return decision === undefined ? undefined : { allowed: decision.verdict === 'allow', reason: decision.reason, decision };
  }

  /** Asks the agent to authorise a caller for which `decide` returned undefined. */
  async askAgent(peer: AuthenticatedPeer, done: (admission: Admission) => void): Promise<void> {
    let admission: Admission;
    try {
      const reply = await this.#controlPlane.authorize(this.#service, peer.uri, peer.serial);
      admission = { allowed: reply.authorized, reason: reply.reason };
    } catch (error) {
      admission = { allowed: false, reason: `authz call failed: ${messageOf(error)}` };
    }
    done(admission);
  }
}
