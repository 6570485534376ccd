import { isIP } from 'node:net';
import { parseHostPort } from '@lictor/base';
import { canonicalHost } from '@lictor/mesh/internal';
import type { ProxyStatus } from '@lictor/proxy/internal';
import { type AdminProxy, examineCertificates, fault, type Finding, good, presence, REMEDIES } from './diagnosis.ts';

type Upstream = ProxyStatus['Upstreams'][number];

/** The built-in proxy with this status. Its upstreams are named after their services. */
export function builtInProxy(status: ProxyStatus, proxyId: string): AdminProxy {
  return {
    upstreamIds: [...new Set(status.Upstreams.filter(({ IsImplied }) => IsImplied !== true).map(({ Name }) => Name))],
    intercepted: status.Upstreams.map((each) => ({ ips: ipsOf(each), clusters: each.Targets.map(({ ID }) => ID) })).filter(
      ({ ips }) => ips.length > 0,
    ),
    examine: async ({ id, ip }, nowMs) => {
      const { Identity, State, Transparent } = status;
      if (id === '' && Transparent === undefined)
        throw new Error(`this proxy is not in transparent mode, so it has no upstream at ${ip}: use -upstream-envoy-id`);
      const upstreams = status.Upstreams.filter((each) =>
        id === '' ? ipsOf(each).includes(canonicalHost(ip)) : each.Name.toLowerCase() === id.toLowerCase(),
      );
      const subject = `upstream ${JSON.stringify(id || ip)}`;
      return {
        proxyId,
        service: status.Service,
        ofProxy: [
          examineCertificates(Identity === null ? [] : [Date.parse(Identity.ValidBefore)], [], nowMs),
          State === 'ready' ? good('The proxy is ready') : fault(`The proxy is not ready: ${State}`, REMEDIES.configuration),
          ...(Transparent?.Error ? [fault(`The outbound listener is not open: ${Transparent.Error}`, [])] : []),
        ],
        ofUpstream: [
          presence(upstreams.length > 0, subject, REMEDIES.upstream),
          ...upstreams.flatMap((each) => examineTargets(each, subject)),
        ],
        destinations: upstreams.flatMap(({ Destinations = [] }) => Destinations),
      };
    },
  };
}

function ipsOf({ Addresses = [] }: Upstream): readonly string[] {
  return [...new Set(Addresses.map((address) => (isIP(address) === 0 ? (parseHostPort(address)?.host ?? address) : address)))].sort();
}

/** A target without endpoints is a fault unless one of its failovers has some. A failover without any is none, because it is only a spare. */
function examineTargets({ Targets, Failovers = {}, Error: error }: Upstream, subject: string): Finding[] {
  const healthy = new Set(Targets.filter(({ Endpoints, Ejected }) => Endpoints > Ejected).map(({ ID }) => ID));
  const spares = new Set(Object.values(Failovers).flat());
  const examineTarget = (id: string): Finding => {
    const failovers = Failovers[id] ?? [];
    const endpoints = `healthy endpoints for target ${JSON.stringify(id)}${failovers.length === 0 ? '' : ' or its failovers'} for ${subject}`;
    return presence(
      [id, ...failovers].some((each) => healthy.has(each)),
      endpoints,
      REMEDIES.endpoints,
    );
  };
  return [
    ...(error === '' ? [] : [fault(`The agent cannot load ${subject}: ${error}`, REMEDIES.configuration)]),
    ...Targets.filter(({ ID }) => ID in Failovers || !spares.has(ID)).map(({ ID }) => examineTarget(ID)),
  ];
}
