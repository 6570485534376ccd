import { SpiffeIdError } from '../errors.ts';

/** The partition of IDs without `/ap/`. */
export const DEFAULT_PARTITION = 'default';

/** A service, as in the certificates of sidecars and native applications: `/ns/N/dc/D/svc/S`. */
export interface ServiceSpiffeId {
  readonly kind: 'service';
  readonly trustDomain: string;
  readonly partition: string;
  readonly namespace: string;
  readonly datacenter: string;
  readonly service: string;
}

/** A client agent: `/agent/client/dc/D/id/NODE`. */
export interface AgentSpiffeId {
  readonly kind: 'agent';
  readonly trustDomain: string;
  readonly partition: string;
  readonly datacenter: string;
  readonly node: string;
}

/** The servers of a datacenter: `/agent/server/dc/D`. */
export interface ServerSpiffeId {
  readonly kind: 'server';
  readonly trustDomain: string;
  readonly datacenter: string;
}

/** `/gateway/mesh/dc/D`. */
export interface MeshGatewaySpiffeId {
  readonly kind: 'mesh-gateway';
  readonly trustDomain: string;
  readonly partition: string;
  readonly datacenter: string;
}

/** Only a trust domain, as in CA certificates. It does not authenticate a peer. */
export interface SigningSpiffeId {
  readonly kind: 'signing';
  readonly trustDomain: string;
}

export type SpiffeId = ServiceSpiffeId | AgentSpiffeId | ServerSpiffeId | MeshGatewaySpiffeId | SigningSpiffeId;

/** The longest SPIFFE ID and trust domain that implementations must support (SPIFFE-ID section 2.3). */
const MAX_ID_BYTES = 2048;
const MAX_TRUST_DOMAIN_BYTES = 255;

const TRUST_DOMAIN = /^[a-z0-9._-]+$/;
const PATH_SEGMENT = /^[A-Za-z0-9._-]+$/;

const SCHEME = 'spiffe://';

/**
 * Parses a SPIFFE ID by the rules of the SPIFFE-ID standard, section 2, which are stricter than Consul's patterns (`[^/]+`):
 * percent-encoding, upper-case trust domains, empty or dot segments, ports, queries, fragments and trailing slashes are rejected.
 * @throws SpiffeIdError
 */
export function parseSpiffeId(uri: string): SpiffeId {
  if (uri.length > MAX_ID_BYTES) throw new SpiffeIdError(`SPIFFE ID is over ${MAX_ID_BYTES} bytes`);
  if (!uri.startsWith(SCHEME)) throw new SpiffeIdError("SPIFFE ID must have 'spiffe' scheme");
  const slash = uri.indexOf('/', SCHEME.length);
  const trustDomain = slash < 0 ? uri.slice(SCHEME.length) : uri.slice(SCHEME.length, slash);
  checkTrustDomain(trustDomain);
  if (slash < 0) return { kind: 'signing', trustDomain };
  const segments = uri.slice(slash + 1).split('/');
  for (const segment of segments) checkPathSegment(segment);
  const id = matchPath(trustDomain, segments);
  if (id === undefined) throw new SpiffeIdError(`SPIFFE ID is not in the expected format: ${uri}`);
  return id;
}

/** Returns undefined instead of throwing, for checks of peers, where a malformed ID is an expected case. */
export function maybeParseSpiffeId(uri: string): SpiffeId | undefined {
  try {
    return parseSpiffeId(uri);
  } catch (error) {
    if (error instanceof SpiffeIdError) return undefined;
    throw error;
  }
}

