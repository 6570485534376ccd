import type { ConfigEntry } from '@lictor/protocol';
import type { ExternalDestination } from '@lictor/protocol/internal';

/** The default port on which a transparent proxy accepts its application's connections. */
export const DEFAULT_OUTBOUND_PORT = 15_001;

export function destinationOf(serviceDefaults: ConfigEntry | null | undefined): ExternalDestination | undefined {
  return (serviceDefaults?.Destination ?? undefined) as ExternalDestination | undefined;
}

/** The TLS server name by which a sidecar asks a terminating gateway for one address of a destination. */
export function destinationServerName(address: string, service: string, datacenter: string, trustDomain: string): string {
  return `destination.${address.replaceAll(/[.:]/g, '-')}.${service}.default.${datacenter}.internal.${trustDomain}`.toLowerCase();
}
