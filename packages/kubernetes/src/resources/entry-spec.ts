import { isObject } from '@lictor/base';
import { configEntryTypeOf, fieldProblemsOf, parseConfigEntry, validateExtensions } from '@lictor/mesh/internal';
import { type ConfigEntryKind, DecodeError, LictorError, schema } from '@lictor/protocol/internal';
import { locateProblems } from './entry-problems.ts';
import type { EntryResourceKind, Resource } from './kinds.ts';
import { camelCase } from './open-api.ts';
import { describeFaults, findTenancyProblems, type Reading } from './spec.ts';

type Fields = Readonly<Record<string, unknown>>;

/** How a block of a spec differs from that of the entry. */
interface Difference {
  /** Fields that only the servers set. */
  readonly without?: readonly string[];
  /** Fields of the spec that do not reach the entry, even if it has one of that name. */
  readonly with?: Readonly<Record<string, schema.Schema<unknown>>>;
}

const { boolean, object, string } = schema;
const COMMON_FIELDS = ['Kind', 'Name', 'Meta', 'Hash', 'CreateIndex', 'ModifyIndex'];
const TENANCY = { Namespace: string(), Partition: string() };
const EXPOSE = { 'Expose.Paths': { without: ['ParsedFromCheck'] } };

/** Every place where consul-k8s's spec is not simply the entry in camel case, by the path of the block. */
const DIFFERENCES: Readonly<Partial<Record<ConfigEntryKind, Readonly<Record<string, Difference>>>>> = {
  'ingress-gateway': { 'Listeners.Services': { with: TENANCY } },
  // Proxies always name the server of a key set in the handshake.
  'jwt-provider': { 'JSONWebKeySet.Remote': { with: { UseSNI: boolean() } } },
  'proxy-defaults': EXPOSE,
  'service-defaults': { ...EXPOSE, 'UpstreamConfig.Defaults': { with: TENANCY }, 'UpstreamConfig.Overrides': { with: TENANCY } },
  'service-intentions': {
    '': { with: { Destination: object({ Name: string(), Namespace: string() }) } },
    Sources: { with: TENANCY, without: ['Precedence', 'Type', 'LegacyID', 'LegacyMeta', 'LegacyCreateTime', 'LegacyUpdateTime'] },
  },
  'service-resolver': { Redirect: { with: TENANCY }, Failover: { with: { Namespace: string() } }, 'Failover.Targets': { with: TENANCY } },
  'service-router': { 'Routes.Destination': { with: TENANCY }, 'Routes.Destination.Splits': { with: TENANCY } },
  'service-splitter': { Splits: { with: TENANCY } },
  'terminating-gateway': { Services: { with: { Namespace: string() } } },
};

/** Describes the spec of the resources for a kind of entry. */
export function specTypeOf(kind: ConfigEntryKind): schema.SchemaType {
  const adapt = (type: schema.SchemaType, block: string): schema.SchemaType => {
    if (type.kind === 'list' || type.kind === 'record') return { ...type, item: adapt(type.item, block) };
    if (type.kind !== 'object') return type;
    const own = fieldsOfSpec(kind, block, type).map(([name, field]) => [name, { ...field, type: adapt(field.type, below(block, name)) }]);
    const added = Object.entries(DIFFERENCES[kind]?.[block]?.with ?? {});
    const fields = [...own, ...added.map(([name, field]) => [name, { type: schema.typeOf(field), isOptional: true }])];
    return { kind: 'object', fields: Object.fromEntries(fields) as Record<string, schema.SchemaField> };
  };
  return adapt(configEntryTypeOf(kind), '');
}

/** Returns the name of a resource's entry, which is empty when intentions name no destination. */
export function claimedNameOf({ entryKind }: EntryResourceKind, { metadata, spec }: Resource): string {
  if (entryKind !== 'service-intentions') return metadata.name;
  const name = isObject(spec?.['destination']) ? spec['destination']['name'] : undefined;
  return typeof name === 'string' ? name : '';
}

