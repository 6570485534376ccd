import { type ConfigEntry, Secret } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readConfigEntry } from '../../fsm/config-entries/write.ts';
import { aclCaller } from '../../testing/acl.ts';
import { TestDatacenters } from '../../testing/datacenters.ts';
import { replicatedEntries } from './entries.ts';

type Entry = Readonly<Record<string, unknown>>;

const defaults = (Name: string, Protocol = 'http'): Entry => ({ Kind: 'service-defaults', Name, Protocol });
const router = (Name: string, Service: string): Entry => ({ Kind: 'service-router', Name, Routes: [{ Destination: { Service } }] });
const intentions = (Name: string, source: object = { Action: 'deny' }): Entry => ({
  Kind: 'service-intentions',
  Name,
  Sources: [{ Name: 'app', ...source }],
});
const BY_PATH = { Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/' } }] };
const EXPORTS = { Kind: 'exported-services', Name: 'default', Services: [{ Name: 'web', Consumers: [{ Peer: 'eu' }] }] };

let wan: TestDatacenters;

beforeEach(async () => {
  wan = new TestDatacenters();
  await wan.start('dc1');
});
afterEach(() => wan.stopAll());

const at = (datacenter: string, secret?: string) => aclCaller(wan.server(datacenter), secret);
const stored = (datacenter: string, kind: string, name: string): ConfigEntry | undefined =>
  readConfigEntry(wan.server(datacenter).store.reader(), kind, name);
const contentOf = (datacenter: string): string[] =>
  replicatedEntries(wan.server(datacenter).store.reader()).map(({ Kind, Name, Hash }) => `${Kind}/${Name} ${Hash}`);
const inStep = (): Promise<void> => wan.advanceUntil(() => contentOf('dc1').join() === contentOf('dc2').join());
const status = () => at('dc2').call('ConfigEntry.ReplicationStatus', {});
const batch = (datacenter: string, ...entries: readonly Entry[]) =>
  settle(at(datacenter).call('ConfigEntry.ApplyBatch', { entries, isPlan: false }));
const write = (datacenter: string, entry: Entry, cas?: number) =>
  settle(at(datacenter).call('ConfigEntry.Apply', { entry, ...(cas !== undefined && { cas }) }));
const remove = (datacenter: string, kind: string, name: string, cas?: number) =>
  settle(at(datacenter).call('ConfigEntry.Delete', { kind, name, ...(cas !== undefined && { cas }) }));

/** Moves the clock until the call has ended, because a write that is passed on waits for the loop. */
async function settle<T>(call: Promise<T>): Promise<T> {
  let isSettled = false;
  void Promise.allSettled([call]).then(() => (isSettled = true));
  await wan.advanceUntil(() => isSettled);
  return call;
}

async function startSecondary(bootstrapConfigEntries: readonly Entry[] = []): Promise<void> {
  await wan.start('dc2', { replicatesTokens: true }, { configEntrySource: 'dc1', bootstrapConfigEntries });
}

/** Waits until the last error of the replication matches. */
async function failsWith(pattern: RegExp): Promise<void> {
  await expect.poll(() => wan.clock.advance(500).then(async () => (await status()).LastErrorMessage)).toMatch(pattern);
}

describe('a secondary datacenter that replicates config entries', () => {
  it('copies entries that depend on each other across many batches, and follows their deletion', async () => {
    const names = Array.from({ length: 150 }, (_, position) => `s${position}`);
    await batch('dc1', ...names.flatMap((name) => [router(name, 'z'), defaults(name)]), defaults('z'));
    await startSecondary();
    await inStep();
    // Every service of a chain must have the same protocol, so none of these 151 changes is valid without the others.
    await batch('dc1', ...[...names, 'z'].map((name) => defaults(name, 'grpc')));
    await inStep();
    await remove('dc1', 'service-router', 's0');
    await remove('dc1', 'service-defaults', 's0');
    await inStep();
    expect(contentOf('dc2')).toHaveLength(299);
    expect(await status()).toMatchObject({ Enabled: true, Running: true, SourceDatacenter: 'dc1', LastErrorMessage: '' });
    expect(await at('dc1').call('ConfigEntry.ReplicationStatus', {})).toMatchObject({ Enabled: false, Running: false });
  });

  it('keeps intentions, exports and audit mode apart', async () => {
    await batch('dc1', intentions('db'), EXPORTS, {
      Kind: 'mesh',
      AuditIntentions: true,
      TransparentProxy: { MeshDestinationsOnly: true },
    });
    await startSecondary([defaults('skipped'), intentions('web')]);
    await inStep();
    expect(stored('dc2', 'mesh', 'mesh')).toMatchObject({ TransparentProxy: { MeshDestinationsOnly: true } });
    expect(stored('dc2', 'mesh', 'mesh')).not.toHaveProperty('AuditIntentions');
    await write('dc2', intentions('api'));
    const { value } = await wan.server('dc2').port.call('ConfigEntry.List', { kind: '' }, { token: wan.replicationToken });
    expect(value.map(({ Name }) => Name).toSorted()).toEqual(['api', 'mesh', 'web']);
    expect(stored('dc1', 'service-intentions', 'api')).toBeUndefined();
    await expect(write('dc2', { Kind: 'mesh', AuditIntentions: true })).rejects.toThrow('AuditIntentions would apply there');
    await expect(batch('dc2', defaults('a'), intentions('a'))).rejects.toThrow('write two batches');
  });

  it('copies permissive mTLS after the primary has withdrawn the permission to enable it', async () => {
    await batch('dc1', { Kind: 'mesh', AllowEnablingPermissiveMutualTLS: true }, { ...defaults('old'), MutualTLSMode: 'permissive' });
    await write('dc1', { Kind: 'mesh' });
    await startSecondary();
    await inStep();
  });

  it('computes the statuses of gateways itself', async () => {
    await write('dc1', { Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'tcp', Port: 1, Protocol: 'tcp' }] });
    await startSecondary();
    await wan.advanceUntil(() => stored('dc2', 'bound-api-gateway', 'edge') !== undefined);
    const { ModifyIndex } = stored('dc2', 'api-gateway', 'edge') ?? {};
    await write('dc2', defaults('web'));
    expect(stored('dc2', 'api-gateway', 'edge')).toMatchObject({
      ModifyIndex,
      Status: { Conditions: expect.arrayContaining([expect.anything()]) },
    });
  });

  it('passes writes on, shows them at once, and translates the index of a compare-and-set', async () => {
    await startSecondary();
    await inStep();
    for (const name of 'abcde') await write('dc1', intentions(name));
    expect(await write('dc2', defaults('web'), 0)).toBe(true);
    const { ModifyIndex = 0 } = stored('dc2', 'service-defaults', 'web') ?? {};
    expect(stored('dc1', 'service-defaults', 'web')?.ModifyIndex).not.toBe(ModifyIndex);
    expect(await write('dc2', defaults('web', 'grpc'), ModifyIndex)).toBe(true);
    expect(await write('dc2', defaults('web', 'tcp'), ModifyIndex)).toBe(false);
    expect(await remove('dc2', 'service-defaults', 'web', ModifyIndex)).toBe(false);
    expect(await batch('dc2', defaults('api'))).toMatchObject([{ Action: 'create' }]);
    expect(await remove('dc2', 'service-defaults', 'web', stored('dc2', 'service-defaults', 'web')?.ModifyIndex)).toBe(true);
    expect(contentOf('dc2')).toEqual([expect.stringContaining('service-defaults/api')]);
    expect(contentOf('dc1')).toEqual(contentOf('dc2'));
    await expect(at('dc2', '').call('ConfigEntry.Delete', { kind: 'service-defaults', name: 'api' })).rejects.toThrow('Permission denied');
  });

  it('reports a change that its own intentions refuse, goes on with the others, and applies it when the conflict is gone', async () => {
    await write('dc1', defaults('web'));
    await startSecondary();
    await inStep();
    await write('dc2', intentions('web', BY_PATH));
    await batch('dc1', defaults('web', 'tcp'), defaults('api'));
    await failsWith(/^cannot write service-defaults\/web: .*incompatible with L7 intentions/);
    expect(stored('dc2', 'service-defaults', 'api')).toBeDefined();
    await remove('dc2', 'service-intentions', 'web');
    await inStep();
  });

  it('applies changes that are valid only together while an unrelated one stays refused', async () => {
    await batch('dc1', defaults('web'), defaults('a'), defaults('b'), router('a', 'b'));
    await startSecondary();
    await inStep();
    await write('dc2', intentions('web', BY_PATH));
    await batch('dc1', defaults('web', 'tcp'), defaults('a', 'grpc'), defaults('b', 'grpc'));
    await failsWith(/^cannot write service-defaults\/web: [^;]*$/);
    expect(stored('dc2', 'service-defaults', 'b')).toMatchObject({ Protocol: 'grpc' });
  });

  it('refuses a redirect that would lead its own peers to a service that it does not export', async () => {
    await startSecondary();
    await write('dc2', EXPORTS);
    await write('dc1', { Kind: 'service-resolver', Name: 'web', Redirect: { Service: 'db' } });
    await failsWith(/^cannot write service-resolver\/web: .*new discovery chain targets/);
    await write('dc2', { ...EXPORTS, Services: [{ Name: '*', Consumers: [{ Peer: 'eu' }] }] });
    await inStep();
  });

  it('deletes nothing when its token may not read every entry', async () => {
    await write('dc1', defaults('secret'));
    await startSecondary();
    await inStep();
    await at('dc1').setPolicy({
      Name: 'most',
      Rules: 'acl = "write" mesh = "read" service_prefix "" { policy = "read" } service "secret" { policy = "deny" }',
    });
    wan.replicationToken = new Secret((await at('dc1').createToken({ Policies: [{ Name: 'most' }] })).SecretID);
    await failsWith(/Permission denied.*service:read/);
    expect(stored('dc2', 'service-defaults', 'secret')).toBeDefined();
  });

  it('keeps its copies while the primary is gone, and follows one that was rebuilt', async () => {
    await batch('dc1', defaults('web'));
    await startSecondary();
    await inStep();
    await wan.stop('dc1');
    await failsWith(/./);
    await expect(write('dc2', defaults('api'))).rejects.toThrow('connection refused');
    expect(contentOf('dc2')).toHaveLength(1);
    await wan.start('dc1');
    await write('dc1', defaults('new'));
    await inStep();
  });
});
