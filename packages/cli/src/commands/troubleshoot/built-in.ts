import type { ProxyStatus } from '@lictor/proxy';
import { type AdminProxy, examineCertificates, type Finding, fault, good, presence, REMEDIES } from './examination.ts';

type Upstream = ProxyStatus['Upstreams'][number];

/** The built-in proxy with this status. Its upstreams are named after their services. */
export function builtInProxy(status: ProxyStatus, proxyId: string): AdminProxy {
  return {
    upstreamIds: [...new Set(status.Upstreams.map(({ Name }) => Name))],
    intercepted: [],
    examine: async ({ id, ip }, nowMs) => {
      if (id === '') throw new Error(`the built-in proxy is not transparent, so it has no upstream at ${ip}: use -upstream-envoy-id`);
      const { Identity, State } = status;
      const upstreams = status.Upstreams.filter(({ Name }) => Name.toLowerCase() === id.toLowerCase());
      const subject = `upstream ${JSON.stringify(id)}`;
      return {
        proxyId,
        service: status.Service,
        ofProxy: [
          examineCertificates(Identity === null ? [] : [Date.parse(Identity.ValidBefore)], [], nowMs),
          State === 'ready' ? good('The proxy is ready') : fault(`The proxy is not ready: ${State}`, REMEDIES.configuration),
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
