import { X509Certificate } from 'node:crypto';
import { memoised, runToEnd } from '@lictor/base';
import {
  type ConfigEntry,
  type EdgeCertificate,
  type EdgeConfig,
  type EdgeListener,
  type EdgeVirtualHost,
  isSameName,
} from '@lictor/protocol/internal';
import type { ApiGateway } from '../config-entry/kinds/api-gateway.ts';
import { isServerName } from '../config-entry/kinds/tls-parameters.ts';
import { backendUpstreamsOf, upstreamNameOf } from './backends.ts';
import { bindRoutes, type BoundGateway, type BoundListener, isConflicted, routesAt } from './binding.ts';
import { type Condition, isFailure } from './conditions.ts';
import { decodeApiGateway, decodeCertificate, type EdgeEntries } from './entries.ts';
import { admittedHostnames, completeDomains, createClaims, createHostTable, withoutPort } from './hosts.ts';
import { inOrderOfRank, withRedirectPort } from './http-rules.ts';
import { type GatewayRoute, listRoutes } from './routes.ts';
import { sdsSourceOf, tlsParametersOf } from './settings.ts';

type NamedListener = NonNullable<EdgeListener['ByServerName']>[number];

const LEAF: EdgeCertificate = { Name: '', ServerNames: [], Source: { Kind: 'leaf' } };

/** A certificate in a file gets no server names here: only the gateway can read the file, so it selects among such certificates itself. */
const certificateOf = memoised((entry: ConfigEntry): EdgeCertificate => {
  const { Name, Certificate, PrivateKey } = decodeCertificate(entry);
  const Kind = entry.Kind === 'inline-certificate' ? 'inline' : 'file';
  return { Name, ServerNames: Kind === 'inline' ? serverNamesIn(Certificate) : [], Source: { Kind, Certificate, PrivateKey } };
});

/** With `true` under this key of its meta, an api-gateway lets its own service read what it serves, keys included, without `mesh:read`. */
export const READABLE_BY_GATEWAY = 'readable-by-gateway';

/** The listeners of one port and server name, which agree on protocol and hostname. */
interface ListenerGroup extends Pick<BoundListener['config'], 'Port' | 'Protocol' | 'Hostname' | 'ServerName' | 'TLS'> {
  readonly listeners: readonly BoundListener[];
  readonly routes: readonly GatewayRoute[];
}

/**
 * Computes what an API gateway serves. It binds the routes itself instead of reading their stored status, so a gateway never sees a route
 * without its listener, and does not wait for the leader's reconciliation.
 */
export function apiGatewayConfig(entry: ConfigEntry, entries: EdgeEntries): EdgeConfig {
  const gateway = decodeApiGateway(entry);
  const isOwn = ({ Name }: { readonly Name: string }): boolean => isSameName(Name, entry.Name);
  const routes = runToEnd(listRoutes(entries)).filter(({ parents }) => parents.some(isOwn));
  const { gateways, conditions } = runToEnd(bindRoutes([entry], routes, entries.lookUp));
  const groups = gateways.flatMap(groupsOf);
  const { BackendCertificate } = gateway;
  const certificate = BackendCertificate === '' ? undefined : entries.lookUp('inline-certificate', BackendCertificate);
  const services = groups.flatMap((group) => group.routes).flatMap((route) => route.services);
  const concerns = (condition: Condition): boolean => isFailure(condition) && (condition.Type !== 'Bound' || isOwn(condition.Resource));
  return {
    Listeners: [...Map.groupBy(groups, ({ Port }) => Port)].flatMap(([port, own]) => portListenerOf(port, own, gateway)),
    Upstreams: backendUpstreamsOf(services, gateway.Defaults, certificate),
    DnsNames: [],
    Problems: [
      ...[...conditions].flatMap(([{ Kind, Name }, all]) => all.filter(concerns).map(({ Message }) => `${Kind}/${Name}: ${Message}`)),
      ...(BackendCertificate && !certificate ? [`BackendCertificate: there is no inline-certificate/${BackendCertificate}`] : []),
    ],
  };
}

