import { mergeServiceConfig, type ResolveInput, resolveServiceConfig, upstreamKey } from '@lictor/mesh/internal';
import type { NodeService, ResolvedServiceConfig } from '@lictor/protocol/internal';
import { readConfigEntry } from '../../../fsm/config-entries/write.ts';
import type { StateReader } from '../../../state/types.ts';

const GATEWAY_KINDS: ReadonlySet<string> = new Set(['mesh-gateway', 'terminating-gateway', 'ingress-gateway', 'api-gateway']);

/** The central configuration of a service according to the current config entries. */
export function resolveConfigOf(reader: StateReader, service: string, upstreams: readonly string[], mode = ''): ResolvedServiceConfig {
  return resolveServiceConfig({ service, upstreams, mode, ...entriesOf(reader) });
}

/**
 * Returns a function that merges central configuration into proxies and gateways; their own settings take precedence. Other instances are
 * returned unchanged.
 */
export function createCentralConfigMerge(reader: StateReader): (service: NodeService) => NodeService {
  const entries = entriesOf(reader);
  return (service) => {
    const isProxy = service.Kind === 'connect-proxy';
    if (!isProxy && !GATEWAY_KINDS.has(service.Kind)) return service;
    const { Proxy: proxy } = service;
    const upstreams = proxy.Upstreams.filter((upstream) => upstream.DestinationType === '' || upstream.DestinationType === 'service');
    const resolved = resolveServiceConfig({
      service: isProxy ? proxy.DestinationServiceName : service.Service,
      upstreams: upstreams.map((upstream) => upstreamKey(upstream.DestinationName, upstream.DestinationPeer)),
      mode: proxy.Mode,
      meshGateway: proxy.MeshGateway,
      ...entries,
    });
    return mergeServiceConfig(service, resolved);
  };
}

function entriesOf(reader: StateReader): Pick<ResolveInput, 'proxyDefaults' | 'serviceDefaults'> {
  return {
    proxyDefaults: readConfigEntry(reader, 'proxy-defaults', 'global') ?? null,
    serviceDefaults: (name) => readConfigEntry(reader, 'service-defaults', name) ?? null,
  };
}
