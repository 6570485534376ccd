import { isIP, type LookupFunction } from 'node:net';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { lazyValue } from '../../memoised.ts';
import { systemClock } from '../clock.ts';
import { findAddresses } from './find-addresses.ts';
import { HostCache, type KnownHost, type ResolveHost } from './host-cache.ts';

const KNOWN_HOSTS = 'lictor.knownHosts';

const cache = lazyValue(() => {
  // A worker thread starts with a copy of its parent's addresses, because it may start during an outage.
  const known = (getEnvironmentData(KNOWN_HOSTS) as Map<string, KnownHost> | undefined) ?? new Map<string, KnownHost>();
  setEnvironmentData(KNOWN_HOSTS, known);
  return new HostCache(findAddresses, systemClock, known);
});

/** Resolves a host name or IP address. While the name servers fail, it returns the last known addresses. */
export const resolveHost: ResolveHost = async (host) => (isIP(host) === 0 ? cache().lastKnown(host.toLowerCase()) : [host]);

/** Like `resolveHost`, but fails when the name servers do. Health checks use it, because they must report such an outage. */
export const resolveHostNow: ResolveHost = async (host) => (isIP(host) === 0 ? cache().current(host.toLowerCase()) : [host]);

/** The `lookup` option for every connection to a host that may be a name. */
export const lookupHost: LookupFunction = lookupWith(resolveHost);

/** Adapts a resolver to the `lookup` option of `net`, `tls` and `http`. */
export function lookupWith(resolve: ResolveHost): LookupFunction {
  return (host, { all }, callback) => {
    // The callback runs in a later turn, because an HTTP request listens for its socket's errors only from the next tick on.
    resolve(host).then(
      (addresses) => {
        const entries = addresses.map((address) => ({ address, family: isIP(address) }));
        setImmediate(callback, null, all === true ? entries : (addresses[0] ?? ''), entries[0]?.family);
      },
      (error: Error) => setImmediate(callback, error, ''),
    );
  };
}

/** Chooses the address for a client that cannot try several. A server that listens on only one family usually has IPv4. */
export function preferIpv4(addresses: readonly string[]): string {
  return addresses.find((address) => isIP(address) === 4) ?? addresses[0] ?? '';
}
