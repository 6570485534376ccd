import { once } from 'node:events';
import { silentLogger } from '@lictor/base';
import { createClient } from '@lictor/sdk';
import { join, type Mesh } from '@lictor/sdk/connect';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startLiveAgent } from '../../testing/live-agent.ts';
import { run } from '../../testing/run.ts';

const PATIENTLY = { timeout: 20_000 };

/** An agent with default allow, whose services speak HTTP. */
async function start() {
  const agent = await startLiveAgent();
  const client = createClient({ address: agent.address });
  onTestFinished(async () => {
    await client.close();
    await agent.stop();
  });
  await client.config.set({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } });
  const lictor = async (line: string, stdin = ''): Promise<string> => {
    const { stdout, stderr } = await run(line, { agent: agent.address, stdin });
    return stdout + stderr;
  };
  const warnings: string[] = [];
  const enter = async (service: string): Promise<Mesh> => {
    const mesh = await join(service, { client, logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
    const server = mesh.createServer((_, response) => response.end());
    onTestFinished(() => mesh.close({ drainMs: 0 }));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return mesh;
  };
  const authorize = (source: string, Target: string) =>
    client.http.write('POST', '/v1/agent/connect/authorize', {
      Target,
      ClientCertURI: `spiffe://a.consul/ns/default/dc/dc1/svc/${source}`,
    });
  return { client, lictor, enter, warnings, authorize };
}

async function call(caller: Mesh, service: string): Promise<number> {
  await caller.waitFor(service);
  const response = await caller.fetch(`http://${service}.service.consul/`);
  await response.text();
  return response.status;
}

describe('audit mode', () => {
  it('leads from default allow to default deny without breaking an observed caller', async () => {
    const { lictor, enter, warnings } = await start();
    expect(await lictor('intention create -deny -audit * *')).toBe('Created: * => * (deny, audited)\n');
    const [web, api, stranger] = await Promise.all([enter('web'), enter('api'), enter('stranger'), enter('db')]);
    const usualCalls = () => Promise.all([call(web, 'api'), call(api, 'db')]);
    expect(await usualCalls()).toEqual([200, 200]);
    expect(warnings).toContain('call passed by audit mode');
    expect(await lictor('proxy status db')).toContain('Warning: audit mode leaves 1 of the intentions of db unenforced');

    const preview = () => lictor('intention suggest -default-deny');
    await expect
      .poll(preview, PATIENTLY)
      .toMatch(/\nweb +api +1 .* audit +breaks\napi +db +1 .* audit +breaks\n\nNo call was reported for: stranger, web\n$/);
    expect(await lictor('intention suggest -apply')).toContain('Created: web => api (allow)\nCreated: api => db (allow)\n');
    expect(await preview()).toContain('Default deny would break none of the observed calls.');

    expect(await lictor('intention audit -off * *')).toBe('Audit mode is off for * => *.\n');
    await expect.poll(() => Promise.all([call(stranger, 'api'), call(web, 'db')]), PATIENTLY).toEqual([403, 403]);
    expect(await usualCalls()).toEqual([200, 200]);
    expect(await lictor('intention suggest')).toContain('There is no intention to suggest.');
  });

  it.each([
    ['db', 'destination'],
    ['*', 'mesh'],
  ])('for %s reaches programs and authorize, and every command tells of it', async (name, scope) => {
    const { client, lictor, enter, authorize } = await start();
    await lictor('intention create -deny web *');
    await lictor(`intention audit -on ${name}`);
    const [web] = await Promise.all([enter('web'), enter('db')]);
    expect(await call(web, 'db')).toBe(200);
    expect(await authorize('web', 'db')).toMatchObject({ Authorized: true, Audited: true });
    expect(await lictor('intention audit')).toContain(`\n${scope} `);
    for (const line of ['list', 'get web *', 'check web db']) expect(await lictor(`intention ${line}`)).toMatch(/WARNING: .*udit mode/);
    expect(await lictor('intention explain web db')).toContain('would deny  web => * (deny)');

    await lictor(`intention audit -off ${name}`);
    await expect.poll(() => call(web, 'db'), PATIENTLY).toBe(403);
    expect(await lictor('intention check web db')).toBe('Denied\n');
    expect((await client.config.list('service-intentions')).value).toMatchObject([{ Name: '*' }]);
  });

  it('suggests an entry that keeps what is written, and explains its requests by the real default', async () => {
    const { client, lictor, authorize } = await start();
    const others = { Name: '*', Action: 'deny', Audit: true };
    const ops = {
      Name: 'ops',
      Description: 'a ${"quoted"} \\ text',
      Permissions: [{ Action: 'deny', HTTP: { Header: [{ Name: 'x-role', Exact: 'guest' }] } }],
    };
    const entry = { Kind: 'service-intentions', Name: 'db', Meta: { 'owned-by': 'us' } };
    await lictor('config write -', JSON.stringify({ ...entry, Sources: [others, ops] }));
    await authorize('web', 'db');
    const suggested = () => lictor('intention suggest -destination db -format hcl');
    await expect.poll(suggested, PATIENTLY).toContain('"web"');
    expect(await lictor('config write -', await suggested())).toContain('written');
    expect((await client.config.get(entry.Kind, 'db')).value).toMatchObject({
      ...entry,
      Sources: [ops, { Name: 'web', Action: 'allow' }, others],
    });
    expect(await lictor('intention explain -header x-role:guest ops db')).toMatch(/Verdict: +deny/);
    expect(await lictor('intention explain -header x-role:admin ops db')).toMatch(/Verdict: +allow/);

    expect(await lictor('intention create cron db')).toBe('Created: cron => db (allow)\n');
    expect(await lictor('intention create ops db')).toContain('exists');
    expect(await lictor('intention audit -off * db')).toBe('Audit mode is off for * => db.\n');
    expect(await lictor('intention check stranger db')).toBe('Denied\n');
  });
});
