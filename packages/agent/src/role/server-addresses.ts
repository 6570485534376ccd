import { lookup } from 'node:dns/promises';
import { enrollAddresses, type EnrollAddressesOptions } from '@lictor/client-agent/internal';
import { discoverAddresses, type DiscoverDeps } from '../gossip/discover.ts';

export type ServerAddresses = Omit<EnrollAddressesOptions, 'resolve'>;

/** Turns configured names and discovery entries into the `ip:port` of servers, for a client that knows none from gossip. */
export async function resolveServers(configured: ServerAddresses, deps: DiscoverDeps, signal: AbortSignal): Promise<readonly string[]> {
  return enrollAddresses({ ...configured, join: await discoverAddresses(configured.join, deps, signal), resolve: resolveHost });
}

async function resolveHost(host: string): Promise<readonly string[]> {
  return (await lookup(host, { all: true })).map(({ address }) => address);
}
