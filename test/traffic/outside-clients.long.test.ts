import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask } from './support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, TestMesh } from './support/mesh.ts';

const UNAVAILABLE = 'the service is unavailable';
const GRPC = { 'content-type': 'application/grpc' };
const SERVICES = ['secret-app', 'secret-older', 'secret-linked', 'secret-absent', 'secret-db'];

/** The host, the path, and the status and text that a client gets. */
const FAILURES = [
  ['secret-app', '/denied', 403, 'RBAC: access denied'],
  ['secret-app', '/reset', 503, UNAVAILABLE],
  ['secret-app', '/silent', 504, UNAVAILABLE],
  ['secret-app', '/limited', 429, 'local_rate_limited'],
  ['secret-linked', '/', 503, UNAVAILABLE],
  ['secret-absent', '/', 503, `${UNAVAILABLE}|no healthy upstream`],
  ['secret-db', '/', undefined, `RBAC: access denied|${UNAVAILABLE}`],
  ['secret-older', '/403/RBAC: access denied: Matched L4 intention: default/edge => default/secret', 403, 'RBAC: access denied'],
  ['secret-older', '/503/local application: connect ECONNREFUSED 127.0.0.1:1', 503, UNAVAILABLE],
  ['secret-older', '/503/upstream connect error or disconnect/reset before headers. SANs are [secret]', 503, UNAVAILABLE],
  ['secret-older', '/403/the application has its own reason', 403, 'the application has its own reason'],
] as const;
const CALLS = FAILURES.flatMap((failure) =>
  (failure[0] === 'secret-app' ? ['http', 'tcp'] : ['http']).map((listener) => [listener, ...failure] as const),
);

describe.each(PROXIES)('a client outside of the %s gateway', (kind) => {
  let mesh: TestMesh;
  let [port, tcpPort] = [0, 0];
  const app = createServer(({ url, socket }, response) => {
    if (url === '/reset') socket.destroy();
    else if (url !== '/silent') response.end();
  });
  /** Answers with the status and the reason in the path, in the form of a sidecar that does not mark its own responses. */
  const older = createServer(({ url = '', headers }, response) => {
    const [status, reason] = [Number(url.slice(1, 4)), url.slice(5)];
    if (headers['content-type']) response.writeHead(200, { ...GRPC, 'grpc-status': 7, 'grpc-message': reason }).end();
    else response.writeHead(status, { 'content-type': 'text/plain', 'content-length': decodeURI(reason).length }).end(decodeURI(reason));
  });

  beforeAll(async () => {
    mesh = await TestMesh.start();
    [port = 0, tcpPort = 0] = await freePorts(2);
    const Permissions = [{ Action: 'deny', HTTP: { PathExact: '/denied' } }];
    const RateLimits = { InstanceLevel: { Routes: [{ PathExact: '/limited', RequestsPerSecond: 1 }] } };
    const Address = `127.0.0.1:${await mesh.listen(older)}`;
    const backendOf = (Name: string) => ({
      Name,
      ...(Name === 'secret-older' && { Address }),
      ...(Name === 'secret-db' && { Protocol: 'http' }),
    });
    await mesh.write(
      HTTP_EVERYWHERE,
      { Kind: 'service-defaults', Name: 'secret-app', Protocol: 'http', RateLimits },
      { Kind: 'service-defaults', Name: 'secret-db', Protocol: 'tcp' },
      { Kind: 'service-intentions', Name: 'secret-app', Sources: [{ Name: '*', Permissions }] },
      { Kind: 'service-intentions', Name: 'secret-db', Sources: [{ Name: 'edge', Action: 'deny' }] },
      { Kind: 'terminating-gateway', Name: 'exit', Services: [{ Name: 'secret-linked', SNI: 'linked.test' }] },
      { Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'main', Port: port, Protocol: 'http' }] },
      { Kind: 'ingress-gateway', Name: 'tcp-edge', Listeners: [{ Port: tcpPort, Services: [{ Name: 'secret-app' }] }] },
      ...SERVICES.map((Name) => ({
        Kind: 'http-route',
        Name,
        Parents: [{ Name: 'edge' }],
        Hostnames: [Name],
        Rules: [{ Services: [backendOf(Name)] }],
      })),
    );
    const Port = await mesh.listen(createServer(({ socket }) => socket.destroy()));
    await mesh.put('/v1/agent/service/register', { Name: 'secret-linked', Address: '127.0.0.1', Port });
    await mesh.put('/v1/agent/service/register', { Kind: 'api-gateway', Name: 'edge', Address: '127.0.0.1' });
    await mesh.put('/v1/agent/service/register', { Kind: 'ingress-gateway', Name: 'tcp-edge', Address: '127.0.0.1' });
    await Promise.all([
      mesh.service('secret-app', { app, proxy: { Config: { local_request_timeout_ms: 200 } } }),
      mesh.service('secret-db'),
      mesh.gateway('terminating-gateway', { Name: 'exit' }),
    ]);
    await Promise.all([mesh.run('edge', kind), mesh.run('tcp-edge', kind)]);
  });
  afterAll(() => mesh.stop());

  it.each(CALLS)('learns nothing about the mesh at its %s listener from %s%s', async (listener, host, path, status, text) => {
    const seen: string[] = [];
    const send = async (method: string, headers = {}) => {
      const answer = await ask(listener === 'tcp' ? tcpPort : port, encodeURI(path), { method, headers: { host, ...headers } });
      seen.push(JSON.stringify(answer));
      return answer;
    };
    const shown = new RegExp(`^(${text})\n?$`);
    await expect.poll(() => send('GET')).toMatchObject({ ...(status && { status }), text: expect.stringMatching(shown) });
    await expect.poll(async () => decodeURI(String((await send('POST', GRPC)).headers['grpc-message']))).toMatch(shown);
    await send('HEAD');
    expect(seen.join('\n')).not.toMatch(/secret|edge|intention|lictor|127\.0\.0\.1/i);
  });

  it('leaves the operator a warning that a linked service with an SNI is called without TLS', async () => {
    const status = async () => (await mesh.agent.lictor('proxy', 'status', 'exit')).stdout;
    await expect.poll(status).toContain('calls the service secret-linked without TLS, because it has an SNI but no CAFile');
  });
});
