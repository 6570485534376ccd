import { isObject, mapInSteps, type Steps } from '@lictor/base';
import { probesItsService, ruleIdOf, type Verdict } from '@lictor/mesh/internal';
import {
  type ConfigEntry,
  type DeniedUpstream,
  type Excerpt,
  foldName,
  type Intention,
  type InvalidRow,
  MAX_FINDINGS,
  type StoppedProxy,
  type UnusedEntry,
  WILDCARD,
} from '@lictor/protocol/internal';
import { SERF_HEALTH_CHECK_ID } from '../fsm/catalog/nodes.ts';
import { checkKey, checksTable, meshServiceOf, serviceKey, servicesTable } from '../state/tables/catalog.ts';
import {
  chainLinksOf,
  configEntriesTable,
  configEntryName,
  gatewayServicesOf,
  isGateway,
  objectsOf,
  textOf,
} from '../state/tables/config-entries.ts';
import type { StateReader } from '../state/types.ts';
import { type IntentionRules, visitDeclaredCalls } from './declared-upstreams.ts';
import { visitInvalidRows } from './invalid-rows.ts';

const MAX_OUTPUT_LENGTH = 200;

/** What the catalog and the other entries make use of. */
interface Uses {
  /** The folded names of services that are registered, or that something leads to. */
  readonly services: Set<string>;
  /** Gateways that are registered, and certificates and JWT providers that are referred to, by `configEntryName`. */
  readonly entries: Set<string>;
  /** Whether a program can call any name, without an upstream for it. */
  dialsAny: boolean;
}

/** The sidecars and gateways that fail a check of their own. Those of a failed node are left out, because the node is the cause. */
export function* findStoppedProxies(reader: StateReader): Steps<Excerpt<StoppedProxy>> {
  const stopped = new ExcerptBuilder<StoppedProxy>();
  const seen = new Set<string>();
  for (const check of reader.find(checksTable, 'state', 'critical')) {
    yield;
    const key = serviceKey(check.Node, check.ServiceID);
    const isProxy = (reader.get(servicesTable, key)?.Kind ?? '') !== '';
    if (!isProxy || !probesItsService(check) || seen.has(key)) continue;
    if (reader.get(checksTable, checkKey(check.Node, SERF_HEALTH_CHECK_ID))?.Status === 'critical') continue;
    seen.add(key);
    stopped.add({ node: check.Node, id: check.ServiceID, check: check.Name, output: check.Output.slice(0, MAX_OUTPUT_LENGTH) });
  }
  return stopped.build();
}

/** The upstreams in this datacenter that sidecars and gateways name, and to which intentions let no call through. */
export function* findDeniedUpstreams(reader: StateReader, rules: IntentionRules): Steps<Excerpt<DeniedUpstream>> {
  const denied = new ExcerptBuilder<DeniedUpstream>();
  yield* visitDeclaredCalls(reader, rules, ({ decision: { verdict, layer, ruleId, reason }, ...call }) => {
    if (verdict === 'allow') return;
    // Without a request, a rule for HTTP always denies.
    const findRule = () => rules.intentionsTo(call.destination).find((each) => ruleIdOf(each) === ruleId);
    if (layer !== 'L7' || !allowsSomeRequests(findRule(), rules.defaultVerdict))
      denied.add({ ...call, source: foldName(call.source), reason });
  });
  return denied.build();
}

function allowsSomeRequests(rule: Intention | undefined, defaultVerdict: Verdict): boolean {
  return defaultVerdict === 'allow' || rule?.Action === 'allow' || (rule?.Permissions ?? []).some(({ Action }) => Action === 'allow');
}

export function* findInvalidRows(reader: StateReader, datacenter: string): Steps<Excerpt<InvalidRow>> {
  const invalid = new ExcerptBuilder<InvalidRow>();
  yield* visitInvalidRows(reader, datacenter, (row) => invalid.add(row));
  return invalid.build();
}

/** The config entries that affect nothing in this datacenter. An entry whose use the state cannot rule out counts as used. */
export function* findUnusedEntries(reader: StateReader): Steps<Excerpt<UnusedEntry>> {
  const uses = yield* findUsesOfCatalog(reader);
  const entries = yield* mapInSteps(reader.scan(configEntriesTable), (entry) => entry);
  yield* addUsesOfEntries(entries, uses);
  const unused = new ExcerptBuilder<UnusedEntry>();
  for (const entry of entries) {
    const lacks = findLack(reader, entry, uses);
    if (lacks !== undefined) unused.add({ kind: entry.Kind, name: entry.Name, lacks });
    yield;
  }
  return unused.build();
}

