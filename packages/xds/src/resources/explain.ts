import type { ProxySnapshot } from '@lictor/protocol/internal';

/** One value that a user has written. */
interface Setting {
  readonly source: string;
  readonly field: string;
  readonly value: string;
}

const MAX_CAUSES = 5;
const MIN_QUOTE_LENGTH = 4;
/** Fields that are never reported as a cause, because Envoy names services and protocols in most of its messages. */
const UNSPECIFIC = /(Name|Service|Subset|Namespace|Partition|Datacenter|Kind|Type|Protocol|Action|ID|Index|Address)$/i;
/** For messages that quote no value: the fields that each topic points to. */
const TOPICS: readonly (readonly [message: RegExp, field: RegExp])[] = [
  [/jwks/i, /^JSONWebKeySet/],
  [/cipher/i, /CipherSuites/],
  [/curve/i, /ECDHCurves/],
  [/script load|lua/i, /Script$/],
  [/wasm/i, /VmConfig/],
  [/ring.?(hash|size)/i, /RingHashConfig/],
  [/./, /envoy_(public_listener|listener|local_cluster|cluster|listener_tracing)_json$/],
];

/**
 * Finds the likely causes of a NACK, each as a config entry or the registration with a field. Envoy reports only a text, which mostly quotes the
 * value that it refuses.
 */
export function explainRejection(snapshot: ProxySnapshot, detail: string): readonly string[] {
  const reason = detail.replace(/^Error adding\/updating \w+\(s\) \S+: /, '');
  const settings = [...settingsOf(snapshot)];
  const quoted = settings.filter(({ field, value }) => !UNSPECIFIC.test(field) && quotesOf(value).some((quote) => reason.includes(quote)));
  const byTopic = TOPICS.map(([message, about]) => (message.test(reason) ? settings.filter(({ field }) => about.test(field)) : []));
  const causes = [quoted, ...byTopic].find((found) => found.length > 0) ?? [];
  // The registration repeats what it has inherited from a config entry.
  const original = causes.filter(
    ({ source, value }, at) => source !== 'registration' || causes.findIndex((cause) => cause.value === value) === at,
  );
  return [...new Set(original.map(({ source, field }) => `${source}: ${field}`))].slice(0, MAX_CAUSES);
}

/** The forms in which Envoy may quote a value. It escapes line breaks, and from a log format it quotes only the unknown operator. */
function quotesOf(value: string): readonly string[] {
  return [value, JSON.stringify(value).slice(1, -1), ...(value.match(/(?<=%)[A-Z_]+/g) ?? [])].filter(
    (quote) => quote.length >= MIN_QUOTE_LENGTH,
  );
}

function* settingsOf({ Service, Registration, Inbound, Mesh, ProxyDefaults, Upstreams, Gateway }: ProxySnapshot): Generator<Setting> {
  for (const entry of [Inbound.ServiceDefaults, ProxyDefaults, ...Inbound.JwtProviders])
    yield* valuesOf(`${entry?.Kind}/${entry?.Name}`, '', entry);
  yield* valuesOf('mesh/mesh', '', Mesh);
  for (const { DestinationName, SourceName, Permissions } of Inbound.Intentions) {
    yield* valuesOf(`service-intentions/${DestinationName}`, `Sources[${SourceName}]`, { Permissions });
  }
  const definitionOf = ({ Definition }: { readonly Definition: unknown }): unknown => Definition;
  for (const { Chain } of Object.values(Upstreams)) {
    for (const node of Object.values(Chain.Nodes)) {
      const service =
        node.Type === 'resolver' ? Chain.Targets[node.Resolver.Target]?.Service : node.Name.replace(/\.default\.default$/, '');
      const source = `service-${node.Type}/${service}`;
      if (node.Type === 'router') yield* valuesOf(source, 'Routes', node.Routes.map(definitionOf));
      else if (node.Type === 'splitter') yield* valuesOf(source, 'Splits', node.Splits.map(definitionOf));
      else yield* valuesOf(source, 'LoadBalancer', node.LoadBalancer);
    }
  }
  yield* valuesOf(`${Registration?.Kind}/${Service}`, '', Gateway);
  yield* valuesOf('registration', '', Registration);
}

function* valuesOf(source: string, field: string, value: unknown): Generator<Setting> {
  if ((typeof value === 'string' && value !== '') || typeof value === 'number') yield { source, field, value: String(value) };
  if (typeof value !== 'object' || value === null) return;
  for (const [key, inner] of Object.entries(value)) {
    yield* valuesOf(source, Array.isArray(value) ? `${field}[${key}]` : `${field}${field && '.'}${key}`, inner);
  }
}
