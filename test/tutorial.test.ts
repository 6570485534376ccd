import { mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from './support/agent.ts';
import { until, freePorts, missingPrograms, run, TestProcess } from './support/process.ts';

/**
 * Runs the steps of Consul's mesh tutorial with `socat` and `nc` and checks details. test/docs runs Lictor's own tutorial. The ports are
 * free ones, so that other tests can run at the same time.
 */
const skipped = missingPrograms('socat', 'nc').length > 0;

describe.skipIf(skipped)('in the tutorial', () => {
  let agent: TestAgent;
  let echoPort: number;
  let upstreamPort: number;
  let socatProxy: TestProcess;
  let webProxy: TestProcess;

  beforeAll(async () => {
    agent = await TestAgent.create();
    [echoPort = 0, upstreamPort = 0] = await freePorts(2);
    mkdirSync(join(agent.folder, 'consul.d'));
    await agent.start('-dev', '-config-dir=./consul.d', '-node=tutorial');
    agent.spawn('socat', `TCP-LISTEN:${echoPort},bind=127.0.0.1,fork,reuseaddr`, 'EXEC:/bin/cat');
    await until(() => run('nc', ['-z', '127.0.0.1', String(echoPort)]).then((result) => result.code === 0), 'socat listens');
  });
  afterAll(async () => agent.stop());

  const define = (name: string, service: unknown): void =>
    writeFileSync(join(agent.folder, 'consul.d', `${name}.json`), JSON.stringify({ service }));
  const socat = { name: 'socat', connect: { sidecar_service: {} } };
  const netcat = (text: string, ...flags: string[]) =>
    run('timeout', ['5', 'nc', ...flags, '127.0.0.1', String(upstreamPort)], { input: text });

  it('`reload` makes the agent read a new definition file', async () => {
    define('socat', { ...socat, port: echoPort });
    expect(await agent.lictor('reload')).toEqual({ code: 0, stdout: 'Configuration reload triggered\n', stderr: '' });
    await until(async () => (await agent.lictor('catalog', 'services')).stdout.includes('socat-sidecar-proxy'), 'socat is registered');
  });

  it('an empty sidecar_service gets the first sidecar port, which is closed until a proxy starts', async () => {
    const sidecar = await agent.json<{ Port: number; Kind: string; Proxy: Record<string, unknown> }>(
      '/v1/agent/service/socat-sidecar-proxy',
    );
    expect(sidecar).toMatchObject({
      Kind: 'connect-proxy',
      Port: agent.sidecarPorts.min,
      Proxy: {
        DestinationServiceName: 'socat',
        DestinationServiceID: 'socat',
        LocalServiceAddress: '127.0.0.1',
        LocalServicePort: echoPort,
      },
    });
    expect((await run('nc', ['-z', '127.0.0.1', String(agent.sidecarPorts.min)])).code).toBe(1);
  });

  it('`connect proxy -sidecar-for socat` prints its banner and log lines', async () => {
    socatProxy = agent.spawn('lictor', 'connect', 'proxy', '-sidecar-for', 'socat');
    await socatProxy.waitFor(/==> Consul Connect proxy starting\.\.\.\n/);
    await socatProxy.waitFor(/Configuration mode: Agent API\n\s+Sidecar for ID: socat\n\s+Proxy ID: socat-sidecar-proxy\n/);
    await socatProxy.waitFor(/==> Log data will now stream in as it occurs:\n/);
    await socatProxy.waitFor(/Proxy loaded config and ready to serve/);
    await socatProxy.waitFor(
      /Parsed TLS identity: uri=spiffe:\/\/[0-9a-f-]{36}\.consul\/ns\/default\/dc\/dc1\/svc\/socat roots=\["?pri-[0-9a-z]+\.consul\.ca\.[0-9a-f]{8}\.consul"?\]/,
    );
    await socatProxy.waitFor(new RegExp(`Starting listener: listener="public listener" bind_addr=0\\.0\\.0\\.0:${agent.sidecarPorts.min}`));
    expect(socatProxy.running).toBe(true);
  });

  it('`connect proxy -service web -upstream socat:PORT` works without a registration', async () => {
    const proxy = agent.spawn('lictor', 'connect', 'proxy', '-service', 'web', '-upstream', `socat:${upstreamPort}`);
    await proxy.waitFor(/Configuration mode: Flags\n/);
    await proxy.waitFor(new RegExp(`Service: web\\n\\s+Upstream: socat => :${upstreamPort}\\n\\s+Public listener: Disabled\\n`));
    await until(async () => (await netcat('hello\n', '-N')).stdout === 'hello\n', 'the echo');
    expect(await proxy.stop('SIGINT')).toBe(0);
    expect(proxy.output).toContain('==> Consul Connect proxy shutdown');
  });

  it('SIGHUP registers web with its upstream, whose port is closed until the proxy starts', async () => {
    define('web', {
      name: 'web',
      connect: { sidecar_service: { proxy: { upstreams: [{ destination_name: 'socat', local_bind_port: upstreamPort }] } } },
    });
    agent.process.signal('SIGHUP');
    const sidecar = await until(
      async () => agent.json<{ Port: number }>('/v1/agent/service/web-sidecar-proxy').catch(() => undefined),
      'the sidecar of web',
    );
    expect(sidecar.Port).toBe(agent.sidecarPorts.min + 1);
    expect((await run('nc', ['-z', '127.0.0.1', String(upstreamPort)])).code).toBe(1);
  });

  it('the second sidecar logs its listeners and connects to the echo service', async () => {
    webProxy = agent.spawn('lictor', 'connect', 'proxy', '-sidecar-for', 'web');
    expect(await until(async () => (await netcat('hello\n', '-N')).stdout === 'hello\n', 'the echo')).toBe(true);
    await webProxy.waitFor(new RegExp(`Starting listener: listener="?127\\.0\\.0\\.1:${upstreamPort}->service:default/socat"?`));
    await webProxy.waitFor(/Proxy loaded config and ready to serve/);
    await webProxy.waitFor(/uri=spiffe:\/\/[0-9a-f-]{36}\.consul\/ns\/default\/dc\/dc1\/svc\/web/);
    await webProxy.waitFor(new RegExp(`listener="public listener" bind_addr=0\\.0\\.0\\.0:${agent.sidecarPorts.min + 1}`));
  });

  it('a reply arrives after the client has half-closed its connection', async () => {
    const [latePort = 0, lateUpstream = 0] = await freePorts(2);
    agent.spawn('socat', `TCP-LISTEN:${latePort},bind=127.0.0.1,fork,reuseaddr`, 'SYSTEM:cat; sleep 0.3; echo late reply');
    await agent.json('/v1/agent/service/register', {
      method: 'PUT',
      body: JSON.stringify({ Name: 'late', Port: latePort, Connect: { SidecarService: {} } }),
    });
    const lateProxy = agent.spawn('lictor', 'connect', 'proxy', '-sidecar-for', 'late');
    await lateProxy.waitFor(/ready to serve/);
    const caller = agent.spawn('lictor', 'connect', 'proxy', '-service', 'web', '-upstream', `late:${lateUpstream}`);
    await caller.waitFor(/Starting listener/);
    expect(
      await until(async () => {
        const answer = await run('timeout', ['5', 'nc', '-N', '127.0.0.1', String(lateUpstream)], { input: 'hi\n' });
        return answer.stdout === 'hi\nlate reply\n';
      }, 'the late reply'),
    ).toBe(true);
    await Promise.all([lateProxy.stop(), caller.stop()]);
  });

  it('an intention that denies makes a new connection fail, and the log has the reason', async () => {
    expect((await agent.lictor('intention', 'check', 'web', 'socat')).stdout).toBe('Allowed\n');
    const created = await agent.lictor('intention', 'create', '-deny', 'web', 'socat');
    expect(created).toEqual({ code: 0, stdout: 'Created: web => socat (deny)\n', stderr: '' });
    await until(async () => (await netcat('hello\n', '-N')).stdout === '', 'the refusal');
    await socatProxy.waitFor(/authz call denied: service=socat reason=".*(Matched L4 intention|Matched intention).*web.*socat/);
    expect(await agent.lictor('intention', 'check', 'web', 'socat')).toMatchObject({ code: 1, stdout: 'Denied\n' });
    expect((await agent.lictor('intention', 'explain', 'web', 'socat')).stdout).toMatch(/Verdict:\s+deny/);
  });

  it('a new connection works after the intention was deleted', async () => {
    const deleted = await agent.lictor('intention', 'delete', 'web', 'socat');
    expect(deleted).toEqual({ code: 0, stdout: 'Intention deleted.\n', stderr: '' });
    await until(async () => (await netcat('hello again\n', '-N')).stdout === 'hello again\n', 'the echo');
  });

  it('the connection to the service closes when the client closes its own', async () => {
    const socket = connect(upstreamPort, '127.0.0.1');
    await new Promise((echoed) => {
      socket.once('data', echoed);
      socket.write('x');
    });
    const openAt = async (): Promise<number> =>
      Number((await run('sh', ['-c', `ss -Htn state established "( dport = :${echoPort} )" | wc -l`])).stdout);
    expect(await openAt()).toBeGreaterThan(0);
    socket.destroy();
    await until(async () => (await openAt()) === 0, 'no connection to the echo service is left');
  });

  it('a proxy stops by Ctrl-C with status 0 and logs its shutdown', async () => {
    expect(await webProxy.stop('SIGINT')).toBe(0);
    expect(webProxy.output).toContain('==> Consul Connect proxy shutdown');
    expect(await socatProxy.stop('SIGTERM')).toBe(0);
  });
});
