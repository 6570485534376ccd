import { connectProxyConfig, decode } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { dnsInstance, dnsNode } from '../../testing/dns.ts';
import { startTestApi, type TestApi } from '../../testing/http.ts';
import { readReply } from '../../testing/server-rpc.ts';

let api: TestApi;
afterEach(() => api.close());

const node = dnsNode('n1', '10.0.0.1', { Datacenter: 'dc2', TaggedAddresses: { wan: '192.0.2.1' } });
const instance = dnsInstance(node, 'web', {
  Address: '10.0.0.2',
  TaggedAddresses: { wan: { Address: '192.0.2.2', Port: 9000 } },
  Connect: { Native: false },
  Proxy: decode(connectProxyConfig, {}),
});

async function addressesFrom(translateWanAddresses: boolean, path: string): Promise<[string | null, readonly string[]]> {
  api = await startTestApi({}, { translateWanAddresses });
  api.server.handlers = {
    'Catalog.ListNodes': () => readReply([node]),
    'Catalog.NodeServices': () => readReply({ Node: node, Services: { web: instance.Service } }),
    'Catalog.ServiceNodes': () => readReply([{ node, service: instance.Service }]),
    'Health.ServiceNodes': () => readReply([instance]),
    'PreparedQuery.Execute': () =>
      readReply({ Service: 'web', Nodes: [instance], DNS: { TTL: '' }, Datacenter: 'dc2', PeerName: '', Failovers: 1 } as never),
  };
  const response = await api.request(path);
  return [response.headers.get('x-consul-translate-addresses'), reachedAt(await response.json())];
}

/** Every address and port in an answer except for tagged addresses, which are not translated. */
function reachedAt(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, member]: [string, unknown]) => {
    if (name.endsWith('TaggedAddresses')) return [];
    return /^(Service)?(Address|Port)$/.test(name) ? [String(member)] : reachedAt(member);
  });
}

describe('translate_wan_addrs', () => {
  const lan = ['10.0.0.1', '10.0.0.2', '80'];
  const wan = ['192.0.2.1', '192.0.2.2', '9000'];

  it.each([
    ['/v1/catalog/nodes?dc=dc2', 1],
    ['/v1/catalog/node/n1?dc=dc2', 3],
    ['/v1/catalog/node-services/n1?dc=dc2', 3],
    ['/v1/catalog/service/web?dc=dc2', 3],
    ['/v1/health/service/web?dc=dc2', 3],
    ['/v1/query/web/execute', 3],
  ])('shows WAN addresses for another datacenter: %s', async (path, count) => {
    expect(await addressesFrom(false, path)).toEqual([null, lan.slice(0, count)]);
    await api.close();
    expect(await addressesFrom(true, path)).toEqual(['true', wan.slice(0, count)]);
  });
});
