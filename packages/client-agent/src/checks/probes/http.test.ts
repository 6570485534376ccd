import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server as TcpServer } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { ProbeResult } from '../runner.ts';
import { NEVER, probeContext } from '../testing/definitions.ts';
import { forbidConnections } from '../testing/forbid-connections.ts';
import { createHttpProbe } from './http.ts';

const servers: Server[] = [];
const rawServers: TcpServer[] = [];
afterEach(() => {
  for (const server of rawServers.splice(0)) server.close();
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
  }
});

async function serve(handler: RequestListener): Promise<string> {
  const server = createServer(handler);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  return `http://127.0.0.1:${typeof address === 'object' && address !== null ? address.port : 0}`;
}

function probe(fields: Readonly<Record<string, unknown>>, extra = {}): Promise<ProbeResult> {
  return createHttpProbe(probeContext({ interval: '1s', ...fields }, extra))(NEVER);
}

describe('HTTP checks', () => {
  it.each([
    [200, 'passing', '200 OK'],
    [204, 'passing', '204 No Content'],
    [429, 'warning', '429 Too Many Requests'],
    [404, 'critical', '404 Not Found'],
    [500, 'critical', '500 Internal Server Error'],
  ])('report status %d as %s', async (code, status, line) => {
    const url = await serve((_request, response) => response.writeHead(code).end(code === 204 ? '' : 'body'));
    expect(await probe({ http: url })).toEqual({ status, output: `HTTP GET ${url}: ${line} Output: ${code === 204 ? '' : 'body'}` });
  });

  it('send the method, the headers, the body and the user agent of Consul', async () => {
    let seen: IncomingMessage | undefined;
    let body = '';
    const url = await serve((request, response) => {
      seen = request;
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => response.end());
    });
    await probe({ http: url, method: 'POST', body: 'hello', header: { 'X-A': ['1', '2'], Host: ['other.example'] } });
    expect(seen?.method).toBe('POST');
    expect(body).toBe('hello');
    expect(seen?.headers).toMatchObject({
      'user-agent': 'Consul Health Check',
      accept: 'text/plain, text/*, */*',
      'x-a': '1, 2',
      host: 'other.example',
    });
  });

  it('keep the end of a long body only, and stop reading an endless one', async () => {
    const url = await serve((_request, response) => {
      const pump = (): void => {
        while (!response.destroyed && response.write('x'.repeat(65_536))) {
          // The server writes until its buffer is full or the probe has closed the connection.
        }
      };
      response.on('drain', pump);
      pump();
    });
    const result = await probe({ http: url }, { outputMaxBytes: 100 });
    expect(result.output).toBe(`HTTP GET ${url}: 200 OK Output: ${'x'.repeat(100)}`);
  });

  it("report a refused connection and a timeout with Go's texts", async () => {
    const url = await serve(() => undefined);
    expect(await probe({ http: url, timeout: '50ms' })).toEqual({
      status: 'critical',
      output: `Get "${url}": context deadline exceeded (Client.Timeout exceeded while awaiting headers)`,
    });
    for (const server of servers) {
      server.close();
      server.closeAllConnections();
    }
    const address = url.slice('http://'.length);
    expect((await probe({ http: url })).output).toBe(`Get "${url}": dial tcp ${address}: connect: connection refused`);
  });

  it('never show the password of a URL, be it valid or not (CVE-2022-29153)', async () => {
    const url = await serve((_request, response) => response.end('ok'));
    const withPassword = (password: string): string => url.replace('//', `//user:${password}@`);
    const shown = url.replace('//', '//user:***@');
    expect((await probe({ http: `${withPassword('p:w@x')}/a?b=c:d@e` })).output).toBe(`HTTP GET ${shown}/a?b=c:d@e: 200 OK Output: ok`);
    expect((await probe({ http: 'http://user:pw@127.0.0.1:1/' })).output).toMatch(/^Get "http:\/\/user:\*\*\*@127\.0\.0\.1:1\/": dial/);
    expect((await probe({ http: 'http://user:pw@[/' })).output).toBe('parse "http://user:***@[/": invalid URL');
  });

  it('are critical for an invalid URL and for one without a scheme', async () => {
    expect((await probe({ http: 'not a url' })).status).toBe('critical');
    const output = 'Get "localhost:8080/health": unsupported protocol scheme "localhost"';
    expect(await probe({ http: 'localhost:8080/health' })).toEqual({ status: 'critical', output });
  });
});

