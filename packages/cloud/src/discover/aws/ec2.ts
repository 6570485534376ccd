import { elementsAt, sendQuery, textAt } from '../../aws/query.ts';
import { readPages } from '../pages.ts';
import type { Search } from '../search.ts';
import type { Sign } from './sign.ts';

const PRIVATE_V4 = ['privateIpAddress'];
/** The paths of an instance's addresses by `addr_type`. As in go-discover, any other type means `private_v4`. */
const ADDRESS_PATHS: ReadonlyMap<string | undefined, readonly string[]> = new Map([
  ['public_v4', ['ipAddress']],
  ['public_v6', ['networkInterfaceSet', 'item', 'ipv6AddressesSet', 'item', 'ipv6Address']],
]);

/** Returns the addresses of the running instances that have the tag. */
export function findInstances(args: Search['args'], sign: Sign): Promise<string[]> {
  const path = ['reservationSet', 'item', 'instancesSet', 'item', ...(ADDRESS_PATHS.get(args['addr_type']) ?? PRIVATE_V4)];
  return readPages('ec2:DescribeInstances', async (next) => {
    const form = new URLSearchParams({
      Action: 'DescribeInstances',
      Version: '2016-11-15',
      'Filter.1.Name': `tag:${args['tag_key'] ?? ''}`,
      'Filter.1.Value.1': args['tag_value'] ?? '',
      'Filter.2.Name': 'instance-state-name',
      'Filter.2.Value.1': 'running',
      MaxResults: '1000',
      ...(next !== '' && { NextToken: next }),
    });
    const answer = await sendQuery(await sign(form.toString()));
    return { items: elementsAt(answer, ...path).map(({ text }) => text), next: textAt(answer, 'nextToken') };
  });
}
