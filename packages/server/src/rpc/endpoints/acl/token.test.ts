import { aclToken, ANONYMOUS_ACCESSOR_ID, decode, Secret } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { aclTokensTable } from '../../../state/tables/acl.ts';
import { aclCaller, MANAGEMENT_SECRET, TEST_ACL_CONFIG } from '../../../testing/acl.ts';
import { createTestServer, type TestServer } from '../../../testing/server.ts';

const ID = 'aaaaaaaa-1111-2222-3333-444444444444';
const template = (name: string, variable = '') => ({ TemplateName: `builtin/${name}`, TemplateVariables: { name: variable } });

let server: TestServer;
let admin: ReturnType<typeof aclCaller>;

beforeEach(async () => {
  server = await createTestServer({ acl: TEST_ACL_CONFIG, connectEnabled: false });
  admin = aclCaller(server);
});
afterEach(() => server.stop());

describe('creating a token', () => {
  it('keeps each link, identity and templated policy once', async () => {
    const policy = await admin.setPolicy({ Name: 'web' });
    const node = { NodeName: 'n', Datacenter: 'dc1' };
    const token = await admin.createToken({
      Policies: [{ Name: 'WEB' }, { ID: policy.ID.toUpperCase(), Name: 'ignored' }],
      ServiceIdentities: ['dc2', 'dc1'].map((name) => ({ ServiceName: 'a', Datacenters: [name] })),
      NodeIdentities: [node, node],
      TemplatedPolicies: [template('dns'), template('dns', 'unused')],
    });
    expect(token).toMatchObject({
      Policies: [{ ID: policy.ID, Name: 'web' }],
      ServiceIdentities: [{ ServiceName: 'a', Datacenters: ['dc1', 'dc2'] }],
      NodeIdentities: [node],
      TemplatedPolicies: [{ TemplateID: '00000000-0000-0000-0000-000000000005' }],
    });
    expect(await aclCaller(server, token.SecretID).call('ACL.TokenSelf', {})).toEqual(token);
  });

  it.each([
    ['SecretID - not a valid UUID', { SecretID: '<hidden>' }],
    ['are reserved', { AccessorID: '00000000-0000-0000-0000-000000000042' }],
    ['SecretID is already in use', { AccessorID: ID, SecretID: ID }],
    ['AuthMethod field is disallowed outside of login', { AuthMethod: 'jwt' }],
    ['No such ACL policy with name "nope"', { Policies: [{ Name: 'nope' }] }],
    [`No such ACL role with ID "${ID}"`, { Roles: [{ ID }] }],
    ['Service identity "Web" has an invalid name', { ServiceIdentities: [{ ServiceName: 'Web' }] }],
    ['datacenters on a local token', { Local: true, ServiceIdentities: [{ ServiceName: 'a', Datacenters: ['dc1'] }] }],
    ['missing the datacenter field on this token', { NodeIdentities: [{ NodeName: 'n' }] }],
    ['no such ACL templated policy', { TemplatedPolicies: [template('nope')] }],
    ['name is required', { TemplatedPolicies: [template('node')] }],
    ['has an invalid name', { TemplatedPolicies: [template('api-gateway', 'a" {} acl = "write')] }],
    ['cannot be less than 1m0s in the future (was 1s)', { ExpirationTTL: '1s' }],
    ['should be > 0', { ExpirationTTL: '-1h' }],
    ['cannot be more than', { ExpirationTTL: 1e30 }],
    ['cannot both be set', { ExpirationTTL: '1h', ExpirationTime: '2030-01-01T00:00:00Z' }],
    ['cannot be before CreateTime', { ExpirationTime: '2020-01-01T00:00:00Z' }],
    ['must be a time in RFC 3339', { ExpirationTime: '2030-01-01' }],
    ['Description has 65537 bytes', { Description: 'x'.repeat(65_537) }],
    ['Policies has 1025 entries', { Policies: Array.from({ length: 1025 }, () => ({ ID })) }],
  ])('fails with: %s', async (message, body) => {
    await expect(admin.createToken(body)).rejects.toThrow(message);
    expect(await admin.listTokens()).toHaveLength(2);
  });

  it('gives an id to only one of several concurrent requests', async () => {
    const outcomes = await Promise.allSettled(
      [{ SecretID: ID }, { SecretID: ID }, { AccessorID: ID }].map((body) => admin.createToken(body)),
    );
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected']);
  });

  it('fails when its policy is deleted at the same time', async () => {
    const policy = await admin.setPolicy({ Name: 'web' });
    const both = [admin.call('ACL.PolicyDelete', { id: policy.ID }), admin.createToken({ Policies: [{ Name: 'web' }] })];
    await expect(Promise.all(both)).rejects.toThrow(`No such policy with ID: ${policy.ID}`);
  });

  it('by cloning keeps permissions and expiry, under new ids', async () => {
    const { AccessorID, SecretID, ExpirationTime, Policies } = await admin.createToken({
      ExpirationTTL: '1h',
      Policies: [{ Name: 'global-management' }],
    });
    const clone = await admin.call('ACL.TokenClone', { id: AccessorID, description: 'copy' });
    expect(clone).toMatchObject({ Description: 'copy', ExpirationTime, Policies });
    expect(new Set([AccessorID, SecretID, clone.AccessorID, clone.SecretID]).size).toBe(4);
  });
});

