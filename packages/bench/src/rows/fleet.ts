import { setTimeout as sleep } from 'node:timers/promises';
import { median, until } from '@lictor/test-kit';
import { FleetAgents } from '../fleet/agents.ts';
import { Fleet, SIDECARS_PER_NODE } from '../fleet/fleet.ts';
import { FleetProxies } from '../fleet/proxies.ts';
import { writeDuring } from '../load/quiet-writer.ts';
import type { Row } from '../row.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';
import { type Figure, sharedRows } from './define.ts';

const PROXIES = 5000;
const AGENTS = 2000;
const CHANGES = 3;
/** One round of the servers' keepalive pings. */
const IDLE_MS = 30_000;
const ROLLED_INSTANCES = 500;
const ROLL_EVERY_MS = 20;
const SPREAD_TIMEOUT_MS = 200_000;

interface Cost {
  readonly tookMs: number;
  /** The processor time of all servers, for each sidecar. */
  readonly processorMs: number;
}

const HERDS = {
  roll: '500 instances roll at 50 a second',
  rotation: 'the CA rotates',
  restart: 'a follower restarts, and its proxies move',
  spread: 'they spread out again',
  death: 'the leader dies',
  outage: 'all servers restart',
} as const;
type Herd = keyof typeof HERDS;

export const fleetRows: readonly Row[] = [
  ...sharedRows('fleet of proxies:', { peer: 'consul', rounds: 1 }, measureProxies, [
    ['a changed instance reaches the last', 'ms', ({ change }) => change.tookMs, { atMost: 1000 }],
    ['processor time for that, each', 'ms', ({ change }) => change.processorMs, { atMost: 0.2 }],
    ['an intention for * reaches the last', 'ms', ({ intention }) => intention.tookMs, { atMost: 1000 }],
    ['changed proxy-defaults reach the last', 'ms', ({ defaults }) => defaults.tookMs, { atMost: 1000 }],
    ['processor time to connect one', 'ms', ({ connect }) => connect.processorMs, { atMost: 5 }],
    ['processor time of an idle second, each', 'us', ({ idleUs }) => idleUs],
    ['memory for each, connected', 'KiB', ({ connectedKib }) => connectedKib, { atMost: 100 }],
    ['memory for each, after three changes', 'KiB', ({ changedKib }) => changedKib, { atMost: 100 }],
  ]),
  ...sharedRows('fleet of agents:', { peer: 'none', rounds: 1 }, measureAgents, [
    ['a changed instance reaches the last', 'ms', ({ change }) => change.tookMs],
    ['processor time for that, each agent', 'ms', ({ change }) => change.processorMs * SIDECARS_PER_NODE],
    ['processor time to connect one', 'ms', ({ connect }) => connect.processorMs * SIDECARS_PER_NODE],
    ['processor time to subscribe, each sidecar', 'ms', ({ subscribe }) => subscribe.processorMs],
    ['processor time of an idle second, each agent', 'us', ({ idleUs }) => idleUs * SIDECARS_PER_NODE],
    ['memory of one server with the catalog and tokens', 'MiB', ({ stateMib }) => stateMib],
    ['memory of one server with its agents too', 'MiB', ({ servingMib }) => servingMib],
  ]),
  ...sharedRows(
    'herd:',
    { peer: 'none', rounds: 1 },
    measureHerds,
    (Object.keys(HERDS) as Herd[]).flatMap((herd): Figure<Awaited<ReturnType<typeof measureHerds>>>[] => [
      [`${HERDS[herd]}: done after`, 's', (outcome) => outcome[herd].tookMs / 1000],
      [`${HERDS[herd]}: slowest write`, 'ms', (outcome) => outcome[herd].slowestMs, { atMost: 250 }],
      [`${HERDS[herd]}: failed writes, elections and removed resources`, 'faults', (outcome) => outcome[herd].faults, { atMost: 0 }],
    ]),
  ),
];

async function measureProxies(target: Target, scope: Scope) {
  const fleet = await Fleet.start(target, scope, scope.sized(PROXIES));
  const emptyKib = fleet.rssKib();
  const addedKib = (): number => (fleet.rssKib() - emptyKib) / fleet.members.length;
  const proxies = new FleetProxies(fleet, scope);
  const connect = await costOf(fleet, () => proxies.allConnected().then(() => proxies.quiet()));
  const connectedKib = addedKib();
  const change = await costOfChanges(fleet, proxies);
  const changedKib = addedKib();
  const idleUs = await idleUsOf(fleet, scope);
  const intention = await costOf(fleet, () => proxies.receive('auditor', () => fleet.allowEverywhere('auditor')));
  const defaults = await costOf(fleet, () =>
    proxies.receive('local_app', () => fleet.setProxyDefaults({ local_connect_timeout_ms: 1234 })),
  );
  return { connect, connectedKib, change, changedKib, idleUs, intention, defaults };
}

