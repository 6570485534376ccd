import { aclPolicy, aclToken, decode, NO_TOKEN, Secret } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ACL_REPLICATE } from '../../fsm/commands/acl.ts';
import { aclPoliciesTable, aclTokensTable } from '../../state/tables/acl.ts';
import { aclCaller, MANAGEMENT_SECRET } from '../../testing/acl.ts';
import { TestDatacenters } from '../../testing/datacenters.ts';
import { listReplicas } from './changes.ts';

const READER = { Policies: [{ Name: 'builtin/global-read-only' }] };

let wan: TestDatacenters;

beforeEach(async () => {
  wan = new TestDatacenters();
  await wan.start('dc1');
});
afterEach(() => wan.stopAll());

const primary = (secret?: string) => aclCaller(wan.server('dc1'), secret);
const secondary = (secret?: string) => aclCaller(wan.server('dc2'), secret);
const status = () => secondary('').call('ACL.ReplicationStatus', {});
const copiedTokens = (): number => wan.server('dc2').store.reader().count(aclTokensTable);
const readKey = (secret: string, datacenter = 'dc2') => aclCaller(wan.server(datacenter), secret).call('KVS.Get', { key: 'a' });

function inStep(): Promise<void> {
  const replicas = (datacenter: string): string => JSON.stringify(listReplicas(wan.server(datacenter).store.reader(), true));
  return wan.advanceUntil(() => replicas('dc1') === replicas('dc2'));
}

function enlargeHugePolicies(): void {
  // The API accepts no policy of this size, but a snapshot of Consul can contain one.
  const { port } = wan.server('dc1');
  const call = port.call.bind(port);
  vi.spyOn(port, 'call').mockImplementation(async (...args) => {
    const reply = await call(...args);
    return args[0] === 'ACL.ReplicaRead' ? JSON.parse(JSON.stringify(reply).replace('#huge', '#'.repeat(3_000_000))) : reply;
  });
}

