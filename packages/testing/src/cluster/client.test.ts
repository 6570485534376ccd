import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { LictorClient, TypedConfigEntry } from '@lictor/sdk';
import { type LocalCluster, startCluster } from './index.ts';

let cluster: LocalCluster;
let client: LictorClient;
beforeAll(async () => {
  cluster = await startCluster();
  ({ client } = cluster.agent);
});
afterAll(() => cluster.stop());

describe("the SDK's client", () => {
  it('reads and writes keys as text and as JSON', async () => {
    const { kv } = client;
    await Promise.all([kv.putJson('limits', { größe: 3 }), kv.put('empty', ''), kv.put('password', 'hunter2')]);
    const answers = await Promise.all([
      kv.getJson('limits'),
      kv.getText('limits'),
      kv.getText('empty'),
      kv.getText('no'),
      kv.getJson('no'),
    ]);
    expect(answers.map(({ value }) => value)).toEqual([{ größe: 3 }, '{"größe":3}', '', undefined, undefined]);
    expect(await kv.putJson('limits', null, { cas: 0 })).toBe(false);
    await expect(kv.getJson('password')).rejects.toEqual(new SyntaxError('the value of the key "password" is not JSON'));
    await expect(kv.putJson('limits', undefined)).rejects.toMatchObject({ name: 'ConfigurationError' });
  });

  it('finds no config entry where there is none, and can wait for it', async () => {
    const { value, meta } = await client.config.find('service-resolver', 'api');
    expect([value, meta.index > 0]).toEqual([undefined, true]);
    const next = client.config.find('service-resolver', 'api', { index: meta.index });
    expect(await client.config.write({ Kind: 'service-resolver', Name: 'api', ConnectTimeout: '1.5s' }, { cas: 0 })).toBe(true);
    expect((await next).value).toMatchObject({ Name: 'api', ConnectTimeout: '1.5s' });
  });

  it('checks the fields of config entries in write, and leaves them to the agent in set and apply', async () => {
    // @ts-expect-error The field is misspelled.
    await expect(client.config.write({ Kind: 'service-defaults', Name: 'db', Protocl: 'tcp' })).rejects.toThrow('Protocl');
    expect(await client.config.set({ Kind: 'service-defaults', Name: 'db', max_inbound_connections: 5 })).toBe(true);
    const entries: TypedConfigEntry[] = [{ Kind: 'service-defaults', Name: 'db', MaxInboundConnections: 5 }];
    expect(await client.config.apply(entries)).toMatchObject([{ Action: 'none' }]);
  });
});
