import { printable } from '@lictor/base';
import { type Io, print } from '../../framework/io.ts';

/** The result of one test. */
export interface Finding {
  readonly isGood: boolean;
  readonly message: string;
  /** What the user can do about a fault. */
  readonly remedies: readonly string[];
}

/** The upstream to examine: an explicit one by its ID, or one of a transparent proxy by its address. One of the two is empty. */
export interface UpstreamSelector {
  readonly id: string;
  readonly ip: string;
}

export interface InterceptedUpstream {
  readonly ips: readonly string[];
  readonly clusters: readonly string[];
}

export interface Destination {
  readonly Service: string;
  readonly Datacenter: string;
}

export interface Diagnosis {
  /** The ID with which the proxy is registered, and the name of its service. Each is empty when the proxy does not tell it. */
  readonly proxyId: string;
  readonly service: string;
  readonly ofProxy: readonly Finding[];
  readonly ofUpstream: readonly Finding[];
  /** The services of this cluster at which the upstream's calls can arrive. */
  readonly destinations: readonly Destination[];
}

/** A running proxy of either kind, as its admin endpoint shows it. */
export interface AdminProxy {
  /** The IDs of the explicit upstreams. */
  readonly upstreamIds: readonly string[];
  readonly intercepted: readonly InterceptedUpstream[];
  examine(wanted: UpstreamSelector, nowMs: number): Promise<Diagnosis>;
}

export const REMEDIES = {
  configuration: ['Ask the agent what it has sent to this proxy: {program} proxy status'],
  upstream: [
    'List the upstreams that this proxy has: {program} troubleshoot upstreams',
    'A transparent proxy has only the upstreams that an intention allows it to call',
    'Ask the agent what it has sent to this proxy: {program} proxy status',
  ],
  endpoints: [
    'See whether the service is registered under this name: {program} catalog services',
    'See whether its instances and their sidecars run and pass their health checks',
  ],
} as const;

/** Replaces the remedies that need an agent, which the sidecar of a pod does not have. */
export function withPodRemedies(finding: Finding): Finding {
  if (finding.isGood) return finding;
  const remedies = [
    ...finding.remedies.filter((remedy) => !/\{program\} (?!troubleshoot)/.test(remedy)),
    "Read the log of this pod's sidecar: kubectl logs POD -c consul-dataplane",
    'Follow the call from a machine with a kubeconfig: {program} kubernetes explain POD SERVICE',
  ];
  return { ...finding, remedies };
}

export function printFinding({ isGood, message, remedies }: Finding, io: Io): void {
  print(io, ` ${isGood ? '✓' : '!'} ${printable(message)}`);
  for (const remedy of remedies) print(io, `  -> ${printable(remedy.replace('{program}', io.program))}`);
}

export function good(message: string): Finding {
  return { isGood: true, message, remedies: [] };
}

export function fault(message: string, remedies: readonly string[]): Finding {
  return { isGood: false, message, remedies };
}

/** Reports in Consul's words whether a part of the configuration exists: `Route for upstream "db" found` or `No route for upstream "db"`. */
export function presence(isPresent: boolean, subject: string, remedies: readonly string[]): Finding {
  return isPresent ? good(`${subject.charAt(0).toUpperCase()}${subject.slice(1)} found`) : fault(`No ${subject}`, remedies);
}

/** The finding about certificates that expire at these times, in ms. */
export function examineCertificates(chain: readonly number[], roots: readonly number[], nowMs: number): Finding {
  if (chain.length + roots.length === 0) return fault('No certificates found', REMEDIES.configuration);
  if (roots.some((expiryMs) => expiryMs < nowMs)) return fault('CA certificate is expired', REMEDIES.configuration);
  if (chain.some((expiryMs) => expiryMs < nowMs)) return fault('Certificate chain is expired', REMEDIES.configuration);
  return good('Certificates are valid');
}