describe('redirects (CVE-2022-29153, CVE-2022-31151: SSRF and secrets kept across redirects)', () => {
  it('are followed on the same origin with the headers of the check', async () => {
    const seen: (string | undefined)[] = [];
    const url = await serve((request, response) => {
      seen.push(request.headers.authorization);
      if (request.url === '/') response.writeHead(302, { location: '/next' }).end();
      else response.end('there');
    });
    const result = await probe({ http: `${url}/`, header: { Authorization: ['secret'] } });
    expect(result.output).toContain('200 OK Output: there');
    expect(seen).toEqual(['secret', 'secret']);
  });

  it('take none of the headers of the check to another origin', async () => {
    let seen: IncomingMessage | undefined;
    const other = await serve((request, response) => {
      seen = request;
      response.end();
    });
    const url = await serve((_request, response) => response.writeHead(307, { location: other }).end());
    await probe({ http: url, header: { Authorization: ['secret'], 'X-Consul-Token': ['secret'] } });
    expect(seen).toBeDefined();
    expect(JSON.stringify(seen?.headers)).not.toContain('secret');
  });

  it('are not followed when disabled', async () => {
    const url = await serve((_request, response) => response.writeHead(302, { location: 'http://127.0.0.1:1' }).end());
    expect((await probe({ http: url, disable_redirects: true })).output).toContain('302 Found');
  });

  it('end after ten', async () => {
    let count = 0;
    const url = await serve((_request, response) => {
      count += 1;
      response.writeHead(302, { location: '/' }).end();
    });
    expect((await probe({ http: url })).output).toContain('stopped after 10 redirects');
    expect(count).toBe(11);
  });

  it('do not lead to link-local addresses when those are refused', async () => {
    const link = await serve((_request, response) => {
      forbidConnections();
      response.writeHead(302, { location: 'http://169.254.169.254/latest/meta-data' }).end();
    });
    expect((await probe({ http: link }, { refuseLinkLocal: true })).output).toContain('169.254.169.254 is a link-local address');
  });

  it('do not lead to other schemes', async () => {
    const file = await serve((_request, response) => response.writeHead(302, { location: 'file:///etc/passwd' }).end());
    expect((await probe({ http: file })).output).toContain('unsupported protocol scheme "file"');
  });
});

