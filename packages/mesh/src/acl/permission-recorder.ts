import { type BatchDelivery, BatchSender, type BatchSenderOptions, type Clock, type Logger } from '@lictor/base';
import {
  type AclObservation,
  type AclResource,
  LictorError,
  type ResolvedToken,
  type Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import type { AclObserver } from './authorizers.ts';

export interface PermissionRecorderDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The limits of a token's record: the number of observations for each resource, and the length of a name. */
export const MAX_OBSERVATIONS = 1000;
export const MAX_OBSERVED_NAME = 1024;
/** Observations are sent as soon as the current query has been evaluated, and again until the leader has them. */
const SENDING: BatchSenderOptions = {
  maxItems: 200,
  gatherMs: 0,
  urgentIntervalMs: 0,
  steadyIntervalMs: 0,
  retryMs: 5000,
  maxAttempts: Number.POSITIVE_INFINITY,
  sendTimeoutMs: 60_000,
  unsupportedPauseMs: 0,
  stopTimeoutMs: 0,
};

/** Returns a key that is equal for observations of the same permission. */
export function observationKey({ Resource, Access, Prefix, Segment }: AclObservation): string {
  return `${Resource} ${Access} ${Prefix} ${Segment}`;
}

/**
 * Creates an observer that reports to the leader, once each, the permissions for which a token is checked. The RPC carries the token
 * itself, so no caller can write to another token's record.
 */
export function createPermissionRecorder(
  token: Secret,
  { accessorId }: ResolvedToken,
  deps: PermissionRecorderDeps,
  stopped: AbortSignal,
): AclObserver {
  const seen = new Map<AclResource, Set<string>>();
  const unsent: AclObservation[] = [];

  function* takeDue(): Generator<AclObservation> {
    for (let next = unsent.shift(); next !== undefined; next = unsent.shift()) yield next;
  }

  async function send(observations: AclObservation[], timeout: AbortSignal): Promise<BatchDelivery> {
    if (stopped.aborted) return 'refused';
    try {
      await deps.server.call('ACL.Observe', { observations }, { token, signal: AbortSignal.any([stopped, timeout]) });
      return 'taken';
    } catch (thrown) {
      const { code } = LictorError.from(thrown);
      if (code === 'permission-denied' || code === 'acl-disabled' || stopped.aborted) return 'refused';
      throw thrown;
    }
  }

  // A token that the leader has refused would be refused for the remaining observations too.
  const onLoss = (): void => void unsent.splice(0);
  const sender = new BatchSender({ takeDue, send, onLoss, needsRound: () => unsent.length > 0 }, SENDING, deps.clock);

  return (whole) => {
    // Both limits are exceeded by one, so that the leader marks the record as truncated.
    const observation = { ...whole, Segment: whole.Segment.slice(0, MAX_OBSERVED_NAME + 1) };
    const { Resource, Access, Segment, Allowed } = observation;
    const keys = seen.get(Resource) ?? new Set();
    const key = observationKey(observation);
    if (keys.has(key) || keys.size > MAX_OBSERVATIONS) return;
    seen.set(Resource, keys.add(key));
    if (!Allowed)
      deps.logger.warn('ACL token lacks a permission', { accessorID: accessorId, permission: `${Resource}:${Access}`, on: Segment });
    unsent.push(observation);
    sender.request(true);
  };
}
