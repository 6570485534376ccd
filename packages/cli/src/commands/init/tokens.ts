import { type Random, randomUuid } from '@lictor/base';
import { secretFingerprint } from '@lictor/pki/internal';
import { ApiError, type ApiToken, type LictorClient, type TokenInput } from '@lictor/sdk';
import { tokenRefusalOf } from '@lictor/sdk/internal';
import { CommandFailure } from '../../framework/command.ts';
import { type ClusterNode, OPERATOR } from './cluster.ts';
import type { ClusterFolder } from './folder.ts';
import { type Grant, MANAGEMENT_GRANT, NODE_PROXY_POLICY, nodeGrantsOf, serviceGrantOf } from './grants.ts';
import type { Session } from './servers.ts';

const RECORDS = 'lictor/init/tokens/';

/**
 * The tokens that `init` has issued, as one reading of the cluster shows them.
 *
 * 1. The KV store has a key with the fingerprint of each issued secret. The record is in the cluster so that it agrees with the tokens
 *    after either the folder or a snapshot has been restored.
 * 2. A recorded secret is never created again, because its token may have been deleted after a leak.
 */
export class IssuedTokens {
  readonly #folder: ClusterFolder;
  readonly #client: LictorClient;
  readonly #options: { readonly signal: AbortSignal };
  #records = new Set<string>();
  /** The cluster's tokens, by the fingerprint of their secret. */
  #live = new Map<string, ApiToken>();

  private constructor({ folder, client, signal }: Session) {
    this.#folder = folder;
    this.#client = client;
    this.#options = { signal };
  }

  /** @param unused the grants whose secrets this run has generated, and which therefore cannot have been issued before */
  static async open(session: Session, unused: readonly Grant[] = []): Promise<IssuedTokens> {
    const { client, signal, cluster } = session;
    const tokens = new IssuedTokens(session);
    const options = { signal, consistency: 'consistent' } as const;
    tokens.#records = new Set((await client.kv.keys(RECORDS, '', options)).value);
    tokens.#live = new Map((await client.acl.tokens.list(options)).value.map((token) => [secretFingerprint(token.SecretID), token]));
    const hasPolicy = (await client.acl.policies.list(options)).value.some(({ Name }) => Name === NODE_PROXY_POLICY.Name);
    // Without records, the policy shows that an earlier version has issued tokens, so any secret in the folder may be among them.
    if (hasPolicy && tokens.#recordedFor(MANAGEMENT_GRANT).length === 0) {
      const exempt = new Set(unused.map(prefixOf));
      for (const grant of grantsOf(session, cluster.nodes)) if (!exempt.has(prefixOf(grant))) await tokens.#record(grant);
    }
    await tokens.#record(MANAGEMENT_GRANT);
    if (!hasPolicy) await client.acl.policies.create(NODE_PROXY_POLICY, { signal });
    return tokens;
  }

  /** Makes the grant's file hold the secret of an existing token. */
  async ensure(grant: Grant, random: Random): Promise<void> {
    const SecretID = this.#folder.readToken(grant);
    const fingerprint = secretFingerprint(SecretID);
    if (!this.#live.has(fingerprint)) {
      if (this.#records.has(prefixOf(grant) + fingerprint)) return this.replace(grant, random);
      await this.#client.acl.tokens.create({ ...grant.token, SecretID }, this.#options);
    }
    await this.#record(grant);
  }

  /** Puts a new token into the grant's file. The former token stays valid, and passes on any permissions that the operator has added. */
  async replace(grant: Grant, random: Random): Promise<void> {
    const former = this.#live.get(secretFingerprint(this.#folder.readToken(grant)));
    const SecretID = randomUuid(random);
    await this.#record(grant);
    // The record comes first, so that an interruption cannot leave a token that `formerOf` would miss.
    await this.#record(grant, SecretID);
    await this.#client.acl.tokens.create({ ...(former === undefined ? grant.token : permissionsOf(former)), SecretID }, this.#options);
    this.#folder.replace(grant.holder, grant.file, `${SecretID}\n`);
  }

  /**
   * Returns the valid tokens that were issued for the grant, and that its file no longer holds. Other tokens may be able to write the
   * records, so a record counts only for a token with the same description.
   * @param replaced the fingerprint of the secret that the file held when the rotation began
   */
  formerOf(grant: Grant, replaced = ''): ApiToken[] {
    const current = secretFingerprint(this.#folder.readToken(grant));
    const { Description } = this.#live.get(current) ?? grant.token;
    const recorded = this.#recordedFor(grant).filter((fingerprint) => this.#live.get(fingerprint)?.Description === Description);
    return [...new Set([replaced, ...recorded])].flatMap((fingerprint) =>
      fingerprint === current ? [] : (this.#live.get(fingerprint) ?? []),
    );
  }

  #recordedFor(grant: Grant): string[] {
    const prefix = prefixOf(grant);
    return [...this.#records].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
  }

  async #record(grant: Grant, secret = this.#folder.readToken(grant)): Promise<void> {
    const key = prefixOf(grant) + secretFingerprint(secret);
    if (!this.#records.has(key)) await this.#client.kv.put(key, '', this.#options);
    this.#records.add(key);
  }
}

/** Returns the grants of the nodes and of their services. */
export function grantsOf({ folder, cluster }: Pick<Session, 'folder' | 'cluster'>, nodes: readonly ClusterNode[]): Grant[] {
  return nodes.flatMap((node) => [
    ...nodeGrantsOf(cluster, node),
    ...folder.servicesOf(node).map((name) => serviceGrantOf(cluster, node, name)),
  ]);
}

/** Creates the management token and the tokens of the grants, unless they exist. @param unused as for `IssuedTokens.open` */
export async function createTokens(session: Session, grants: readonly Grant[], unused: readonly Grant[], random: Random): Promise<void> {
  // A damaged file is reported before anything changes.
  for (const grant of grants) session.folder.readToken(grant);
  if (!(await knowsOwnToken(session))) await bootstrap(session);
  const tokens = await IssuedTokens.open(session, unused);
  for (const grant of grants) await tokens.ensure(grant, random);
}

async function knowsOwnToken({ client, signal }: Session): Promise<boolean> {
  try {
    await client.acl.tokens.self({ signal });
    return true;
  } catch (error) {
    if (tokenRefusalOf(error) === undefined) throw error;
    return false;
  }
}

async function bootstrap(session: Session): Promise<void> {
  const { folder, client, signal } = session;
  try {
    await client.acl.bootstrap(folder.readToken(MANAGEMENT_GRANT), { signal });
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 403) throw error;
    // A new leader may just have created the same token from `initial_management`.
    if (await knowsOwnToken(session)) return;
    const file = folder.pathOf(OPERATOR, MANAGEMENT_GRANT.file);
    throw new CommandFailure(`the cluster has another management token. Put its secret into ${file}. ${error.message}`);
  }
}

function prefixOf({ holder, file }: Grant): string {
  return `${RECORDS}${holder}/${file}/`;
}

function permissionsOf(token: ApiToken): TokenInput {
  const { Description, Local, Policies = [], Roles = [], ServiceIdentities = [], NodeIdentities = [], TemplatedPolicies = [] } = token;
  return { Description, Local, Policies, Roles, ServiceIdentities, NodeIdentities, TemplatedPolicies };
}
