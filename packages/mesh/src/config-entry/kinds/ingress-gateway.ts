import { foldName, rejected, type schema } from '@lictor/protocol/internal';
import { isDomainName, isHttpLike, validateMeta } from '../../field-rules.ts';
import { commonFields, integer, kept, list, object, pointer, port, record, string } from '../../fields.ts';
import { invalidField, quote, rejectedAt, validateAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { headerModifiers } from './common.ts';
import { gatewayServiceTls, gatewayTls, validateTlsParameters } from './tls-parameters.ts';
import { passiveHealthCheck } from './upstream-config.ts';

const service = object({
  Name: kept(string()),
  Hosts: kept(list(string())),
  TLS: pointer(gatewayServiceTls),
  RequestHeaders: pointer(headerModifiers),
  ResponseHeaders: pointer(headerModifiers),
  MaxConnections: integer(),
  MaxPendingRequests: integer(),
  MaxConcurrentRequests: integer(),
  PassiveHealthCheck: pointer(passiveHealthCheck),
  Meta: record(string()),
});

export const ingressGatewaySchema = object({
  ...commonFields,
  TLS: gatewayTls,
  Listeners: kept(list(object({ Port: kept(port()), Protocol: kept(string()), TLS: pointer(gatewayTls), Services: kept(list(service)) }))),
  Defaults: pointer(
    object({
      MaxConnections: kept(integer()),
      MaxPendingRequests: kept(integer()),
      MaxConcurrentRequests: kept(integer()),
      PassiveHealthCheck: pointer(passiveHealthCheck),
    }),
  ),
});
export type IngressGateway = schema.Infer<typeof ingressGatewaySchema>;
type Listener = IngressGateway['Listeners'][number];
type IngressService = Listener['Services'][number];

/** The sentences name a listener by its port, so the path ends at the list. */
const LISTENERS = ['Listeners'];

export const ingressGateway = defineKind({
  kind: 'ingress-gateway',
  schema: ingressGatewaySchema,
  normalise: (entry) => {
    for (const listener of entry.Listeners) listener.Protocol = listener.Protocol === '' ? 'tcp' : listener.Protocol.toLowerCase();
  },
  validate: (entry) => {
    validateMeta(entry.Meta);
    validateAt(['TLS'], entry.TLS, validateTlsParameters);
    const ports = new Set<number>();
    for (const listener of entry.Listeners) {
      if (ports.has(listener.Port)) throw rejectedAt(LISTENERS, `port ${listener.Port} declared on two listeners`);
      ports.add(listener.Port);
      validateListener(entry, listener);
    }
  },
});

function validateListener(entry: IngressGateway, listener: Listener): void {
  const where = `(listener on port ${listener.Port})`;
  if (listener.Protocol !== 'tcp' && !isHttpLike(listener.Protocol)) {
    throw rejectedAt(LISTENERS, `protocol must be 'tcp', 'http', 'http2', or 'grpc'. '${listener.Protocol}' is an unsupported protocol`);
  }
  if (listener.Services.length === 0) throw rejectedAt(LISTENERS, `No service declared for listener with port ${listener.Port}`);
  if (!isHttpLike(listener.Protocol) && listener.Services.length > 1) {
    throw rejectedAt(LISTENERS, `Multiple services per listener are only supported for L7 protocols, 'http', 'grpc' and 'http2' ${where}`);
  }
  validateAt(LISTENERS, listener.TLS, validateTlsParameters);
  const hosts = new Set<string>();
  const names = new Set<string>();
  for (const item of listener.Services) {
    validateAt(LISTENERS, item, () => validateService(item, listener, where));
    if (names.has(foldName(item.Name))) throw rejectedAt(LISTENERS, `Service ${item.Name} cannot be added multiple times ${where}`);
    names.add(foldName(item.Name));
    validateSds(entry, listener, item);
    for (const host of item.Hosts) {
      if (hosts.has(host)) throw rejectedAt(LISTENERS, `Hosts must be unique within a specific listener ${where}`);
      hosts.add(host);
      validateAt(LISTENERS, host, () => validateHost(entry.TLS.Enabled, host));
    }
  }
}

function validateService(item: IngressService, listener: Listener, where: string): void {
  if (listener.Protocol === 'tcp') {
    const side = item.RequestHeaders ? 'request' : item.ResponseHeaders && 'response';
    if (side) throw rejected(`${side} headers only valid for http, http2 and grpc protocols ${placeOf(item, listener)}`);
    if (item.Name === '*') throw rejected(`Wildcard service name is only valid for protocol = 'http' ${where}`);
    if (item.Hosts.length > 0)
      throw rejected(`Associating hosts to a service is not supported for the ${listener.Protocol} protocol ${where}`);
  }
  if (item.Name === '') throw rejected(`Service name cannot be blank ${where}`);
  if (item.Name === '*' && item.Hosts.length > 0) throw rejected(`Associating hosts to a wildcard service is not supported ${where}`);
}

function validateSds(entry: IngressGateway, listener: Listener, item: IngressService): void {
  const gateway = entry.TLS.SDS;
  const own = listener.TLS?.SDS;
  const hasGatewayCluster = (gateway?.ClusterName ?? '') !== '';
  const hasGatewayCert = (gateway?.CertResource ?? '') !== '';
  const hasCluster = (own?.ClusterName ?? '') !== '';
  const hasCert = (own?.CertResource ?? '') !== '';
  const where = `(listener on port ${listener.Port})`;
  if (!hasGatewayCluster && hasGatewayCert) throw invalidField(['TLS', 'SDS', 'ClusterName'], 'is required if CertResource is set');
  if (hasGatewayCluster && !hasGatewayCert && !hasCert)
    throw invalidField(['TLS', 'SDS', 'CertResource'], `is required if ClusterName is set for gateway ${where}`);
  if (hasCluster && !hasCert) throw invalidField(['TLS', 'SDS', 'CertResource'], `is required if ClusterName is set for listener ${where}`);
  if (hasCert && !hasCluster && !hasGatewayCluster)
    throw invalidField(['TLS', 'SDS', 'ClusterName'], `is required if CertResource is set ${where}`);
  const serviceSds = item.TLS?.SDS;
  if (serviceSds === undefined || serviceSds.CertResource === '') return;
  const place = placeOf(item, listener);
  if (item.Hosts.length === 0)
    throw rejectedAt(LISTENERS, `A service specifying TLS.SDS.CertResource must have at least one item in Hosts ${place}`);
  if (serviceSds.ClusterName === '' && !hasCluster && !hasGatewayCluster)
    throw invalidField(['TLS', 'SDS', 'ClusterName'], `is required if CertResource is set ${place}`);
}

function placeOf({ Name }: IngressService, { Port }: Listener): string {
  return `(service ${quote(Name)} on listener on port ${Port})`;
}

function validateHost(isTlsEnabled: boolean, host: string): void {
  if (host === '*') {
    if (isTlsEnabled) throw rejected("Host '*' is not allowed when TLS is enabled, all hosts must be valid DNS records to add as a DNSSAN");
    return;
  }
  if (!isDomainName(host)) throw rejected(`Host ${quote(host)} must be a valid DNS hostname`);
  if (host.replace(/^\*\./, '').includes('*'))
    throw rejected(`Host ${quote(host)} is not valid, a wildcard specifier is only allowed as the leftmost label`);
}
