import { setTimeout as sleep } from 'node:timers/promises';
import { atMostAtATime } from '@lictor/base';
import { until } from '@lictor/test-kit';
import { FIRST_ADDRESS, type Fleet, type FleetMember } from './fleet.ts';
import type { Scope } from '../targets/scope.ts';
import { SimulatedProxy } from './simulated-proxy.ts';

/** The longest random pause before a proxy tries the next server. */
const RECONNECT_MS = 1000;
/** More connections at once would overflow the backlog of a listener, and wait for the kernel's retransmissions. */
const MAX_CONNECTING = 500;
const CONNECT_MS = 400_000;
const QUIET_MS = 300;

interface Expectation {
  readonly text: Buffer;
  readonly missing: Set<FleetMember>;
  readonly resolve: () => void;
}

/** A simulated Envoy for each sidecar of a fleet. One that loses its server goes to the next, as behind a dataplane. */
export class FleetProxies {
  responseCount = 0;
  /** The number of configured proxies on each server. */
  readonly connected: number[];
  readonly #fleet: Fleet;
  readonly #scope: Scope;
  readonly #proxies = new Set<SimulatedProxy>();
  readonly #connecting = atMostAtATime(MAX_CONNECTING);
  #expected: Expectation | undefined;
  #formerlyRemoved = 0;

  constructor(fleet: Fleet, scope: Scope) {
    this.#fleet = fleet;
    this.#scope = scope;
    this.connected = fleet.cluster.servers.map(() => 0);
    scope.defer(() => this.#proxies.forEach((proxy) => proxy.close()));
    for (const [at, member] of fleet.members.entries()) void this.#run(member, at);
  }

  get areAllConnected(): boolean {
    return this.connected.reduce((sum, count) => sum + count) === this.#fleet.members.length;
  }

  /** The number of resources that servers have taken away from any proxy. */
  get removedCount(): number {
    return this.#proxies.values().reduce((sum, { removedCount }) => sum + removedCount, this.#formerlyRemoved);
  }

  /** Makes a change, and resolves when each proxy has got a response with that text. */
  async receive(text: string, change: () => Promise<unknown>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#expected = { text: Buffer.from(text), missing: new Set(this.#fleet.members), resolve };
    await change();
    await promise;
  }

  async allConnected(): Promise<void> {
    await until(
      () => this.areAllConnected,
      () => `all proxies are connected, and not only ${this.connected.join(' + ')}`,
      { timeoutMs: CONNECT_MS },
    );
  }

  /** Resolves when no more responses arrive. */
  async quiet(): Promise<void> {
    for (let seen = -1; seen !== this.responseCount; await sleep(QUIET_MS)) seen = this.responseCount;
  }

  async #run(member: FleetMember, first: number): Promise<void> {
    const step = 1 + (Math.floor(first / this.connected.length) % (this.connected.length - 1));
    for (let attempt = first; !this.#scope.hasEnded; attempt += step) {
      const server = attempt % this.connected.length;
      const proxy = await this.#connecting(() => this.#connect(member, server));
      if (proxy !== undefined) {
        this.connected[server]!++;
        await proxy.call.ended;
        this.connected[server]!--;
      }
      await sleep(Math.random() * RECONNECT_MS);
    }
  }

  /** Resolves with a proxy that has its endpoints, or with undefined when its stream has ended before. */
  async #connect(member: FleetMember, server: number): Promise<SimulatedProxy | undefined> {
    if (this.#scope.hasEnded) return undefined;
    const { promise, resolve } = Promise.withResolvers<SimulatedProxy | undefined>();
    let isConfigured = false;
    const onResponse = (bytes: Buffer): void => {
      this.responseCount++;
      if (!isConfigured && (isConfigured = bytes.includes(FIRST_ADDRESS))) resolve(proxy);
      const expected = this.#expected;
      if (expected && bytes.includes(expected.text) && expected.missing.delete(member) && expected.missing.size === 0) expected.resolve();
    };
    const proxy = new SimulatedProxy(this.#fleet.cluster.servers[server]!.grpcPort, { ...member, onResponse });
    this.#proxies.add(proxy);
    void proxy.call.ended.then(() => {
      this.#proxies.delete(proxy);
      this.#formerlyRemoved += proxy.removedCount;
      proxy.close();
      resolve(undefined);
    });
    return promise;
  }
}