async function measureAgents(target: Target, scope: Scope) {
  const fleet = await Fleet.start(target, scope, scope.sized(AGENTS) * SIDECARS_PER_NODE);
  const serverMib = (): number => fleet.rssKib() / 1024 / fleet.cluster.servers.length;
  const stateMib = serverMib();
  const agents = new FleetAgents(fleet, scope);
  const connect = await costOf(fleet, () => agents.connect());
  const subscribe = await costOf(fleet, () => agents.subscribe());
  const change = await costOfChanges(fleet, agents);
  return { stateMib, connect, subscribe, change, servingMib: serverMib(), idleUs: await idleUsOf(fleet, scope) };
}

async function measureHerds(target: Target, scope: Scope) {
  const fleet = await Fleet.start(target, scope, scope.sized(PROXIES));
  const { cluster } = fleet;
  const proxies = new FleetProxies(fleet, scope);
  await proxies.allConnected();
  /** The writer starts when there is a leader again after the fault, because no load causes the election before that. */
  const herd = async (fault: (() => Promise<unknown>) | undefined, action: () => Promise<unknown>) => {
    await proxies.quiet();
    const [startMs, removed] = [performance.now(), proxies.removedCount];
    await fault?.();
    fleet.entry = await cluster.ready();
    const term = await fleet.entry.term();
    const { slowestMs, failures } = await writeDuring(fleet.entry.port, action);
    const tookMs = performance.now() - startMs;
    return { tookMs, slowestMs, faults: failures + (await fleet.entry.term()) - term + proxies.removedCount - removed };
  };
  const reconnect = (): Promise<void> => proxies.allConnected();
  const follower = await cluster.follower();
  const restartAll = async (): Promise<void> => {
    await Promise.all(cluster.servers.map((server) => server.kill()));
    for (const server of cluster.servers) server.start();
  };
  // A server keeps up to a tenth more than its share, so the one that has returned gets at least eight tenths of it.
  const isSpread = (): boolean => proxies.areAllConnected && Math.min(...proxies.connected) >= fleet.members.length * 0.24;
  const rotate = { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384, CSRMaxPerSecond: 0 } };
  const outcome = {
    restart: await herd(() => follower.kill('SIGTERM'), reconnect),
    spread: await herd(
      async () => follower.start(),
      () => until(isSpread, 'the proxies have spread out', { timeoutMs: SPREAD_TIMEOUT_MS }),
    ),
    death: await herd(() => fleet.entry.kill(), reconnect),
    outage: await herd(restartAll, reconnect),
    rotation: await herd(undefined, () => proxies.receive('PRIVATE KEY', () => fleet.put('/v1/connect/ca/configuration', rotate))),
  };
  await fleet.addInstances('api', ROLLED_INSTANCES);
  return { ...outcome, roll: await herd(undefined, () => roll(fleet, proxies)) };
}

async function roll(fleet: Fleet, proxies: FleetProxies): Promise<void> {
  const replace = (at: number) => sleep(at * ROLL_EVERY_MS).then(() => fleet.register('api', at, `203.0.113.${at % 200}`));
  await Promise.all(Array.from({ length: ROLLED_INSTANCES - 1 }, (_, at) => replace(at)));
  await proxies.receive('203.0.113.250', () => fleet.register('api', ROLLED_INSTANCES - 1, '203.0.113.250'));
}

/** The processor time includes the next half second, in which the last acknowledgements arrive. */
async function costOf(fleet: Fleet, action: () => Promise<unknown>): Promise<Cost> {
  const [usedMs, startMs] = [fleet.cluster.processorMs(), performance.now()];
  await action();
  const tookMs = performance.now() - startMs;
  await sleep(500);
  return { tookMs, processorMs: (fleet.cluster.processorMs() - usedMs) / fleet.members.length };
}

async function costOfChanges(fleet: Fleet, receivers: FleetProxies | FleetAgents): Promise<Cost> {
  const costs: Cost[] = [];
  for (let round = 1; round <= CHANGES; round++) {
    const address = `198.51.100.${round}`;
    costs.push(await costOf(fleet, () => receivers.receive(address, () => fleet.register('api', 1, address))));
  }
  return { tookMs: median(costs.map(({ tookMs }) => tookMs)), processorMs: median(costs.map(({ processorMs }) => processorMs)) };
}

async function idleUsOf(fleet: Fleet, scope: Scope): Promise<number> {
  const { tookMs, processorMs } = await costOf(fleet, () => scope.pause(IDLE_MS));
  return (processorMs * 1000) / (tookMs / 1000);
}
