import { until } from '@lictor/test-kit';
import { expect, it } from 'vitest';
import { bootstrapIndexOf } from '../fsm/commands/acl.ts';
import { hasFeature } from '../fsm/features.ts';
import { kvTable } from '../state/tables/kv.ts';
import { TestCluster } from '../testing/cluster.ts';
import { createTestServer } from '../testing/index.ts';
import { archiveOf, consulState } from './testing/archives.ts';

const STATE = consulState([
  [2, { Key: 'a', Value: 'x', CreateIndex: 7, ModifyIndex: 8 }],
  [16, { Key: 'acl-token-bootstrap', Value: 6 }],
]);

it("every server gets the rows and the ACL bootstrap of Consul's archive, above the index of its metadata", async ({ onTestFinished }) => {
  const cluster = new TestCluster();
  onTestFinished(() => cluster.stopAll());
  const members = [await cluster.add('s1'), await cluster.add('s2'), await cluster.add('s3')];
  await until(() => members.every(({ server }) => hasFeature(server.store.reader(), 'consul-archives')));
  const { index } = await (await cluster.follower()).server.port.call('Snapshot.Restore', { archive: await archiveOf(STATE, 5000) });
  expect(index).toBe(5001);
  await until(() => members.every(({ server }) => server.store.appliedIndex >= index));
  for (const { server } of members) {
    const reader = server.store.reader();
    expect([reader.get(kvTable, 'a')?.ModifyIndex, bootstrapIndexOf(reader)]).toEqual([8, 6]);
  }
});

it('a value that Consul has accepted with a raised kv_max_value_size is restored, and saved again', async ({ onTestFinished }) => {
  const server = await createTestServer();
  onTestFinished(() => server.stop());
  const Value = Buffer.alloc(10_000_000, 'abc');
  await server.port.call('Snapshot.Restore', { archive: await archiveOf(consulState([[2, { Key: 'a', Value }]])) });
  await server.port.call('Snapshot.Restore', { archive: (await server.port.call('Snapshot.Save', {})).value });
  expect(Value.equals(server.store.reader().get(kvTable, 'a')?.Value ?? Buffer.alloc(0))).toBe(true);
});

it("Consul's archive is refused while the cluster has servers of an earlier version", async ({ onTestFinished }) => {
  const server = await createTestServer({ featureLevel: 3 });
  onTestFinished(() => server.stop());
  await expect(server.port.call('Snapshot.Restore', { archive: await archiveOf(STATE) })).rejects.toThrow('once all servers run a version');
});
