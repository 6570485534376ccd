import type { Container } from '../common/annotation-reader.ts';
import { DATAPLANE } from '../common/names.ts';

export const PROBE_KINDS = ['liveness', 'readiness', 'startup'] as const;

type Probe = NonNullable<Container['livenessProbe']>;

/** The probes that a sidecar makes for the kubelet, by their names. It is the value of the flag `-probes`. */
export type RelayedProbes = Readonly<Record<string, Pick<Probe, 'httpGet' | 'tcpSocket' | 'grpc' | 'timeoutSeconds'>>>;

/**
 * Returns the port of the pod that the kubelet would connect to, which is a name when the container has no such port. A command needs no
 * port, and a probe with a host of its own does not enter the pod.
 */
export function probedPort(
  container: Container,
  probe: Pick<Probe, 'httpGet' | 'tcpSocket' | 'grpc'> | undefined,
): number | string | undefined {
  const action = probe?.httpGet ?? probe?.tcpSocket;
  const port = action?.host ? undefined : (action ?? probe?.grpc)?.port;
  return container.ports?.find(({ name }) => port !== undefined && name === port)?.containerPort ?? port;
}

/** Points the probes of a container at the sidecar, because the kubelet has no certificate with which it could pass the proxy. */
export function relayProbes(container: Container): { readonly container: Container; readonly relayed: RelayedProbes } {
  const relayed: Record<string, RelayedProbes[string]> = {};
  const changed = mapProbes(container, (probe, name) => {
    const port = probedPort(container, probe);
    if (typeof port !== 'number') return probe;
    const { httpGet, tcpSocket, grpc, ...timing } = probe;
    const action = httpGet ? { httpGet: { ...httpGet, port } } : tcpSocket ? { tcpSocket: { port } } : { grpc: { ...grpc, port } };
    relayed[name] = { ...action, timeoutSeconds: timing.timeoutSeconds ?? 1 };
    return { ...timing, httpGet: { path: pathOf(name), port: DATAPLANE.probePort, scheme: 'HTTP' } };
  });
  return { container: changed, relayed };
}

/** Undoes `relayProbes`, for a pod that has been injected before. */
export function restoreProbes(container: Container, relayed: RelayedProbes): Container {
  return mapProbes(container, (probe, name) => {
    const { httpGet, ...timing } = probe;
    const original = relayed[name];
    if (original === undefined || httpGet?.port !== DATAPLANE.probePort || httpGet.path !== pathOf(name)) return probe;
    const { timeoutSeconds: _, ...action } = original;
    return { ...timing, ...action };
  });
}

function mapProbes(container: Container, map: (probe: Probe, name: string) => Probe): Container {
  const probes = PROBE_KINDS.flatMap((kind) => {
    const probe = container[`${kind}Probe`];
    return probe === undefined ? [] : [[`${kind}Probe`, map(probe, `${container.name}-${kind}`)] as const];
  });
  return { ...container, ...Object.fromEntries(probes) };
}

function pathOf(name: string): string {
  return `/probes/${name}`;
}
