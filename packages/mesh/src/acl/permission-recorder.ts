import {
  type AclObservation,
  type AclResource,
  type Clock,
  LictorError,
  type Logger,
  type ResolvedToken,
  type Secret,
  type ServerRpc,
  sleep,
} from '@lictor/protocol';
import type { AclObserver } from './authorizers.ts';

export interface PermissionRecorderDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The number of observations that a token's record has for each resource, and the length of a name in it. */
export const MAX_OBSERVATIONS = 1000;
export const MAX_OBSERVED_NAME = 1024;
const BATCH_SIZE = 200;
const RETRY_MS = 5000;

/** Equal for observations of the same permission. */
export function observationKey({ Resource, Access, Prefix, Segment }: AclObservation): string {
  return `${Resource} ${Access} ${Prefix} ${Segment}`;
}

/** Sends each permission that a token is asked for to the leader, once. The call carries the token, so no caller can write another's record. */
export function createPermissionRecorder(token: Secret, { accessorId }: ResolvedToken, deps: PermissionRecorderDeps, stopped: AbortSignal): AclObserver {
  const seen = new Map<AclResource, Set<string>>();
  const unsent: AclObservation[] = [];

  async function send(): Promise<void> {
    while (unsent.length > 0 && !stopped.aborted) {
      const observations = unsent.slice(0, BATCH_SIZE);
      try {
        await deps.server.call('ACL.Observe', { observations }, { token, signal: stopped });
        unsent.splice(0, observations.length);
      } catch (thrown) {
        const { code } = LictorError.from(thrown);
        if (code === 'permission-denied' || code === 'acl-disabled') unsent.length = 0;
        else await sleep(deps.clock, RETRY_MS, stopped).catch(() => undefined);
      }
    }
  }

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
    // The call waits for the end of the query that is being evaluated, and takes all of its observations along.
    if (unsent.push(observation) === 1) queueMicrotask(() => void send());
  };
}
