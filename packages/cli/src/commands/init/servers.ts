import { type Clock, sleep } from '@lictor/base';
import { createClient, isRetryable, type LictorClient } from '@lictor/sdk';
import { describeError } from '../../framework/command.ts';
import { withDeadline } from '../../framework/deadline.ts';
import { type Cluster, OPERATOR, serversOf } from './cluster.ts';
import { serverUrlsOf } from './files.ts';
import type { ClusterFolder } from './folder.ts';
import { MANAGEMENT_GRANT } from './grants.ts';

export interface ServersOptions {
  /** The address to call, or empty for those of all servers. */
  readonly address: string;
  /** How long a step is repeated after its first attempt has begun. */
  readonly waitMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** One attempt at a step, with a server that has a leader. */
export interface Session {
  readonly folder: ClusterFolder;
  readonly cluster: Cluster;
  readonly client: LictorClient;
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
  /** The address that answered last comes first. */
  #addresses: readonly string[];

  constructor(folder: ClusterFolder, cluster: Cluster, options: ServersOptions) {
    this.#folder = folder;
    this.#cluster = cluster;
    this.#options = options;
    this.#addresses = options.address === '' ? serverUrlsOf(cluster) : [options.address];
  }

  /** Waits until the servers that have started without their tokens have repeated their sync. */
  async waitForSync(): Promise<void> {
    const names = new Set(serversOf(this.#cluster).map(({ name }) => name));
    await this.call(async ({ client, signal }) => {
      const { Checks } = await client.agent.doctor({ signal });
      const finding = Checks.find(({ ID }) => ID === 'sync')?.Findings.find(({ Subject }) => names.has(Subject));
      if (finding !== undefined) throw new NotReady(`${finding.Subject}: ${finding.Problem} ${finding.Remedy}`);
    });
  }

  /** Repeats a step through elections and failures of servers. A failed write may have taken effect, so each step reads first. */
  async call<Result>(step: (session: Session) => Promise<Result>): Promise<Result> {
    const { clock, waitMs, signal } = this.#options;
    const deadlineMs = clock.monotonic() + waitMs;
    for (;;) {
      try {
        return await this.#attempt(step);
      } catch (error) {
        if (!(error instanceof NotReady || isRetryable(error)) || clock.monotonic() >= deadlineMs) throw error;
      }
      await sleep(clock, PAUSE_MS, signal);
    }
  }

  async #attempt<Result>(step: (session: Session) => Promise<Result>): Promise<Result> {
    const { clock, signal } = this.#options;
    const session = { folder: this.#folder, cluster: this.#cluster, client: await this.#findServer() };
    try {
      return await withDeadline(clock, STEP_TIMEOUT_MS, signal, (limited) => step({ ...session, signal: limited }));
    } finally {
      await session.client.close();
    }
  }

  /** Returns a client of the first server that answers with a leader. */
  async #findServer(): Promise<LictorClient> {
    const { clock, signal } = this.#options;
    const reasons = new Set<string>();
    for (const address of this.#addresses) {
      const client = this.#createClient(address);
      try {
        const leader = await withDeadline(clock, PROBE_TIMEOUT_MS, signal, (limited) => client.status.leader({ signal: limited }));
        if (leader !== '') {
          this.#addresses = [...new Set([address, ...this.#addresses])];
          return client;
        }
        reasons.add(`There is no leader. The first election needs all of ${this.#cluster.firstServers.join(', ')}.`);
      } catch (error) {
        reasons.add(describeError(error));
      }
      await client.close();
    }
    throw new NotReady(['no server is ready:', ...reasons].join('\n  '));
  }

  /** The credentials are read for each attempt, because a rotation replaces them. */
  #createClient(address: string): LictorClient {
    const pathOf = (file: string): string => this.#folder.pathOf(OPERATOR, file);
    const tls = { caFile: pathOf('ca.pem'), certFile: pathOf('cert.pem'), keyFile: pathOf('key.pem') };
    return createClient({ address, ssl: !address.includes('://'), tls, token: this.#folder.readToken(MANAGEMENT_GRANT), webProxy: false });
  }
}
