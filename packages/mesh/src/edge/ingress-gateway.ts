import {
  type ConfigEntry,
  type EdgeCertificate,
  type EdgeCertificateSource,
  type EdgeConfig,
  type EdgeListener,
  type EdgeVirtualHost,
  type GatewayService,
  WILDCARD,
} from '@lictor/protocol/internal';
import type { IngressGateway } from '../config-entry/kinds/ingress-gateway.ts';
import { isServerName } from '../config-entry/kinds/tls-parameters.ts';
import { decodeIngressGateway } from './entries.ts';
import { headerFilters } from './filters.ts';
import { completeDomains, createClaims, withoutPort } from './hosts.ts';
import { sdsSourceOf, tlsParametersOf, upstreamsOf } from './settings.ts';

export interface IngressPlace {
  readonly datacenter: string;
  /** The domain of the agents' DNS interface. Default: `consul`. */
  readonly domain?: string;
  /** A second such domain. Default: none. */
  readonly altDomain?: string;
}

type Listener = IngressGateway['Listeners'][number];
type Service = Listener['Services'][number];
type Link = Pick<GatewayService, 'Service' | 'Port' | 'FromWildcard'>;

/** A certificate can have 128 names including its SPIFFE ID, and its signing request 16 KiB. With more, the gateway would get none. */
const MAX_DNS_NAMES = 127;
const MAX_DNS_NAMES_LENGTH = 15_500;

/** @param links The services to expose, with wildcards expanded */
export function ingressGatewayConfig(entry: ConfigEntry, links: readonly Link[], place: IngressPlace): EdgeConfig {
  const gateway = decodeIngressGateway(entry);
  const listeners = gateway.Listeners.map((listener) => ({ ...listener, Services: linkedServices(listener, links) }));
  const uses = listeners.flatMap(({ Services }) => Services.map((service) => ({ Name: service.Name, Limits: service })));
  const DnsNames = ingressDnsNames(entry, place);
  const refused = new Set(hostsOfLeaf(gateway)).difference(new Set(DnsNames));
  return {
    Listeners: listeners.filter(({ Services }) => Services.length > 0).map((listener) => listenerOf(listener, gateway)),
    Upstreams: upstreamsOf(uses, gateway.Defaults),
    DnsNames,
    Problems: [...refused].map((host) => `the mesh's CA does not sign the host ${host}`),
  };
}

/** Returns the DNS names in the gateway's leaf. The CA signs no others for the gateway. */
export function ingressDnsNames(
  entry: ConfigEntry,
  { datacenter, domain: main = 'consul', altDomain = '' }: IngressPlace,
): readonly string[] {
  const gateway = decodeIngressGateway(entry);
  if (!gateway.Listeners.some((listener) => showsLeaf(listener, gateway))) return [];
  const domains = [main, altDomain].map((domain) => domain.toLowerCase().replace(/\.$/, '')).filter((domain) => domain !== '');
  const defaults = domains.flatMap((domain) => [`*.ingress.${domain}`, `*.ingress.${datacenter}.${domain}`]);
  const hosts = hostsOfLeaf(gateway).filter((host) => !mayNameServer(host, domains));
  const names = [...new Set([...defaults, ...hosts])].filter(isServerName).slice(0, MAX_DNS_NAMES);
  while (names.join().length > MAX_DNS_NAMES_LENGTH) names.pop();
  return [...names.filter((name) => defaults.includes(name)), ...names.filter((name) => !defaults.includes(name)).sort()];
}

/**
 * Whether a host name could impersonate a server. Agents and peers trust this CA for `server.<dc>.<domain>`, and for such a name in the
 * trust domain, which ends in `.consul` (CVE-2021-37219).
 */
function mayNameServer(host: string, domains: readonly string[]): boolean {
  return [...domains, 'consul'].some((domain) => host.endsWith(`.${domain}`)) && /(?:^|\.)(?:server|\*)\./.test(host);
}

function hostsOfLeaf(gateway: IngressGateway): readonly string[] {
  const services = gateway.Listeners.filter((listener) => showsLeaf(listener, gateway)).flatMap(({ Services }) => Services);
  return services.flatMap(({ Hosts }) => Hosts.map((host) => withoutPort(host).toLowerCase()));
}

function showsLeaf(listener: Listener, gateway: IngressGateway): boolean {
  return defaultSource(listener, gateway)?.Kind === 'leaf';
}

function defaultSource({ TLS }: Listener, gateway: IngressGateway): EdgeCertificateSource | undefined {
  return sdsSourceOf([TLS?.SDS, gateway.TLS.SDS]) ?? (gateway.TLS.Enabled || TLS?.Enabled ? { Kind: 'leaf' } : undefined);
}

function linkedServices({ Port, Services }: Listener, links: readonly Link[]): Service[] {
  const byName = new Map(Services.map((service) => [service.Name, service]));
  return links.flatMap((link) => {
    const service = link.Port === Port ? byName.get(link.FromWildcard ? WILDCARD : link.Service.Name) : undefined;
    return service === undefined ? [] : { ...service, Name: link.Service.Name };
  });
}

function listenerOf(listener: Listener, gateway: IngressGateway): EdgeListener {
  const { Port, Protocol, Services } = listener;
  const claim = createClaims();
  const own = Services.filter(hasCertificate).flatMap(({ Name, Hosts, TLS }): EdgeCertificate[] => {
    const Source = sdsSourceOf([TLS?.SDS, listener.TLS?.SDS, gateway.TLS.SDS]);
    const ServerNames = claim(Hosts.map(withoutPort)).filter(isServerName);
    return Source === undefined || ServerNames.length === 0 ? [] : [{ Name, ServerNames, Source }];
  });
  const Source = defaultSource(listener, gateway);
  return {
    Port,
    Protocol,
    TLS: tlsParametersOf([listener.TLS, gateway.TLS]),
    Certificates: Source === undefined ? own : [...own, { Name: '', ServerNames: [], Source }],
    Service: Protocol === 'tcp' ? (Services[0]?.Name ?? '') : '',
    VirtualHosts: Protocol === 'tcp' ? [] : completeDomains(Services.map(virtualHostOf), Port),
  };
}

function virtualHostOf(service: Service): EdgeVirtualHost {
  const { Name, Hosts, RequestHeaders, ResponseHeaders } = service;
  return {
    Name,
    Domains: Hosts.length > 0 ? Hosts : [`${Name}.ingress.*`],
    ...(hasCertificate(service) && { Certificate: Name }),
    Rules: [{ Match: {}, Backends: [{ Service: Name, Weight: 1, Filters: headerFilters([RequestHeaders], [ResponseHeaders]) }] }],
  };
}

function hasCertificate({ TLS }: Service): boolean {
  return (TLS?.SDS?.CertResource ?? '') !== '';
}