function groupsOf(gateway: BoundGateway): readonly ListenerGroup[] {
  return [...gateway.groups.values()].flatMap((listeners) => {
    const [first] = listeners;
    if (first === undefined) return [];
    const { config } = first;
    const routes = isConflicted(first, gateway) ? [] : routesAt(config, gateway);
    return { ...config, Hostname: config.Hostname || config.ServerName, listeners, routes };
  });
}

/** A port opens with its first route, unless it has server names. A listener without routes keeps its name, so that its clients reach no other. */
function portListenerOf(port: number, groups: readonly ListenerGroup[], gateway: ApiGateway): readonly EdgeListener[] {
  if (groups.every(({ ServerName, TLS }) => ServerName === '' && TLS.ClientCA === ''))
    return groups.filter(({ routes }) => routes.length > 0).map((group) => listenerOf(group, gateway));
  const named = groups.map((group) => ({
    ...listenerOf(group, gateway, group.Protocol !== 'tcp' || group.TLS.ClientCA !== ''),
    ServerName: group.ServerName || '*',
    ...(group.TLS.ClientCA && { ClientCA: group.TLS.ClientCA }),
  }));
  return [byServerName(port, named)];
}

function listenerOf(group: ListenerGroup, gateway: ApiGateway, needsTls = false): EdgeListener {
  const { Port, Protocol, listeners, routes } = group;
  const service = Protocol === 'tcp' ? routes[0]?.services[0] : undefined;
  const own = tlsParametersOf(
    listeners.map(({ config: { TLS } }) => ({ ...TLS, TLSMinVersion: TLS.MinVersion, TLSMaxVersion: TLS.MaxVersion })),
  );
  const certificates = certificatesOf(group, gateway);
  const hasTls =
    needsTls || certificates.length > 0 || gateway.TLS?.Enabled || own.TLSMinVersion || own.TLSMaxVersion || own.CipherSuites.length > 0;
  const MaxRequestHeadersKB = listeners.map(({ config }) => config.MaxRequestHeadersKB ?? 0).find((size) => size > 0);
  return {
    Port,
    Protocol,
    TLS: tlsParametersOf([own, gateway.TLS]),
    Certificates: hasTls && certificates.every(({ ServerNames }) => ServerNames.length > 0) ? [...certificates, LEAF] : certificates,
    Service: service === undefined ? '' : upstreamNameOf(service),
    VirtualHosts: Protocol === 'tcp' ? [] : virtualHostsOf(group, hasTls ? 'https' : 'http'),
    ...(Protocol !== 'tcp' && namesNoPort(group) && { IgnoresHostPort: true }),
    ...(MaxRequestHeadersKB && { MaxRequestHeadersKB }),
  };
}

/**
 * Chooses the certificates of a port. For each server name, the order of precedence is: the SDS secret of a route's service, the listener's
 * certificate entries, and the SDS secret of the listener or gateway.
 */
function certificatesOf({ Hostname, listeners, routes }: ListenerGroup, gateway: ApiGateway): readonly EdgeCertificate[] {
  const levels = [...listeners.map(({ config }) => config.TLS.SDS), gateway.TLS?.SDS];
  const ofRoutes = routes.flatMap(({ entry: { Name }, services, hostnames }) => {
    const secret = services.find(({ TLS }) => TLS?.SDS?.CertResource)?.TLS?.SDS;
    const Source = secret && sdsSourceOf([secret, ...levels]);
    return Source ? { Name, ServerNames: admittedHostnames(Hostname, hostnames).map(withoutPort).filter(isServerName), Source } : [];
  });
  const ofEntries = listenerCertificates(listeners.flatMap(({ certificates }) => certificates));
  const Source = sdsSourceOf(levels);
  const claim = createClaims();
  const isDefault = ({ ServerNames }: EdgeCertificate): boolean => ServerNames.length === 0;
  const named = [...ofRoutes, ...ofEntries].map((each) => ({ ...each, ServerNames: claim(each.ServerNames) }));
  const defaults = [ofRoutes.filter(isDefault).slice(0, 1), ofEntries.filter(isDefault), Source ? [{ ...LEAF, Source }] : []];
  return [...named.filter((each) => !isDefault(each)), ...(defaults.find(({ length }) => length > 0) ?? [])];
}

