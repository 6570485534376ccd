import { once } from 'node:events';
import { type ClientHttp2Stream, connect, constants, type IncomingHttpHeaders, type OutgoingHttpHeaders } from 'node:http2';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { createGunzip } from 'node:zlib';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { AgentTlsStore, loadAgentTls, type RuntimeConfig } from '@lictor/config/internal';
import { createTestConfig } from '@lictor/config/internal/testing';
import { createTestCa } from '@lictor/pki/testing';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startTestApi } from '../../testing/http.ts';
import { type FakeHandlers, readReply, writeReply } from '../../testing/server-rpc.ts';
import type { ApiDeps } from '../deps.ts';

const ca = await createTestCa({ nowMs: Date.now() - 60_000 });
const leaf = await ca.issue(ca.serviceId('agent'), { dnsNames: ['localhost'], notAfterMs: Date.now() + 3_600_000 });
const identity = { certPem: leaf.certPem, keyPem: new Secret(leaf.keyPem), caPems: [ca.rootPem] };

const TYPE_AND_FLAGS = { HEADERS: [1, 5], RST_STREAM: [3, 0], SETTINGS: [4, 0] };
const GOAWAY_HEAD = '000008070000000000';
const PUT = { ':method': 'PUT' };
const LARGE = 'x'.repeat(500_000);
const BLOCKING: FakeHandlers = {
  'Session.List': (_request, { signal }) =>
    new Promise((_resolve, reject) => signal?.addEventListener('abort', () => reject(signal.reason))),
};

async function start(http: Partial<RuntimeConfig['http']> = {}, deps: Partial<ApiDeps> = {}) {
  const [clock, logger, defaults] = [new FakeClock(Date.now()), new MemoryLogger(), createTestConfig()];
  const { api, server, port } = await startTestApi(
    { clock, logger, httpsIdentity: { current: () => identity, onChange: () => () => undefined }, ...deps },
    {
      http: { ...defaults.http, ...http },
      ui: { ...defaults.ui, enabled: true },
      httpListen: [],
      httpsListen: [{ host: '127.0.0.1', port: 0 }],
    },
  );
  onTestFinished(async () => void (await Promise.all([api.close(0), clock.advance(1)])));
  Object.assign(server.handlers, BLOCKING);
  const dial = () =>
    connectTls({ host: '127.0.0.1', port, servername: 'localhost', ca: ca.rootPem, ALPNProtocols: ['h2', 'http/1.1'] }).on(
      'error',
      () => undefined,
    );
  const socket = dial();
  const session = connect('https://localhost', { createConnection: () => socket, maxSessionMemory: 100 }).on('error', () => undefined);
  const open = (path: string, headers: OutgoingHttpHeaders = {}) =>
    session.request({ ':path': path, ...headers }).on('error', () => undefined);
  const ask = (path: string, headers: OutgoingHttpHeaders = {}, body?: string) =>
    responseOf(open(path, { ...(body && { 'content-length': body.length }), ...headers }).end(body));
  return { api, server, clock, logger, dial, socket, session, open, ask, block: () => open('/v1/session/list?index=7') };
}

async function responseOf(stream: ClientHttp2Stream) {
  const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  return { status: Number(headers[':status']), headers, body: await text(stream) };
}

function frame(type: keyof typeof TYPE_AND_FLAGS, stream: number, payload: string): Buffer {
  const head = Buffer.from([0, 0, payload.length, ...TYPE_AND_FLAGS[type], 0, 0, stream >> 8, stream]);
  return Buffer.concat([head, Buffer.from(payload, 'latin1')]);
}