function* findUsesOfCatalog(reader: StateReader): Steps<Uses> {
  const uses: Uses = { services: new Set([WILDCARD]), entries: new Set(), dialsAny: false };
  for (const row of reader.scan(servicesTable)) {
    const names = [row.Service, meshServiceOf(row), ...row.Proxy.Upstreams.map(({ DestinationName }) => DestinationName)];
    for (const name of names) uses.services.add(foldName(name));
    if (row.Kind.endsWith('-gateway')) uses.entries.add(configEntryName(row.Kind, row.Service));
    uses.dialsAny ||= row.Connect.Native || row.Proxy.Mode === 'transparent';
    yield;
  }
  return uses;
}

function* addUsesOfEntries(entries: readonly ConfigEntry[], uses: Uses): Steps {
  const links = new Map<string, string[]>();
  const virtual: string[] = [];
  for (const entry of entries) {
    const name = foldName(entry.Name);
    for (const service of servicesNamedBy(entry)) uses.services.add(foldName(service));
    for (const reference of referencesOf(entry)) uses.entries.add(reference);
    uses.dialsAny ||= entry.Mode === 'transparent';
    const targets = chainLinksOf(entry).map(foldName);
    links.set(name, [...(links.get(name) ?? []), ...targets]);
    if (targets.length > 0 || isObject(entry.Redirect) || isObject(entry.Failover) || isObject(entry.Destination)) virtual.push(name);
    yield;
  }
  // A name that leads elsewhere needs no instances, and nothing shows whether a transparent proxy or a native program calls it.
  if (uses.dialsAny) for (const name of virtual) uses.services.add(name);
  for (const name of uses.services) {
    for (const target of links.get(name) ?? []) uses.services.add(target);
    yield;
  }
}

/** The services that a gateway or route leads to, or that are exported. */
function servicesNamedBy(entry: ConfigEntry): readonly string[] {
  if (isGateway(entry)) return gatewayServicesOf(entry).map(({ Name }) => Name);
  if (entry.Kind !== 'http-route' && entry.Kind !== 'tcp-route' && entry.Kind !== 'exported-services') return [];
  return [entry, ...objectsOf(entry.Rules)]
    .flatMap(({ Services, Filters }) => [...objectsOf(Services), ...objectsOf(isObject(Filters) ? Filters['Mirrors'] : [])])
    .map(({ Name }) => textOf(Name));
}

/** The certificates and JWT providers that a value refers to. Both can be named at several depths of several kinds. */
function referencesOf(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(referencesOf);
  if (!isObject(value)) return [];
  return [
    ...objectsOf(value['Providers']).map(({ Name }) => configEntryName('jwt-provider', textOf(Name))),
    ...objectsOf(value['Certificates']).map(({ Kind, Name }) => configEntryName(textOf(Kind), textOf(Name))),
    ...(value['BackendCertificate'] ? [configEntryName('inline-certificate', textOf(value['BackendCertificate']))] : []),
    ...Object.values(value).flatMap(referencesOf),
  ];
}

function findLack(reader: StateReader, { Kind, Name, Parents }: ConfigEntry, uses: Uses): UnusedEntry['lacks'] | undefined {
  switch (Kind) {
    case 'service-defaults':
    case 'service-router':
    case 'service-splitter':
    case 'service-resolver':
    case 'service-intentions':
      return uses.services.has(foldName(Name)) ? undefined : 'service';
    case 'ingress-gateway':
    case 'terminating-gateway':
    case 'api-gateway':
      return uses.entries.has(configEntryName(Kind, Name)) ? undefined : 'gateway';
    case 'http-route':
    case 'tcp-route':
      return objectsOf(Parents).some((parent) => hasApiGateway(reader, textOf(parent.Name))) ? undefined : 'parent';
    case 'inline-certificate':
    case 'file-system-certificate':
    case 'jwt-provider':
      return uses.entries.has(configEntryName(Kind, Name)) ? undefined : 'reference';
    case 'proxy-defaults':
    case 'mesh':
    case 'exported-services':
    case 'bound-api-gateway':
      return undefined;
  }
}

function hasApiGateway(reader: StateReader, name: string): boolean {
  return [...reader.find(configEntriesTable, 'name', configEntryName('api-gateway', name))].length > 0;
}

/** Counts all items, and keeps the first ones. */
class ExcerptBuilder<Item> {
  readonly #items: Item[] = [];
  #total = 0;

  add(item: Item): void {
    if (++this.#total <= MAX_FINDINGS) this.#items.push(item);
  }

  build(): Excerpt<Item> {
    return { items: this.#items, total: this.#total };
  }
}
