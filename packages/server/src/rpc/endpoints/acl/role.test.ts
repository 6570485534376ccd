import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { aclCaller, TEST_ACL_CONFIG } from '../../../testing/acl.ts';
import { createTestServer, type TestServer } from '../../../testing/server.ts';

let server: TestServer;
let admin: ReturnType<typeof aclCaller>;

beforeEach(async () => {
  server = await createTestServer({ acl: TEST_ACL_CONFIG, connectEnabled: false });
  admin = aclCaller(server);
});
afterEach(() => server.stop());

describe('roles', () => {
  it('give their permissions to tokens until they are deleted', async () => {
    const role = await admin.setRole({ Name: 'auditor', Policies: [{ Name: 'builtin/global-read-only' }] });
    const auditor = aclCaller(server, (await admin.createToken({ Roles: [{ Name: 'auditor' }] })).SecretID);
    expect(await auditor.call('ACL.RoleRead', { id: '', name: 'auditor' })).toEqual(role);
    await expect(Promise.all([admin.call('ACL.RoleDelete', { id: role.ID }), admin.setRole(role)])).rejects.toThrow('cannot find role');
    await expect(auditor.listTokens()).rejects.toThrow('Permission denied');
    expect(await auditor.call('ACL.TokenSelf', {})).toMatchObject({ Roles: [] });
  });

  it('have unique names, and are listed by policy', async () => {
    const policy = await admin.setPolicy({ Name: 'p' });
    const linked = await admin.setRole({ Name: 'b', Policies: [{ Name: 'p' }] });
    const other = await admin.setRole({ Name: 'a' });
    await expect(admin.setRole({ ...other, Name: 'b' })).rejects.toThrow('Invalid Role: A role with name "b" already exists');
    expect(await admin.call('ACL.RoleList', { policy: '' })).toEqual([other, linked]);
    expect(await admin.call('ACL.RoleList', { policy: policy.ID })).toEqual([linked]);
  });

  it.each([
    ['no Name is set', { Name: '' }],
    ['invalid Name', { Name: 'a/b' }],
    ['Role ID invalid UUID', { ID: 'x' }],
    ['missing the service name field on this role', { ServiceIdentities: [{}] }],
    ['invalid templated name: nope', { TemplatedPolicies: [{ TemplateName: 'nope' }] }],
  ])('are refused with: %s', async (message, body) => {
    await expect(admin.setRole({ Name: 'r', ...body })).rejects.toThrow(message);
  });
});
