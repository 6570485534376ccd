import type { ExposePath, ProxySnapshot } from '@lictor/protocol/internal';
import { OpaqueConfig, type Warn } from './opaque-config.ts';

/** A path that a sidecar serves without TLS and intentions. Its ports are valid, and its protocol is in lower case. */
export interface ExposedPath extends ExposePath {
  /** The name of its listener in Envoy's statistics. */
  readonly statPrefix: string;
}

/** Returns the paths that a sidecar exposes: the agent's checks and those of its registration. No two have the same listener port. */
export function exposedPathsOf({ Registration, Sidecar }: Pick<ProxySnapshot, 'Registration' | 'Sidecar'>, warn: Warn): ExposedPath[] {
  if (Registration?.Kind !== 'connect-proxy') return [];
  const { Config, Expose, LocalServicePort } = Registration.Proxy;
  const taken = new Set([new OpaqueConfig(Config, warn).count('bind_port') || Registration.Port]);
  return [...(Sidecar?.ExposedChecks ?? []), ...Expose.Paths].flatMap((path) => {
    const { Path, ListenerPort } = path;
    const LocalPathPort = path.LocalPathPort || LocalServicePort;
    // Paths from config entries have not been validated, so they are checked here.
    if (!isPort(ListenerPort) || !isPort(LocalPathPort) || taken.has(ListenerPort)) {
      warn(`the path ${Path} is not exposed, because it needs a ListenerPort of its own and a LocalPathPort`);
      return [];
    }
    taken.add(ListenerPort);
    const statPrefix = `exposed_path_filter_${Path.replaceAll(/[^a-z0-9]/gi, '')}_${ListenerPort}`;
    return [{ ...path, LocalPathPort, Protocol: path.Protocol.toLowerCase(), statPrefix }];
  });
}

function isPort(port: number): boolean {
  return port >= 1 && port <= 65_535;
}