it('deletes a token that had already expired when it was imported', async () => {
  await server.clock.advance(2000);
  const ExpirationTime = new Date(server.clock.now() - 120_000).toISOString();
  await admin.call('ACL.Import', {
    Token: decode(aclToken, { AccessorID: ID, SecretID: 'secret', CreateTime: ExpirationTime, ExpirationTime }),
  });
  await server.clock.advance(2000);
  await expect.poll(() => server.store.reader().get(aclTokensTable, ID)).toBeUndefined();
});

describe('updating a token', () => {
  it('keeps its secret and times, whether they are repeated or left out', async () => {
    const token = await admin.createToken({ AccessorID: ID, ExpirationTime: '2030-01-01T02:00:00.123456789+02:00' });
    await server.clock.advance(1000);
    for (const body of [token, { AccessorID: ID }]) {
      const updated = await admin.updateToken({ ...body, Description: 'new' });
      expect(updated).toEqual({ ...token, Description: 'new', Hash: updated.Hash, ModifyIndex: server.store.appliedIndex });
      expect(updated.Hash).not.toBe(token.Hash);
    }
  });

  it.each([
    ["Changing a token's SecretID is not permitted", { SecretID: '<hidden>' }],
    ['Cannot toggle local mode', { Local: true }],
    ['Cannot change AuthMethod', { AuthMethod: 'jwt' }],
    ['Cannot change expiration time', { ExpirationTTL: '1h' }],
    ['Cannot change expiration time of', { ExpirationTime: '2030-01-01T00:00:00Z' }],
  ])('fails with: %s', async (message, body) => {
    await admin.createToken({ AccessorID: ID });
    await expect(admin.updateToken({ AccessorID: ID, ...body })).rejects.toThrow(message);
  });

  it('does not bring back a token that is deleted at the same time', async () => {
    const token = await admin.createToken({ AccessorID: ID });
    await expect(Promise.all([admin.call('ACL.TokenDelete', { id: ID }), admin.updateToken(token)])).rejects.toThrow('Cannot find token');
    expect(await admin.readToken(ID)).toBeUndefined();
  });
});

describe('deleting a token', () => {
  it('is refused for the anonymous token, the own one and an unknown one', async () => {
    const remove = (id: string) => admin.call('ACL.TokenDelete', { id });
    const own = await admin.call('ACL.TokenSelf', {});
    await expect(remove(ANONYMOUS_ACCESSOR_ID)).rejects.toThrow('not permitted on the anonymous token');
    await expect(remove(own.AccessorID.toUpperCase())).rejects.toThrow("Deletion of the request's authorization token");
    await expect(remove(ID)).rejects.toMatchObject({ httpStatus: 404 });
  });

  it('drops its learning record', async () => {
    await admin.createToken({ AccessorID: ID });
    await admin.call('ACL.LearnSet', { id: ID, operation: 'start' });
    await admin.call('ACL.TokenDelete', { id: ID });
    expect(await admin.call('ACL.LearnList', { id: '' })).toEqual([]);
  });
});

