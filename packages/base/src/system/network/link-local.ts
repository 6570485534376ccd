import { BlockList, isIP } from 'node:net';
import { lazyValue } from '../../memoised.ts';

const networks = lazyValue(() => {
  const list = new BlockList();
  list.addSubnet('169.254.0.0', 16, 'ipv4');
  list.addSubnet('fe80::', 10, 'ipv6');
  list.addSubnet('fd00:ec2::', 32, 'ipv6');
  return list;
});

/**
 * Whether an IP address is in a network of cloud metadata services, which hand out a machine's credentials (CVE-2022-29153). The result is
 * false for a host name.
 */
export function isLinkLocal(address: string): boolean {
  const family = isIP(address);
  return family !== 0 && networks().check(address, family === 4 ? 'ipv4' : 'ipv6');
}
