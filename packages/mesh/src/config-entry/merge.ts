import { isObject } from '@lictor/base';
import {
  type ConfigEntry,
  type ConnectProxyConfig,
  decode,
  type NodeService,
  type ResolvedServiceConfig,
  type Upstream,
  upstream,
  WILDCARD,
} from '@lictor/protocol/internal';
import { upstreamKey } from './kinds/upstream-config.ts';

/** Merges central configuration into a registration, whose own settings take precedence. The input is not changed. */
export function mergeServiceConfig(service: NodeService, resolved: ResolvedServiceConfig): NodeService {
  const { Proxy: own } = service;
  const mode = own.Mode === '' ? resolved.mode : own.Mode;
  const { EnvoyExtensions: _replaced, ...rest } = own;
  const config = mergeMaps(own.Config, resolved.proxyConfig);
  const merged: ConnectProxyConfig = {
    ...rest,
    Config: Object.keys(config).length === 0 ? own.Config : config,
    Expose: {
      Checks: own.Expose.Checks || resolved.expose.Checks,
      Paths: own.Expose.Paths.length > 0 ? own.Expose.Paths : [...resolved.expose.Paths],
    },
    ...mergeAccessLogs(own.AccessLogs, resolved.accessLogs),
    ...(resolved.envoyExtensions?.length && { EnvoyExtensions: resolved.envoyExtensions }),
    MeshGateway: own.MeshGateway.Mode === '' ? { ...resolved.meshGateway } : own.MeshGateway,
    Mode: mode,
    TransparentProxy: {
      OutboundListenerPort: own.TransparentProxy.OutboundListenerPort || resolved.transparentProxy.OutboundListenerPort,
      DialedDirectly: own.TransparentProxy.DialedDirectly || resolved.transparentProxy.DialedDirectly,
    },
    MutualTLSMode: own.MutualTLSMode === '' ? resolved.mutualTlsMode : own.MutualTLSMode,
    Upstreams: mergeUpstreams(own.Upstreams, resolved, mode === 'transparent'),
  };
  return { ...service, Proxy: merged };
}

/** Whether a registration may have permissive mutual TLS: the mesh entry allows that, or the service's config entries have that mode. */
export function allowsPermissive(mesh: ConfigEntry | null | undefined, centralMode: unknown): boolean {
  return mesh?.AllowEnablingPermissiveMutualTLS === true || centralMode === 'permissive';
}

function mergeAccessLogs(
  own: ConnectProxyConfig['AccessLogs'],
  central: ResolvedServiceConfig['accessLogs'],
): { readonly AccessLogs?: NonNullable<ConnectProxyConfig['AccessLogs']> } {
  if (own === undefined) return central === undefined || Object.values(central).every(isEmpty) ? {} : { AccessLogs: central };
  if (central === undefined) return { AccessLogs: own };
  return {
    AccessLogs: {
      Enabled: own.Enabled || central.Enabled,
      DisableListenerLogs: own.DisableListenerLogs || central.DisableListenerLogs,
      Type: own.Type || central.Type,
      Path: own.Path || central.Path,
      JSONFormat: own.JSONFormat || central.JSONFormat,
      TextFormat: own.TextFormat || central.TextFormat,
    },
  };
}

function mergeUpstreams(own: readonly Upstream[], resolved: ResolvedServiceConfig, isTransparent: boolean): Upstream[] {
  const seen = new Set<string>();
  const merged = own.map((local) => {
    if (local.DestinationType !== '' && local.DestinationType !== 'service') return local;
    const key = upstreamKey(local.DestinationName, local.DestinationPeer);
    seen.add(key);
    const central = Object.hasOwn(resolved.upstreamConfigs, key) ? resolved.upstreamConfigs[key] : undefined;
    return central === undefined ? local : mergeUpstream(local, central);
  });
  if (!isTransparent) return merged;
  const synthetic = Object.entries(resolved.upstreamConfigs).filter(([key]) => !seen.has(key));
  return [...merged, ...synthetic.map(([key, config]) => syntheticUpstream(key, config))];
}

function mergeUpstream(local: Upstream, central: Readonly<Record<string, unknown>>): Upstream {
  const config = mergeMaps(local.Config, central);
  // The peer's cluster determines the protocol of its services, so only the registration can set another one.
  if (local.DestinationPeer !== '') {
    const protocol = local.Config?.protocol;
    if (protocol === undefined) delete config.protocol;
    else config.protocol = protocol;
  }
  delete config.mesh_gateway;
  return { ...local, Config: config, MeshGateway: local.MeshGateway.Mode === '' ? meshGatewayOf(central) : local.MeshGateway };
}

/**
 * Transparent proxies connect to services that they do not list as upstreams. They get the configuration for these as upstreams without a
 * listener.
 */
function syntheticUpstream(key: string, config: Readonly<Record<string, unknown>>): Upstream {
  const [name = WILDCARD, peer = ''] = key.split('/').toReversed();
  const base = decode(upstream, {
    DestinationName: name,
    DestinationPeer: peer,
    DestinationNamespace: 'default',
    DestinationPartition: 'default',
  });
  return { ...base, Config: { ...config }, MeshGateway: meshGatewayOf(config) };
}

function meshGatewayOf(config: Readonly<Record<string, unknown>>): { Mode: string } {
  const gateway = config.mesh_gateway;
  const mode = typeof gateway === 'object' && gateway !== null && 'Mode' in gateway ? gateway.Mode : '';
  return { Mode: typeof mode === 'string' ? mode : '' };
}

/** Merges two maps recursively; values in `own` take precedence. */
function mergeMaps(own: Readonly<Record<string, unknown>> | null, below: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const out = Object.assign(Object.create(null) as Record<string, unknown>, below);
  for (const [key, value] of Object.entries(own ?? {})) {
    const lower = out[key];
    if (isObject(value) && isObject(lower)) out[key] = mergeMaps(value, lower);
    else if (!isEmpty(value) || lower === undefined) out[key] = value;
  }
  return out;
}

/** Whether a value is a zero value of Go, which does not override central configuration. */
function isEmpty(value: unknown): boolean {
  return Array.isArray(value) ? value.length === 0 : !value;
}
