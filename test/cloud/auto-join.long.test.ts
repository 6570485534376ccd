import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ec2Page, serve, signerOf, stubAwsEnvironment } from '@lictor/cloud/internal/testing';
import { expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { freePorts } from '../support/process.ts';

const SECRET = 'canary secret=';
const SERVER = ['-server', '-hcl=performance { raft_multiplier = 1 leave_drain_time = "0s" }'];

async function start(name: string, host: string, serfPort: number | undefined, config: object, ...flags: string[]): Promise<TestAgent> {
  const agent = await TestAgent.create();
  onTestFinished(() => agent.stop());
  if (serfPort !== undefined) Object.assign(agent.ports, { 'serf-lan': serfPort });
  const common = { retry_interval: '200ms', retry_interval_wan: '200ms', leave_on_terminate: false, skip_leave_on_interrupt: true };
  writeFileSync(join(agent.folder, 'agent.json'), JSON.stringify({ ...common, ...config }));
  return agent.start(`-node=${name}`, `-bind=${host}`, '-data-dir=data', '-log-level=trace', '-config-file=agent.json', ...flags);
}

async function membersOf(agent: TestAgent, query = ''): Promise<string[]> {
  return (await agent.json<{ Name: string }[]>(`/v1/agent/members${query}`)).map(({ Name }) => Name).sort();
}

// EC2 gives addresses without ports, so the agents need addresses of their own, which only Linux has on loopback.
it.runIf(process.platform === 'linux')('agents form a cluster by provider=aws, and never show its secret', async () => {
  stubAwsEnvironment();
  const hosts = ['127.0.0.2', '127.0.0.3'] as const;
  const ec2 = await serve((request) => {
    if (signerOf(request, SECRET) === undefined) return [403, ''];
    // The first answers fail and are empty, as when the instances have only just started.
    if (ec2.received.length === 1) return [503, `<Error><Code>RequestLimitExceeded</Code><Message>${SECRET}</Message></Error>`];
    return ec2Page(ec2.received.length === 2 ? [] : hosts.map((host) => `<privateIpAddress>${host}</privateIpAddress>`));
  });
  const entry = `provider=aws region=eu-west-1 endpoint=${ec2.url} tag_key=role tag_value=server access_key_id=AKID secret_access_key="${SECRET}"`;
  const config = { retry_join: [entry, 'provider=linode api_token=canary'] };
  const [port] = await freePorts(1);
  const agents = await Promise.all([
    start('one', hosts[0], port, config, ...SERVER, '-bootstrap-expect=2'),
    start('two', hosts[1], port, config, ...SERVER, '-bootstrap-expect=2'),
    start('client', '127.0.0.1', port, config),
  ]);
  const [, , client] = agents;
  for (const agent of agents) await expect.poll(() => membersOf(agent)).toEqual(['client', 'one', 'two']);
  expect(await client.json('/v1/kv/greeting', { method: 'PUT', body: 'hello' })).toBe(true);

  const folder = join(client.folder, 'debug');
  expect((await client.lictor('debug', '-capture=agent', '-archive=false', `-output=${folder}`)).code).toBe(0);
  const bundle = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
  const self = JSON.stringify(await client.json('/v1/agent/self'));
  const logs = agents.map((agent) => agent.process.output).join('');
  for (const text of [self, bundle.join(''), logs]) {
    expect(text).toContain('secret_access_key=hidden');
    expect(text).not.toContain('canary');
  }
  expect(logs).toContain('RequestLimitExceeded');
  expect(logs).toContain('retry_join: entry 2 is ignored: the provider linode is not supported');
});

it('datacenters federate by exec= in retry_join_wan', async () => {
  const one = await start('one', '127.0.0.1', undefined, {}, ...SERVER, '-bootstrap');
  const config = { datacenter: 'dc2', retry_join_wan: [`exec=echo 127.0.0.1:${one.ports['serf-wan']}`] };
  await start('two', '127.0.0.1', undefined, config, ...SERVER, '-bootstrap');
  await expect.poll(() => membersOf(one, '?wan=1')).toEqual(['one.dc1', 'two.dc2']);
});
