import { messageOf, shuffled } from '@lictor/base';
import { resolveHost } from '@lictor/base/system';
import { enrollAddresses, type EnrollAddressesOptions } from '@lictor/client-agent/internal';
import { hideDiscoverySecrets, isDiscoveryEntry, parseDiscoveryEntry } from '@lictor/config/internal';
import type { CommonDeps } from '../deps.ts';

export type ServerAddresses = Omit<EnrollAddressesOptions, 'resolve'>;

/** An agent dials all its addresses at once, and a tag may match thousands of machines. */
export const MAX_DISCOVERED = 64;

/**
 * Replaces each discovery entry (`provider=...`, `exec=...`) by the addresses that it stands for now, or by a random choice of them. An entry
 * that fails is logged and left out, so that the others still count.
 */
export async function discoverAddresses(addresses: readonly string[], deps: CommonDeps, signal: AbortSignal): Promise<readonly string[]> {
  const found = addresses.map(async (address) => (isDiscoveryEntry(address) ? discoverEntry(address, deps, signal) : [address]));
  return (await Promise.all(found)).flat();
}

async function discoverEntry(entry: string, { clock, random, logger }: CommonDeps, signal: AbortSignal): Promise<readonly string[]> {
  const address = hideDiscoverySecrets(entry);
  try {
    const { discover } = await import('@lictor/cloud');
    const warn = (reason: string): void => logger.warn('A setting of auto-join is ignored', { address, reason });
    const found = await discover(parseDiscoveryEntry(entry), { clock, env: process.env, warn }, signal);
    const chosen = found.length > MAX_DISCOVERED ? shuffled(found, random).slice(0, MAX_DISCOVERED) : found;
    logger.info('Discovered servers', { address, servers: chosen.join(' ') });
    return chosen;
  } catch (error) {
    if (!signal.aborted) logger.error('Cannot discover address', { address, error: messageOf(error) });
    return [];
  }
}

/** Turns configured names and discovery entries into the `ip:port` of servers, for a client that knows none from gossip. */
export async function resolveServers(configured: ServerAddresses, deps: CommonDeps, signal: AbortSignal): Promise<readonly string[]> {
  return enrollAddresses({ ...configured, join: await discoverAddresses(configured.join, deps, signal), resolve: resolveHost });
}
