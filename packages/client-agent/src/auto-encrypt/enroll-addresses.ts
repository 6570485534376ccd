import { joinHostPort, parseHostPortOr } from '@lictor/base';
import { plainAddresses } from '@lictor/config/internal';

export interface EnrollAddressesOptions {
  /** The addresses of `retry_join`: `host[:port]`, with the port of gossip. */
  readonly join: readonly string[];
  /** This agent's `ports.server`; the servers should have the same. */
  readonly serverPort: number;
  /** Resolves a name to all of its addresses. */
  readonly resolve: (host: string) => Promise<readonly string[]>;
}

const MAX_ADDRESSES = 64;

/**
 * The servers from which a certificate is requested while gossip knows none: those of `retry_join`, as in Consul. Names that do not resolve
 * are left out.
 */
export async function enrollAddresses({ join, serverPort, resolve }: EnrollAddressesOptions): Promise<readonly string[]> {
  const hosts = [...new Set(plainAddresses(join).map((address) => parseHostPortOr(address, 0).host))].slice(0, MAX_ADDRESSES);
  const resolved = await Promise.all(hosts.map((host) => resolve(host).catch(() => [])));
  return [...new Set(resolved.flat())].slice(0, MAX_ADDRESSES).map((host) => joinHostPort(host, serverPort));
}
