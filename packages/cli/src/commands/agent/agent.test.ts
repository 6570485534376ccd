import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { systemClock } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { authorityKeyIdExtension, createTestCa, leafExtKeyUsageExtension, signerKeyId, subjectAltNameExtension } from '@lictor/pki/testing';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run, type RunResult } from '../../testing/run.ts';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'lictor-agent-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

interface Started {
  readonly address: string;
  output(): string;
  signal(name: NodeJS.Signals): void;
  readonly ended: Promise<RunResult>;
}

const QUIET_PORTS = ['-dns-port=-1', '-grpc-port=-1', '-serf-wan-port=-1', '-hcl', 'ports { grpc_tls = -1 }'];

/** A real agent, in this process, with signals as the process would get them. */
async function start(...flags: readonly string[]): Promise<Started> {
  const [port, lanPort, serverPort] = await freePorts(3);
  const listeners = new Set<(signal: NodeJS.Signals) => void>();
  let output = '';
  const ended = run(
    ['agent', '-node=test', `-http-port=${port}`, `-serf-lan-port=${lanPort}`, `-server-port=${serverPort}`, ...QUIET_PORTS, ...flags],
    {
      onStdout: (text) => (output = text),
      onSignal: (listener) => {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
    },
  );
  await Promise.race([
    expect.poll(() => output).toContain('Consul agent running!'),
    ended.then(({ stdout, stderr }) => {
      throw new Error(`the agent ended:\n${stdout}\n${stderr}`);
    }),
  ]);
  return {
    address: `http://127.0.0.1:${port}`,
    output: () => output,
    signal: (name) => listeners.forEach((listener) => listener(name)),
    ended,
  };
}

const services = async ({ address }: Started): Promise<string[]> =>
  Object.keys((await (await fetch(`${address}/v1/agent/services`)).json()) as object);

describe('lictor agent', () => {
  it('prints the banner that scripts search, then its log, and answers', async () => {
    const agent = await start('-dev');
    const [banner = ''] = agent.output().split('==> Log data will now stream in as it occurs:');
    expect(banner).toMatch(/^==> Starting Consul agent\.\.\.\n/);
    expect(banner).toContain("             Node name: 'test'\n");
    expect(banner).toContain("            Datacenter: 'dc1' (Segment: '<all>')\n");
    expect(banner).toContain('                Server: true (Bootstrap: false)\n');
    await expect.poll(() => agent.output()).toMatch(/\[INFO\] {2}agent: Synced node info/);
    expect(await services(agent)).toEqual([]);
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it('with -log-only says so, and refuses nothing but the ACL system', async () => {
    const agent = await start('-dev', '-log-only', '-hcl', 'acl { enabled = true default_policy = "deny" }');
    expect(agent.output()).toContain('ACL Default Policy: deny (log only: not enforced)');
    await expect.poll(() => agent.output()).toContain('acl.log_only is set');
    expect((await fetch(`${agent.address}/v1/agent/self`)).status).toBe(200);
    expect((await fetch(`${agent.address}/v1/snapshot`)).status).toBe(403);
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it('runs each watch with its own token, or else with the default one', async () => {
    const acl = 'acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }';
    const watch = (token: string): string => `{ type = "services" token = "${token}" args = ["tee", "${join(folder, `seen-${token}`)}"] }`;
    const agent = await start('-dev', '-hcl', acl, '-hcl', `watches = [${watch('root')}, ${watch('')}]`);
    await expect.poll(() => readFileSync(join(folder, 'seen-root'), 'utf8')).toContain('consul');
    await expect.poll(() => readFileSync(join(folder, 'seen-'), 'utf8').trim()).toBe('{}');
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it.each([
    ['SIGINT', 1, 'Graceful shutdown disabled. Exiting'],
    ['SIGTERM', 1, 'Graceful shutdown disabled. Exiting'],
  ] as const)('a server just stops on %s', async (signal, exitCode, line) => {
    const agent = await start('-dev');
    agent.signal(signal);
    const result = await agent.ended;
    expect(result.exitCode).toBe(exitCode);
    expect(result.stdout).toContain(line);
  });

  it('prints its measurements on standard error at SIGUSR1', async () => {
    const agent = await start('-dev');
    agent.signal('SIGUSR1');
    agent.signal('SIGTERM');
    expect((await agent.ended).stderr).toMatch(/^\[.*\]\[G\] 'consul\..*runtime\.alloc_bytes': \d+\.000$/m);
  });

  it('leaves gracefully where the configuration says so, and when asked over the API', async () => {
    const first = await start('-dev', '-hcl', 'leave_on_terminate = true');
    first.signal('SIGTERM');
    expect(await first.ended).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('Graceful exit completed') });
    const second = await start('-dev');
    await fetch(`${second.address}/v1/agent/leave`, { method: 'PUT' });
    expect((await second.ended).exitCode).toBe(0);
  });

  it('reloads on SIGHUP and over the API; a broken file changes nothing and is named with its line', async () => {
    writeFileSync(join(folder, 'a.json'), '{"service": {"name": "web", "port": 1, "connect": {"sidecar_service": {}}}}');
    const agent = await start('-dev', `-config-dir=${folder}`);
    expect(await services(agent)).toEqual(['web', 'web-sidecar-proxy']);
    writeFileSync(join(folder, 'b.hcl'), 'service { name = "db" port = 2 }');
    agent.signal('SIGHUP');
    await expect.poll(() => services(agent)).toEqual(['db', 'web', 'web-sidecar-proxy']);
    writeFileSync(join(folder, 'b.hcl'), 'service {\n name = "db"\n prot = 2 }');
    const refused = await fetch(`${agent.address}/v1/agent/reload`, { method: 'PUT' });
    expect(refused.status).toBe(500);
    expect(await refused.text()).toContain(`${folder}/b.hcl:3:2: invalid config key service.prot`);
    expect(await services(agent)).toEqual(['db', 'web', 'web-sidecar-proxy']);
    rmSync(join(folder, 'b.hcl'));
    expect((await fetch(`${agent.address}/v1/agent/reload`, { method: 'PUT' })).status).toBe(200);
    expect(await services(agent)).toEqual(['web', 'web-sidecar-proxy']);
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it('names the keys that a reload ignores, in a header and in the output of the command', async () => {
    const agent = await start('-dev', `-config-dir=${folder}`);
    const reload = (): Promise<RunResult> => run('reload', { agent: new URL(agent.address).host });
    const stdout = 'Configuration reload triggered\n';
    expect(await reload()).toMatchObject({ exitCode: 0, stdout, stderr: '' });
    writeFileSync(join(folder, 'a.hcl'), 'log_level = "warn" domain = "mesh" performance { grpc_keepalive_interval = "1s" }');
    const keys = 'domain, performance.grpc_keepalive_interval';
    const response = await fetch(`${agent.address}/v1/agent/reload`, { method: 'PUT' });
    expect([response.headers.get('x-lictor-ignored-keys'), await response.text()]).toEqual([keys, '']);
    expect(await reload()).toMatchObject({ exitCode: 0, stdout, stderr: `These changes take effect after a restart only: ${keys}\n` });
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it('serves a renewed certificate by itself with -auto-reload-config', async () => {
    const nowMs = systemClock.now();
    const ca = await createTestCa({ nowMs: nowMs - 60_000 });
    const renew = async (): Promise<Buffer> => {
      const leaf = await ca.issue(ca.serviceId('agent'), { notBeforeMs: nowMs - 60_000, notAfterMs: nowMs + 3_600_000 });
      writeFileSync(join(folder, 'cert.pem'), leaf.certPem);
      writeFileSync(join(folder, 'key.pem'), leaf.keyPem);
      return leaf.certDer;
    };
    const first = await renew();
    const [httpsPort = 0] = await freePorts(1);
    const files = `cert_file = "${join(folder, 'cert.pem')}" key_file = "${join(folder, 'key.pem')}"`;
    const agent = await start('-dev', `-https-port=${httpsPort}`, '-auto-reload-config', '-hcl', `tls { https { ${files} } }`);
    const shown = (): Promise<Buffer> =>
      new Promise((resolve, reject) => {
        const socket = connect({ host: '127.0.0.1', port: httpsPort, rejectUnauthorized: false }, () => {
          resolve(socket.getPeerCertificate().raw);
          socket.destroy();
        });
        socket.on('error', reject);
      });
    expect(await shown()).toEqual(first);
    const second = await renew();
    await expect.poll(shown).toEqual(second);
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it('reloads by itself with -auto-reload-config', async () => {
    writeFileSync(join(folder, 'a.hcl'), 'service { name = "web" }');
    const agent = await start('-dev', `-config-dir=${folder}`, '-auto-reload-config');
    writeFileSync(join(folder, 'b.hcl'), 'service { name = "db" }');
    await expect.poll(() => services(agent)).toEqual(['db', 'web']);
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it('keeps node id, services and ports under data_dir, and writes and removes its pid file', async () => {
    const flags = ['-server', '-bootstrap', '-bind=127.0.0.1', `-data-dir=${join(folder, 'data')}`, `-pid-file=${join(folder, 'pid')}`];
    const first = await start(...flags);
    expect(readFileSync(join(folder, 'pid'), 'utf8')).toBe(String(process.pid));
    const body = JSON.stringify({ Name: 'web', Port: 1, Connect: { SidecarService: {} } });
    expect((await fetch(`${first.address}/v1/agent/service/register`, { method: 'PUT', body })).status).toBe(200);
    first.signal('SIGTERM');
    await first.ended;
    expect(() => readFileSync(join(folder, 'pid'))).toThrow();
    const nodeId = readFileSync(join(folder, 'data', 'node-id'), 'utf8');
    const second = await start(...flags);
    expect(second.output()).toContain(`Node ID: '${nodeId}'`);
    const kept = (await (await fetch(`${second.address}/v1/agent/service/web-sidecar-proxy`)).json()) as { Port: number };
    expect(kept.Port).toBe(21000);
    second.signal('SIGTERM');
    await second.ended;
  });
});

describe('what stops the agent before it starts', () => {
  it.each([
    [['-bogus'], 'flag provided but not defined: -bogus\n'],
    [['-dev', 'extra'], '==> Unexpected extra arguments: [extra]\n'],
    [['-bind=127.0.0.1'], '==> data_dir cannot be empty\n'],
    [['-dev', '-http-port=x'], 'invalid value "x" for flag -http-port: parse error\n'],
    [['-dev', '-config-file=/no/such.hcl'], '==> /no/such.hcl: cannot be opened: no such file or directory\n'],
  ])('%j', async (flags, message) => {
    const result = await run(['agent', ...flags]);
    expect(result.exitCode).toBe(1);
    expect(result.stderr.startsWith(message)).toBe(true);
  });

  it('a port that is taken, named in the log', async () => {
    const server = createTcpServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const result = await run(['agent', '-dev', `-http-port=${port}`, ...QUIET_PORTS]);
    server.close();
    expect(result.exitCode).toBe(1);
    expect(result.stdout).toContain(`listen tcp 127.0.0.1:${port}: bind: address already in use`);
  });
});

describe('watches in the configuration', () => {
  it('work when the API has only HTTPS and verifies its callers', async () => {
    const ca = await createTestCa({ nowMs: systemClock.now() - 60_000 });
    const leaf = await ca.craft([
      leafExtKeyUsageExtension(),
      authorityKeyIdExtension(signerKeyId(ca.signer)),
      subjectAltNameExtension({ dnsNames: ['agent.test'], ips: [] }, true),
    ]);
    const files = { ca: ca.rootPem, cert: leaf.certPem, key: leaf.keyPem };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { mode: 0o600 });
    const out = join(folder, 'seen.json');
    mkdirSync(join(folder, 'cfg'));
    writeFileSync(
      join(folder, 'cfg', 'w.hcl'),
      `tls { https { ca_file = "${folder}/ca" cert_file = "${folder}/cert" key_file = "${folder}/key" verify_incoming = true } }
      watches = [{ type = "services" args = ["/bin/sh", "-c", "cat > ${out}"] }]`,
    );
    const [httpsPort] = await freePorts(1);
    const agent = await start('-dev', `-config-dir=${join(folder, 'cfg')}`, '-http-port=-1', `-https-port=${httpsPort}`);
    await expect.poll(() => readIfThere(out), { timeout: 10_000 }).toContain('"consul"');
    agent.signal('SIGTERM');
    await agent.ended;
  });

  it('run a program and call an HTTP endpoint after every change', async () => {
    const posted: { readonly body: string; readonly headers: IncomingMessage['headers'] }[] = [];
    const receiver = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        posted.push({ body, headers: request.headers });
        response.end();
      });
    });
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    const { port } = receiver.address() as AddressInfo;
    const file = join(folder, 'seen.json');
    mkdirSync(join(folder, 'cfg'));
    writeFileSync(
      join(folder, 'cfg', 'w.hcl'),
      `watches = [{ type = "key" key = "foo" args = ["/bin/sh", "-c", "cat > ${file}"] },
        { type = "services" handler_type = "http" http_handler_config { path = "http://user:pw%40x@127.0.0.1:${port}/x" header { x-a = ["b"] } } },
        { type = "bogus" args = ["true"] }]`,
    );
    const agent = await start('-dev', `-config-dir=${join(folder, 'cfg')}`);
    await fetch(`${agent.address}/v1/kv/foo`, { method: 'PUT', body: 'bar' });
    await expect.poll(() => readIfThere(file)).toContain('"Value":"YmFy"');
    await expect.poll(() => posted.length).toBeGreaterThan(0);
    expect(posted[0]?.headers).toMatchObject({
      'x-a': 'b',
      'content-type': 'application/json',
      authorization: `Basic ${Buffer.from('user:pw@x').toString('base64')}`,
    });
    expect(agent.output()).toContain('Unsupported watch type: bogus');
    agent.signal('SIGTERM');
    await agent.ended;
    receiver.close();
  });
});

function readIfThere(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