describe('a secondary datacenter with token replication', () => {
  beforeEach(async () => {
    await wan.start('dc2', { replicatesTokens: true });
    await inStep();
  });

  it('copies many and large rows, which work without the primary', async () => {
    await Promise.all(['a', 'b', 'c', 'd', 'e'].map((Name) => primary().setPolicy({ Name, Rules: `#${'x'.repeat(500_000)}` })));
    await Promise.all(Array.from({ length: 300 }, () => primary().createToken()));
    await primary().setRole({ Name: 'r', ...READER });
    const { SecretID, CreateIndex } = await primary().createToken({ Roles: [{ Name: 'r' }] });
    await inStep();
    expect(await status()).toMatchObject({
      Running: true,
      ReplicationType: 'tokens',
      ReplicatedTokenIndex: CreateIndex,
      LastErrorMessage: '',
    });
    expect(await primary().call('ACL.ReplicationStatus', {})).toMatchObject({ Enabled: false });
    await wan.stop('dc1');
    expect(await readKey(SecretID)).toBeNull();
  });

  it('skips a policy that does not fit into its log, and only the rows that link to it', async () => {
    enlargeHugePolicies();
    const policy = await primary().setPolicy({ Name: 'huge', Rules: '#huge' });
    await primary().setRole({ Name: 'r', Policies: [{ Name: 'huge' }] });
    await primary().createToken({ ...READER, Roles: [{ Name: 'r' }] });
    const { AccessorID } = await primary().createToken(READER);
    await wan.advanceUntil(() => wan.server('dc2').store.reader().get(aclTokensTable, AccessorID) !== undefined);
    await wan.clock.advance(1000);
    expect([(await status()).LastErrorMessage, copiedTokens()]).toEqual([expect.stringContaining(`cannot write policy ${policy.ID}`), 3]);
    await primary().setPolicy({ ...policy, Rules: '' });
    await inStep();
  });

  it('keeps the deny rules of a token whose update it skips, and deletes other policies', async () => {
    enlargeHugePolicies();
    const Rules = 'key "a" { policy = "deny" }';
    const old = await primary().setPolicy({ Name: 'old', Rules });
    const unused = await primary().setPolicy({ Name: 'unused' });
    const role = await primary().setRole({ Name: 'r', Policies: [{ Name: 'old' }] });
    const token = await primary().createToken({ ...READER, Roles: [{ Name: 'r' }] });
    await inStep();
    const replacement = await primary().setPolicy({ Name: 'new', Rules: `${Rules} #huge` });
    const Policies = [...token.Policies, { ID: replacement.ID, Name: '' }];
    await primary().call('ACL.TokenSet', { token: { ...token, Policies, Roles: [], ExpirationTTL: 0 }, isCreate: false });
    await primary().call('ACL.RoleDelete', { id: role.ID });
    for (const { ID } of [old, unused]) await primary().call('ACL.PolicyDelete', { id: ID });
    await wan.advanceUntil(() => wan.server('dc2').store.reader().get(aclPoliciesTable, unused.ID) === undefined);
    await wan.clock.advance(1000);
    await expect(readKey(token.SecretID)).rejects.toMatchObject({ code: 'permission-denied' });
    await primary().setPolicy({ ...replacement, Rules });
    await inStep();
  });

  it('forwards writes, shows them at once, and answers with its own index', async () => {
    await Promise.all(Array.from({ length: 50 }, () => primary().createToken({ Local: true })));
    const { port, store } = wan.server('dc2');
    for (const Name of 'abcdefgh') {
      const { index } = await port.call('ACL.PolicySet', decode(aclPolicy, { Name }), { token: new Secret(MANAGEMENT_SECRET) });
      expect(index).toBe(store.appliedIndex);
      await secondary().createToken({ Local: true, Policies: [{ Name }] });
    }
    const { AccessorID } = await secondary().createToken(READER);
    const clone = await secondary().call('ACL.TokenClone', { id: AccessorID, description: '' });
    expect(await readKey(clone.SecretID, 'dc1')).toBeNull();
    await secondary().call('ACL.TokenDelete', { id: clone.AccessorID });
    await expect(readKey(clone.SecretID)).rejects.toThrow('ACL not found');
    await expect(secondary().call('ACL.Bootstrap', { secret: '' })).rejects.toThrow('ACL support disabled');
  });

  it('makes one round per second after a burst, and reads newer tokens from the primary', async () => {
    await wan.clock.advance(10_000);
    wan.calls.length = 0;
    for (let count = 0; count < 50; count++) await primary().createToken();
    const token = await primary().createToken();
    expect(wan.calls.filter(({ method }) => method === 'ACL.ReplicaList').length).toBeLessThanOrEqual(5);
    expect(copiedTokens()).toBeLessThan(53);
    expect(await secondary().readToken(token.AccessorID)).toEqual(token);
    expect(await secondary(token.SecretID).call('ACL.TokenSelf', {})).toEqual(token);
    await wan.clock.advance(1000);
    await expect.poll(copiedTokens).toBe(53);
  });

  it('follows swapped names and a reused accessor that it has missed', async () => {
    const [a, b] = [await secondary().setPolicy({ Name: 'a' }), await secondary().setPolicy({ Name: 'b' })];
    const old = await secondary().createToken(READER);
    wan.replicationToken = NO_TOKEN;
    await wan.clock.advance(1000);
    expect((await status()).LastErrorMessage).toContain('set acl.tokens.replication');
    await primary().setPolicy({ ...a, Name: 'c' });
    await primary().setPolicy({ ...b, Name: 'a' });
    await primary().setPolicy({ ...a, Name: 'b' });
    await primary().call('ACL.TokenDelete', { id: old.AccessorID });
    await primary().createToken({ ...READER, AccessorID: old.AccessorID });
    wan.replicationToken = new Secret(MANAGEMENT_SECRET);
    await inStep();
    expect(await secondary().call('ACL.PolicyRead', { id: '', name: 'a' })).toMatchObject({ ID: b.ID });
    await expect(readKey(old.SecretID)).rejects.toThrow('ACL not found');
  });

  it('follows a primary that is rebuilt from a snapshot with a lower index', async () => {
    const archive = await primary().call('Snapshot.Save', {});
    await Promise.all(Array.from({ length: 50 }, () => primary().createToken()));
    await inStep();
    await wan.stop('dc1');
    await wan.start('dc1');
    await primary().call('Snapshot.Restore', { archive });
    const knownIndex = (await status()).ReplicatedIndex;
    await expect(primary().call('ACL.ReplicaList', { hasTokens: true, knownIndex })).rejects.toThrow('went backwards');
    await inStep();
    expect(copiedTokens()).toBe(2);
    expect((await status()).ReplicatedIndex).toBeLessThan(50);
  });

  it('backs off up to two minutes, and tries a new replication token within a second', async () => {
    wan.replicationToken = new Secret('wrong');
    wan.calls.length = 0;
    await wan.clock.advance(400_000);
    const times = wan.calls.map(({ atMs }) => atMs);
    // Jitter takes up to a quarter off each pause.
    const shares = [1, 2, 4, 8, 16, 32, 64, 120, 120].map(
      (seconds, call) => ((times[call + 1] ?? 0) - (times[call] ?? 0)) / seconds / 1000,
    );
    expect(shares.filter((share) => share < 0.75 || share > 1)).toEqual([]);
    await primary().createToken();
    wan.replicationToken = new Secret(MANAGEMENT_SECRET);
    await wan.clock.advance(1000);
    await expect.poll(copiedTokens).toBe(3);
  });

  it('keeps its local tokens until they expire, also without the primary', async () => {
    const local = await secondary().createToken({ ...READER, Local: true, ExpirationTTL: '2m' });
    await secondary().createToken();
    await wan.stop('dc1');
    await secondary().updateToken({ ...local, Description: 'new' });
    expect([await readKey(local.SecretID), copiedTokens()]).toEqual([null, 4]);
    wan.clock.jumpWallClock(120_000);
    await wan.advanceUntil(() => copiedTokens() === 3);
  });

  it('CVE-2019-8336: never stores <hidden> as a secret', async () => {
    wan.replicationToken = new Secret((await secondary().createToken(READER)).SecretID);
    await wan.clock.advance(1000);
    await primary().createToken(READER);
    await wan.clock.advance(5000);
    expect([(await status()).LastErrorMessage, copiedTokens()]).toEqual([expect.stringContaining("lacks permission 'acl:write'"), 3]);
    const body = { changes: [{ token: decode(aclToken, { AccessorID: 'a', SecretID: '<hidden>' }) }] };
    await expect(wan.server('dc2').consensus.propose({ type: ACL_REPLICATE, version: 1, timeMs: 0, body })).rejects.toThrow(
      'secret is hidden',
    );
    await expect(readKey('<hidden>')).rejects.toThrow('ACL not found');
  });

  it('CVE-2021-41805: refuses global writes to a token that has acl:write only here', async () => {
    const policy = await secondary().setPolicy({ Name: 'dc2', Rules: 'acl = "write"', Datacenters: ['dc2'] });
    for (const Local of [true, false]) {
      const caller = secondary((await secondary().createToken({ Local, Policies: [{ Name: 'dc2' }] })).SecretID);
      await expect(caller.setPolicy({ ...policy, Datacenters: [] })).rejects.toMatchObject({ httpStatus: 403 });
      await expect(caller.createToken(READER)).rejects.toMatchObject({ httpStatus: 403 });
    }
  });
});