describe('requests over HTTP/2', () => {
  it('write and read values, with and without Content-Length', async () => {
    const { ask, open } = await start();
    await ask('/v1/kv/a', PUT, LARGE);
    const upload = open('/v1/kv/b', { ...PUT, expect: '100-continue' });
    await once(upload, 'continue');
    await responseOf(upload.end('small'));
    expect((await ask('/v1/kv/a?raw')).body).toBe(LARGE);
    expect(await ask('/v1/kv/b?raw')).toMatchObject({ body: 'small', headers: { 'x-consul-index': '3' } });
    expect(await ask('/v1/kv/b', { ':method': 'HEAD' })).toMatchObject({ status: 405, body: '' });
  });

  it('wait for admission, and go on while long answers are unread', async () => {
    const { ask, open } = await start();
    const keys = Array.from({ length: 45 }, (_, key) => `/v1/kv/${key}`);
    await Promise.all(keys.map((key) => ask(key, PUT, LARGE)));
    await Promise.all(keys.map((key) => once(open(`${key}?raw`), 'response')));
    expect(JSON.parse((await ask('/v1/kv/1?recurse')).body)).toHaveLength(11);
  });

  it.each(['reset', 'reset without an error', 'disconnect', 'wrong length', 'timeout'] as const)(
    'store nothing after a %s',
    async (how) => {
      const { open, ask, server, socket, clock, logger } = await start();
      const upload = open('/v1/kv/a', { ...PUT, ...(how === 'wrong length' && { 'content-length': 8 }) });
      await new Promise((resolve) => upload.write('half', resolve));
      await ask('/robots.txt');
      if (how === 'disconnect') socket.destroy();
      else if (how === 'wrong length') upload.end();
      else if (how === 'timeout') await clock.advance(600_000);
      else upload.destroy(how === 'reset' ? new Error('gone') : undefined);
      await expect.poll(() => logger.lines.map(({ message }) => message)).toContain('Request finished');
      expect(server.calls).toEqual([]);
    },
  );

  it('keep a token with a trailing blank', async () => {
    const { ask, server } = await start();
    await ask('/v1/kv/a', { 'x-consul-token': 'mine ' });
    expect(server.calls[0]?.options.token?.reveal()).toBe('mine');
  });

  it.each(['/v1/kv/a', '/', '/ui/api/settings'])('for %s get the configured headers that HTTP/2 allows', async (path) => {
    const { ask } = await start({ responseHeaders: { 'Keep-Alive': 'timeout=5', 'X-Team': 'a' } });
    expect((await ask(path)).headers).toMatchObject({ 'x-team': 'a', 'x-content-type-options': 'nosniff' });
  });

  it('obey the rules for addresses, origins and client certificates', async () => {
    expect((await (await start({ allowWriteFrom: ['192.0.2.0/24'] })).ask('/v1/kv/a', PUT)).status).toBe(403);
    const tls = new AgentTlsStore(loadAgentTls(createTestConfig(), Date.now()));
    const verifying = await start({ verifyIncoming: true }, { tls });
    await new Promise((resolve) => verifying.open('/v1/kv/a').resume().once('close', resolve));
    expect(verifying.server.calls).toEqual([]);
    const { ask } = await start();
    const post = (origin: string) => ask('/v1/acl/logout', { ':method': 'POST', ':authority': 'agent:8501', origin });
    expect([(await post('https://other')).status, (await post('https://agent:8501')).status]).toEqual([403, 401]);
  });

  it('are not offered with a web handler or a raised limit on headers', async () => {
    for (const { dial } of [await start({}, { webHandler: () => undefined }), await start({ maxHeaderBytes: 100_000 })]) {
      const socket = dial();
      await once(socket, 'secureConnect');
      expect(socket.alpnProtocol).toBe('http/1.1');
      socket.destroy();
    }
  });
});

describe('long requests over HTTP/2', () => {
  it('share one connection, outlast its idle time, and end singly or with it', async () => {
    const { api, block, session, socket, clock } = await start({ maxConnectionsPerClient: 1 });
    const queries = Array.from({ length: 250 }, block);
    await expect.poll(() => api.waiting).toBe(250);
    expect(session.remoteSettings.maxConcurrentStreams).toBe(250);
    await clock.advance(700_000);
    queries[0]?.close(constants.NGHTTP2_CANCEL);
    queries[1]?.close();
    await expect.poll(() => api.waiting).toBe(248);
    socket.destroy();
    await expect.poll(() => [api.waiting, clock.pendingTimers]).toEqual([0, 0]);
  });

  it.each(['/v1/agent/monitor', '/ui/api/events?watch=/v1/kv/a'])('stream %s until the client leaves', async (path) => {
    const subscribe: ApiDeps['logs']['subscribe'] = (_options, listener) => {
      listener('line');
      return () => undefined;
    };
    const { api, open, clock } = await start({}, { logs: { subscribe } });
    const stream = open(path, { 'accept-encoding': 'gzip' });
    await once(stream.pipe(createGunzip(), { end: false }), 'data');
    expect(api.waiting).toBe(1);
    stream.close(constants.NGHTTP2_CANCEL);
    // Only the connection's idle timer remains.
    await expect.poll(() => [api.waiting, clock.pendingTimers]).toEqual([0, 1]);
  });

  it('restore a snapshot for as long as bytes arrive', async () => {
    const { open, ask, server, clock } = await start();
    let received = 0;
    server.handlers = { 'Snapshot.Upload': () => writeReply(async ({ length }) => (received += length)) };
    const upload = open('/v1/snapshot', PUT);
    for (let part = 0; part < 3; part++) {
      await new Promise((resolve) => upload.write('part', resolve));
      await ask('/robots.txt');
      await clock.advance(400_000);
    }
    expect([(await responseOf(upload.end())).status, received]).toEqual([200, 12]);
  });

  it('report a failed download as an error', async () => {
    const { ask, server } = await start();
    server.handlers = { 'Snapshot.Download': () => readReply(() => Promise.reject(new Error('lost the leader'))) };
    await expect(ask('/v1/snapshot')).rejects.toThrow('NGHTTP2_INTERNAL_ERROR');
  });

  it('are answered when the agent stops', async () => {
    const { api, open, block, session } = await start();
    const [upload, query] = [open('/v1/kv/a', PUT), responseOf(block())];
    await expect.poll(() => api.waiting).toBe(1);
    const closed = api.close();
    await once(session, 'goaway');
    expect((await query).body).toBe('agent is shutting down');
    expect((await responseOf(upload.end('late'))).body).toBe('true');
    await closed;
  });
});

