import { type Clock, sleep } from '@lictor/base';
import { ApiError, createClient, isRetryable, type LictorClient } from '@lictor/sdk';
import { tokenRefusalOf } from '@lictor/sdk/internal';
import { CommandFailure, describeError } from '../../framework/command.ts';
import { withDeadline } from '../../framework/deadline.ts';
import { type Cluster, type ClusterNode, OPERATOR, serversOf } from './cluster.ts';
import { serverUrlsOf } from './files.ts';
import type { ClusterFolder } from './folder.ts';
import { NODE_PROXY_POLICY, tokensOf } from './grants.ts';

export interface ServersOptions {
  /** The address to call, or empty for those of all servers. */
  readonly address: string;
  /** How long a step is repeated after its first attempt has begun. */
  readonly waitMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const PROBE_TIMEOUT_MS = 5_000;
const STEP_TIMEOUT_MS = 120_000;
const PAUSE_MS = 500;

/** The cluster is not ready for a step, and may be soon. */
class NotReady extends Error {}

/**
 * The operator's calls to the servers of a folder. The variables of other commands are ignored, because they may name another cluster,
 * which must not get these secrets.
 */
export class Servers {
  readonly #folder: ClusterFolder;
  readonly #cluster: Cluster;
  readonly #options: ServersOptions;
  readonly #managementToken: string;
  readonly #clients: readonly LictorClient[];
  #current: LictorClient | undefined;

  constructor(folder: ClusterFolder, cluster: Cluster, options: ServersOptions) {
    this.#folder = folder;
    this.#cluster = cluster;
    this.#options = options;
    this.#managementToken = folder.readToken(OPERATOR, 'management.token');
    const tls = {
      caFile: folder.pathOf(OPERATOR, 'ca.pem'),
      certFile: folder.pathOf(OPERATOR, 'cert.pem'),
      keyFile: folder.pathOf(OPERATOR, 'key.pem'),
    };
    const addresses = options.address === '' ? serverUrlsOf(cluster) : [options.address];
    this.#clients = addresses.map((address) =>
      createClient({ address, ssl: !address.includes('://'), tls, token: this.#managementToken, webProxy: false }),
    );
  }

  /** Creates the management token and the tokens of the nodes, unless they exist. */
  async createTokens(nodes: readonly ClusterNode[]): Promise<void> {
    const tokens = nodes.flatMap((node) =>
      tokensOf(this.#cluster, node).map(({ file, token }) => ({ ...token, SecretID: this.#folder.readToken(node.name, file) })),
    );
    await this.#repeat(async (client, signal) => {
      if (!(await knowsOwnToken(client, signal))) await this.#bootstrap(client, signal);
      const { acl } = client;
      const { value: policies } = await acl.policies.list({ signal });
      if (!policies.some(({ Name }) => Name === NODE_PROXY_POLICY.Name)) await acl.policies.create(NODE_PROXY_POLICY, { signal });
      const existing = new Set((await acl.tokens.list({ signal })).value.map(({ SecretID }) => SecretID));
      for (const token of tokens) if (!existing.has(token.SecretID)) await acl.tokens.create(token, { signal });
    });
  }

  /** Waits until the servers that have started without their tokens have repeated their sync. */
  async waitForSync(): Promise<void> {
    const names = new Set(serversOf(this.#cluster).map(({ name }) => name));
    await this.#repeat(async (client, signal) => {
      const { Checks } = await client.agent.doctor({ signal });
      const finding = Checks.find(({ ID }) => ID === 'sync')?.Findings.find(({ Subject }) => names.has(Subject));
      if (finding !== undefined) throw new NotReady(`${finding.Subject}: ${finding.Problem} ${finding.Remedy}`);
    });
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
  }

  async #bootstrap(client: LictorClient, signal: AbortSignal): Promise<void> {
    try {
      await client.acl.bootstrap(this.#managementToken, { signal });
    } catch (error) {
      if (!(error instanceof ApiError) || error.status !== 403) throw error;
      const file = this.#folder.pathOf(OPERATOR, 'management.token');
      throw new CommandFailure(`the cluster has another management token. Put its secret into ${file}. ${error.message}`);
    }
  }

  /** Repeats a step through elections and failures of servers. A failed write may have taken effect, so each step reads first. */
  async #repeat(step: (client: LictorClient, signal: AbortSignal) => Promise<void>): Promise<void> {
    const { clock, waitMs, signal } = this.#options;
    const deadlineMs = clock.monotonic() + waitMs;
    for (;;) {
      try {
        const client = (this.#current ??= await this.#findServer());
        return await withDeadline(clock, STEP_TIMEOUT_MS, signal, (limited) => step(client, limited));
      } catch (error) {
        this.#current = undefined;
        if (!(error instanceof NotReady || isRetryable(error)) || clock.monotonic() >= deadlineMs) throw error;
      }
      await sleep(clock, PAUSE_MS, signal);
    }
  }

  /** Returns the first server that answers with a leader. */
  async #findServer(): Promise<LictorClient> {
    const { clock, signal } = this.#options;
    const reasons = new Set<string>();
    for (const client of this.#clients) {
      try {
        const leader = await withDeadline(clock, PROBE_TIMEOUT_MS, signal, (limited) => client.status.leader({ signal: limited }));
        if (leader !== '') return client;
        reasons.add(`There is no leader. The first election needs all of ${this.#cluster.firstServers.join(', ')}.`);
      } catch (error) {
        reasons.add(describeError(error));
      }
    }
    throw new NotReady(['no server is ready:', ...reasons].join('\n  '));
  }
}

async function knowsOwnToken(client: LictorClient, signal: AbortSignal): Promise<boolean> {
  try {
    await client.acl.tokens.self({ signal });
    return true;
  } catch (error) {
    if (tokenRefusalOf(error) === undefined) throw error;
    return false;
  }
}
