import { GLOBAL_MANAGEMENT_POLICY_ID } from '@lictor/protocol/internal';
import { ApiError, type ApiToken, type LictorClient } from '@lictor/sdk';

/** One of the two clusters of a move. */
export interface Cluster {
  readonly name: 'Consul' | 'Lictor';
  readonly client: LictorClient;
}

/** What an agent tells about its cluster. */
export interface Settings {
  readonly version: string;
  readonly datacenter: string;
  readonly primaryDatacenter: string;
  /** `off` without ACLs. */
  readonly aclPolicy: string;
  /** What holds for calls that no intention matches. */
  readonly intentionPolicy: string;
  /** Empty without a mesh. */
  readonly trustDomain: string;
}

/** Consul 1.8 has the default policy at the top, and later versions have it in `ACLResolverSettings`. */
interface AgentSelf {
  readonly Config: { readonly Version: string; readonly Datacenter: string };
  readonly DebugConfig: {
    readonly PrimaryDatacenter?: string;
    readonly ACLDefaultPolicy?: string;
    readonly ACLResolverSettings?: { readonly ACLDefaultPolicy?: string };
    readonly DefaultIntentionPolicy?: string;
  };
}

/** A former leader may still answer other reads, and a row that it lacks would count as deleted. */
export const CONSISTENT = { consistency: 'consistent' } as const;

export async function readClusterSettings(cluster: Cluster): Promise<Settings> {
  const hasAcls = (await requireFullAccess(cluster)) !== undefined;
  const { value, meta } = await cluster.client.http.query<AgentSelf>('/v1/agent/self');
  const { Config, DebugConfig: debug } = value;
  const policy = debug.ACLResolverSettings?.ACLDefaultPolicy ?? debug.ACLDefaultPolicy ?? meta.defaultAclPolicy;
  const roots = await ignoreApiError(/Connect must be enabled/, cluster.client.connect.caRoots(CONSISTENT));
  return {
    version: Config.Version,
    datacenter: Config.Datacenter,
    primaryDatacenter: debug.PrimaryDatacenter || Config.Datacenter,
    aclPolicy: hasAcls ? policy : 'off',
    intentionPolicy: roots?.meta.defaultIntentionPolicy || debug.DefaultIntentionPolicy || (hasAcls ? policy : 'allow'),
    trustDomain: roots?.value.TrustDomain ?? '',
  };
}

/**
 * Requires a token that sees every row. Lists silently leave out what a token may not read, and such a row would count as deleted. Any
 * second policy or role could deny something.
 * @returns the index of the token's last change, or undefined without ACLs
 */
export async function requireFullAccess({ name, client }: Cluster, signal?: AbortSignal): Promise<number | undefined> {
  const self = client.http.query<ApiToken>('/v1/acl/token/self', { ...CONSISTENT, ...(signal && { signal }) });
  const token = (await ignoreApiError(/ACL support disabled/, self))?.value;
  if (token === undefined) return undefined;
  const links = [...(token.Policies ?? []), ...(token.Roles ?? [])];
  if (links.length === 1 && links[0]?.ID === GLOBAL_MANAGEMENT_POLICY_ID) return token.ModifyIndex;
  throw new Error(`the token for ${name} may see only a part of it: it needs the policy global-management, and no other policy or role`);
}

/** Resolves with undefined when the agent refuses the request with this text, by which it says that it lacks a feature or a row. */
export async function ignoreApiError<T>(text: RegExp, request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof ApiError && text.test(error.message)) return undefined;
    throw error;
  }
}
