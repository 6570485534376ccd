import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { get as getSecurely, type RequestOptions } from 'node:https';
import { connect as connectPlain, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect } from 'node:tls';
import { MemoryLogger } from '@lictor/base/testing';
import { createTestConfig } from '@lictor/config/internal/testing';
import { buildCrossSigned } from '@lictor/pki/internal';
import { createTestCa } from '@lictor/pki/testing';
import type { ServerRpc } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startTestApi, type TestApi } from '../testing/http.ts';
import { FakeServerRpc, kvHandlers } from '../testing/server-rpc.ts';

let folder: string;
let running: TestApi | undefined;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lictor-http-'));
});

afterEach(async () => {
  await running?.close();
  running = undefined;
  rmSync(folder, { recursive: true, force: true });
});

describe('listeners', () => {
  it('serve on a Unix socket with its mode, and replace the socket of a killed agent', async () => {
    const socketPath = join(folder, 'http.sock');
    for (let start = 0; start < 2; start++) {
      running = await startTestApi({}, { httpListen: [{ socketPath, mode: 0o600 }] });
      expect(statSync(socketPath).mode & 0o777).toBe(0o600);
      expect(await statusOver(socketPath)).toBe(404);
      await running.close();
      if (start === 0) leaveStaleSocket(socketPath);
    }
  });

  it('do not remove a file that is not a socket', async () => {
    const socketPath = join(folder, 'data');
    writeFileSync(socketPath, 'precious');
    await expect(startTestApi({}, { httpListen: [{ socketPath }] })).rejects.toThrow(/listen unix .*data/);
    expect(statSync(socketPath).size).toBe(8);
  });

  it('name the address that is in use, and leave nothing open', async () => {
    const taken = createServer();
    await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve));
    const address = taken.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const listen = [
      { host: '127.0.0.1', port: 0 },
      { host: '127.0.0.1', port },
    ];
    await expect(startTestApi({}, { httpListen: listen })).rejects.toThrow(`listen tcp 127.0.0.1:${port}: bind: address already in use`);
    await new Promise((resolve) => taken.close(resolve));
  });

  it('open the HTTPS port without a certificate, where every handshake fails', async () => {
    const http = { ...createTestConfig().http, certFile: '', keyFile: '' };
    running = await startTestApi({}, { http, httpsListen: [{ host: '127.0.0.1', port: 0 }] });
    const port = running.api.addresses.find(({ scheme }) => scheme === 'https')?.port ?? 0;
    const failed = await new Promise<boolean>((resolve) => {
      const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false }, () => resolve(false));
      socket.on('error', () => resolve(true));
    });
    expect(failed).toBe(true);
    expect((await running.request('/v1/kv/a')).status).toBe(404);
  });
});

describe('HTTPS', () => {
  it('trusts an intermediate CA without its root, and logs why it refuses the clients of another CA', async () => {
    const nowMs = Date.now() - 60_000;
    const [team, company] = [await createTestCa({ nowMs }), await createTestCa({ nowMs, clusterId: crypto.randomUUID() })];
    const ours = await team.issue(team.serviceId('agent'), { dnsNames: ['localhost'] });
    const other = await company.issue(company.serviceId('agent'));
    const validity = { serial: 1, notBeforeMs: nowMs, notAfterMs: nowMs + 3_600_000 };
    const paths = { caFile: join(folder, 'ca.pem'), certFile: join(folder, 'cert.pem'), keyFile: join(folder, 'key.pem') };
    writeFileSync(paths.caFile, buildCrossSigned({ ...validity, root: team.signer.certificate, signer: company.signer }));
    writeFileSync(paths.certFile, ours.certPem);
    writeFileSync(paths.keyFile, ours.keyPem, { mode: 0o600 });
    const logger = new MemoryLogger();
    const http = { ...createTestConfig().http, ...paths, verifyIncoming: true };
    running = await startTestApi({ logger }, { http, httpsListen: [{ host: '127.0.0.1', port: 0 }] });
    const port = running.api.addresses.find(({ scheme }) => scheme === 'https')?.port ?? 0;
    expect(await statusOverTls({ port, ca: team.rootPem, cert: ours.certPem, key: ours.keyPem })).toBe(404);
    expect(await statusOverTls({ port, ca: team.rootPem, cert: other.certPem, key: other.keyPem })).toBe('refused');
    const fields = { error: expect.stringContaining('failed to verify the client certificate'), from: '127.0.0.1' };
    await expect.poll(() => logger.lines.at(-1)).toMatchObject({ message: 'TLS handshake failed', fields });
  });

  it('serves clients that trust its CA, and with verify_incoming only those that have a certificate of it', async () => {
    const nowMs = Date.now();
    const ca = await createTestCa({ nowMs: nowMs - 60_000 });
    const { certPem, keyPem } = await ca.issue(ca.serviceId('agent'), { dnsNames: ['localhost'], notAfterMs: nowMs + 3_600_000 });
    const paths = { caFile: join(folder, 'ca.pem'), certFile: join(folder, 'cert.pem'), keyFile: join(folder, 'key.pem') };
    writeFileSync(paths.caFile, ca.rootPem);
    writeFileSync(paths.certFile, certPem);
    writeFileSync(paths.keyFile, keyPem, { mode: 0o600 });
    const http = { ...createTestConfig().http, ...paths, verifyIncoming: true };
    running = await startTestApi({}, { http, httpsListen: [{ host: '127.0.0.1', port: 0 }] });
    const port = running.api.addresses.find(({ scheme }) => scheme === 'https')?.port ?? 0;
    expect(await statusOverTls({ port, ca: ca.rootPem, cert: certPem, key: keyPem })).toBe(404);
    expect(await statusOverTls({ port, ca: ca.rootPem })).toBe('refused');
    const plain = await fetch(`http://127.0.0.1:${port}/v1/kv/a`);
    expect([plain.status, await plain.text()]).toEqual([400, 'Client sent an HTTP request to an HTTPS server.\n']);
    const other = await createTestCa({ nowMs: nowMs - 60_000, clusterId: '99999999-2222-3333-4444-555555555555' });
    const foreign = await other.issue(other.serviceId('agent'), { notAfterMs: nowMs + 3_600_000 });
    expect(await statusOverTls({ port, ca: ca.rootPem, cert: foreign.certPem, key: foreign.keyPem })).toBe('refused');
    expect(await statusOverTls({ port, ca: other.rootPem, cert: certPem, key: keyPem })).toBe('refused');
    expect(await statusOverTls({ port, ca: ca.rootPem, cert: certPem, key: keyPem, maxVersion: 'TLSv1.1', minVersion: 'TLSv1.1' })).toBe(
      'refused',
    );
  });
});

