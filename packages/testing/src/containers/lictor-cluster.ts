import { randomUUID } from 'node:crypto';
import { systemClock, systemRandom } from '@lictor/base/system';
import type { StartedNetwork } from 'testcontainers';
import { type AgentTls, type AgentTlsIssuer, createAgentTlsIssuer, createGossipKey } from '../credentials.ts';
import { aclConfig } from '../settings.ts';
import { type ClusterOptions, type CompleteClusterOptions, completeOptions } from './cluster-options.ts';
import { CONFIG_DIR, LictorContainer } from './lictor-container.ts';
import { type ClusterNetwork, startNetwork } from './network.ts';
import { StartedLictorCluster } from './started-lictor-cluster.ts';
import type { StartedLictorContainer } from './started-lictor-container.ts';

const TLS_DIR = '/lictor/tls';

/** An agent with a fixed address in its cluster's network. */
class Member extends LictorContainer {
  constructor(image: string | undefined, { network, nextAddress }: ClusterNetwork) {
    super(image);
    this.withNetwork(network);
    this.createOpts.NetworkingConfig = { EndpointsConfig: { [network.getName()]: { IPAMConfig: { IPv4Address: nextAddress() } } } };
  }
}

/** Servers and client agents in containers on a network of their own, with encrypted gossip and mutual TLS. */
export class LictorCluster {
  readonly #options: CompleteClusterOptions;
  readonly #token: string | undefined;

  /** @throws RangeError */
  constructor(options: ClusterOptions = {}) {
    this.#options = completeOptions(options);
    this.#token = this.#options.acl ? randomUUID() : undefined;
  }

  /** Starts the cluster. Resolves when every agent knows a leader and is in the catalog. If one agent fails to start, the others are stopped. */
  async start(): Promise<StartedLictorCluster> {
    const subnet = await startNetwork();
    const { network } = subnet;
    const settled = await Promise.allSettled(await this.#containers(subnet).then((made) => made.map((container) => container.start())));
    const started = settled.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    const failed = settled.find((result) => result.status === 'rejected');
    try {
      if (failed !== undefined) throw failed.reason;
      const { servers } = this.#options;
      const cluster = new StartedLictorCluster(network, started.slice(0, servers), started.slice(servers), this.#token);
      await cluster.nodesAreHealthy();
      return cluster;
    } catch (thrown) {
      await stopAll(started, network);
      throw thrown;
    }
  }

  async #containers(subnet: ClusterNetwork): Promise<LictorContainer[]> {
    const { servers, clients, datacenter, tls } = this.#options;
    const serverNames = names('server', servers);
    const issuer = tls ? await createAgentTlsIssuer({ clock: systemClock, random: systemRandom }, { datacenter }) : undefined;
    const common = {
      datacenter,
      encrypt: createGossipKey(systemRandom),
      retry_join: serverNames.map((name) => nameOf(subnet.network, name)),
      retry_interval: '1s',
    };
    const serverConfig = { ...common, server: true, bootstrap_expect: servers, performance: { raft_multiplier: 1 } };
    return Promise.all([
      ...serverNames.map((name) => this.#container(name, subnet, serverConfig, issuer?.server())),
      ...names('client', clients).map((name) => this.#container(name, subnet, { ...common, server: false }, issuer?.client(name))),
    ]);
  }

  async #container(
    name: string,
    subnet: ClusterNetwork,
    config: Readonly<Record<string, unknown>>,
    tls: ReturnType<AgentTlsIssuer['server']> | undefined,
  ): Promise<LictorContainer> {
    const container = new Member(this.#options.image, subnet)
      .withAgentFlags(`-node=${name}`)
      .withHostname(name)
      .withName(nameOf(subnet.network, name))
      .withConfig(config);
    if (tls !== undefined) addTls(container, await tls);
    // The file's name sorts first, so that the option `config` takes precedence.
    if (this.#token !== undefined) container.withToken(this.#token).withSecretFile(`${CONFIG_DIR}/000-acl.hcl`, aclConfig(this.#token));
    return container.withConfig(this.#options.config);
  }
}

function addTls(container: LictorContainer, { caPem, certPem, keyPem }: AgentTls): void {
  const paths = { ca_file: `${TLS_DIR}/ca.pem`, cert_file: `${TLS_DIR}/cert.pem`, key_file: `${TLS_DIR}/key.pem` };
  container
    .withSecretFile(paths.ca_file, caPem)
    .withSecretFile(paths.cert_file, certPem)
    .withSecretFile(paths.key_file, keyPem)
    .withConfig({
      tls: { defaults: { ...paths, verify_outgoing: true }, internal_rpc: { verify_incoming: true, verify_server_hostname: true } },
    });
}

/** The name by which other agents find this one. With a network alias, testcontainers would attach the default network too, and the agent would have two addresses. */
function nameOf(network: StartedNetwork, agent: string): string {
  return `lictor-${network.getName()}-${agent}`;
}

function names(role: string, count: number): string[] {
  return Array.from({ length: count }, (_, position) => `${role}-${position + 1}`);
}

async function stopAll(containers: readonly StartedLictorContainer[], network: StartedNetwork): Promise<void> {
  await Promise.allSettled(containers.map((container) => container.stop()));
  await network.stop();
}