describe('the limits of HTTP/2', () => {
  it('refuse large bodies and headers, and keep the connection (CVE-2016-6581)', async () => {
    const { ask, open } = await start({ maxHeaderBytes: 4096 });
    expect((await ask('/v1/kv/a', PUT, LARGE.repeat(4))).status).toBe(413);
    expect((await responseOf(open('/v1/kv/a', PUT).end(LARGE.repeat(4)))).status).toBe(413);
    expect((await ask('/v1/kv/a', { padding: 'x'.repeat(4096) })).status).toBe(431);
    await expect(ask('/v1/kv/a', { padding: Array<string>(300).fill('x') })).rejects.toThrow('ENHANCE_YOUR_CALM');
    expect((await ask('/v1/kv/a')).status).toBe(404);
  });

  it("bound the memory of a client's uploads", async () => {
    const { ask, open } = await start({ maxConnectionsPerClient: 1 });
    const uploads = Array.from({ length: 4 }, () => open('/v1/snapshot', { ...PUT, 'content-length': LARGE.length }));
    expect((await ask('/v1/kv/a', PUT, LARGE)).status).toBe(429);
    uploads[0]?.destroy();
    await expect.poll(async () => (await ask('/v1/kv/a', PUT, LARGE)).status).toBe(200);
  });

  it('bound the size and the age of unread answers (CVE-2019-9517)', async () => {
    const { ask, open, clock } = await start({ maxConnectionsPerClient: 1 });
    await ask('/v1/kv/a', PUT, LARGE);
    for (let unread = 0; unread < 4; unread++) await once(open('/v1/kv/a?raw'), 'response');
    await expect(ask('/v1/kv/a?raw')).rejects.toThrow('NGHTTP2_INTERNAL_ERROR');
    await clock.advance(120_000);
    expect((await ask('/v1/kv/a?raw')).body).toBe(LARGE);
  });

  it('let open requests finish when a client has cancelled too many others', async () => {
    const { api, open, block, session } = await start();
    const [upload, goaway] = [open('/v1/kv/a', PUT), once(session, 'goaway')];
    for (let round = 0; round < 3; round++) {
      const queries = Array.from({ length: 200 }, block);
      await expect.poll(() => api.waiting).toBe(200);
      for (const query of queries) query.close(constants.NGHTTP2_CANCEL);
      await expect.poll(() => api.waiting).toBe(0);
    }
    await goaway;
    expect((await responseOf(upload.end('late'))).body).toBe('true');
  });

  it('replace a connection on which many responses were cut off, however slowly', async () => {
    const { api, open, session, clock } = await start({}, { logs: { subscribe: () => () => undefined } });
    for (let round = 0; round < 5; round++) {
      const streams = Array.from({ length: 100 }, () => open('/v1/agent/monitor'));
      await expect.poll(() => api.waiting).toBe(100);
      for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL);
      await expect.poll(() => api.waiting).toBe(0);
      await clock.advance(10_000);
    }
    await expect.poll(() => session.closed).toBe(true);
  });

  it('send away a client that resets streams without end (CVE-2023-44487)', async () => {
    const { api, dial, server } = await start();
    const path = '/v1/session/list?index=7';
    // This is HPACK for GET, https, the authority `h` and the path.
    const request = `\x82\x87\x01\x01h\x04${String.fromCharCode(path.length)}${path}`;
    const frames = Array.from({ length: 20_000 }, (_, at) => [
      frame('HEADERS', 2 * at + 1, request),
      frame('RST_STREAM', 2 * at + 1, '\0\0\0\x08'),
    ]);
    const socket = dial().resume();
    socket.write(Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame('SETTINGS', 0, ''), ...frames.flat()]));
    let received = '';
    socket.on('data', (chunk: Buffer) => (received += chunk.toString('hex')));
    await expect.poll(() => socket.destroyed || received.includes(GOAWAY_HEAD)).toBe(true);
    expect(server.calls.length).toBeGreaterThan(500);
    await expect.poll(() => api.waiting).toBe(0);
  });

  it('close silent and idle connections', async () => {
    const { dial, ask, clock, session } = await start();
    const silent = dial().resume();
    await once(silent, 'data');
    await ask('/v1/kv/a');
    await Promise.all([once(silent, 'close'), clock.advance(31_000)]);
    expect(session.closed).toBe(false);
    await Promise.all([once(session, 'goaway'), clock.advance(120_000)]);
  });
});
