import { joinHostPort, parseHostPort, sleep } from '@lictor/base';
import { joinTargets } from '@lictor/client-agent/internal';
import { plainAddresses, type RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool, Transport } from '@lictor/gossip';
import { LictorError, type Member } from '@lictor/protocol/internal';
import type { FederatedServer, GatewayFederation, GossipMessage, SendGossip } from '@lictor/server/internal';
import type { CommonDeps } from '../deps.ts';
import { createPool, type PoolDeps } from './create-pool.ts';
import { discoverAddresses } from './discover.ts';
import { GatewayTransport } from './gateway-transport.ts';
import { nodeOf } from './servers.ts';
import { wanAddressOf } from './wan-flood.ts';

type WanConfig = NonNullable<RuntimeConfig['gossip']['wan']>;
type FederationConfig = NonNullable<RuntimeConfig['gossip']['federation']>;

/** Matches `server.DATACENTER:PORT`, the join address that stands for any server of that datacenter. */
const ANY_SERVER = /^server\.(.+):\d+$/;

/** The port of a discovered gateway that comes without one. It is the default port of mesh gateways. */
const GATEWAY_PORT = 8443;

/**
 * The WAN pool of a server that federates through mesh gateways.
 *
 * 1. Gossip itself spreads the gateways' addresses, as a tag, so federation needs neither a leader nor a token.
 * 2. A server dials the remote gateways directly, so it can announce new addresses even while its own gateways are down.
 * 3. A secondary keeps joining the primary, so the primary finds all datacenters again after it has reaped their servers.
 */
export class Federation implements GatewayFederation {
  readonly pool: GossipPool;
  readonly #config: RuntimeConfig;
  readonly #settings: FederationConfig;
  readonly #lan: GossipPool;
  readonly #deps: CommonDeps;
  /** The addresses of `primary_gateways`, with those that its discovery entries stood for at the last search. */
  #primaryGateways: readonly string[];
  #transport: GatewayTransport | undefined;
  #send: SendGossip = () => Promise.reject(new LictorError('unavailable', 'the server has not started'));

