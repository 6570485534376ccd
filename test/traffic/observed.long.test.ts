import * as http from 'node:http';
import { connect, createServer } from 'node:net';
import * as tls from 'node:tls';
import { createTestCa } from '@lictor/pki/testing';
import { closed } from '@lictor/test-kit';
import { type LocalCluster, startCluster } from '@lictor/testing/cluster';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { freePorts, LICTOR, run } from '../support/process.ts';
import { ask } from './support/apps.ts';
import { PROXIES, TestMesh } from './support/mesh.ts';

/** Answers with the status in the path. */
const answer: http.RequestListener = ({ url = '' }, response) => {
  if (url === '/stream') response.write('begun');
  else if (url === '/grpc') response.writeHead(200, { 'grpc-status': 13, 'content-length': 0 }).end();
  else response.writeHead(Number(url.slice(1, 4))).end();
};
const PERMISSIONS = [
  { Action: 'deny', HTTP: { PathExact: '/204' } },
  { Action: 'allow', HTTP: { PathPrefix: '/' } },
];

describe.each(PROXIES)('the traffic of %s sidecars, with ACLs and three servers', (kind) => {
  let cluster: LocalCluster;
  let mesh: TestMesh;
  let apiPort = 0;
  let dbPort = 0;

  const intend = (Name: string, source: object, entry = {}) =>
    mesh.write({ Kind: 'service-intentions', Name, Sources: [{ Name: 'web', ...source }], ...entry });
  const edgeTo = async (destination: string) => (await cluster.agent.client.connect.traffic({ destination })).value.Edges[0];
  const dial = () =>
    connect(dbPort, '127.0.0.1')
      .on('error', () => undefined)
      .resume();

  beforeAll(async () => {
    cluster = await startCluster({ servers: 3, acl: true, hcl: 'gossip_lan { probe_interval = "5s" probe_timeout = "3s" }' });
    const { client } = cluster.agent;
    const [server] = await client.agent.members();
    const acl = `-hcl=acl { enabled = true default_policy = "deny" tokens { default = "${cluster.managementToken}" } }`;
    const agent = await TestAgent.create();
    mesh = new TestMesh(await agent.start('-data-dir=data', '-bind=127.0.0.1', `-retry-join=127.0.0.1:${server?.Port}`, acl), kind);
    for (const ServiceName of ['api', 'db']) {
      const SecretID = crypto.randomUUID();
      await mesh.put('/v1/acl/token', { SecretID, ServiceIdentities: [{ ServiceName }] });
      mesh.flags.set(`${ServiceName}-sidecar-proxy`, [
        `-token=${SecretID}`,
        ...(kind === 'Envoy' ? [`-grpc-addr=127.0.0.1:${agent.ports.grpc}`] : []),
      ]);
    }
    await mesh.write({ Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
    await Promise.all([intend('api', { Permissions: PERMISSIONS }), intend('db', { Action: 'allow' })]);
    await Promise.all([
      mesh.service('api', { app: http.createServer(answer) }),
      mesh.service('db', { app: createServer((socket) => socket.pipe(socket).write('hello')) }),
    ]);
    [apiPort = 0, dbPort = 0] = await freePorts(2);
    const Upstreams = Object.entries({ api: apiPort, db: dbPort }).map(([DestinationName, LocalBindPort]) => ({
      DestinationName,
      LocalBindPort,
    }));
    await mesh.service('web', { kind: 'built-in', proxy: { Upstreams } });
  }, 300_000);
  afterAll(() => mesh.stop().then(() => cluster.stop()));

  it.concurrent('has each request once, also one that lasts, with errors, latency and the rule that denies or audits', async ({
    expect,
  }) => {
    const stream = await fetch(`http://127.0.0.1:${apiPort}/stream`);
    await expect.poll(() => edgeTo('api')).toMatchObject({ Source: 'web', Protocol: 'http', Allowed: 1 });
    await stream.body?.cancel();
    for (const target of ['/200', '/403', '/503', '/grpc', '/204']) await ask(apiPort, target);
    const counts = { Allowed: 5, Errors: 2, Denied: 1, Audited: 0, LatencyMs: { P50: expect.any(Number) as number } };
    await expect.poll(() => edgeTo('api')).toMatchObject({ ...counts, LastDenial: { Rule: 'api/web' } });

    await intend('api', { Permissions: PERMISSIONS }, { Audit: true });
    await expect.poll(async () => (await ask(apiPort, '/204')).status).toBe(204);
    await ask(apiPort, '/200');
    await expect.poll(() => edgeTo('api')).toMatchObject({ Allowed: 6, Audited: 1, LastDenial: { Rule: 'api/web' } });
  });

  it.concurrent('has the connections of a silent caller: open, revoked, denied and audited', async ({ expect }) => {
    const open = dial();
    await expect.poll(() => edgeTo('db')).toMatchObject({ Source: 'web', Protocol: 'tcp', Allowed: 1, Errors: 0 });
    await Promise.all([closed(open), intend('db', { Action: 'deny' })]);
    await expect.poll(() => edgeTo('db')).toMatchObject({ Allowed: 1, Denied: 1, LastOutcome: 'denied', LastDenial: { Rule: 'db/web' } });
    await closed(dial());

    await intend('db', { Action: 'deny' }, { Audit: true });
    const replyTo = async (sent: string): Promise<string> => {
      const socket = dial();
      let received = '';
      socket.write(sent);
      socket.on('data', (chunk) => {
        received += String(chunk);
        if (received === `hello${sent}`) socket.end();
      });
      await closed(socket);
      return received;
    };
    // Envoy updates its handshakes and its RBAC filter separately, and only an echo shows that both admit the caller.
    await expect.poll(() => replyTo('!')).toBe('hello!');
    expect(await replyTo('')).toBe('hello');
    await expect.poll(() => edgeTo('db')).toMatchObject({ Allowed: 1, Audited: 2, LastOutcome: 'audited' });
    expect((await edgeTo('db'))?.Denied).toBeGreaterThan(1);
  });

  it('has a caller whose handshake is slow, and none whose certificate is from another CA', async ({ expect }) => {
    const { agent, connect: api } = cluster.agent.client;
    // The test before has left db in audit mode, so every service may call it.
    const { Port: port } = await mesh.agent.json<{ Port: number }>('/v1/agent/service/db-sidecar-proxy');
    const open = (options: tls.ConnectionOptions) =>
      tls
        .connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options })
        .on('error', () => undefined)
        .resume();
    const leafOf = (name: string) => agent.connectLeaf(name).then(({ value }) => ({ cert: value.CertPEM, key: value.PrivateKeyPEM }));
    const sources = async () => (await api.traffic({ destination: 'db' })).value.Edges.map(({ Source }) => Source);
    const [quick, slow] = [await leafOf('quick'), await leafOf('slow')];
    const other = await createTestCa({ clusterId: (await api.caRoots()).value.TrustDomain.replace('.consul', ''), nowMs: Date.now() });
    const { certPem: cert, keyPem: key } = await other.issue(other.serviceId('stranger'));
    await closed(open({ cert, key }));

    // By the time that the second connection is reported, Envoy has logged the first one, which has no certificate yet.
    const socket = connect(port, '127.0.0.1');
    const second = open(quick);
    await expect.poll(sources).toContain('quick');
    const first = open({ ...slow, socket });
    let received = '';
    first.on('data', (chunk) => (received += String(chunk))).write(' again');
    await expect.poll(() => received).toBe('hello again');
    for (const each of [first, second]) each.destroy();
    await expect.poll(sources).toEqual(['quick', 'slow', 'web']);
  });

  it('can be tapped from another agent, also after the loss of the leader', async ({ expect }) => {
    /** Repeats the call until the command has ended, because a tap has no records from before it began. */
    const tap = async (args: string, call: () => Promise<unknown>, agent = cluster.agent): Promise<unknown> => {
      const flags = [`-http-addr=${agent.httpAddress}`, `-token=${cluster.managementToken}`, '-count=1', '-format=json'];
      let output: string | undefined;
      void run(LICTOR, ['tap', ...flags, ...args.split(' ')]).then(({ stdout, stderr }) => (output = stdout || JSON.stringify(stderr)));
      await expect.poll(() => call().then(() => output), { interval: 200 }).toBeDefined();
      return JSON.parse(output!);
    };
    const request = {
      Kind: 'request',
      Source: 'web',
      Instance: 'api',
      Method: 'GET',
      Path: '/503',
      Status: 503,
      Failed: true,
      Rule: 'api/web',
    };
    const fail = () => ask(apiPort, '/200').then(() => ask(apiPort, '/503?key=secret'));
    const greet = (socket = dial()) => closed(socket.once('data', () => socket.end()));
    expect(await Promise.all([tap('-status=5xx web api', fail), tap('-outcome=audited db', () => greet())])).toMatchObject([
      request,
      { Source: 'web', Instance: 'db', Method: '', Outcome: 'audited', Rule: 'db/web' },
    ]);

    const leader = await cluster.leader();
    await leader.kill();
    expect(await tap('-status=5xx web api', fail, await cluster.leader())).toMatchObject(request);
  });
});