describe('a secondary datacenter without token replication', () => {
  it('copies policies, and asks the primary about tokens', async () => {
    await wan.start('dc2');
    await secondary().setPolicy({ Name: 'p', Rules: 'key "a" { policy = "read" }', Datacenters: ['dc2'] });
    const token = await secondary().createToken({ Policies: [{ Name: 'p' }] });
    expect([wan.server('dc2').store.reader().count(aclPoliciesTable), copiedTokens()]).toEqual([3, 0]);
    expect(await readKey(token.SecretID)).toBeNull();
    await expect(readKey(token.SecretID, 'dc1')).rejects.toThrow('Permission denied');
    expect(await secondary().listTokens()).toContainEqual(token);
    expect(await secondary(token.SecretID).call('ACL.TokenSelf', {})).toEqual(token);
    await expect(secondary().createToken({ Local: true })).rejects.toThrow('Local tokens are disabled');
  });

  it.each([
    ['extend-cache', [true, false, false]],
    ['async-cache', [true, false, false]],
    ['allow', [true, true, true]],
    ['deny', [false, false, false]],
  ] as const)('decides by the down policy %s while the primary is gone', async (downPolicy, expected) => {
    await wan.start('dc2', { downPolicy });
    const [reader, bare] = [(await primary().createToken(READER)).SecretID, (await primary().createToken()).SecretID];
    const decisions = async () =>
      (await Promise.allSettled([reader, bare, 'unknown'].map((secret) => readKey(secret)))).map(
        (outcome) => outcome.status === 'fulfilled',
      );
    expect(await decisions()).toEqual([true, false, false]);
    await wan.stop('dc1');
    await wan.clock.advance(31_000);
    expect(await decisions()).toEqual(expected);
  });
});

