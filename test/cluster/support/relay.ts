import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { systemClock } from '@lictor/base/system';
import { Link, Links, RelayedConnection } from '@lictor/testing/internal/testing';
import { freePorts } from '../../support/process.ts';
import { ownerOf } from './connection-owner.ts';
import { DatagramRelay } from './datagram-relay.ts';
import { type ClusterNetwork, SERVER_PORTS, type ServerPlace, type ServerPorts } from './network.ts';

/** The ports that servers connect to. Gossip uses datagrams too. */
const RELAYED_PORTS = ['server', 'serf-lan', 'serf-wan'] as const;
const GOSSIP_PORTS = ['serf-lan', 'serf-wan'] as const;
const BIND_HOST = '127.0.0.1';
const TRANSPARENT = { noDelay: true, allowHalfOpen: true };

/** Whether relays work here: only Linux has all of 127.0.0.0/8 and lists the processes of connections. */
export function canRelay(): boolean {
  return process.platform === 'linux';
}

/**
 * Creates places for servers on 127.0.0.1 that connect through relays of this process, so that links can be cut without root.
 *
 * Each server advertises the address of the relay in front of it, which has the same ports on another loopback address. All connections
 * come from 127.0.0.1, so the relay finds the calling server by the process that owns the connection.
 */
export async function createRelay(servers: number): Promise<ClusterNetwork> {
  const ports = await freePorts(servers * SERVER_PORTS.length);
  const relay = new Relay(Array.from({ length: servers }, (_, server) => portsOf(ports, server)));
  await relay.open();
  return relay;
}

class Relay implements ClusterNetwork {
  readonly canCut = true;
  readonly #ports: readonly ServerPorts[];
  readonly #pids = new Map<number, number>();
  readonly #listeners: Server[] = [];
  readonly #datagrams: DatagramRelay[] = [];
  readonly #connections = new Map<RelayedConnection, readonly [from: number, to: number]>();
  readonly #links: Links;
  readonly #shut = new Set<number>();

  constructor(ports: readonly ServerPorts[]) {
    this.#ports = ports;
    this.#links = new Links(ports.map((_, server) => String(server)));
  }

  async open(): Promise<void> {
    for (const [server, ports] of this.#ports.entries()) {
      for (const name of RELAYED_PORTS) {
        const listener = createServer({ pauseOnConnect: true, ...TRANSPARENT }, (socket) => this.#accept(socket, server, ports[name]));
        listener.listen(ports[name], relayHost(server));
        await once(listener, 'listening');
        this.#listeners.push(listener);
      }
    }
    for (const name of GOSSIP_PORTS) {
      const ends = this.#ports.map((ports, server) => ({ host: relayHost(server), port: ports[name] }));
      this.#datagrams.push(await DatagramRelay.open(ends, BIND_HOST, (from, to) => this.#isLost(from, to)));
    }
  }

  placeOf(server: number): ServerPlace {
    const ports = this.#ports[server];
    if (ports === undefined) throw new RangeError(`there is no server ${server}`);
    const onStart = (pid: number): void => void this.#pids.set(server, pid);
    return { host: BIND_HOST, advertisedHost: relayHost(server), ports, prefix: [], onStart };
  }

  cut(from: number, to: number): void {
    this.#linkBetween(from, to).change({ isCut: true });
  }

  sever(one: number, other: number): void {
    for (const [from, to] of [[one, other] as const, [other, one] as const]) {
      this.#linkBetween(from, to).change({ isRefusing: true });
      for (const [connection, ends] of this.#connections) if (ends[0] === from && ends[1] === to) connection.reset();
    }
  }

  shut(server: number): void {
    this.#shut.add(server);
    for (const [connection, [, to]] of this.#connections) if (to === server) connection.reset();
  }

  heal(): void {
    this.#shut.clear();
    for (const link of this.#links.all()) link.heal();
  }

  close(): void {
    for (const closable of [...this.#listeners, ...this.#datagrams]) closable.close();
    for (const connection of this.#connections.keys()) connection.reset();
  }

  /** Whether datagrams from one server to another are lost. */
  #isLost(from: number, to: number): boolean {
    const { isCut, isRefusing } = this.#linkBetween(from, to).faults;
    return isCut || isRefusing || this.#shut.has(to);
  }

  /** A server also connects to its own advertised address. That link has no faults. */
  #linkBetween(from: number, to: number): Link {
    return from === to ? new Link(String(from), String(to)) : this.#links.between(String(from), String(to));
  }

  #accept(caller: Socket, to: number, port: number): void {
    caller.on('error', () => undefined);
    const from = this.#serverOf(caller);
    if (from === undefined || this.#shut.has(to) || this.#linkBetween(from, to).faults.isRefusing) {
      caller.resetAndDestroy();
      return;
    }
    const callee = connect({ host: BIND_HOST, port, ...TRANSPARENT });
    const links = { forward: this.#linkBetween(from, to), backward: this.#linkBetween(to, from) };
    const connection = new RelayedConnection(caller, callee, links, systemClock);
    this.#connections.set(connection, [from, to]);
    void connection.closed.then(() => this.#connections.delete(connection));
  }

  /** Returns the calling server; undefined when the caller is another process or has disconnected. */
  #serverOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): number | undefined {
    if (remoteAddress === undefined || remotePort === undefined || localAddress === undefined || localPort === undefined) return undefined;
    const caller = { host: remoteAddress, port: remotePort };
    const owner = ownerOf(caller, { host: localAddress, port: localPort }, [...this.#pids.values()]);
    return [...this.#pids].find(([, pid]) => pid === owner)?.[0];
  }
}

/** Returns an address for a relay. Each test process has its own addresses, because its ports may be in use by relays of other tests. */
function relayHost(server: number): string {
  return `127.${1 + (process.pid % 250)}.${Math.floor(process.pid / 250) % 250}.${server + 1}`;
}

function portsOf(ports: readonly number[], server: number): ServerPorts {
  const own = SERVER_PORTS.map((name, position) => [name, ports[server * SERVER_PORTS.length + position] ?? 0]);
  return Object.fromEntries(own) as ServerPorts;
}
