import { expect, it } from 'vitest';
import { aclCaller, TEST_ACL_CONFIG } from '../../../testing/acl.ts';
import { createTestServer } from '../../../testing/server.ts';

it('creates a token that works at once', async () => {
  const server = await createTestServer({ acl: TEST_ACL_CONFIG });
  const admin = aclCaller(server);
  await admin.setPolicy({ Name: 'p', Rules: 'acl = "read"' });
  await admin.setRole({ Name: 'r', Policies: [{ Name: 'p' }] });
  const token = await admin.createToken({ Roles: [{ Name: 'r' }] });
  expect(await aclCaller(server, token.SecretID).listTokens()).toHaveLength(3);
  await server.stop();
});
