import type { Clock, Metrics, Timer } from '@lictor/base';
import { CONFIG_ENTRY_KINDS, isServerMember } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import { countUsage } from '../queries/usage.ts';
import type { StateStore } from '../state/store.ts';
import { nodesTable, servicesTable } from '../state/tables/catalog.ts';
import { configEntriesTable } from '../state/tables/config-entries.ts';
import { kvTable, sessionsTable } from '../state/tables/kv.ts';
import { peeringsTable } from '../state/tables/peerings.ts';
import type { MemberPool } from './directory.ts';

export interface UsageDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly consensus: Consensus;
  readonly pool: MemberPool;
}

/** The time between two reports, which equals the interval over which metrics are aggregated. */
const PERIOD_MS = 10_000;

/** Sets the gauges `state.*` and `members.*` on every server. */
export class UsageReporter {
  readonly #datacenter: string;
  readonly #deps: UsageDeps;
  #timer: Timer | undefined;
  #servicesIndex = -1;
  #usage: ReturnType<typeof countUsage> | undefined;

  constructor(datacenter: string, deps: UsageDeps) {
    this.#datacenter = datacenter;
    this.#deps = deps;
  }

  start(): void {
    this.#timer ??= this.#deps.clock.setTimer(PERIOD_MS, () => this.#tick());
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #tick(): void {
    const { clock, metrics, store, consensus, pool } = this.#deps;
    this.#timer = clock.setTimer(PERIOD_MS, () => this.#tick());
    const reader = store.plainReader();
    const usage = this.#countUsage();
    metrics.setGauge('state.nodes', usage.Nodes);
    metrics.setGauge('state.services', usage.Services);
    metrics.setGauge('state.service_instances', usage.ServiceInstances);
    metrics.setGauge('state.billable_service_instances', usage.BillableServiceInstances);
    for (const [kind, count] of Object.entries(usage.ConnectServiceInstances)) metrics.setGauge('state.connect_instances', count, { kind });
    metrics.setGauge('state.kv_entries', reader.count(kvTable));
    metrics.setGauge('state.sessions', reader.count(sessionsTable));
    const byKind = new Map<string, number>(CONFIG_ENTRY_KINDS.map((kind) => [kind, 0]));
    for (const entry of reader.scan(configEntriesTable)) byKind.set(entry.Kind, (byKind.get(entry.Kind) ?? 0) + 1);
    for (const [kind, count] of byKind) metrics.setGauge('state.config_entries', count, { kind });
    metrics.setGauge('members.servers', consensus.configuration().Servers.length);
    const labels = { datacenter: this.#datacenter };
    const clients = pool.members().filter((member) => member.status === 'alive' && !isServerMember(member));
    metrics.setGauge('members.clients', clients.length, labels);
    metrics.setGauge('state.peerings', reader.count(peeringsTable), labels);
  }

  /** Counting scans all instances, so the last count is reused until the table of services changes. */
  #countUsage(): ReturnType<typeof countUsage> {
    const { store } = this.#deps;
    const { index } = store.table(servicesTable);
    if (this.#usage === undefined || index !== this.#servicesIndex) this.#usage = countUsage(store.plainReader());
    this.#servicesIndex = index;
    return { ...this.#usage, Nodes: store.plainReader().count(nodesTable) };
  }
}
