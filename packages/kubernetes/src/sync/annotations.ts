import { META_MAX_PAIRS, validateServiceMeta } from '@lictor/mesh/internal';
import type { Service } from '../api/resources.ts';
import { AnnotationReader, type Parser } from '../common/annotation-reader.ts';
import * as value from '../common/annotation-values.ts';
import { isNamespaceAllowed } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';

type Reader = AnnotationReader<`service-${'sync' | 'name' | 'port' | 'tags' | 'weight' | `meta-${string}`}`>;

const MAX_PORT = 65_535;
const MAX_WEIGHT = 65_535;
/** Every instance needs room in its meta for its origin (three pairs) and its endpoint (four). */
const MAX_META_PAIRS = META_MAX_PAIRS - 7;

/** How a Service is copied into the catalog. */
export interface CopyOptions {
  readonly name: string;
  /** A number, or the name of one of the Service's ports. Default: its first port. */
  readonly port: number | string | undefined;
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
  readonly weight: number | undefined;
}

export interface ParsedService {
  /** It is undefined for a Service that is not copied. */
  readonly options: CopyOptions | undefined;
  readonly problems: readonly string[];
}

/** Reads the annotations of a Service. A bad one has no effect, so that a typing error does not take the service out of the catalog. */
export function parseService(service: Service, { syncCatalog }: Settings): ParsedService {
  const { name, namespace = '' } = service.metadata;
  const reader: Reader = new AnnotationReader({ metadata: service.metadata }, undefined);
  const { problems } = reader;
  const isCopied =
    isNamespaceAllowed(namespace, syncCatalog) &&
    (service.spec?.type !== 'ClusterIP' || syncCatalog.syncClusterIPServices) &&
    (reader.read('service-sync', value.flag) ?? syncCatalog.default);
  if (!isCopied) return { options: undefined, problems };
  const suffix = syncCatalog.addK8SNamespaceSuffix ? `-${namespace}` : '';
  const options = {
    name: reader.read('service-name', value.anyText) ?? `${syncCatalog.consulPrefix}${name}${suffix}`,
    port: reader.read('service-port', portOf(service)),
    tags: [syncCatalog.k8sTag, ...(reader.read('service-tags', value.listOf(value.anyText)) ?? [])].filter((tag) => tag !== ''),
    meta: readMeta(reader, service),
    weight: reader.read('service-weight', value.integer(1, MAX_WEIGHT)),
  };
  return { options, problems };
}

function portOf({ spec }: Service): Parser<number | string> {
  return (text) => {
    if (/^\d+$/.test(text)) return value.integer(1, MAX_PORT)(text);
    if (spec?.ports?.some(({ name }) => name === text) !== true) throw value.invalid(text, 'a number or the name of a port in spec.ports');
    return text;
  };
}

/** Returns the annotated pairs and then those of the ports, as far as the catalog accepts them. */
function readMeta(reader: Reader, { spec }: Service): Record<string, string> {
  const pairs = new Map<string, string>();
  for (const [key, text] of reader.readPrefixed('service-meta-')) {
    const problem = validateServiceMeta('', { [key]: text });
    if (problem === undefined) pairs.set(key, text);
    else reader.report(`service-meta-${key}`, problem);
  }
  for (const { name = '', port } of spec?.ports ?? []) if (!pairs.has(`port-${name}`)) pairs.set(`port-${name}`, String(port));
  if (pairs.size > MAX_META_PAIRS)
    reader.report('service-meta-*', `only the first ${MAX_META_PAIRS} annotations and ports fit into the meta`);
  return Object.fromEntries([...pairs].slice(0, MAX_META_PAIRS));
}
