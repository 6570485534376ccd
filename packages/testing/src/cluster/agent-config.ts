import { join } from 'node:path';
import { freePorts } from '@lictor/base/testing';

/** The ports of an agent on 127.0.0.1. */
export interface AgentPorts {
  readonly http: number;
  readonly server: number;
  readonly serf: number;
}

export interface AgentPlan {
  readonly name: string;
  readonly dataDir: string;
  readonly ports: AgentPorts;
  /** The number of servers that form the cluster; 0 for a client agent. */
  readonly expect: number;
  /** Gossip ports of the agents to join. */
  readonly joins: readonly number[];
}

/** Gossip timing for one machine: a failed member is detected within two seconds. */
const QUICK_GOSSIP = `gossip_lan { gossip_interval = "20ms" probe_interval = "200ms" probe_timeout = "100ms" suspicion_mult = 2 }`;
const QUICK_SETTINGS = `
  disable_keyring_file = true
  leave_on_terminate = false
  performance { raft_multiplier = 1 leave_drain_time = "0s" }
  ${QUICK_GOSSIP}`;
const PORTS_EACH = 3;

/** Gives names, folders and free ports to the agents of a cluster. The servers come first. */
export async function planAgents(folder: string, servers: number, clients: number): Promise<AgentPlan[]> {
  const numbers = await freePorts((servers + clients) * PORTS_EACH);
  const plans = Array.from({ length: servers + clients }, (_, at) => {
    const name = at < servers ? `server-${at + 1}` : `client-${at - servers + 1}`;
    const [http = 0, server = 0, serf = 0] = numbers.slice(at * PORTS_EACH);
    return { name, dataDir: join(folder, name), ports: { http, server, serf }, expect: at < servers ? servers : 0 };
  });
  const joins = plans.length > 1 ? plans.slice(0, servers).map(({ ports }) => ports.serf) : [];
  return plans.map((plan) => ({ ...plan, joins }));
}

/**
 * Creates an agent's configuration, which opens only the ports that tests need.
 * @param settings Take the place of those that make an agent detect failures and stop quickly
 */
export function agentConfig({ name, dataDir, ports, expect, joins }: AgentPlan, settings = QUICK_SETTINGS): string {
  const role = expect === 0 ? '' : expect === 1 ? 'server = true bootstrap = true' : `server = true bootstrap_expect = ${expect}`;
  return `
    node_name = ${JSON.stringify(name)}
    data_dir = ${JSON.stringify(dataDir)}
    ${role}
    bind_addr = "127.0.0.1"
    client_addr = "127.0.0.1"
    retry_join = ${JSON.stringify(joins.map((port) => `127.0.0.1:${port}`))}
    retry_interval = "1s"
    ports {
      http = ${ports.http} server = ${ports.server} serf_lan = ${ports.serf}
      serf_wan = -1 dns = -1 grpc = -1 grpc_tls = -1
    }
    ${settings}`;
}
