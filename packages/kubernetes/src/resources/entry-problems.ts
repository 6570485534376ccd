import { configEntryTypeOf } from '@lictor/mesh/internal';
import { type ConfigEntryKind, type schema, WILDCARD } from '@lictor/protocol/internal';
import { camelCase } from './open-api.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The pattern of a message, and the field that it concerns. `$1` stands for a group of the pattern. */
type Clue = readonly [message: RegExp, field: string];

const PROXY_CLUES: readonly Clue[] = [
  [/MutualTLSMode/, 'mutualTLSMode'],
  [/^(?:invalid )?EnvoyExtensions(\[\d+\])?/, 'envoyExtensions$1'],
  [/^Bad PrioritizeByLocality/, 'prioritizeByLocality.mode'],
];

/**
 * The rules of `@lictor/mesh` fail with Consul's sentences, which have no common form. These clues find the field in those that do not
 * begin with its path. The first that matches counts.
 */
const CLUES: Readonly<Partial<Record<ConfigEntryKind, readonly Clue[]>>> = {
  'ingress-gateway': [
    [/listener|protocol|^Host /, 'listeners'],
    [/TLS|version|cipher/, 'tls'],
  ],
  'jwt-provider': [
    [/JWT location/, 'locations'],
    [/forwarding/, 'forwarding.headerName'],
    [/^/, 'jsonWebKeySet'],
  ],
  mesh: [
    [/^error in (incoming|outgoing) TLS/, 'tls.$1'],
    [/request normalization/, 'http.incoming.requestNormalization'],
  ],
  'proxy-defaults': [...PROXY_CLUES, [/access log/, 'accessLogs'], [/failover/, 'failoverPolicy']],
  'service-defaults': [
    ...PROXY_CLUES,
    [/^invalid value for protocol/, 'protocol'],
    [/balance_inbound/, 'balanceInboundConnections'],
    [/^error in upstream override/, 'upstreamConfig.overrides'],
    [/^error in upstream defaults/, 'upstreamConfig.defaults'],
    [/address/, 'destination.addresses'],
    [/^Invalid Port/, 'destination.port'],
    [/^/, 'upstreamConfig'],
  ],
  'service-intentions': [
    [/^Name/, 'destination.name'],
    [/^At least one source/, 'sources'],
    [/^JWT provider/, 'jwt.providers'],
  ],
  'service-resolver': [
    ...PROXY_CLUES,
    [/^Bad ConnectTimeout/, 'connectTimeout'],
    [/^Bad RequestTimeout/, 'requestTimeout'],
    [/^Bad Failover\["(.*?)"\]\.Targets(\[\d+\])/, 'failover[$1].targets$2'],
    [/^Bad Failover\["(.*?)"\]/, 'failover[$1]'],
    [/^Bad LoadBalancer HashPolicy(\[\d+\])/, 'loadBalancer.hashPolicies$1'],
    [/^Bad LoadBalancer/, 'loadBalancer'],
    [/^Filter for subset "(.*?)"/, 'subsets[$1].filter'],
    [/^Subset /, 'subsets'],
  ],
  'service-router': [
    [/^Route(\[\d+\]) Header(\[\d+\])/, 'routes$1.match.http.header$2'],
    [/^Route(\[\d+\]) QueryParam(\[\d+\])/, 'routes$1.match.http.queryParam$2'],
    [/^Route(\[\d+\]) (?:Path|Methods|should only)/, 'routes$1.match.http'],
    [/^Route(\[\d+\]) (?:cannot make use|contains an invalid retry)/, 'routes$1.destination'],
    [/^Route(\[\d+\])/, 'routes$1'],
  ],
  'service-splitter': [
    [/weights/, 'splits[*].weight'],
    [/^/, 'splits'],
  ],
  'terminating-gateway': [[/^/, 'services']],
};

const LEADING_PATH = /^([A-Z]\w*)(?:\[\d+\]|\.[A-Z]\w*)*/;

/** Splits the message of a broken rule into its problems, each with its field, and with all fields spelled as in the resource. */
export function locateProblems(kind: ConfigEntryKind, entry: Fields, message: string): string[] {
  const type = configEntryTypeOf(kind);
  const names = new Set(fieldNamesOf(type));
  const problems = message.replaceAll(/\d+ errors? occurred:\n\t\* /g, '').split(/\n+\t\* /);
  return problems.map((problem) => {
    const text = withWrittenOrder(entry, problem.trim());
    const [path, first = ''] = LEADING_PATH.exec(text) ?? [];
    const field = findByClue(kind, text);
    const isPath = path !== undefined && type.kind === 'object' && first in type.fields && (field === undefined || path !== first);
    if (isPath) return `spec.${path.replaceAll(/\w+/g, camelCase)}: ${respell(text.slice(path.length).replace(/^:? /, ''), names)}`;
    return `spec${field === undefined ? '' : `.${field}`}: ${respell(text, names)}`;
  });
}

function findByClue(kind: ConfigEntryKind, message: string): string | undefined {
  for (const [pattern, field] of CLUES[kind] ?? []) {
    const match = pattern.exec(message);
    if (match !== null) return field.replaceAll(/\$(\d)/g, (_, group: string) => match[Number(group)] ?? '');
  }
  return undefined;
}

/** The sources of intentions are checked in the order of their precedence, in which the wildcards come last. */
function withWrittenOrder({ Sources }: Fields, message: string): string {
  if (!Array.isArray(Sources)) return message;
  const written = (Sources as readonly (Fields | null)[]).map((source, at) => ({ at, rank: Number(source?.['Name'] === WILDCARD) }));
  const checked = written.toSorted((a, b) => a.rank - b.rank);
  return message.replace(/^Sources\[(\d+)\]/, (_, at: string) => `Sources[${checked[Number(at)]?.at ?? at}]`);
}

/** Spells the names of fields in camel case. Text in quotation marks is the user's, and stays. */
function respell(message: string, names: ReadonlySet<string>): string {
  return message.replaceAll(/"(?:[^"\\]|\\.)*"|\b[A-Z]\w*/g, (word) => (names.has(word) && /[a-z]/.test(word) ? camelCase(word) : word));
}

function fieldNamesOf(type: schema.SchemaType): string[] {
  if (type.kind === 'list' || type.kind === 'record') return fieldNamesOf(type.item);
  return type.kind === 'object' ? Object.entries(type.fields).flatMap(([name, field]) => [name, ...fieldNamesOf(field.type)]) : [];
}
