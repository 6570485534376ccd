import { type HostPort, joinHostPort, parseHostPort } from '@lictor/base';
import type { CheckDefinition, ExposePath, NodeService } from '@lictor/protocol/internal';
import type { LocalState } from '../local/state.ts';
import type { Probe } from './runner.ts';

/**
 * Returns the path that a sidecar must expose for a check. Undefined unless the check uses HTTP or gRPC without TLS, because the listeners
 * of exposed paths speak nothing else.
 */
export function checkedPathOf({
  HTTP,
  GRPC,
  GRPCUseTLS,
}: CheckDefinition): Pick<ExposePath, 'Path' | 'LocalPathPort' | 'Protocol'> | undefined {
  const url = URL.parse(HTTP);
  if (url?.protocol === 'http:') return { Path: url.pathname, LocalPathPort: Number(url.port || 80), Protocol: 'http' };
  const server = GRPCUseTLS ? undefined : parseHostPort(GRPC.replace(/\/.*/, ''));
  return server && { Path: '/grpc.health.v1.Health/Check', LocalPathPort: server.port, Protocol: 'http2' };
}

export function exposedChecksOf(
  { checks, liveServices }: Pick<LocalState, 'checks' | 'liveServices'>,
  proxy: NodeService,
): readonly ExposePath[] {
  // The objects are compared, because a proxy on another node may have the same ID as a local one.
  if (liveServices.get(proxy.ID) !== proxy) return [];
  return [...checks.values()].flatMap(({ exposure, definition }) => {
    if (exposure?.proxyId !== proxy.ID) return [];
    const path = definition && checkedPathOf(definition);
    return path ? [{ ...path, ListenerPort: exposure.port, ParsedFromCheck: true }] : [];
  });
}

/**
 * Creates a probe that goes through the sidecar while the check is exposed and the sidecar's listener accepts connections. Otherwise it
 * probes the check's own address: older built-in proxies have no such listeners, and a sidecar that is down is reported by its own check.
 */
export function createExposableProbe(
  definition: CheckDefinition,
  listenerOf: () => HostPort | undefined,
  create: (definition: CheckDefinition) => Probe,
): Probe {
  const direct = create(definition);
  if (checkedPathOf(definition) === undefined) return direct;
  return async (signal) => {
    const listener = listenerOf();
    if (listener === undefined) return direct(signal);
    const address = joinHostPort(listener.host, listener.port);
    const { status } = await create({ ...definition, HTTP: '', GRPC: '', TCP: address, TCPUseTLS: false })(signal);
    return (status === 'passing' ? create(redirect(definition, address)) : direct)(signal);
  };
}

function redirect(definition: CheckDefinition, address: string): CheckDefinition {
  const url = URL.parse(definition.HTTP);
  if (url === null) return { ...definition, GRPC: definition.GRPC.replace(/^[^/]*/, () => address) };
  url.host = address;
  return { ...definition, HTTP: url.href };
}
