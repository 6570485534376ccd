import { expect, it } from 'vitest';
import { startAclCluster } from '../acl/testing/harness.ts';

it("a client agent explains by the servers' default policy, and refuses a malformed request", async () => {
  const { agent } = await startAclCluster({ hclOf: (name) => (name.startsWith('server') ? 'default_intention_policy = "allow"' : '') });
  const { connect } = agent.client;
  expect(await connect.explainIntention('web', 'db')).toMatchObject({ verdict: 'allow', reason: 'Default intention policy' });
  await expect(connect.explainIntention('web', 'db', { path: '/a%2fb' })).rejects.toMatchObject({ status: 400 });
});
