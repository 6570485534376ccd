import { connect } from 'node:net';
import type { AgentMember, AgentPool, AgentPools, Membership, PoolCoordinate, PoolMember } from '@lictor/api/internal';
import { type Clock, type HostPort, joinHostPort, type Logger, parseHostPortOr } from '@lictor/base';
import { lookupHost } from '@lictor/base/system';
import type { RuntimeConfig } from '@lictor/config/internal';
import { type Coordinate, LictorError } from '@lictor/protocol/internal';
import { dialErrorText, timeoutText } from '../checks/probes/go-errors.ts';
import { memberName, memberTags } from './member-tags.ts';

const DIAL_TIMEOUT_MS = 10_000;
const STATUSES = { alive: 1, leaving: 2, left: 3, failed: 4 } as const;
const PROTOCOLS = { ProtocolMin: 1, ProtocolMax: 5, ProtocolCur: 2, DelegateMin: 2, DelegateMax: 5, DelegateCur: 4 } as const;

/** The coordinate of a node without measurements, as in Serf's Vivaldi configuration. */
const ORIGIN: Coordinate = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.000_01 };
/** Serf's counters of an agent that has sent no messages. */
const STANDALONE_STATS = { event_time: 1, member_time: 1, query_time: 1 };
const COUNTERS = ['coordinate_resets', 'encrypted', 'event_queue', 'health_score', 'intent_queue', 'query_queue'] as const;

export interface MembershipDeps {
  readonly config: () => RuntimeConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The version in member tags, such as `1.21.0dev:`. */
  readonly buildTag: string;
  readonly pools: AgentPools;
}

/** The members of the gossip pools for the API. An agent without gossip is the only member. */
export class AgentMembership implements Membership {
  readonly #deps: MembershipDeps;

  constructor(deps: MembershipDeps) {
    this.#deps = deps;
  }

