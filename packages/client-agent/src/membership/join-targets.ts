import { joinHostPort, parseHostPortOr } from '@lictor/base';
import { plainAddresses } from '@lictor/config/internal';

export interface JoinTargetsDeps {
  /** The port of addresses without one. */
  readonly defaultPort: number;
  /**
   * Replaces discovery entries such as `provider=aws ...` by the addresses that they stand for now, and never rejects. Default: such entries
   * are ignored.
   */
  readonly discover?: (addresses: readonly string[]) => Promise<readonly string[]>;
}

/** Returns the distinct `host:port` of the configured members, for one attempt to join them. */
export async function joinTargets(addresses: readonly string[], { defaultPort, discover }: JoinTargetsDeps): Promise<readonly string[]> {
  const found = (await discover?.(addresses)) ?? plainAddresses(addresses);
  const targets = found.map((address) => parseHostPortOr(address, defaultPort)).map(({ host, port }) => joinHostPort(host, port));
  return [...new Set(targets)];
}
