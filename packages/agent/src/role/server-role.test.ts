import { loadConfig, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config';
import type { CallOptions, ServerRpc } from '@lictor/protocol';
import { createServerConfig, DEFAULT_SERVER_CONFIG } from '@lictor/server';
import { describe, expect, it } from 'vitest';
import { withLocalWaits } from './server-role.ts';

const HCL = 'server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "/data" node_name = "server" ports { grpc_tls = -1 }';

describe('the settings of a server in the configuration of an agent', () => {
  const config = loadConfig({ ...NOTHING_REQUESTED, hclFragments: [HCL] }, systemLoadEnvironment);

  it('are all known to the server', () => {
    expect(Object.keys(config.serverSettings).filter((name) => !(name in DEFAULT_SERVER_CONFIG))).toEqual([]);
  });

  it('have the same defaults as those of a server without an agent', () => {
    const own = createServerConfig({ ...config, ...config.serverSettings, network: null, dataDir: null });
    expect(own).toEqual(DEFAULT_SERVER_CONFIG);
  });
});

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
