import { mapInSteps, type Steps } from '@lictor/base';
import type { ConfigEntry } from '@lictor/protocol/internal';
import type { ResourceReference } from '../config-entry/kinds/resource-reference.ts';
import { bindRoutes, type BoundGateway } from './binding.ts';
import type { Condition } from './conditions.ts';
import type { EdgeEntries } from './entries.ts';
import { listRoutes } from './routes.ts';

export interface GatewayWrite {
  /** The entry to write. Its `ModifyIndex` is that of the stored entry, or 0 without one, and the write is skipped if that has changed. */
  readonly entry: ConfigEntry;
  readonly isRemoval: boolean;
}

type StoredCondition = Condition & { readonly LastTransitionTime: string };

/** Computes the writes that bring statuses and bound-api-gateway entries up to date. Once they are applied, it returns none. */
export function* reconcileGateways(entries: EdgeEntries, nowMs: number): Steps<readonly GatewayWrite[]> {
  const { gateways, conditions } = yield* bindRoutes(entries.list('api-gateway'), yield* listRoutes(entries), entries.lookUp);
  const stored = new Map(entries.list('bound-api-gateway').map((entry) => [entry.Name, entry]));
  const names = new Set(gateways.map(({ entry }) => entry.Name));
  const now = new Date(nowMs).toISOString();
  const bound = yield* mapInSteps(gateways, (gateway) => changedBoundEntry(gateway, stored.get(gateway.entry.Name)));
  const statuses = yield* mapInSteps(conditions, ([entry, wanted]) => changedStatus(entry, wanted, now));
  const changed = [...bound, ...statuses].filter((entry) => entry !== undefined);
  const orphans = [...stored.values()].filter(({ Name }) => !names.has(Name));
  return [...orphans.map((entry) => ({ entry, isRemoval: true })), ...changed.map((entry) => ({ entry, isRemoval: false }))];
}

/** Returns the entry with its new status, or undefined when the status is unchanged. An unchanged condition keeps its timestamp. */
function changedStatus(entry: ConfigEntry, wanted: readonly Condition[], now: string): ConfigEntry | undefined {
  const former = (entry.Status as { readonly Conditions: readonly StoredCondition[] | null } | undefined)?.Conditions ?? [];
  // Every write of the entry empties its status, so listeners and parents are still at their positions.
  const kept = wanted.map(({ Reason, Message }, at) =>
    former[at]?.Reason === Reason && former[at].Message === Message ? former[at] : undefined,
  );
  if (kept.length === former.length && kept.every(Boolean)) return undefined;
  return { ...entry, Status: { Conditions: wanted.map((condition, at) => kept[at] ?? { ...condition, LastTransitionTime: now }) } };
}

function changedBoundEntry({ entry, listeners }: BoundGateway, stored: ConfigEntry | undefined): ConfigEntry | undefined {
  const Listeners = listeners.map(({ config, routes, certificates }) => ({
    Name: config.Name,
    Routes: referencesTo([...routes].map((route) => route.entry)),
    Certificates: referencesTo(certificates),
  }));
  const uses = listeners.flatMap(({ routes }) => [...routes]).flatMap((route) => route.services.map(({ Name }) => ({ Name, route })));
  // The Raft log's encoding refuses the key `__proto__`.
  const byService = [...Map.groupBy(uses, ({ Name }) => Name)].filter(([name]) => name !== '__proto__');
  const Services = Object.fromEntries(byService.map(([name, own]) => [name, referencesTo(own.map(({ route }) => route.entry))]));
  const { CreateIndex = 0, ModifyIndex = 0 } = stored ?? {};
  const next = { Kind: 'bound-api-gateway' as const, Name: entry.Name, Listeners, Services, CreateIndex, ModifyIndex };
  return JSON.stringify([Listeners, Services]) === JSON.stringify([stored?.Listeners, stored?.Services]) ? undefined : next;
}

/** Null stands for an empty list in Consul's JSON. */
function referencesTo(entries: readonly ConfigEntry[]): readonly ResourceReference[] | null {
  return entries.length === 0 ? null : [...new Set(entries)].map(({ Kind, Name }) => ({ Kind, Name, SectionName: '' }));
}
