import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Random, randomInteger, seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { LictorError } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { ServerDiscovery } from './discovery.ts';
import { ClusterFormation, type UninitializedLog } from './formation.ts';
import type { MemberRecord } from './member-table.ts';

interface Bootstrap {
  readonly by: string;
  readonly clusterId: string;
  readonly servers: readonly string[];
}

interface TestServer {
  readonly id: string;
  readonly discovery: ServerDiscovery;
  readonly formation: ClusterFormation;
  readonly log: { clusterId: string; logFault: string | undefined };
  readonly logger: MemoryLogger;
}

class TestNetwork {
  readonly clock = new FakeClock();
  readonly servers = new Map<string, TestServer>();
  readonly bootstraps: Bootstrap[] = [];
  readonly cuts = new Set<string>();
  /** Ids in the Raft configuration. */
  readonly peers = new Set<string>();
  /** Known log holders by server. They survive its restart. */
  readonly logHolders = new Map<string, Set<string>>();
  /** Servers whose disk fails when their log is created, with the number of attempts. */
  readonly failingDisks = new Map<string, number>();
  readonly #random: Random;
  lossRate = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  add(id: string, expectCount: number, joins: readonly string[], overrides: Partial<MemberRecord> = {}): TestServer {
    const self: MemberRecord = {
      id,
      name: id,
      datacenter: 'dc1',
      rpcAddress: id,
      bootstrapExpect: expectCount,
      isBootstrap: false,
      version: '1.21.0',
      grpcPort: 0,
      grpcTlsPort: 0,
      featureLevel: 0,
      clusterId: '',
      incarnation: this.clock.now(),
      hasLeft: false,
      ...overrides,
    };
    const fails = async (): Promise<void> => {
      this.failingDisks.set(id, (this.failingDisks.get(id) ?? 0) + 1);
      log.logFault = 'ENOSPC';
      throw new LictorError('internal', 'EIO');
    };
    const log: UninitializedLog & { clusterId: string; logFault: string | undefined } = {
      clusterId: self.clusterId,
      logFault: undefined,
      bootstrap: (clusterId, servers) => {
        if (this.failingDisks.has(id)) return fails();
        log.clusterId = clusterId;
        this.bootstraps.push({ by: id, clusterId, servers: servers.map((server) => server.id) });
        return Promise.resolve();
      },
      join: (clusterId) => {
        if (this.failingDisks.has(id)) return fails();
        log.clusterId = clusterId;
        return Promise.resolve();
      },
    };
    const logger = new MemoryLogger();
    const deps = { clock: this.clock, logger, random: this.#random };
    const candidates = { addresses: () => joins, onChange: () => () => undefined };
    const transport = {
      exchange: (address: string, heartbeat: Parameters<ServerDiscovery['answer']>[0]) => this.#carry(id, address, heartbeat),
    };
    const discovery = new ServerDiscovery(self, { ...deps, transport, candidates });
    const holders = this.logHolders.get(id) ?? new Set<string>();
    this.logHolders.set(id, holders);
    discovery.useLog({
      isPeer: (peer) => this.peers.has(peer),
      hasHeldLog: (peer) => holders.has(peer),
      noteLogHolder: (peer, holdsLog) => void (holdsLog ? holders.add(peer) : holders.delete(peer)),
      requiredFeatureLevel: () => 0,
    });
    const formation = new ClusterFormation(id, { ...deps, discovery, log });
    const server = { id, discovery, formation, log, logger };
    this.servers.set(id, server);
    discovery.start();
    formation.start();
    return server;
  }

  async run(ms: number): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += 250) {
      await this.clock.advance(250);
      for (let turn = 0; turn < 3; turn++) await nextTurn();
    }
  }

  stop(): void {
    for (const { discovery, formation } of this.servers.values()) {
      formation.stop();
      discovery.stop();
    }
  }

  async #carry(
    from: string,
    to: string,
    heartbeat: Parameters<ServerDiscovery['answer']>[0],
  ): Promise<ReturnType<ServerDiscovery['answer']>> {
    for (let hops = randomInteger(this.#random, 3); hops > 0; hops--) await nextTurn();
    const target = this.servers.get(to);
    if (target === undefined || this.#isLost(from, to)) throw new LictorError('unavailable', 'lost');
    const answer = target.discovery.answer(structuredClone(heartbeat));
    await nextTurn();
    if (this.#isLost(to, from)) throw new LictorError('unavailable', 'lost');
    return structuredClone(answer);
  }

  #isLost(from: string, to: string): boolean {
    return this.cuts.has(`${from}>${to}`) || this.#random.float() < this.lossRate;
  }
}

function clustersOf(network: TestNetwork): readonly string[] {
  return [...new Set([...network.servers.values()].map(({ log }) => log.clusterId))];
}

describe('servers that know each other', () => {
  it('bootstrap one cluster once the expected number of them is alive', async () => {
    const network = new TestNetwork(seededRandom(1));
    network.add('a', 3, ['b']);
    network.add('b', 3, ['b']);
    await network.run(5000);
    expect(network.bootstraps).toEqual([]);
    network.add('c', 3, ['a']);
    await network.run(5000);
    expect(network.bootstraps).toEqual([{ by: 'a', clusterId: expect.any(String) as string, servers: ['a', 'b', 'c'] }]);
    expect(clustersOf(network)).toEqual([network.bootstraps[0]?.clusterId]);
    network.stop();
  });

  it('join an existing cluster instead of bootstrapping one', async () => {
    const network = new TestNetwork(seededRandom(1));
    network.add('c', 3, [], { clusterId: 'old' });
    for (const id of ['a', 'b', 'd']) network.add(id, 3, ['c']);
    await network.run(5000);
    expect(network.bootstraps).toEqual([]);
    expect(clustersOf(network)).toEqual(['old']);
    network.stop();
  });

  it('do not bootstrap while their bootstrap_expect differs, or while one of them has -bootstrap', async () => {
    const network = new TestNetwork(seededRandom(1));
    for (const id of ['a', 'b']) network.add(id, 3, ['a']);
    network.add('c', 2, ['a']);
    await network.run(5000);
    expect(network.bootstraps).toEqual([]);
    network.stop();
    const other = new TestNetwork(seededRandom(1));
    for (const id of ['a', 'b', 'c']) other.add(id, 3, ['a'], { isBootstrap: id === 'c' });
    await other.run(5000);
    expect(other.bootstraps).toEqual([]);
    other.stop();
  });

  it('refuse a server of another datacenter, and a second server of the same name', async () => {
    const network = new TestNetwork(seededRandom(1));
    const a = network.add('a', 2, []);
    network.add('b', 2, ['a'], { datacenter: 'dc2' });
    network.add('c', 2, ['a'], { name: 'a' });
    await network.run(3000);
    expect(a.discovery.members().map(({ id }) => id)).toEqual(['a']);
    expect(network.bootstraps).toEqual([]);
    network.stop();
  });

  it('refuse a server of another cluster, which stays in its own', async () => {
    const network = new TestNetwork(seededRandom(1));
    const a = network.add('a', 1, []);
    await network.run(3000);
    const foreign = network.add('b', 1, ['a'], { clusterId: 'other' });
    await network.run(3000);
    expect(a.discovery.members().map(({ id }) => id)).toEqual(['a']);
    expect(foreign.discovery.members().map(({ id }) => id)).toEqual(['b']);
    expect(foreign.log.clusterId).toBe('other');
    expect(refusalsOf(foreign)).toEqual([expect.stringMatching(/server b belongs to another cluster, other/)]);
    network.stop();
  });

  it('refuse a member that has lost its log until it is removed from the Raft configuration', async () => {
    const network = new TestNetwork(seededRandom(1));
    const a = network.add('a', 2, []);
    const b = network.add('b', 2, ['a']);
    await network.run(3000);
    const clusterId = a.log.clusterId;
    expect(b.log.clusterId).toBe(clusterId);
    network.peers.add('a').add('b');
    b.discovery.stop();
    const again = network.add('b', 2, ['a'], { incarnation: network.clock.now() });
    await network.run(8000);
    expect(a.discovery.members().find(({ id }) => id === 'b')?.status).toBe('failed');
    expect(again.log.clusterId).toBe('');
    network.peers.delete('b');
    await network.run(8000);
    expect(again.log.clusterId).toBe(clusterId);
    expect(network.bootstraps).toHaveLength(1);
    network.stop();
  });

  it('still refuse a member that has lost its log after they all restart, and accept it once for each removal', async () => {
    const network = new TestNetwork(seededRandom(1));
    const ids = ['a', 'b', 'c'];
    for (const id of ids) network.peers.add(id);
    for (const id of ids) network.add(id, 3, ['a', 'b']);
    await network.run(3000);
    const clusterId = network.servers.get('a')?.log.clusterId ?? '';
    expect(clustersOf(network)).toEqual([clusterId]);
    network.stop();
    network.servers.clear();
    const restart = (id: string, held: string): TestServer =>
      network.add(id, 3, ['a', 'b'], { clusterId: held, incarnation: network.clock.now() });
    // The heartbeat of the server without a log arrives first.
    restart('a', clusterId);
    const emptied = restart('c', '');
    await network.run(3000);
    restart('b', clusterId);
    await network.run(3000);
    expect(emptied.log.clusterId).toBe('');
    network.peers.delete('c');
    await network.run(8000);
    expect(emptied.log.clusterId).toBe(clusterId);
    network.peers.add('c');
    await network.run(3000);
    emptied.formation.stop();
    emptied.discovery.stop();
    const again = restart('c', '');
    await network.run(8000);
    expect(again.log.clusterId).toBe('');
    network.stop();
  });

  it('bootstrap without a server whose disk has failed, which does not retry and refuses heartbeats with the reason', async () => {
    const network = new TestNetwork(seededRandom(1));
    network.failingDisks.set('a', 0);
    const [, b] = ['a', 'b', 'c'].map((id) => network.add(id, 2, ['a', 'b']));
    await network.run(12_000);
    expect(network.failingDisks.get('a')).toBe(1);
    expect(b?.discovery.members().map(({ id, status }) => `${id} ${status}`)).toEqual(['a failed', 'b alive', 'c alive']);
    expect(network.bootstraps).toEqual([{ by: 'b', clusterId: expect.any(String) as string, servers: ['b', 'c'] }]);
    expect(b === undefined ? '' : refusalsOf(b).join()).toContain('cannot write its Raft log: its disk is full');
    network.stop();
  });

  it('mark a silent server as failed within seconds, a leaving one at once, and a returning one as alive', async () => {
    const network = new TestNetwork(seededRandom(1));
    const [a, b, c] = ['a', 'b', 'c'].map((id) => network.add(id, 0, ['a']));
    const statuses = (): string =>
      a?.discovery
        .members()
        .map(({ id, status }) => `${id} ${status}`)
        .join(', ') ?? '';
    await network.run(3000);
    expect(statuses()).toBe('a alive, b alive, c alive');
    b?.discovery.stop();
    for (const id of ['a', 'c']) network.cuts.add(`b>${id}`).add(`${id}>b`);
    await network.run(8000);
    expect(statuses()).toBe('a alive, b failed, c alive');
    await c?.discovery.leave();
    expect(statuses()).toBe('a alive, b failed, c left');
    expect(a?.discovery.forceLeave('b')).toBe(true);
    expect(statuses()).toBe('a alive, b left, c left');
    network.cuts.clear();
    b?.discovery.stop();
    network.add('b', 0, ['a'], { incarnation: network.clock.now() });
    await network.run(3000);
    expect(statuses()).toBe('a alive, b alive, c left');
    network.stop();
  });
});

describe('exactly one cluster is bootstrapped', () => {
  it.each(Array.from({ length: 60 }, (_, seed) => seed + 1))('despite lost messages, cut links and late starts (seed %i)', async (seed) => {
    const random = seededRandom(seed);
    const network = new TestNetwork(random);
    const count = 3 + randomInteger(random, 4);
    const ids = Array.from({ length: count }, (_, at) => `s${at}`);
    const expectCount = Math.floor(count / 2) + 1 + randomInteger(random, Math.ceil(count / 2) - 1);
    network.lossRate = random.float() * 0.4;
    for (const id of ids) {
      for (const other of ids) if (random.float() < 0.3) network.cuts.add(`${id}>${other}`);
    }
    for (const id of ids) {
      network.add(id, expectCount, [ids[randomInteger(random, count)] ?? '', 's0']);
      await network.run(randomInteger(random, 2000));
      for (const cut of network.cuts) if (random.float() < 0.1) network.cuts.delete(cut);
    }
    await network.run(5000);
    network.cuts.clear();
    network.lossRate = 0;
    await network.run(15_000);
    expect(network.bootstraps).toHaveLength(1);
    expect(clustersOf(network)).toEqual([network.bootstraps[0]?.clusterId]);
    network.stop();
  });
});

/** The logged reasons for which other servers refused its heartbeats. */
function refusalsOf({ logger }: TestServer): readonly unknown[] {
  return logger.lines.filter(({ message }) => message === 'a server refused the heartbeat').map(({ fields }) => fields['error']);
}