/** Serves a health endpoint that sends exactly these bytes and closes the connection. */
async function serveRaw(answer: string): Promise<string> {
  const server = createTcpServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', () => socket.end(answer));
  });
  rawServers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe("health endpoints with invalid HTTP, as Go's client reads them", () => {
  const OK = 'HTTP/1.1 200 OK\r\n';
  it.each<[string, string, string, string]>([
    ['lines that end with LF alone', 'HTTP/1.1 200 OK\nContent-Length: 2\nX: y\n\nok', 'passing', '200 OK Output: ok'],
    ['both kinds of line ends', `${OK}A: b\nContent-Length: 2\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['LF and HTTP/1.0', 'HTTP/1.0 200 OK\n\nok', 'passing', '200 OK Output: ok'],
    ['no length', `${OK}\r\nok`, 'passing', '200 OK Output: ok'],
    ['no reason', 'HTTP/1.1 200\r\nContent-Length: 2\r\n\r\nok', 'passing', '200 Output: ok'],
    ['no reason, and LF', 'HTTP/1.1 200\nContent-Length: 2\n\nok', 'passing', '200 Output: ok'],
    ['a reason in UTF-8', 'HTTP/1.1 200 Très bien\r\nContent-Length: 2\r\n\r\nok', 'passing', '200 Très bien Output: ok'],
    ['100 first', `HTTP/1.1 100 Continue\r\n\r\n${OK}Content-Length: 2\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['103 first', `HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n${OK}\r\nok`, 'passing', '200 OK Output: ok'],
    [
      '101',
      'HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: Upgrade\r\n\r\n',
      'critical',
      '101 Switching Protocols Output: ',
    ],
    ['299', 'HTTP/1.1 299 Odd\r\nContent-Length: 0\r\n\r\n', 'passing', '299 Odd Output: '],
    ['999', 'HTTP/1.1 999 Odd\r\nContent-Length: 0\r\n\r\n', 'critical', '999 Odd Output: '],
    ['099', 'HTTP/1.1 099 Odd\r\nContent-Length: 0\r\n\r\n', 'critical', '099 Odd Output: '],
    ['Connection: close', `${OK}Connection: close\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    [
      'more than its length, then a close',
      `${OK}Connection: close\r\nContent-Length: 2\r\n\r\nok and more`,
      'passing',
      '200 OK Output: ok',
    ],
    ['a body with 204', 'HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\nok', 'passing', '204 No Content Output: '],
    ['less than its length', `${OK}Content-Length: 20\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    [
      'a length beside chunks',
      `${OK}Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n`,
      'passing',
      '200 OK Output: ok',
    ],
    ['a folded header', `${OK}X: a\r\n b\r\nContent-Length: 2\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['a header of 200 kB', `${OK}X: ${'a'.repeat(200_000)}\r\nContent-Length: 2\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['a length twice', `${OK}Content-Length: 2\r\nContent-Length: 2\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['an empty length', `${OK}Content-Length:\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['a space in the name of a header', `${OK}X Y: z\r\nContent-Length: 2\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['signs in the name of a header', `${OK}X(Y)@é: z\r\nContent-Length: 2\r\n\r\nok`, 'passing', '200 OK Output: ok'],
    ['two spaces before the status', 'HTTP/1.1  503 Down\r\nContent-Length: 2\r\n\r\nno', 'critical', '503 Down Output: no'],
    ['a redirect to nowhere', 'HTTP/1.1 302 Found\r\nContent-Length: 2\r\n\r\nok', 'critical', '302 Found Output: ok'],
    ['a redirect to an empty place', 'HTTP/1.1 301 Moved\r\nLocation: \r\nContent-Length: 0\r\n\r\n', 'critical', '301 Moved Output: '],
  ])('%s', async (_what, answer, status, shown) => {
    const url = await serveRaw(answer);
    expect(await probe({ http: url })).toEqual({ status, output: `HTTP GET ${url}: ${shown}` });
  });

  it.each([
    ['no HTTP', 'SSH-2.0-OpenSSH_9.9\r\n', 'malformed HTTP response "SSH-2.0-OpenSSH_9.9"'],
    ['nothing', '', ': EOF'],
    ['headers without an end', OK, ': EOF'],
    ['a status of two digits', 'HTTP/1.1 20 Odd\r\n\r\n', 'malformed HTTP response "HTTP/1.1 20 Odd"'],
    ['a line that is no header', `${OK}Server\r\n\r\n`, 'malformed HTTP response Invalid header token'],
    ['two lengths', `${OK}Content-Length: 2\r\nContent-Length: 3\r\n\r\nok`, 'malformed HTTP response Duplicate Content-Length'],
    ['headers beyond 10 MiB', `${OK}${`X: ${'a'.repeat(65_000)}\r\n`.repeat(170)}\r\n`, ''],
    ['a redirect to no address', 'HTTP/1.1 302 Found\r\nLocation: http://[\r\n\r\n', 'failed to parse Location header'],
  ])('%s is critical, and the output names it', async (_what, answer, cause) => {
    expect(await probe({ http: await serveRaw(answer) })).toEqual({ status: 'critical', output: expect.stringContaining(cause) });
  });
});

describe("the machine's web proxy (Consul's HTTP checks use Go's ProxyFromEnvironment)", () => {
  afterEach(() => vi.unstubAllEnvs());

  it('is used for checks of other machines, and not for those of this one', async () => {
    const seen: IncomingMessage[] = [];
    const proxy = await serve((request, response) => {
      seen.push(request);
      response.end('by proxy');
    });
    const direct = await serve((_request, response) => response.end('direct'));
    vi.stubEnv('HTTP_PROXY', proxy.replace('//', '//user:secret@'));
    vi.stubEnv('NO_PROXY', '');
    expect((await probe({ http: 'http://health.test:81/a?b=c' })).output).toBe(
      'HTTP GET http://health.test:81/a?b=c: 200 OK Output: by proxy',
    );
    expect((await probe({ http: direct })).output).toContain('Output: direct');
    expect(seen.map(({ url, headers }) => [url, headers.host, headers['proxy-authorization']])).toEqual([
      ['http://health.test:81/a?b=c', 'health.test:81', `Basic ${Buffer.from('user:secret').toString('base64')}`],
    ]);
  });

  it('opens a tunnel to HTTPS endpoints, and is named when it refuses or cannot be reached', async () => {
    const asked: string[] = [];
    const url = await serve(() => undefined);
    servers.at(-1)?.on('connect', (request, socket) => {
      asked.push(request.url ?? '');
      socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    });
    vi.stubEnv('HTTPS_PROXY', url);
    vi.stubEnv('NO_PROXY', '');
    const refused = await probe({ http: 'https://health.test/' });
    expect(refused).toEqual({ status: 'critical', output: expect.stringMatching(/^Get "https:\/\/health\.test\/": .*403 Forbidden/) });
    expect(asked).toEqual(['health.test:443']);
    for (const server of servers) server.close();
    for (const server of servers) server.closeAllConnections();
    expect((await probe({ http: 'https://health.test/' })).output).toMatch(
      /: proxyconnect tcp: dial tcp 127\.0\.0\.1:\d+: connect: connection refused$/,
    );
  });

  it('is named by its variable when its address is invalid', async () => {
    vi.stubEnv('HTTP_PROXY', 'socks5://user:secret@proxy.test');
    const { status, output } = await probe({ http: 'http://health.test/' });
    expect([status, output]).toEqual(['critical', expect.stringContaining('HTTP_PROXY names a proxy that speaks socks5')]);
  });
});
