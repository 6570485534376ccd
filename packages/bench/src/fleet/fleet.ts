import { atMostAtATime } from '@lictor/base';
import { request } from 'undici';
import type { BenchAgent } from '../targets/agent.ts';
import { BenchCluster } from '../targets/cluster.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';

export const UPSTREAMS = ['api', 'db', 'queue'] as const;
/** The address of the first instance of each upstream. */
export const FIRST_ADDRESS = '192.0.2.100';
export const SIDECARS_PER_NODE = 10;
const SIDECARS_PER_SERVICE = 10;
const INSTANCES = 50;
const ROOT_TOKEN = '00000000-0000-4000-8000-000000000001';
/** The limits on updates, signatures and connections from one address are lifted, because they would be all that is measured. */
const CONFIG = `
  acl { enabled = true default_policy = "deny" tokens { initial_management = "${ROOT_TOKEN}" default = "${ROOT_TOKEN}" } }
  connect { enabled = true ca_config { csr_max_per_second = 0 } }
  limits { rpc_max_conns_per_client = 10000 }
  telemetry { prometheus_retention_time = "1h" disable_hostname = true }`;
const CONSUL_CONFIG = 'xds { update_max_per_second = 1000000 }';

/** A sidecar of the catalog with its own token. */
export interface FleetMember {
  readonly id: string;
  readonly service: string;
  readonly node: string;
  readonly token: string;
}

/** Three servers with ACLs, and a catalog of sidecars, ten to a service, that all call the same three HTTP services of 50 instances. */
export class Fleet {
  readonly cluster: BenchCluster;
  members: readonly FleetMember[] = [];
  /** The server that gets the writes. */
  entry: BenchAgent;
  readonly #inTurn = atMostAtATime(64);

  private constructor(cluster: BenchCluster, entry: BenchAgent) {
    this.cluster = cluster;
    this.entry = entry;
  }

  static async start(target: Target, scope: Scope, sidecars: number, raftMultiplier = 1): Promise<Fleet> {
    const hcl = `${CONFIG} performance { raft_multiplier = ${raftMultiplier} } ${target.name === 'consul' ? CONSUL_CONFIG : ''}`;
    const cluster = await BenchCluster.start(target, scope, 3, hcl);
    const fleet = new Fleet(cluster, await cluster.ready());
    await fleet.setProxyDefaults({});
    for (const service of UPSTREAMS) await fleet.addInstances(service, INSTANCES);
    fleet.members = await Promise.all(Array.from({ length: sidecars }, (_, at) => fleet.#addMember(at)));
    return fleet;
  }

  rssKib(): number {
    return this.cluster.servers.reduce((sum, server) => sum + server.rssMib() * 1024, 0);
  }

  async addInstances(service: string, count: number): Promise<void> {
    await Promise.all(Array.from({ length: count }, (_, at) => this.register(service, at, `192.0.2.${100 + (at % 100)}`)));
  }

  register(service: string, at: number, address: string): Promise<unknown> {
    return this.put('/v1/catalog/register', sidecar(service, at, address));
  }

  setProxyDefaults(config: object): Promise<unknown> {
    return this.put('/v1/config', { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http', ...config } });
  }

  allowEverywhere(source: string): Promise<unknown> {
    return this.put('/v1/config', { Kind: 'service-intentions', Name: '*', Sources: [{ Name: source, Action: 'allow' }] });
  }

  put<T>(path: string, value: object): Promise<T> {
    return this.#inTurn(async () => {
      const { statusCode, body } = await request(`http://127.0.0.1:${this.entry.port}${path}`, {
        method: 'PUT',
        body: JSON.stringify(value),
      });
      const text = await body.text();
      if (statusCode !== 200) throw new Error(`PUT ${path}: ${statusCode} ${text}`);
      return JSON.parse(text || 'null') as T;
    });
  }

  async #addMember(at: number): Promise<FleetMember> {
    const service = `app${Math.floor(at / SIDECARS_PER_SERVICE)}`;
    await this.register(service, at, '192.0.2.255');
    const { SecretID } = await this.put<{ SecretID: string }>('/v1/acl/token', { ServiceIdentities: [{ ServiceName: service }] });
    return { id: `${service}-${at}`, service, node: nodeOf(at), token: SecretID };
  }
}

/** The registration of the sidecar `SERVICE-AT`. */
export function sidecar(service: string, at: number, Address: string): object {
  const Upstreams = UPSTREAMS.map((DestinationName, position) => ({ DestinationName, LocalBindPort: 9_000 + position }));
  const Proxy = { DestinationServiceName: service, LocalServicePort: 8_080, Upstreams };
  return {
    Node: nodeOf(at),
    Address: '192.0.2.254',
    Service: { Kind: 'connect-proxy', ID: `${service}-${at}`, Service: `${service}-sidecar-proxy`, Address, Port: 20_000 + at, Proxy },
  };
}

/** No node has two sidecars of one service. */
export function nodeOf(at: number): string {
  return `node-${Math.floor(at / (SIDECARS_PER_NODE * SIDECARS_PER_SERVICE))}-${at % SIDECARS_PER_SERVICE}`;
}