/** Converts a resource to its config entry, and checks it as the servers do, apart from its fit with other entries. */
export function readEntry(kind: EntryResourceKind, resource: Resource, knownProblems: readonly string[] = []): Reading<Fields> {
  const { entryKind, fixedName } = kind;
  const name = claimedNameOf(kind, resource);
  if (fixedName !== undefined && name !== fixedName) return { problems: [`metadata.name: must be "${fixedName}"`] };
  if (name === '') return { problems: ['spec.destination.name: is required'] };
  const problems = [...knownProblems];
  const fields = convert(configEntryTypeOf(entryKind), resource.spec ?? {}, { kind: entryKind, block: '', field: 'spec', problems });
  const entry = { Kind: entryKind, ...(entryKind !== 'mesh' && { Name: name }), ...(fields as Fields) };
  if (problems.length === 0) problems.push(...findEntryProblems(entryKind, entry));
  return problems.length === 0 ? { value: entry } : { problems };
}

interface Place {
  readonly kind: ConfigEntryKind;
  /** The path in `DIFFERENCES`. */
  readonly block: string;
  /** The path in the resource. */
  readonly field: string;
  readonly problems: string[];
}

/** Gives the members of a value the entry's names. A value of the wrong type stays as it is, for the decoder to refuse. */
function convert(type: schema.SchemaType, value: unknown, place: Place): unknown {
  const { kind, block, field, problems } = place;
  if (type.kind === 'list' && Array.isArray(value))
    return value.map((item, at) => convert(type.item, item, { ...place, field: `${field}[${at}]` }));
  if (!isObject(value)) return value;
  if (type.kind === 'record') {
    const items = Object.entries(value).map(([key, item]) => [key, convert(type.item, item, { ...place, field: `${field}[${key}]` })]);
    return Object.fromEntries(items);
  }
  if (type.kind !== 'object') return value;
  const added = Object.keys(DIFFERENCES[kind]?.[block]?.with ?? {}).map(camelCase);
  const own = new Map(fieldsOfSpec(kind, block, type).map(([name, { type: inner }]) => [camelCase(name), { name, inner }]));
  const members = Object.entries(value).flatMap(([key, member]) => {
    const known = own.get(key);
    if (known !== undefined)
      return [[known.name, convert(known.inner, member, { ...place, block: below(block, known.name), field: `${field}.${key}` })]];
    // The definitions of a later consul-k8s let fields through that would otherwise be dropped without a word.
    problems.push(
      ...(added.includes(key) ? findAddedProblems(`${field}.${key}`, member) : [`${field}.${key}: is not a field that Lictor knows`]),
    );
    return [];
  });
  return Object.fromEntries(members);
}

function findAddedProblems(field: string, value: unknown): string[] {
  if (isObject(value)) return Object.entries(value).flatMap(([key, member]) => findAddedProblems(`${field}.${key}`, member));
  return /\.(?:namespace|partition)$/.test(field) ? findTenancyProblems(field, value) : [];
}

function fieldsOfSpec(
  kind: ConfigEntryKind,
  block: string,
  type: Extract<schema.SchemaType, { kind: 'object' }>,
): [string, schema.SchemaField][] {
  const { with: added = {}, without = [] } = DIFFERENCES[kind]?.[block] ?? {};
  const hidden = [...(block === '' ? COMMON_FIELDS : []), ...without, ...Object.keys(added)];
  return Object.entries(type.fields).filter(([name]) => !hidden.includes(name));
}

function below(block: string, name: string): string {
  return block === '' ? name : `${block}.${name}`;
}

function findEntryProblems(kind: ConfigEntryKind, entry: Fields): string[] {
  try {
    validateExtensions(parseConfigEntry(entry));
    return [];
  } catch (error) {
    if (!(error instanceof LictorError)) throw error;
    return error.cause instanceof DecodeError ? describeFaults(error.cause) : locateProblems(kind, entry, fieldProblemsOf(error));
  }
}