function matchPath(trustDomain: string, all: readonly string[]): SpiffeId | undefined {
  const hasPartition = all[0] === 'ap';
  const partition = hasPartition ? (all[1] ?? '') : DEFAULT_PARTITION;
  const path = hasPartition ? all.slice(2) : all;
  const [a, b, c, d, e, f] = path;
  if (path.length === 6 && a === 'ns' && c === 'dc' && e === 'svc' && b !== undefined && d !== undefined && f !== undefined) {
    return { kind: 'service', trustDomain, partition, namespace: b, datacenter: d, service: f };
  }
  if (path.length === 6 && a === 'agent' && b === 'client' && c === 'dc' && e === 'id' && d !== undefined && f !== undefined) {
    return { kind: 'agent', trustDomain, partition, datacenter: d, node: f };
  }
  if (path.length !== 4 || c !== 'dc' || d === undefined) return undefined;
  if (a === 'gateway' && b === 'mesh') return { kind: 'mesh-gateway', trustDomain, partition, datacenter: d };
  if (a === 'agent' && b === 'server' && !hasPartition) return { kind: 'server', trustDomain, datacenter: d };
  return undefined;
}

/**
 * Formats an ID as a URI that `parseSpiffeId` accepts. The default partition is omitted, as in Consul's community edition.
 * @throws SpiffeIdError when a part is not valid in a SPIFFE ID, such as a service name with a space
 */
export function formatSpiffeId(id: SpiffeId): string {
  checkTrustDomain(id.trustDomain);
  const segments = pathSegments(id);
  for (const segment of segments) checkPathSegment(segment);
  const uri = ['spiffe:/', id.trustDomain, ...segments].join('/');
  if (uri.length > MAX_ID_BYTES) throw new SpiffeIdError(`SPIFFE ID is over ${MAX_ID_BYTES} bytes`);
  return uri;
}

export function sameSpiffeId(a: SpiffeId, b: SpiffeId): boolean {
  return a.kind === b.kind && a.trustDomain === b.trustDomain && pathSegments(a).join('/') === pathSegments(b).join('/');
}

/** The trust domain of a cluster: `<cluster id>.consul` in lower case. */
export function trustDomainOf(clusterId: string): string {
  return `${clusterId}.consul`.toLowerCase();
}

function pathSegments(id: SpiffeId): readonly string[] {
  switch (id.kind) {
    case 'service':
      return [...partitionSegments(id.partition), 'ns', id.namespace, 'dc', id.datacenter, 'svc', id.service];
    case 'agent':
      return [...partitionSegments(id.partition), 'agent', 'client', 'dc', id.datacenter, 'id', id.node];
    case 'mesh-gateway':
      return [...partitionSegments(id.partition), 'gateway', 'mesh', 'dc', id.datacenter];
    case 'server':
      return ['agent', 'server', 'dc', id.datacenter];
    case 'signing':
      return [];
  }
}

function partitionSegments(partition: string): readonly string[] {
  return partition === DEFAULT_PARTITION ? [] : ['ap', partition];
}

/**
 * Checks the characters of a trust domain. This also rejects ports, user info, IPv6 literals and percent-encoding.
 * @throws SpiffeIdError
 */
export function checkTrustDomain(trustDomain: string): void {
  if (trustDomain === '') throw new SpiffeIdError('SPIFFE ID has no trust domain');
  if (trustDomain.length > MAX_TRUST_DOMAIN_BYTES) throw new SpiffeIdError(`trust domain is over ${MAX_TRUST_DOMAIN_BYTES} bytes`);
  if (!TRUST_DOMAIN.test(trustDomain)) throw new SpiffeIdError(`trust domain has characters outside [a-z0-9.-_]: ${quote(trustDomain)}`);
}

/** @throws SpiffeIdError */
function checkPathSegment(segment: string): void {
  if (segment === '') throw new SpiffeIdError('SPIFFE ID path has an empty segment');
  if (segment === '.' || segment === '..') throw new SpiffeIdError('SPIFFE ID path has a dot segment');
  if (!PATH_SEGMENT.test(segment)) throw new SpiffeIdError(`SPIFFE ID path has characters outside [A-Za-z0-9.-_]: ${quote(segment)}`);
}

/** Escapes and truncates text from a peer, because it may appear in a log. */
function quote(text: string): string {
  return JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text);
}