  members(wan: boolean): readonly AgentMember[] {
    const config = this.#deps.config();
    if (wan && !config.server) return [];
    const pool = this.#pool(wan);
    return pool === undefined ? [this.#self(config, wan)] : pool.members().map((member) => toAgentMember(member));
  }

  /** The number of agents in this datacenter. */
  get clusterSize(): number {
    return this.#pool(false)?.members().length ?? 1;
  }

  coordinate(): Coordinate {
    const pool = this.#pool(false);
    return pool === undefined ? ORIGIN : toApiCoordinate(pool.coordinate());
  }

  stats(wan: boolean): Readonly<Record<string, number>> {
    const members = this.members(wan);
    const count = (status: AgentMember['Status']): number => members.filter(({ Status }) => Status === status).length;
    const none = Object.fromEntries(COUNTERS.map((name) => [name, 0]));
    const counters = this.#pool(wan)?.stats() ?? STANDALONE_STATS;
    return { ...none, ...counters, members: members.length, failed: count(STATUSES.failed), left: count(STATUSES.left) };
  }

  /** Makes a member leave. A server is also in the WAN pool, as NODE.DATACENTER, and leaves both. @throws LictorError */
  async forceLeave(node: string, { prune, wan }: { readonly prune: boolean; readonly wan: boolean }): Promise<void> {
    const config = this.#deps.config();
    if (wan && !config.server) throw new LictorError('rejected', 'Must be a server to force-leave a node from the WAN cluster');
    this.#deps.logger.info('Force leaving node', { node, wan, prune });
    const suffix = `.${config.datacenter}`;
    const wanName = wan || node.endsWith(suffix) ? node : `${node}${suffix}`;
    const found = [...(wan ? [] : [this.#remove(node, prune, false)]), ...(config.server ? [this.#remove(wanName, prune, true)] : [])];
    if (!found.some(Boolean)) throw new LictorError('rejected', `agent: No node found with name '${node}'`);
  }

  async join(address: string, wan: boolean): Promise<void> {
    const config = this.#deps.config();
    if (wan && !config.server) throw new LictorError('rejected', 'Must be a server to join WAN cluster');
    if (wan && config.gossip.federation !== undefined) {
      throw new LictorError('rejected', 'WAN join is disabled when wan federation via mesh gateways is enabled');
    }
    const port = wan ? config.ports.serfWan : config.ports.serfLan;
    const target = parseHostPortOr(address, port);
    // An agent can join itself, as in Consul; people try the command out in this way.
    const own = [config.advertiseAddress, config.bindAddress, 'localhost'];
    if (target.port === port && own.includes(target.host)) return;
    const where = joinHostPort(target.host, target.port);
    const reason = await this.#tryJoin(where, target, this.#pool(wan));
    if (reason !== undefined) throw new LictorError('rejected', `1 error occurred:\n\t* Failed to join ${where}: ${reason}\n\n`);
  }

  /** Makes a member of one pool leave. @returns whether there is such a member */
  #remove(node: string, prune: boolean, wan: boolean): boolean {
    const names = this.members(wan).map(({ Name }) => Name);
    // Names in gossip are case-sensitive, but those in the catalog are not, and operators copy them from there.
    const name = names.includes(node) ? node : names.find((other) => other.toLowerCase() === node.toLowerCase());
    if (name === undefined) return false;
    this.#pool(wan)?.forceLeave(name, { prune });
    return true;
  }

  #pool(wan: boolean): AgentPool | undefined {
    const { lan, wan: wanPool } = this.#deps.pools;
    return wan ? wanPool : lan;
  }

  #self(config: RuntimeConfig, wan: boolean): AgentMember {
    return {
      Name: memberName(config, wan),
      Addr: wan ? config.advertiseAddressWan : config.advertiseAddress,
      // A port that is switched off is -1, which Consul's Go client cannot read into its unsigned number.
      Port: Math.max(0, wan ? config.ports.serfWan : config.ports.serfLan),
      Tags: memberTags(config, wan, this.#deps.buildTag),
      Status: STATUSES.alive,
      ...PROTOCOLS,
    };
  }

  /** Joins a member. @returns the reason for a failure */
  async #tryJoin(where: string, target: HostPort, pool: AgentPool | undefined): Promise<string | undefined> {
    if (pool === undefined) return (await this.#dial(target)) ?? 'it answers, but this agent runs by itself and cannot join others';
    const { joined, failures } = await pool.join([where]);
    if (joined > 0) return undefined;
    // An address that cannot be reached is reported with Consul's text.
    return (await this.#dial(target)) ?? failures[0]?.error.message ?? 'no member answered';
  }

  #dial(target: HostPort): Promise<string | undefined> {
    const where = joinHostPort(target.host, target.port);
    return new Promise((resolve) => {
      const socket = connect({ ...target, lookup: lookupHost });
      const finish = (text: string | undefined): void => {
        timer.cancel();
        socket.destroy();
        resolve(text);
      };
      const timer = this.#deps.clock.setTimer(DIAL_TIMEOUT_MS, () => finish(timeoutText('tcp', where)));
      socket.on('error', (error) => finish(dialErrorText('tcp', where, error)));
      socket.once('connect', () => finish(undefined));
    });
  }
}

/** Turns a coordinate of gossip into that of the API. */
export function toApiCoordinate(coordinate: PoolCoordinate | Coordinate): Coordinate {
  if ('Vec' in coordinate) return coordinate;
  const { vec, error, adjustment, height } = coordinate;
  return { Vec: [...vec], Error: error, Adjustment: adjustment, Height: height };
}

/** Turns a member into the form of /v1/agent/members. */
function toAgentMember({ name, address, tags, status }: PoolMember): AgentMember {
  const { host, port } = parseHostPortOr(address, 0);
  return { Name: name, Addr: host, Port: port, Tags: tags, Status: STATUSES[status], ...PROTOCOLS };
}
