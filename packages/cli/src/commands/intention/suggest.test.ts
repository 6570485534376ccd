import { describe, expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../../testing/fake-agent.ts';
import { run } from '../../testing/run.ts';

const NAME = 'web\u009b2J\u202e';
const AT = '2026-03-02T09:14:00.000Z';
const PAIR = { Source: NAME, Destination: NAME, Calls: 1, FirstSeen: AT, LastSeen: AT };
const FOUND = {
  Since: AT,
  Until: AT,
  Truncated: false,
  Suggestions: [{ ...PAIR, PassesBy: 'default', BreaksUnderDefaultDeny: true }],
  Unsettled: [{ ...PAIR, Reason: 'permissions decide' }],
  Unobserved: [NAME],
};

describe('intention suggest', () => {
  it.each([
    ['-apply', 'Created: web 2J  => web 2J  (allow)'],
    ['-format=json', String.raw`"Source": "web\u009b2J\u202e"`],
    ['-format=hcl -destination=db', String.raw`Name = "web\u009b2J\u202e"`],
  ])('%s prints no control character of a name', async (flags, expected) => {
    const agent = await startFakeAgent({
      'GET /v1/connect/intentions/suggest': { body: FOUND },
      'GET /v1/config/service-intentions': { body: [] },
      'POST /v1/connect/intentions': { body: { ID: 'id' } },
    });
    onTestFinished(() => agent.close());
    const { stdout, stderr } = await run(`intention suggest ${flags}`, { agent: agent.address });
    expect(stderr).toBe('');
    expect(stdout).not.toMatch(/[\u009b\u202e]/);
    expect(stdout).toContain(expected);
  });
});
