import type { CallOptions, ServerRpc } from '@lictor/protocol';
import { expect, it } from 'vitest';
import { withLocalWaits } from './local-waits.ts';

it.each([
  ['answers', () => Promise.resolve('stale'), 0],
  ['does not know the token', () => Promise.reject(new Error('ACL not found')), 7],
])("gives the leader's answer to a query beyond the limit when the follower %s", async (_, local, minIndex) => {
  const queries: unknown[] = [];
  const call = (_method: string, _request: object, { query }: CallOptions): Promise<string> => {
    queries.push(query);
    return query?.consistency === 'stale' ? local() : Promise.resolve('leader');
  };
  const rpc = withLocalWaits({ call } as unknown as ServerRpc, 'dc1', () => false, 1);
  const block = () => rpc.call('ConnectCA.Roots', {}, { query: { minIndex: 7 } });
  expect([...(await Promise.all([block(), block()])), await block()]).toEqual(['leader', 'leader', 'leader']);
  expect(queries).toEqual([{ minIndex: 7 }, { minIndex: 7, consistency: 'stale' }, { minIndex }, { minIndex: 7 }]);
});
