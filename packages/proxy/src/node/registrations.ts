import { oneAtATime } from '@lictor/base';
import { representedBy } from '@lictor/mesh/internal';
import { connectProxyConfig, decode, isSameName, type NodeService, type Secret } from '@lictor/protocol/internal';
import { ApiError } from '@lictor/sdk';
import type { SharedConnections } from '@lictor/sdk/internal';
import { createAgentControlPlane } from '../control-plane/agent-control-plane.ts';
import type { ControlPlane } from '../control-plane/control-plane.ts';

/** The key in a registration's `Meta` whose value `false` leaves it to another proxy. */
export const NODE_PROXY_META_KEY = 'lictor-node-proxy';

/** The parts of a sidecar's or gateway's registration that decide whether a node proxy serves it. */
export type ListedProxy = Pick<NodeService, 'ID' | 'Kind' | 'Service' | 'Meta' | 'Proxy'>;

/** What a node proxy needs from its agent. */
export interface Registrations {
  /** Whether `list` waits for a change of its last answer, so that it needs no pause. Default: false. */
  readonly isBlocking?: boolean;
  /** Lists the registered sidecars and gateways. ACLs may hide some. */
  list(signal: AbortSignal): Promise<readonly ListedProxy[]>;
  /** Whether a proxy that the list lacks is deregistered, and not only hidden. Never rejects. */
  isGone(proxy: ListedProxy, signal: AbortSignal): Promise<boolean>;
  controlPlaneOf(proxy: ListedProxy): ControlPlane;
}

/**
 * Reads the registrations through the HTTP API.
 * @param tokenOf Returns a proxy's own token, or undefined for the token of the connections. It is called for each request
 */
export function registrationsAt(connections: SharedConnections, tokenOf: (proxy: ListedProxy) => Secret | undefined): Registrations {
  const { agent } = connections.client();
  const clientOf = (proxy: ListedProxy) => connections.client(() => tokenOf(proxy));
  // An agent limits the connections of each address. Short calls take turns, so that each proxy needs only the connection of its stream.
  const readyInTurn = oneAtATime();
  const trafficInTurn = oneAtATime();
  return {
    list: async (signal) =>
      Object.values(await agent.services({ filter: 'Kind != ""', signal })).map(({ ID, Kind = '', Service, Meta, Proxy: proxy }) => ({
        ID,
        Kind,
        Service,
        Meta,
        Proxy: decode(connectProxyConfig, proxy ?? {}),
      })),
    isGone: (proxy, signal) =>
      clientOf(proxy)
        .agent.service(proxy.ID, { signal })
        .then(
          ({ value }) => !value.Kind,
          (error: unknown) => error instanceof ApiError && error.status === 404,
        ),
    controlPlaneOf: (proxy) => {
      const own = createAgentControlPlane(clientOf(proxy));
      return {
        ...own,
        reportReady: (proxyId) => readyInTurn(() => own.reportReady(proxyId)),
        reportTraffic: (report, signal) => trafficInTurn(async () => (await own.reportTraffic?.(report, signal)) ?? 'unsupported'),
      };
    },
  };
}

/**
 * Returns why a registration is left to another proxy, or undefined when the node proxy serves it.
 * @param except The IDs of proxies and the names of services that the operator has excluded
 */
export function reasonToLeave(listed: ListedProxy, except: readonly string[]): string | undefined {
  const { ID, Kind, Meta, Proxy: proxy } = listed;
  if (except.some((name) => name === ID || isSameName(name, representedBy(listed)))) return 'it is among the exceptions';
  if (Meta?.[NODE_PROXY_META_KEY] === 'false') return `its meta has ${NODE_PROXY_META_KEY}=false`;
  if (Kind !== 'connect-proxy') return undefined;
  if (proxy.Mode === 'transparent') return 'a transparent proxy must run in the network namespace of its application';
  // A proxy with `-register` keeps all of this in its flags, and serves its registration itself.
  const hasApplication = proxy.LocalServicePort !== 0 || proxy.LocalServiceSocketPath !== '' || (proxy.LocalServicePorts ?? []).length > 0;
  return hasApplication || proxy.Upstreams.length > 0 ? undefined : 'it has neither a local service nor upstreams';
}