  constructor(config: RuntimeConfig, settings: WanConfig & FederationConfig, lan: GossipPool, deps: PoolDeps) {
    this.#config = config;
    this.#settings = settings;
    this.#lan = lan;
    this.#deps = deps;
    this.#primaryGateways = plainAddresses(settings.primaryGateways);
    const wrapTransport = (direct: Transport): Transport => {
      this.#transport = new GatewayTransport(joinHostPort(settings.advertiseAddress, settings.port), {
        clock: deps.clock,
        direct,
        send: (...message) => this.#send(...message),
        locate: (address) => this.#locate(address),
      });
      return deps.wrapTransport(this.#transport);
    };
    this.pool = createPool(config, settings, true, { ...deps, wrapTransport });
  }

  gatewaysOf(datacenter: string): readonly string[] {
    const configured = datacenter === this.#config.primaryDatacenter ? this.#primaryGateways : [];
    return [...new Set([...announcedGateways(this.pool.members(), datacenter), ...configured])];
  }

  announce(gateways: readonly string[]): void {
    const { tags } = this.pool.self;
    const tag = encodeGatewayTag(gateways);
    if (tag === (tags[GATEWAY_TAG] ?? '')) return;
    try {
      this.pool.setTags({ ...tags, [GATEWAY_TAG]: tag });
    } catch (error) {
      return this.#deps.logger.error('cannot announce the mesh gateways of this datacenter', { error });
    }
    // Gossip skips failed members, and all remote members may have failed while no gateway worked. A join delivers the new tag anyway.
    for (const datacenter of new Set(this.#remoteMembers().map(datacenterOf))) void this.#join(datacenter);
  }

  attach(send: SendGossip): void {
    this.#send = send;
  }

  async receive(message: GossipMessage): Promise<Uint8Array | undefined> {
    return this.#transport?.receive(message);
  }

  /** Joins the primary datacenter at every interval until `signal` aborts. `configured` returns `primary_gateways` after the last reload. */
  async followPrimary(configured: () => readonly string[], signal: AbortSignal): Promise<void> {
    const { primaryGateways, intervalMs } = this.#settings;
    if (primaryGateways.length === 0) return;
    while (!signal.aborted) {
      await this.#discoverPrimaryGateways(configured(), signal);
      if (signal.aborted) return;
      await this.#join(this.#config.primaryDatacenter);
      await sleep(this.#deps.clock, intervalMs, signal).catch(() => undefined);
    }
  }

  /** A cloud is asked only while no server of the primary is alive, because those announce their gateways themselves. */
  async #discoverPrimaryGateways(configured: readonly string[], signal: AbortSignal): Promise<void> {
    const { primaryDatacenter } = this.#config;
    if (this.pool.members().some((member) => member.status === 'alive' && datacenterOf(member) === primaryDatacenter)) return;
    const discover = (addresses: readonly string[]) => discoverAddresses(addresses, this.#deps, signal);
    const found = await joinTargets(configured, { discover, defaultPort: GATEWAY_PORT });
    if (found.length > 0) this.#primaryGateways = found;
  }

  async #join(datacenter: string): Promise<void> {
    const { failures } = await this.pool.join([`server.${datacenter}`]);
    for (const { error } of failures) {
      this.#deps.logger.warn('cannot join a datacenter through its mesh gateways', { datacenter, error: error.message });
    }
  }

  #remoteMembers(): readonly Member[] {
    return this.pool.members().filter((member) => member.status !== 'left' && datacenterOf(member) !== this.#config.datacenter);
  }

  #locate(address: string): 'local' | FederatedServer | undefined {
    const named = ANY_SERVER.exec(address)?.[1];
    if (named !== undefined) return { datacenter: named };
    // Several members can have this address, because a new server may reuse that of a failed one. The living member takes precedence.
    const owners = this.pool.members().filter((member) => member.address === address);
    const alive = owners.find(({ status }) => status === 'alive');
    if (alive === undefined && this.#lan.members().some((member) => wanAddressOf(member) === address)) return 'local';
    const owner = alive ?? owners[0];
    if (owner === undefined) return undefined;
    const datacenter = datacenterOf(owner);
    return datacenter === this.#config.datacenter ? 'local' : { datacenter, node: nodeOf(owner.name, datacenter) };
  }
}

function datacenterOf({ tags }: Member): string {
  return tags['dc'] ?? '';
}

/** Each server lists the mesh gateways of its datacenter in this tag of the WAN pool. */
const GATEWAY_TAG = 'gateways';

/** A member's tags have 512 bytes in all, and the other tags need the rest. */
const MAX_TAG_BYTES = 240;
const MAX_GATEWAYS = 16;

/** Lists as many of the gateways as fit. */
export function encodeGatewayTag(gateways: readonly string[]): string {
  return gateways.reduce((tag, gateway) => {
    const longer = tag === '' ? gateway : `${tag},${gateway}`;
    return Buffer.byteLength(longer) > MAX_TAG_BYTES ? tag : longer;
  }, '');
}

/**
 * Returns the gateways that the servers of a datacenter announce. Tags of failed servers count only when no living server lists a gateway.
 */
export function announcedGateways(members: readonly Pick<Member, 'status' | 'tags'>[], datacenter: string): readonly string[] {
  const listedBy = (wanted: Member['status']): readonly string[] =>
    members
      .filter(({ status, tags }) => status === wanted && tags['dc'] === datacenter)
      .flatMap(({ tags }) => tags[GATEWAY_TAG]?.split(',') ?? [])
      .filter((gateway) => parseHostPort(gateway) !== undefined);
  const current = listedBy('alive');
  return [...new Set(current.length > 0 ? current : listedBy('failed'))].slice(0, MAX_GATEWAYS);
}
