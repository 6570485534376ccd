import { sameValue } from '@lictor/base';
import { decodeUntrusted, encodeField, type ProtoMessage, RESOURCE_TYPES, type ResourceKind, typeUrlOf } from '../proto/index.ts';
import { combinedVersion } from './encoder.ts';
import type { AdsRequest, AdsResponse, AdsVariant, EncodedResource } from './types.ts';

export const ADS_SERVICE = 'envoy.service.discovery.v3.AggregatedDiscoveryService';

const DELTA_REQUEST = 'envoy.service.discovery.v3.DeltaDiscoveryRequest';
const DELTA_RESPONSE = 'envoy.service.discovery.v3.DeltaDiscoveryResponse';
const DELTA_RESOURCE = 'envoy.service.discovery.v3.Resource';
const SOTW_REQUEST = 'envoy.service.discovery.v3.DiscoveryRequest';
const SOTW_RESPONSE = 'envoy.service.discovery.v3.DiscoveryResponse';

const KINDS = new Map(Object.entries(RESOURCE_TYPES).map(([kind, type]) => [typeUrlOf(type), kind as ResourceKind]));
const MAX_DETAIL_LENGTH = 4_096;
const MAX_NODE_TEXT_LENGTH = 1_024;

let last: { readonly variant: AdsVariant; readonly response: AdsResponse; readonly bytes: Uint8Array } | undefined;

/** The description that a proxy gives of itself in its first request. */
export interface AdsNode {
  /** The id of its registration. */
  readonly proxyId: string;
  /** The node of the catalog on which it is registered, or empty. */
  readonly nodeName: string;
  /** The cluster of its bootstrap that leads to this agent. Empty when the bootstrap is not Lictor's. */
  readonly agentCluster: string;
  /** True when Lictor's bootstrap has given the proxy a token. */
  readonly holdsToken: boolean;
  /** The proxy's software, such as `envoy`. Empty when the proxy does not name it. */
  readonly software: string;
  /** The version of the software, such as `1.40.0`, or empty. */
  readonly version: string;
  /** True when the proxy has resources from an earlier stream. */
  readonly isConfigured: boolean;
}

/** @throws LictorError `invalid-argument`, `too-large` */
export function decodeAdsNode(variant: AdsVariant, bytes: Uint8Array): AdsNode {
  // The long lists are skipped, such as the hundreds of extensions that Envoy names.
  const ignored = ['extensions', 'error_detail', 'resource_names_subscribe', 'resource_names'];
  const { node = {}, version_info, initial_resource_versions } = decodeEither(variant, bytes, ignored);
  const text = (value: unknown): string => (typeof value === 'string' ? shortened(value, MAX_NODE_TEXT_LENGTH) : '');
  const build = node.user_agent_build_version?.version;
  return {
    isConfigured: version_info !== undefined || initial_resource_versions !== undefined,
    proxyId: text(node.id),
    nodeName: text(node.metadata?.['node_name']),
    agentCluster: text(node.metadata?.['lictor_agent_cluster']),
    holdsToken: node.metadata?.['lictor_holds_token'] === true,
    software: text(node.user_agent_name),
    version: build ? `${build.major_number ?? 0}.${build.minor_number ?? 0}.${build.patch ?? 0}` : text(node.user_agent_version),
  };
}

/** Undefined for a type of resources that Lictor does not have. @throws LictorError `invalid-argument`, `too-large` */
export function decodeAdsRequest(variant: AdsVariant, bytes: Uint8Array): AdsRequest | undefined {
  const request = decodeEither(variant, bytes, ['node', 'details']);
  const kind = KINDS.get(request.type_url ?? '');
  if (kind === undefined) return undefined;
  return {
    kind,
    subscribe: request.resource_names_subscribe ?? request.resource_names ?? [],
    unsubscribe: request.resource_names_unsubscribe ?? [],
    initialVersions: request.initial_resource_versions ?? {},
    nonce: request.response_nonce ?? '',
    error: request.error_detail && withoutKeys(shortened(request.error_detail.message ?? '', MAX_DETAIL_LENGTH)),
  };
}

export function encodeAdsResponse(variant: AdsVariant, response: AdsResponse): Uint8Array {
  // Thousands of proxies in a row get the same change, each with its own nonce.
  if (last?.variant !== variant || !hasSameContent(last.response, response)) {
    last = { variant, response, bytes: encodeWithoutNonce(variant, response) };
  }
  return Buffer.concat([last.bytes, encodeField(variant === 'delta' ? DELTA_RESPONSE : SOTW_RESPONSE, 'nonce', response.nonce)]);
}

function hasSameContent(one: AdsResponse, { kind, resources, removed }: AdsResponse): boolean {
  const hasSameResources = one.resources.length === resources.length && one.resources.every((resource, at) => resource === resources[at]);
  return one.kind === kind && hasSameResources && sameValue(one.removed, removed);
}

function encodeWithoutNonce(variant: AdsVariant, { kind, resources, removed }: AdsResponse): Uint8Array {
  const type = variant === 'delta' ? DELTA_RESPONSE : SOTW_RESPONSE;
  const version = combinedVersion(resources);
  const own =
    variant === 'delta'
      ? [
          encodeField(DELTA_RESPONSE, 'system_version_info', version),
          ...resources.map((resource) => encodeField(DELTA_RESPONSE, 'resources', encodeDeltaResource(resource))),
          ...removed.map((name) => encodeField(DELTA_RESPONSE, 'removed_resources', name)),
        ]
      : [
          encodeField(SOTW_RESPONSE, 'version_info', version),
          ...resources.map(({ bytes }) => encodeField(SOTW_RESPONSE, 'resources', bytes)),
        ];
  return Buffer.concat([...own, encodeField(type, 'type_url', typeUrlOf(RESOURCE_TYPES[kind]))]);
}

function decodeEither(
  variant: AdsVariant,
  bytes: Uint8Array,
  ignored: readonly string[],
): ProtoMessage<typeof DELTA_REQUEST> & ProtoMessage<typeof SOTW_REQUEST> {
  return decodeUntrusted(variant === 'delta' ? DELTA_REQUEST : SOTW_REQUEST, bytes, ignored);
}

function encodeDeltaResource({ name, version, bytes }: EncodedResource): Uint8Array {
  return Buffer.concat([
    encodeField(DELTA_RESOURCE, 'name', name),
    encodeField(DELTA_RESOURCE, 'version', version),
    encodeField(DELTA_RESOURCE, 'resource', bytes),
  ]);
}

/** Truncates a text. The result is a copy, because V8 keeps a whole string in memory for as long as a slice of it lives. */
function shortened(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : Buffer.from(text.slice(0, maxLength)).toString();
}

/** Hides private keys, because Envoy quotes the resource in some errors, and these errors are logged. */
function withoutKeys(detail: string): string {
  return detail.replace(/-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|$)/gs, '<hidden>').trim();
}
