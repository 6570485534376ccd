import type { ConfigEntry, ExternalDestination } from '@lictor/protocol/internal';

/** The default port on which a transparent proxy accepts its application's connections. */
export const DEFAULT_OUTBOUND_PORT = 15_001;

export function destinationOf(serviceDefaults: ConfigEntry | null | undefined): ExternalDestination | undefined {
  return (serviceDefaults?.Destination ?? undefined) as ExternalDestination | undefined;
}

/** The TLS server name by which a sidecar asks a terminating gateway for one address of a destination. */
export function destinationServerName(address: string, service: string, datacenter: string, trustDomain: string): string {
  return `destination.${address.replaceAll(/[.:]/g, '-')}.${service}.default.${datacenter}.internal.${trustDomain}`.toLowerCase();
}

/** The meta of a sidecar whose virtual addresses also lead to instances outside the mesh. */
export const PARTLY_MESHED_META = 'k8s-partly-meshed';

/**
 * The tagged addresses by which a sidecar attracts the connections of transparent proxies. All but the first two are numbered, as in
 * `virtual-2`, because a pod can be behind several Services and ports.
 */
export const INTERCEPT_TAGS = {
  /** An address that leads to the service. */
  virtual: 'virtual',
  /** An address and port that lead to this very instance. */
  direct: 'direct',
  moreVirtual: (number: number): string => `virtual-${number}`,
  /** A port of the virtual address that belongs to another service, so that it leads nowhere while the intentions deny that one. */
  sibling: (number: number, service: string): string => `sibling-${number}-${service}`,
  isVirtual: (tag: string): boolean => /^virtual(?:-\d+)?$/.test(tag),
  siblingOf: (tag: string): string | undefined => /^sibling-\d+-(.+)$/.exec(tag)?.[1],
} as const;
