import {
  type AclRequirement,
  apiGatewayConfig,
  type Authorizer,
  checkConfigEntryKind,
  compileChain,
  configEntryAcl,
  ingressGatewayConfig,
  type IngressPlace,
  isAuthorised,
  parseConfigEntry,
  permissionDenied,
  READABLE_BY_GATEWAY,
  requireAccess,
  unobserved,
  validateExtensions,
} from '@lictor/mesh/internal';
import {
  type ConfigEntry,
  type ConfigEntryChange,
  type ConfigEntryKind,
  LictorError,
  rejected,
  WILDCARD,
  type WriteReply,
} from '@lictor/protocol/internal';
import { isName } from '../../fsm/catalog/guards.ts';
import { virtualIpOf } from '../../fsm/catalog/virtual-ips.ts';
import {
  applyBatch,
  CONFIG_ENTRY_APPLY,
  CONFIG_ENTRY_BATCH,
  CONFIG_ENTRY_DELETE,
  type ConfigEntryApplyBody,
  type ConfigEntryDeleteBody,
} from '../../fsm/commands/config-entry.ts';
import { currentNameRule } from '../../fsm/config-entries/name-rule.ts';
import { isSameEntry, readConfigEntry } from '../../fsm/config-entries/write.ts';
import { hasFeature } from '../../fsm/features.ts';
import { visible } from '../../queries/acl.ts';
import { findEntryConflict } from '../../queries/config-changes.ts';
import { edgeEntriesOf } from '../../queries/edge-gateways.ts';
import { requireFeaturesOf } from '../../queries/entry-features.ts';
import type { EntryChange } from '../../queries/entry-rules.ts';
import { findGatewayServices } from '../../queries/gateway-links.ts';
import type { StateStore } from '../../state/store.ts';
import { virtualIpKey, virtualIpsTable } from '../../state/tables/catalog.ts';
import { chainLinksOf, configEntriesTable, configEntryKindPrefix, configEntryName } from '../../state/tables/config-entries.ts';
import type { EntryWriteOrder } from '../entry-write-order.ts';
import type { ReadEndpoints, WriteContext, WriteEndpoint, WriteEndpoints } from '../types.ts';
import { readTrustDomain, requireEnabled } from './connect-ca.ts';
import { resolveConfigOf } from './shared/central-config.ts';
import { configEntryFilter } from './shared/filter.ts';
import { timed } from './shared/wrappers.ts';

export type ConfigWrite = 'ConfigEntry.Apply' | 'ConfigEntry.Delete' | 'ConfigEntry.ApplyBatch';
export type ConfigWrites = { readonly [M in ConfigWrite]: WriteEndpoint<M> };

/** An Enterprise kind. Consul's community edition answers reads of it with an empty result. */
const SAMENESS_GROUP = 'sameness-group';
const MAX_BATCH_ENTRIES = 1000;

/** Writes one entry. Writing an unchanged entry succeeds without a log entry. */
async function apply(entry: ConfigEntry, cas: number | undefined, context: WriteContext): Promise<WriteReply<boolean>> {
  const reader = context.reader();
  requireFeaturesOf(entry, reader);
  const existing = readConfigEntry(reader, entry.Kind, entry.Name);
  // The write may replace an entry whose name differs in case. A custom authorizer may distinguish the two names, so the stored one is
  // checked too.
  if (existing !== undefined) authorizeEntryWrite(context.authorizer, existing);
  if (existing !== undefined && isSameEntry(existing, entry)) return { index: reader.appliedIndex, value: true };
  if (matchesCas(existing, cas)) refuseConflicts([writeOf(entry)], context);
  const body: ConfigEntryApplyBody = { ...currentNameRule(reader), entry, ...(cas === undefined ? {} : { cas }) };
  const { index, result } = await context.propose<boolean>(CONFIG_ENTRY_APPLY, body);
  return { index, value: result };
}

/** Idempotent. Returns false only when a compare-and-set does not match. */
async function remove({ kind, name }: EntryChange, cas: number | undefined, context: WriteContext): Promise<WriteReply<boolean>> {
  const reader = context.reader();
  const existing = readConfigEntry(reader, kind, name);
  if (existing === undefined) return { index: reader.appliedIndex, value: true };
  authorizeEntryWrite(context.authorizer, existing);
  if (matchesCas(existing, cas)) refuseConflicts([{ kind, name: existing.Name, next: undefined }], context);
  const body: ConfigEntryDeleteBody = { ...currentNameRule(reader), kind, name, ...(cas === undefined ? {} : { cas }) };
  const { index, result } = await context.propose<boolean>(CONFIG_ENTRY_DELETE, body);
  return { index, value: result };
}