describe('reading tokens', () => {
  it('shows present names and no dead links, also to a blocked query', async () => {
    const policy = await admin.setPolicy({ Name: 'old' });
    await admin.createToken({ AccessorID: ID, Policies: [{ Name: 'old' }] });
    const options = { token: new Secret(MANAGEMENT_SECRET), query: { minIndex: server.store.appliedIndex } };
    const blocked = server.port.call('ACL.TokenRead', { id: ID, isExpanded: false }, options);
    await admin.setPolicy({ ...policy, Name: 'new' });
    expect((await blocked).value?.token.Policies).toEqual([{ ID: policy.ID, Name: 'new' }]);
    await admin.call('ACL.PolicyDelete', { id: policy.ID });
    await admin.setPolicy({ Name: 'new' });
    expect(await admin.readToken(ID)).toMatchObject({ Policies: [] });
  });

  it('hides secrets without acl:write', async () => {
    const { SecretID } = await admin.createToken({ AccessorID: ID, Policies: [{ Name: 'builtin/global-read-only' }] });
    const auditor = aclCaller(server, SecretID);
    expect((await admin.listTokens()).map((token) => token.SecretID)).toContain(SecretID);
    expect((await auditor.listTokens()).map((token) => token.SecretID)).toEqual(['<hidden>', '<hidden>', '<hidden>']);
    expect(await auditor.readToken(ID)).toMatchObject({ SecretID: '<hidden>' });
    await expect(auditor.call('ACL.ReplicaRead', { kind: 'token', ids: [ID] })).rejects.toThrow("lacks permission 'acl:write'");
  });

  it('filters the list by one criterion', async () => {
    const policy = await admin.setPolicy({ Name: 'p' });
    const role = await admin.setRole({ Name: 'r' });
    const first = await admin.createToken({ Policies: [{ Name: 'p' }], ServiceIdentities: [{ ServiceName: 'a' }] });
    const second = await admin.createToken({ Roles: [{ Name: 'r' }], TemplatedPolicies: [template('service', 'b')] });
    const filters = [{ policy: policy.ID }, { serviceName: 'a' }, { role: role.ID }, { serviceName: 'b' }, { authMethod: 'jwt' }];
    expect(await Promise.all(filters.map((filter) => admin.listTokens(filter)))).toEqual([[first], [first], [second], [second], []]);
    await expect(admin.listTokens({ policy: policy.ID, role: role.ID })).rejects.toThrow('can only filter by one of');
  });

  it('expands roles, policies and identities, each once', async () => {
    const policy = await admin.setPolicy({ Name: 'p' });
    const grants = { Policies: [{ Name: 'p' }], ServiceIdentities: [{ ServiceName: 'a' }] };
    const role = await admin.setRole({ Name: 'r', ...grants });
    await admin.createToken({ AccessorID: ID, Roles: [{ Name: 'r' }], ...grants });
    expect((await admin.call('ACL.TokenRead', { id: ID, isExpanded: true }))?.expansion).toMatchObject({
      ExpandedPolicies: [policy, { Description: 'synthetic policy generated from templated policy: builtin/service' }],
      ExpandedRoles: [role],
      AgentACLDefaultPolicy: 'deny',
      ResolvedByAgent: 'server',
    });
  });
});

describe('expired tokens', () => {
  const stored = (): number => server.store.reader().count(aclTokensTable);

  it('are invisible before they are deleted', async () => {
    const token = await admin.createToken({ AccessorID: ID, ExpirationTTL: '1m' });
    server.clock.jumpWallClock(60_000);
    expect([stored(), (await admin.listTokens()).length, await admin.readToken(ID)]).toEqual([3, 2, undefined]);
    await expect(admin.updateToken(token)).rejects.toThrow('Cannot find token');
    await expect(admin.call('ACL.TokenClone', { id: ID, description: '' })).rejects.toThrow('ACL not found');
  });

  it('are deleted on time, in batches', async () => {
    await Promise.all(Array.from({ length: 300 }, () => admin.createToken({ ExpirationTTL: '70s' })));
    await admin.createToken({ ExpirationTTL: '110s' });
    await server.clock.advance(69_000);
    expect(stored()).toBe(303);
    const index = server.store.appliedIndex;
    await until(() => server.clock.advance(100).then(() => stored() === 3));
    expect(server.store.appliedIndex - index).toBe(3);
  });

  it.each([1, 1000])('are deleted after the clock has jumped by %i hours', async (hours) => {
    await admin.createToken({ ExpirationTTL: '10m' });
    await server.clock.advance(2000);
    server.clock.jumpWallClock(hours * 3_600_000);
    await server.clock.advance(1000);
    await expect.poll(stored).toBe(2);
  });
});