describe.each(['TCP', 'TLS', 'a Unix socket'] as const)(
  'a client that closes its sending side of %s (RFC 9112 section 9.6)',
  (transport) => {
    const put = 'PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\n1';

    it.each([
      ['a write', put, 1],
      ['two pipelined requests', `${put}GET /v1/kv/a HTTP/1.1\r\nHost: h\r\n\r\n`, 2],
      ['HTTP/1.0', put.replace('1.1', '1.0'), 1],
      ['a body in chunks', 'PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n1\r\n0\r\n\r\n', 1],
      ['a plain request and one that is not', `${put}GET /v1/kv/a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n`, 2],
    ])('gets its answer to %s', async (_what, requests, answers) => {
      const ca = await createTestCa({ nowMs: Date.now() - 60_000 });
      const { certPem, keyPem } = await ca.issue(ca.serviceId('agent'), { dnsNames: ['localhost'], notAfterMs: Date.now() + 3_600_000 });
      const [certFile, keyFile, socketPath] = [join(folder, 'cert.pem'), join(folder, 'key.pem'), join(folder, 'http.sock')];
      writeFileSync(certFile, certPem);
      writeFileSync(keyFile, keyPem, { mode: 0o600 });
      const store = new FakeServerRpc(kvHandlers());
      // The server takes some turns of the event loop, in which the end of the client's side arrives.
      const server: ServerRpc = {
        call: async (...call) => {
          for (let turn = 0; turn < 10; turn++) await nextTurn();
          return store.call(...call);
        },
      };
      const any = { host: '127.0.0.1', port: 0 };
      const http = { ...createTestConfig().http, certFile, keyFile };
      running = await startTestApi({ server }, { http, httpListen: [any, { socketPath }], httpsListen: [any] });
      const socket = {
        TCP: () => connectPlain(running?.port ?? 0, any.host),
        TLS: () => connect({ host: any.host, port: running?.api.addresses[2]?.port ?? 0, servername: 'localhost', ca: ca.rootPem }),
        'a Unix socket': () => connectPlain(socketPath),
      }[transport]();
      expect((await text(socket.end(requests))).match(/HTTP\/1\.1 200/g)).toHaveLength(answers);
    });
  },
);

function statusOverTls(options: RequestOptions): Promise<number | undefined | 'refused'> {
  return new Promise((resolve) => {
    const request = getSecurely({ host: '127.0.0.1', servername: 'localhost', path: '/v1/kv/a', agent: false, ...options }, (response) => {
      response.resume();
      resolve(response.statusCode);
    });
    request.on('error', () => resolve('refused'));
  });
}

function statusOver(socketPath: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    get({ socketPath, path: '/v1/kv/a', agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode);
    }).on('error', reject);
  });
}

/** Leaves the socket file of a server that was killed. */
function leaveStaleSocket(socketPath: string): void {
  const script = `require('net').createServer().listen(${JSON.stringify(socketPath)}, () => process.kill(process.pid, 'SIGKILL'))`;
  spawnSync(process.execPath, ['-e', script]);
  expect(statSync(socketPath).isSocket()).toBe(true);
}
