import { isObject } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { ApiToken } from '@lictor/sdk';
import { type ObjectName, type Pod, PODS } from '../api/resources.ts';
import type { ControllerContext } from '../common/context.ts';
import { namesOf } from '../common/names.ts';
import { ignoreMissing } from '../common/missing.ts';

const LOGIN_DESCRIPTION = 'token created via login: ';
const POD_KEY = /^([a-z\d][a-z\d-]{0,62})\/([a-z\d][a-z\d.-]{0,252})$/;

/** What the sweep of tokens needs to know about pods. */
export interface PodLookup {
  /** Returns the pod as the informer has it, which may be late. */
  cached(name: ObjectName): Pod | undefined;
  /** Whether the pod will never run again. */
  isDead(pod: Pod): boolean;
}

/** Returns the pod that the meta of a login has named. */
export function podOfToken({ Description }: Pick<ApiToken, 'Description'>): (ObjectName & { readonly uid: unknown }) | undefined {
  if (!Description.startsWith(LOGIN_DESCRIPTION)) return undefined;
  try {
    const meta: unknown = JSON.parse(Description.slice(LOGIN_DESCRIPTION.length));
    if (!isObject(meta) || typeof meta['pod'] !== 'string') return undefined;
    const [, namespace, name] = POD_KEY.exec(meta['pod']) ?? [];
    return name === undefined ? undefined : { namespace, name, uid: meta['pod-uid'] };
  } catch {
    return undefined;
  }
}

/** Deletes the login tokens of pods that are dead or gone. A token that names no pod is left to the program that has logged in. */
export async function sweepTokens(lookup: PodLookup, context: ControllerContext): Promise<void> {
  const { kube, servers, settings, clock, signal } = context;
  const slices = new SliceQueue(clock);
  const { value: tokens } = await servers.acl.tokens.list({ authMethod: namesOf(settings).authMethod, signal });
  for (const token of tokens) {
    await slices.turn();
    const owner = podOfToken(token);
    if (owner === undefined) continue;
    const isOwner = (pod: Pod | undefined): boolean =>
      pod !== undefined && (owner.uid ?? pod.metadata.uid) === pod.metadata.uid && !lookup.isDead(pod);
    // A pod can log in before the informer has it, so only the API server can say that it is gone.
    if (!isOwner(lookup.cached(owner)) && !isOwner(await kube.get(PODS, owner))) await deleteToken(token, context);
  }
}

/** Returns the login tokens that have the identity of a service. */
export async function tokensWithName(name: string, { servers, settings, signal }: ControllerContext): Promise<ApiToken[]> {
  const { value } = await servers.acl.tokens.list({ serviceName: name, signal });
  return value.filter(({ AuthMethod }) => AuthMethod === namesOf(settings).authMethod);
}

export async function deleteToken({ AccessorID }: ApiToken, { servers, signal }: ControllerContext): Promise<void> {
  await servers.acl.tokens.delete(AccessorID, { signal }).catch(ignoreMissing);
}
