import { describe, expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../../../testing/fake-agent.ts';
import { run } from '../../../testing/run.ts';

const usageOf = (count: number): object => ({
  Services: 4,
  ConnectServiceInstances: { 'mesh-gateway': 0, 'connect-proxy': count },
  BillableServiceInstances: 2 * count,
  Nodes: 1,
});

async function usage(flags: string, Usage: object) {
  const agent = await startFakeAgent({ 'GET /v1/operator/usage': { body: { Usage } } });
  onTestFinished(() => agent.close());
  return { ...(await run(`operator usage instances ${flags}`.trim(), { agent: agent.address })), requests: agent.requests };
}

describe('operator usage instances', () => {
  it('prints the tables of Consul 1.21', async () => {
    expect((await usage('', { dc1: usageOf(1) })).stdout.split('\n')).toEqual([
      'Billable Service Instances Total: 2',
      'dc1 Billable Service Instances: 2',
      '',
      'Billable Services',
      'Services      Service instances',
      '4             2',
      '',
      '',
      'Nodes',
      'Datacenter      Count            ',
      'dc1             1',
      '                ',
      'Total           1',
      '',
      '',
      'Connect Services',
      'Type               Service instances',
      'connect-proxy      1',
      'mesh-gateway       0',
      '',
    ]);
  });

  it('adds up all datacenters', async () => {
    const { stdout, requests } = await usage('-all-datacenters -billable -stale', { dc2: usageOf(5), dc1: usageOf(1) });
    expect(requests).toEqual([expect.stringMatching(/^(?=.*\bglobal\b)(?=.*\bstale\b)/)]);
    expect(stdout).toContain('Total: 12\ndc1 Billable Service Instances: 2\ndc2 Billable Service Instances: 10\n');
    expect(stdout).toMatch(/^dc2 +4 +10\n +\nTotal +8 +12\n/m);
    expect(stdout).not.toContain('Connect Services');
  });

  it.each([
    ['-billable -connect', 'Cannot specify both -billable and -connect flags\n'],
    ['dc1', 'Too many arguments (expected 0, got 1)\n'],
  ])('refuses %s', async (flags, stderr) => {
    expect(await usage(flags, {})).toMatchObject({ exitCode: 1, stderr });
  });
});