function namesNoPort({ Hostname, routes }: ListenerGroup): boolean {
  return [Hostname, ...routes.flatMap(({ hostnames }) => hostnames)].every((host) => withoutPort(host) === host);
}

function virtualHostsOf({ Port, Hostname, routes }: ListenerGroup, scheme: string): readonly EdgeVirtualHost[] {
  const uses = routes.flatMap(({ hostnames, rules }) => admittedHostnames(Hostname, hostnames).map((host) => ({ host, rules })));
  const hosts = [...Map.groupBy(uses, ({ host }) => host)].map(([Name, own]) => ({
    Name,
    Domains: [Name],
    Rules: inOrderOfRank(own.flatMap(({ rules }) => rules)).map((rule) => withRedirectPort(rule, Port, scheme)),
  }));
  return completeDomains(hosts, Port);
}

/**
 * Assigns server names to a listener's certificates. As in Consul, a single certificate serves every client. With several, each serves the
 * names that no other has, and the files or else the gateway's leaf serve the rest.
 */
function listenerCertificates(entries: readonly ConfigEntry[]): readonly EdgeCertificate[] {
  const all = [...new Set(entries)].map(certificateOf);
  if (all.length <= 1) return all.map((certificate) => ({ ...certificate, ServerNames: [] }));
  const owners = Map.groupBy(
    all.flatMap(({ ServerNames }) => ServerNames),
    (name) => name,
  );
  const named = all
    .map((certificate) => ({ ...certificate, ServerNames: certificate.ServerNames.filter((name) => owners.get(name)?.length === 1) }))
    .filter(({ ServerNames }) => ServerNames.length > 0);
  const files = all.filter(({ Source }) => Source.Kind === 'file');
  return [...named, ...(files.length > 0 ? files : [LEAF])];
}

function serverNamesIn(pem: string): readonly string[] {
  const { subject, subjectAltName = '' } = new X509Certificate(pem);
  // Node escapes the commas inside of a name, and has no `subject` for a certificate with an empty one.
  const fields = [subject, ...subjectAltName.split(', ')].join('\n');
  return [...new Set(fields.toLowerCase().match(/(?<=^cn=|^dns:).+$/gm))].filter(isServerName);
}

/** Joins the listeners of a port among which the TLS server name chooses. Each serves only the hosts that would choose it too. */
function byServerName(Port: number, listeners: readonly NamedListener[]): EdgeListener {
  const names = listeners.map(({ ServerName }) => ServerName);
  const ownerOf = createHostTable(names.map((name) => [name, name] as const));
  const hostsOf = ({ ServerName, VirtualHosts }: NamedListener): readonly EdgeVirtualHost[] => {
    const own = VirtualHosts.filter(({ Name }) => ownerOf(withoutPort(Name)) === ServerName);
    const narrower = ServerName.startsWith('*') ? names.filter((name) => name.endsWith(ServerName.slice(1))) : [];
    const others = [...narrower, '*'].map((name) => ({ ...emptyHost(name), IsMisdirected: true }));
    return completeDomains([...own, emptyHost(ServerName), ...others], Port);
  };
  const ByServerName = listeners.map((listener) => ({
    ...listener,
    // The server name has chosen the listener already, so a proxy chooses among its certificates by the names in them.
    Certificates: listener.Certificates.map((certificate) => ({ ...certificate, ServerNames: [] })),
    VirtualHosts: listener.Protocol === 'tcp' ? [] : hostsOf(listener),
  }));
  return { Port, Protocol: 'tcp', TLS: tlsParametersOf([]), Certificates: [], Service: '', VirtualHosts: [], ByServerName };
}

function emptyHost(Name: string): EdgeVirtualHost {
  return { Name, Domains: [Name], Rules: [] };
}
