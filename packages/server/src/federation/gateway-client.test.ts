import { LictorError } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { GatewayClient } from './gateway-client.ts';

function withFailingGateway(code: LictorError['code']) {
  const tried: string[] = [];
  const call = async (address: string): Promise<void> => {
    tried.push(address);
    if (address === 'lictor-dns:a:1') throw new LictorError(code, 'broken');
  };
  const client = new GatewayClient({
    gatewaysOf: (datacenter) => (datacenter === 'dc2' ? ['a:1', 'b:1'] : []),
    createClient: () => ({ call, close: () => undefined }),
  });
  return { tried, call: (datacenter = 'dc2') => client.call({ datacenter }, 'KV.Apply', {}, {}) };
}

describe('GatewayClient', () => {
  it('moves to the next gateway and stays there', async () => {
    const { tried, call } = withFailingGateway('unavailable');
    await call();
    await call();
    expect(tried).toEqual(['lictor-dns:a:1', 'lictor-dns:b:1', 'lictor-dns:b:1']);
  });

  it('does not repeat a call that may have been carried out', async () => {
    await expect(withFailingGateway('outcome-unknown').call()).rejects.toMatchObject({ code: 'outcome-unknown' });
  });

  it('has no path to a datacenter without gateways', async () => {
    await expect(withFailingGateway('unavailable').call('dc3')).rejects.toMatchObject({ code: 'no-path-to-datacenter' });
  });
});
