import { volume } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { ask, startAclCluster } from './testing/harness.ts';

const TOKENS = volume(300, 5000);
const CALLERS = 20;

describe('a token that was written a moment ago', () => {
  it('is never refused by another agent, for its own routes and for stale reads', async () => {
    // Agents renew each cached token twice within its TTL. With the default, thousands of renewals would crowd out the calls on a busy machine.
    const { cluster, leader, manage } = await startAclCluster({ servers: 3, hcl: 'acl { token_ttl = "1h" }' });
    const others = [...cluster.servers, ...cluster.clients].filter((agent) => agent !== leader);
    await manage('PUT acl/policy', { Name: 'reader', Rules: 'node_prefix "" { policy = "read" } key "color" { policy = "read" }' });
    await manage('PUT kv/color', 'blue');
    const answers = new Map<string, number>();
    let next = 0;
    const run = async (): Promise<void> => {
      for (let at = next++; at < TOKENS; at = next++) {
        const agent = others[at % others.length] ?? leader;
        const { SecretID } = JSON.parse(await manage('PUT acl/token', { Policies: [{ Name: 'reader' }] })) as { SecretID: string };
        const [members, color] = await Promise.all([
          ask(agent, SecretID, 'GET agent/members'),
          ask(agent, SecretID, 'GET kv/color?stale&raw'),
        ]);
        const answer = `${members.text.includes(agent.name) ? 'listed' : members.text} ${color.text}`;
        answers.set(answer, (answers.get(answer) ?? 0) + 1);
      }
    };
    await Promise.all(Array.from({ length: CALLERS }, run));
    expect([...answers]).toEqual([['listed "blue"', TOKENS]]);
  });
});
