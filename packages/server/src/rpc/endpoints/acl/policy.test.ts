import { GLOBAL_MANAGEMENT_POLICY_ID, GLOBAL_READ_ONLY_POLICY_ID } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { aclCaller, TEST_ACL_CONFIG } from '../../../testing/acl.ts';
import { createTestServer, type TestServer } from '../../../testing/server.ts';

let server: TestServer;
let admin: ReturnType<typeof aclCaller>;

beforeEach(async () => {
  server = await createTestServer({ acl: TEST_ACL_CONFIG, connectEnabled: false });
  admin = aclCaller(server);
});
afterEach(() => server.stop());

describe('policies', () => {
  it('are read by id and name, and listed by name without their rules', async () => {
    const policy = await admin.setPolicy({ Name: 'apps/web', Rules: 'operator = "read"' });
    expect(await admin.call('ACL.PolicyRead', { id: policy.ID, name: '' })).toEqual(policy);
    expect(await admin.call('ACL.PolicyRead', { id: '', name: 'Apps/Web' })).toEqual(policy);
    const list = await admin.call('ACL.PolicyList', {});
    expect(list.map(({ Name }) => Name)).toEqual(['apps/web', 'builtin/global-read-only', 'global-management']);
    expect(list[0]).not.toHaveProperty('Rules');
  });

  it.each([
    ['no Name is set', { Name: '' }],
    ['Only alphanumeric characters', { Name: 'a/b/c' }],
    ['cannot be prefixed', { Name: 'Builtin/mine' }],
    ['Length must be', { Name: 'a'.repeat(129) }],
    ['Policy ID invalid UUID', { ID: 'x' }],
    ['Failed to parse ACL rules: Rules:2:', { Rules: '\nkey "a" { policy = "bogus" }' }],
    ['the limit is 524288', { Rules: ' '.repeat(524_289) }],
  ])('are refused with: %s', async (message, body) => {
    await expect(admin.setPolicy({ Name: 'p', ...body })).rejects.toThrow(message);
  });

  it('may have skipped parts only when all servers tolerate them', async () => {
    const body = { Name: 'p', Rules: 'key "a" { policy = "read" } kv "b" { policy = "write" }' };
    const older = await createTestServer({ acl: TEST_ACL_CONFIG, connectEnabled: false, featureLevel: 3 });
    onTestFinished(() => older.stop());
    await expect(aclCaller(older).setPolicy(body)).rejects.toThrow(/once all servers run .* unknown key "kv"/);
    expect(await aclCaller(older).setPolicy({ Name: 'p', Rules: 'key "a" { policy = "read" }' })).toMatchObject({ Name: 'p' });
    expect(await admin.setPolicy(body)).toMatchObject(body);
  });

  it('have unique names and stay deleted under concurrent requests', async () => {
    const first = admin.setPolicy({ Name: 'p' });
    await expect(admin.setPolicy({ Name: 'P' })).rejects.toThrow('Invalid Policy: A Policy with Name "P" already exists');
    const policy = await first;
    await expect(Promise.all([admin.call('ACL.PolicyDelete', { id: policy.ID }), admin.setPolicy(policy)])).rejects.toThrow(
      'cannot find policy',
    );
    await expect(admin.call('ACL.PolicyDelete', { id: policy.ID })).rejects.toMatchObject({ httpStatus: 404 });
  });

  it.each([GLOBAL_MANAGEMENT_POLICY_ID, GLOBAL_READ_ONLY_POLICY_ID])(
    'that are built in can only be renamed and described: %s',
    async (id) => {
      const policy = await admin.call('ACL.PolicyRead', { id, name: '' });
      await expect(admin.setPolicy({ ...policy, Rules: '' })).rejects.toThrow('Changing the Rules');
      await expect(admin.setPolicy({ ...policy, Datacenters: ['dc2'] })).rejects.toThrow('Changing the Datacenters');
      await expect(admin.call('ACL.PolicyDelete', { id })).rejects.toThrow('Delete operation not permitted');
      expect(await admin.setPolicy({ ...policy, Description: 'ours' })).toMatchObject({ Description: 'ours' });
      expect(await admin.setPolicy({ ...policy, Name: 'ours' })).toMatchObject({ ID: id, Name: 'ours' });
    },
  );
});