export const configEntryReads = {
  'ConfigEntry.Get': (reader, request, context) => {
    if (request.kind === SAMENESS_GROUP) return readConfigEntry(reader, SAMENESS_GROUP, request.name) ?? null;
    const kind = checkConfigEntryKind(request.kind);
    authorizeEntryRead(context.authorizer, { Kind: kind, Name: request.name });
    return readConfigEntry(reader, kind, request.name) ?? null;
  },

  /** Lists the entries of one kind; an empty kind lists all entries. */
  'ConfigEntry.List': (reader, request, context) => {
    const isAll = request.kind === '';
    if (!isAll && request.kind !== SAMENESS_GROUP) checkConfigEntryKind(request.kind);
    const matches = filterFor(request.kind, request.filter);
    const entries = [...reader.scan(configEntriesTable, isAll ? '' : configEntryKindPrefix(request.kind))];
    const mayRead = (entry: ConfigEntry): boolean => isAuthorised(context.authorizer, configEntryAcl(entry.Kind, entry.Name).read);
    return visible(context, entries, mayRead).filter(matches);
  },

  'ConfigEntry.ResolveServiceConfig': (reader, { service, upstreams, mode }) => resolveConfigOf(reader, service, upstreams, mode),
} satisfies ReadEndpoints;

export function createConfigEntryWrites(order: EntryWriteOrder) {
  return {
    'ConfigEntry.Apply': timed<'ConfigEntry.Apply'>('config_entry.apply', (request, context) => {
      const entry = parseAuthorizedEntry(request.entry, context.authorizer);
      return order.run([writeOf(entry)], context, () => apply(entry, request.cas, context));
    }),
    'ConfigEntry.Delete': timed<'ConfigEntry.Delete'>('config_entry.delete', ({ kind, name, cas }, context) => {
      const removal = { kind: checkConfigEntryKind(kind), name, next: undefined };
      authorizeEntryWrite(context.authorizer, { Kind: removal.kind, Name: name });
      return order.run([removal], context, () => remove(removal, cas, context));
    }),
  } satisfies WriteEndpoints;
}

function writeOf(entry: ConfigEntry): EntryChange {
  return { kind: entry.Kind, name: entry.Name, next: entry };
}

/** Parses an entry that the caller wants to write. @throws LictorError when it is invalid, or the caller may not write it */
export function parseAuthorizedEntry(input: Readonly<Record<string, unknown>>, authorizer: Authorizer): ConfigEntry {
  const entry = parseConfigEntry(input);
  if (!isName(entry.Name))
    throw new LictorError('invalid-argument', `Invalid name ${JSON.stringify(entry.Name)}: control characters are not allowed`);
  authorizeEntryWrite(authorizer, entry);
  // Mesh-wide audit mode suspends the denials of every service's intentions, so it needs write permission for all of them.
  if (entry.AuditIntentions === true) requireAccess(authorizer, 'intention', WILDCARD, 'write');
  validateExtensions(entry);
  // The compiled chain reveals the config entries of the linked services, so the caller must be allowed to read those.
  for (const service of chainLinksOf(entry)) requireAccess(authorizer, 'service', service, 'read');
  return entry;
}

function authorizeEntryRead(authorizer: Authorizer, { Kind, Name }: Pick<ConfigEntry, 'Kind' | 'Name'>): void {
  authorizeAny(authorizer, configEntryAcl(Kind, Name).read);
}

export function authorizeEntryWrite(authorizer: Authorizer, { Kind, Name }: Pick<ConfigEntry, 'Kind' | 'Name'>): void {
  authorizeAny(authorizer, configEntryAcl(Kind, Name).write);
}

/**
 * Rejects changes that conflict with other entries.
 * @throws LictorError with Consul's message, and a second line that lists the conflicting entries
 */
export function refuseConflicts(changes: readonly EntryChange[], context: WriteContext): void {
  const rules = unobserved(context.authorizer);
  const mayExport = isAuthorised(rules, configEntryAcl('exported-services', 'default').write);
  const conflict = findEntryConflict(context.reader(), changes, context.datacenter, mayExport);
  if (conflict === undefined) return;
  const names = conflict.blockers.map(
    ({ Kind, Name }) => `${Kind}/${isAuthorised(rules, configEntryAcl(Kind, Name).read) ? Name : '<hidden>'}`,
  );
  const advice = names.length === 0 ? '' : `\nChange or delete these entries first, in this order: ${names.join(', ')}`;
  throw rejected(conflict.problem + advice);
}

/** Whether the compare-and-set would apply. If not, the chains are not checked, because the answer must be `false` and not an error. */
function matchesCas(existing: ConfigEntry | undefined, cas: number | undefined): boolean {
  return cas === undefined || cas === (existing?.ModifyIndex ?? 0);
}

function filterFor(kind: string, filter: string | undefined): (entry: ConfigEntry) => boolean {
  if (filter === undefined || filter === '') return () => true;
  const filterable: ConfigEntryKind = 'service-defaults';
  if (kind !== filterable) throw rejected(`filtering not supported for config entry kind=${kind}`);
  return configEntryFilter(filter);
}