describe.each([true, false])('a secondary datacenter whose token replication is %s', (replicatesTokens) => {
  beforeEach(async () => {
    await wan.start('dc2', { replicatesTokens });
  });

  it('CVE-2020-13170: does not know the local tokens of the primary', async () => {
    const { AccessorID, SecretID } = await primary().createToken({ ...READER, Local: true });
    await secondary().setPolicy({ Name: 'later' });
    expect(await readKey(SecretID, 'dc1')).toBeNull();
    await expect(readKey(SecretID)).rejects.toThrow('ACL not found');
    await expect(secondary(SecretID).call('ACL.TokenSelf', {})).rejects.toThrow('ACL not found');
    expect(await secondary().readToken(AccessorID)).toBeUndefined();
    expect(await secondary().listTokens()).toHaveLength(2);
  });

  it('CVE-2020-12797: applies lost permissions and a deletion to blocked queries while no time passes', async () => {
    const policy = await secondary().setPolicy({ Name: 'p', Rules: 'key "a" { policy = "read" }' });
    const [demoted, deleted] = [await secondary().createToken({ Policies: [{ Name: 'p' }] }), await secondary().createToken(READER)];
    await wan.clock.advance(5000);
    expect([await readKey(demoted.SecretID), await readKey(deleted.SecretID)]).toEqual([null, null]);
    const block = (secret: string) =>
      wan.server('dc2').port.call('KVS.Get', { key: 'a' }, { token: new Secret(secret), query: { minIndex: 1000 } });
    const ended = Promise.allSettled([block(demoted.SecretID), block(deleted.SecretID)]);
    await primary().setPolicy({ ...policy, Rules: '' });
    await primary().call('ACL.TokenDelete', { id: deleted.AccessorID });
    expect(await ended).toMatchObject([{ reason: { httpStatus: 403 } }, { reason: { message: 'ACL not found' } }]);
  });

  it('CVE-2021-41805: refuses ACL writes to an operator, although its replication token may make them', async () => {
    const policy = await secondary().setPolicy({ Name: 'p', Rules: 'operator = "write"\nacl = "read"' });
    const token = await secondary().createToken({ Policies: [{ Name: 'p' }] });
    const { AccessorID: id } = await primary().call('ACL.TokenSelf', {});
    const operator = secondary(token.SecretID);
    await expect(operator.setPolicy({ ...policy, Rules: 'acl = "write"' })).rejects.toThrow("'acl:write'");
    await expect(operator.updateToken({ ...token, ...READER })).rejects.toThrow("'acl:write'");
    await expect(operator.call('ACL.TokenClone', { id, description: '' })).rejects.toThrow("'acl:write'");
    expect(await operator.readToken(id)).toMatchObject({ SecretID: '<hidden>' });
  });
});
