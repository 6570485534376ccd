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

/** The limits of a token's record: the number of observations for each resource, and the length of a name. */
export const MAX_OBSERVATIONS = 1000;
export const MAX_OBSERVED_NAME = 1024;
const BATCH_SIZE = 200;
const RETRY_MS = 5000;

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
    // Sending waits until the current query has been evaluated, so that one RPC carries all of its observations.
    if (unsent.push(observation) === 1) queueMicrotask(() => void send());
  };
}