/** Requires at least one of the permissions; an error names the first. */
function authorizeAny(authorizer: Authorizer, requirements: readonly AclRequirement[]): void {
  if (isAuthorised(authorizer, requirements)) return;
  const [first] = requirements;
  throw permissionDenied(authorizer, { resource: 'operator', segment: '', access: 'write', ...first });
}

export function createDiscoveryChainReads(isConnectEnabled: boolean) {
  return {
    'DiscoveryChain.Get': (reader, { service, compileDatacenter, overrides }, context) => {
      requireEnabled(isConnectEnabled);
      const chain = compileChain({
        service,
        datacenter: compileDatacenter || context.datacenter,
        trustDomain: readTrustDomain(reader),
        overrides,
        lookUp: (kind, name) => readConfigEntry(reader, kind, name),
      });
      const address = virtualIpOf(reader, service);
      if (address === undefined) return chain;
      return { ...chain, AutoVirtualIPs: [address], ManualVirtualIPs: reader.get(virtualIpsTable, virtualIpKey(service))?.ManualIps ?? [] };
    },
  } satisfies ReadEndpoints;
}

export function createEdgeGatewayReads(place: IngressPlace) {
  return {
    'ConfigEntry.ResolveEdgeGateway': (reader, { kind, name }, context) => {
      const { authorizer } = context;
      requireAccess(authorizer, 'service', name, 'write');
      const entry = readConfigEntry(reader, kind, name);
      if (entry === undefined)
        return { Listeners: [], Upstreams: [], DnsNames: [], Problems: [`there is no config entry ${kind}/${name}`] };
      if (kind === 'api-gateway') {
        // The answer contains routes and private keys, whose own config entries need this permission.
        if (entry.Meta?.[READABLE_BY_GATEWAY] !== 'true') requireAccess(authorizer, 'mesh', '', 'read');
        return apiGatewayConfig(entry, edgeEntriesOf(reader));
      }
      const links = visible(context, findGatewayServices(reader, name), ({ Service }) =>
        authorizer.allows('service', Service.Name, 'read'),
      );
      return ingressGatewayConfig(entry, links, place);
    },
  } satisfies ReadEndpoints;
}

export function createConfigEntryBatchWrites(store: StateStore, order: EntryWriteOrder) {
  return {
    'ConfigEntry.ApplyBatch': async (request, context) => {
      if (!hasFeature(context.reader(), 'config-entry-batches'))
        throw rejected('Batches can be written once all servers run a version that has them');
      const entries = parseBatch(request.entries, context);
      return order.run(entries.map(writeOf), context, () => writeBatch(entries, request.isPlan, store, context));
    },
  } satisfies WriteEndpoints;
}

async function writeBatch(
  entries: readonly ConfigEntry[],
  isPlan: boolean,
  store: StateStore,
  context: WriteContext,
): Promise<WriteReply<ConfigEntryChange[]>> {
  const reader = context.reader();
  const value: ConfigEntryChange[] = entries.map((After) => {
    requireFeaturesOf(After, reader);
    const Before = readConfigEntry(reader, After.Kind, After.Name) ?? null;
    if (Before === null) return { Action: 'create', Before, After };
    authorizeEntryRead(context.authorizer, Before);
    return { Action: isSameEntry(Before, After) ? 'none' : 'update', Before, After };
  });
  const writes = value
    .filter(({ Action }) => Action !== 'none')
    .map(({ Before, After }) => ({ entry: After, cas: Before?.ModifyIndex ?? 0 }));
  refuseConflicts(
    writes.map(({ entry }) => writeOf(entry)),
    context,
  );
  if (!isPlan && writes.length > 0) return { index: (await context.propose(CONFIG_ENTRY_BATCH, { writes })).index, value };
  const failure = store.rehearse((txn) => applyBatch(txn, { writes }));
  if (failure !== undefined) throw new LictorError(failure.code, failure.message);
  return { index: reader.appliedIndex, value };
}

/** @throws LictorError when an entry is invalid or repeated, or the caller may not write it */
export function parseBatch(inputs: readonly Readonly<Record<string, unknown>>[], { authorizer }: WriteContext): readonly ConfigEntry[] {
  if (inputs.length > MAX_BATCH_ENTRIES)
    throw new LictorError('too-large', `A batch has at most ${MAX_BATCH_ENTRIES} entries, and this one has ${inputs.length}`);
  const entries = new Map<string, ConfigEntry>();
  for (const [position, input] of inputs.entries()) {
    try {
      const entry = parseAuthorizedEntry(input, authorizer);
      const key = configEntryName(entry.Kind, entry.Name);
      if (entries.has(key)) throw new LictorError('invalid-argument', `${entry.Kind}/${entry.Name} is in the batch twice`);
      entries.set(key, entry);
    } catch (thrown) {
      const { code, message } = LictorError.from(thrown);
      throw code === 'permission-denied' ? thrown : new LictorError(code, `entry ${position + 1}: ${message}`, { cause: thrown });
    }
  }
  return [...entries.values()];
}
