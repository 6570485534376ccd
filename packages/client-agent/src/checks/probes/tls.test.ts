import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { Server as GrpcServer, ServerCredentials } from '@grpc/grpc-js';
import { createTestCa, type TestCa, type TestLeaf } from '@lictor/pki/testing';
import { Secret } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { CheckTls } from '../check-tls.ts';
import type { ProbeResult } from '../runner.ts';
import { NEVER, probeContext } from '../testing/definitions.ts';
import { createGrpcProbe } from './grpc.ts';
import { createHttpProbe } from './http.ts';
import { createTcpProbe } from './dial.ts';

const HOUR_MS = 3_600_000;
const folder = mkdtempSync(join(tmpdir(), 'lictor-checks-'));
let ca: TestCa;
let leaf: TestLeaf;
let server: Server;
let port: number;
let grpcServer: GrpcServer;
let grpcPort: number;
/**
 * Each handshake's server name, and whether the client had a certificate of the CA. The HTTP check is the first one; a TCP check may close
 * before its handshake is recorded.
 */
let met: { readonly sni: string | false; readonly isKnown: boolean }[] = [];

beforeAll(async () => {
  const nowMs = Date.now();
  ca = await createTestCa({ nowMs: nowMs - HOUR_MS });
  const names = { dnsNames: ['web.example', 'localhost'], ips: ['127.0.0.1', '10.1.2.3'] };
  leaf = await ca.issue(ca.serviceId('web'), { notBeforeMs: nowMs - HOUR_MS, notAfterMs: nowMs + HOUR_MS, ...names });
  writeFileSync(join(folder, 'ca.pem'), ca.rootPem);
  const options = { cert: leaf.certPem, key: leaf.keyPem, ca: ca.rootPem, requestCert: true, rejectUnauthorized: false };
  server = createServer(options, (_request, response) => response.end('fine'));
  server.on('secureConnection', (socket: TLSSocket) => met.push({ sni: socket.servername ?? false, isKnown: socket.authorized }));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  port = typeof address === 'object' && address !== null ? address.port : 0;
  grpcServer = new GrpcServer();
  const identity = (bytes: Buffer): Buffer => bytes;
  const codec = { requestSerialize: identity, requestDeserialize: identity, responseSerialize: identity, responseDeserialize: identity };
  grpcServer.addService(
    { Check: { path: '/grpc.health.v1.Health/Check', requestStream: false, responseStream: false, ...codec } },
    { Check: (_call: unknown, callback: (error: null, reply: Buffer) => void) => callback(null, Buffer.from([8, 1])) },
  );
  const pair = { private_key: Buffer.from(leaf.keyPem), cert_chain: Buffer.from(leaf.certPem) };
  grpcPort = await new Promise<number>((resolve, reject) => {
    const credentials = ServerCredentials.createSsl(Buffer.from(ca.rootPem), [pair], false);
    grpcServer.bindAsync('127.0.0.1:0', credentials, (error, bound) => (error ? reject(error) : resolve(bound)));
  });
  vi.stubEnv('SSL_CERT_FILE', join(folder, 'ca.pem'));
  vi.stubEnv('SSL_CERT_DIR', folder);
});
afterAll(() => {
  vi.unstubAllEnvs();
  server.close();
  server.closeAllConnections();
  grpcServer.forceShutdown();
  rmSync(folder, { recursive: true, force: true });
});

/** Runs one check of each kind against `host` with the same TLS fields. */
async function probe(host: string, fields: Readonly<Record<string, unknown>>, tls = new CheckTls()): Promise<readonly ProbeResult[]> {
  met = [];
  const context = (target: object) => probeContext({ interval: '1s', ...target, ...fields }, { tls });
  return [
    await createHttpProbe(context({ http: `https://${host}:${port}/` }))(NEVER),
    await createTcpProbe(context({ tcp: `${host}:${port}`, tcp_use_tls: true }))(NEVER),
    await createGrpcProbe(context({ grpc: `${host}:${grpcPort}`, grpc_use_tls: true }))(NEVER),
  ];
}

const PASSING = expect.objectContaining({ status: 'passing' }) as ProbeResult;
const critical = (output: RegExp): ProbeResult =>
  expect.objectContaining({ status: 'critical', output: expect.stringMatching(output) as string }) as ProbeResult;

describe('HTTPS, TCP and gRPC checks over TLS trust the CAs of this machine', () => {
  it.each([
    ['127.0.0.1', '', false],
    ['localhost', '', 'localhost'],
    ['127.0.0.1', 'web.example', 'web.example'],
    ['localhost', '10.1.2.3', false],
  ])('connecting to %s with TLSServerName "%s" sends the server name %s', async (host, name, sni) => {
    expect(await probe(host, { tls_server_name: name })).toEqual([PASSING, PASSING, PASSING]);
    expect(met[0]).toEqual({ sni, isKnown: false });
  });

  it.each(['other.example', '10.9.9.9'])('and refuse a server without a certificate for %s, unless TLSSkipVerify is set', async (name) => {
    const refused = critical(new RegExp(`x509: certificate is valid for .*, not ${name}`));
    expect(await probe('127.0.0.1', { tls_server_name: name })).toEqual([refused, refused, refused]);
    expect(await probe('127.0.0.1', { tls_server_name: name, tls_skip_verify: true })).toEqual([PASSING, PASSING, PASSING]);
  });
});

describe('with enable_agent_tls_for_checks', () => {
  const shown = () => ({ certPem: leaf.certPem, keyPem: new Secret(leaf.keyPem), minVersion: 'TLSv1.2' as const, ciphers: '' });

  it("they use the agent's certificate, and trust its CA alone", async () => {
    const other = await createTestCa();
    expect(await probe('127.0.0.1', {}, new CheckTls(() => ({ ...shown(), caPems: [ca.rootPem] })))).toEqual([PASSING, PASSING, PASSING]);
    expect(met[0]?.isKnown).toBe(true);
    const refused = critical(/certificate/);
    expect(await probe('127.0.0.1', {}, new CheckTls(() => ({ ...shown(), caPems: [other.rootPem] })))).toEqual([
      refused,
      refused,
      refused,
    ]);
  });

  it("they trust the machine's CAs when the agent has none, and follow a reload", async () => {
    let isOn = true;
    const tls = new CheckTls(() => (isOn ? { ...shown(), caPems: [] } : undefined));
    await probe('127.0.0.1', {}, tls);
    expect(met[0]?.isKnown).toBe(true);
    isOn = false;
    tls.reset();
    expect(await probe('127.0.0.1', {}, tls)).toEqual([PASSING, PASSING, PASSING]);
    expect(met[0]?.isKnown).toBe(false);
  });
});
