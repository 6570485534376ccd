import { rejected, type schema } from '@lictor/protocol/internal';
import { validateMeta } from '../../field-rules.ts';
import { boolean, commonFields, integer, kept, list, object, pointer, port, string, toggle } from '../../fields.ts';
import { quote, rejectedAt, validateAt, validateEach } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { findCaProblem } from './certificates.ts';
import { gatewayJwt } from './common.ts';
import { resourceReference, status } from './resource-reference.ts';
import { gatewayTls, isServerName, sds, validateTlsParameters } from './tls-parameters.ts';
import { gatewayLimits, validateGatewayLimits } from './upstream-config.ts';

/** The JWT settings of a listener are an Enterprise feature, so only empty ones are accepted. */
const listenerPolicy = toggle(object({ JWT: toggle(gatewayJwt) }));
const listener = object({
  Name: kept(string()),
  Hostname: kept(string()),
  ServerName: string(),
  Port: kept(port()),
  Protocol: kept(string()),
  TLS: object({
    Certificates: kept(list(resourceReference)),
    SDS: toggle(sds),
    ClientCA: string(),
    MaxVersion: kept(string()),
    MinVersion: kept(string()),
    CipherSuites: kept(list(string())),
  }),
  MaxRequestHeadersKB: pointer(integer()),
  Override: listenerPolicy,
  Default: listenerPolicy,
});

/** `TLS`, `SDS`, `Defaults`, `ExtAuthz` and `MaxRequestHeadersKB` exist since Consul 2.x, and `edge/own-fields.ts` lists what it lacks. */
export const apiGatewaySchema = object({
  ...commonFields,
  TLS: pointer(gatewayTls),
  Listeners: kept(list(listener)),
  Defaults: pointer(gatewayLimits),
  ExtAuthz: pointer(object({ Enabled: kept(boolean()) })),
  BackendCertificate: string(),
  Status: status,
});
export type ApiGateway = schema.Infer<typeof apiGatewaySchema>;
type Listener = ApiGateway['Listeners'][number];

const LISTENER_NAME = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
/** `http2` and `grpc` exist since Consul 2.x. */
const PROTOCOLS = ['http', 'http2', 'grpc', 'tcp'];
const CERTIFICATE_KINDS = ['file-system-certificate', 'inline-certificate'];

export const apiGateway = defineKind({
  kind: 'api-gateway',
  schema: apiGatewaySchema,
  normalise: (entry) => {
    entry.Status = { Conditions: [] };
    for (const listener of entry.Listeners) {
      listener.ServerName = listener.ServerName.toLowerCase();
      listener.Protocol = listener.Protocol.toLowerCase();
      for (const certificate of listener.TLS.Certificates) if (certificate.Kind === '') certificate.Kind = 'inline-certificate';
    }
  },
  validate: (entry) => {
    validateMeta(entry.Meta);
    validateAt(['Defaults'], entry.Defaults, (limits) => validateGatewayLimits(limits, 'Defaults: '));
    validateAt(['TLS'], entry.TLS, validateTlsParameters);
    if (entry.Listeners.length === 0) throw rejectedAt(['Listeners'], 'api gateway must have at least one listener');
    validateAt(['Listeners'], entry.Listeners, validateNames);
    validateAt(['Listeners'], entry.Listeners, validateSharedPorts);
    validateEach('Listeners', entry.Listeners, (listener) => {
      validateListener(listener);
      validateSds(entry, listener);
    });
  },
});

/** Listeners with the same key get the same connections, and so act as one. */
export function listenerKey({ Port, ServerName }: Listener): string {
  return `${Port} ${ServerName}`;
}

function validateNames(listeners: readonly Listener[]): void {
  const seen = new Set<string>();
  for (const { Name: name } of listeners) {
    if (!LISTENER_NAME.test(name)) {
      throw rejected(`listener name ${quote(name)} is invalid, must be at least 1 character and contain only letters, numbers, or dashes`);
    }
    if (seen.has(name)) throw rejected(`found multiple listeners with the name ${quote(name)}`);
    seen.add(name);
  }
}

function validateSharedPorts(listeners: readonly Listener[]): void {
  const byPort = new Map<string, Listener>();
  for (const listener of listeners) {
    const other = byPort.get(listenerKey(listener)) ?? listener;
    if (other.Hostname !== listener.Hostname || other.Protocol !== listener.Protocol || other.TLS.ClientCA !== listener.TLS.ClientCA) {
      throw rejected(`listeners ${quote(other.Name)} and ${quote(listener.Name)} cannot be merged`);
    }
    byPort.set(listenerKey(listener), listener);
  }
}

/** Certificates come from config entries or from a secret discovery service. The gateway can set its cluster for all listeners. */
function validateSds(entry: ApiGateway, listener: Listener): void {
  const own = listener.TLS.SDS;
  if (own === undefined) return;
  if (own.CertResource === '') throw rejected(`TLS.SDS.CertResource is required if ClusterName is set (listener ${quote(listener.Name)})`);
  if (own.ClusterName === '' && (entry.TLS?.SDS?.ClusterName ?? '') === '') {
    throw rejected(`TLS.SDS.ClusterName is required if CertResource is set (listener ${quote(listener.Name)})`);
  }
}

function validateListener(listener: Listener): void {
  if ((listener.Override ?? listener.Default) !== undefined) throw rejected('api-gateway jwt validation is a consul enterprise feature');
  if (!PROTOCOLS.includes(listener.Protocol)) {
    throw rejected(`unsupported listener protocol ${quote(listener.Protocol)}, must be one of 'tcp', 'http', 'http2', or 'grpc'`);
  }
  if (listener.Protocol === 'tcp' && listener.Hostname !== '') throw rejected('hostname specification is not supported when using TCP');
  if (listener.Port <= 0 || listener.Port > 65_535) throw rejected(`listener port ${listener.Port} not in the range 1-65535`);
  if (listener.Hostname.replace(/^\*\./, '').includes('*')) {
    throw rejected(`host ${quote(listener.Hostname)} is not valid, a wildcard specifier is only allowed as the left-most label`);
  }
  if (listener.ServerName !== '' && (listener.Hostname !== '' || !isServerName(listener.ServerName)))
    throw rejected(`ServerName of listener ${quote(listener.Name)} must be a DNS name, which may begin with "*.", and excludes a Hostname`);
  const caProblem = listener.TLS.ClientCA === '' ? undefined : findCaProblem(listener.TLS.ClientCA);
  if (caProblem !== undefined) throw rejected(`TLS.ClientCA of listener ${quote(listener.Name)}: ${caProblem}`);
  for (const certificate of listener.TLS.Certificates) {
    if (!CERTIFICATE_KINDS.includes(certificate.Kind)) {
      throw rejected(`unsupported certificate kind: ${quote(certificate.Kind)}, must be 'file-system-certificate' or 'inline-certificate'`);
    }
    if (certificate.Name === '') throw rejected('certificate reference must have a name');
  }
  validateTlsParameters({ ...listener.TLS, TLSMinVersion: listener.TLS.MinVersion, TLSMaxVersion: listener.TLS.MaxVersion });
}
