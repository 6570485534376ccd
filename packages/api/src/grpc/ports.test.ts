import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls, type ConnectionOptions, createSecureContext } from 'node:tls';
import { silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { MemoryLogger } from '@lictor/base/testing';
import { AgentTlsStore, loadAgentTls, type RuntimeConfig } from '@lictor/config/internal';
import { createTestConfig } from '@lictor/config/internal/testing';
import { createTestCa } from '@lictor/pki/testing';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { HttpsIdentity } from '../contracts/index.ts';
import { type GrpcPortsDeps, openGrpcPorts } from './ports.ts';

const host = '127.0.0.1';
const { grpc: DEFAULTS } = createTestConfig();
const ca = await createTestCa({ nowMs: Date.now() - 60_000 });

async function pairFor(name: string, issuer = ca): Promise<{ cert: string; key: string }> {
  const { certPem, keyPem } = await issuer.issue(issuer.serviceId(name), { dnsNames: [name] });
  return { cert: certPem, key: keyPem };
}

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-grpc-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function writeFiles(name: string, folder = createFolder()) {
  const { cert, key } = await pairFor(name);
  for (const [file, content] of Object.entries({ cert, key, ca: ca.rootPem })) writeFileSync(join(folder, file), content);
  return { ...DEFAULTS.tls, certFile: join(folder, 'cert'), keyFile: join(folder, 'key'), caFile: join(folder, 'ca') };
}

async function open(overrides: Partial<RuntimeConfig>, deps: Partial<GrpcPortsDeps> = {}) {
  const config = createTestConfig({ grpcTlsListen: [{ host, port: 0 }], ...overrides });
  const files = loadAgentTls(config, Date.now());
  const tls = new AgentTlsStore(files);
  const logger = new MemoryLogger();
  const load = vi.fn(async () => ({ accept: (socket: Socket) => void socket.end('agent'), stop: () => undefined }));
  const opened = await openGrpcPorts({ config: () => config, clock: systemClock, metrics: silentMetrics, logger, tls, ...deps }, load);
  onTestFinished(() => opened.close());
  const dial = (servername: string, options: ConnectionOptions = {}) =>
    connectTls({ host, port: opened.ports.grpcTls, ca: ca.rootPem, servername, ...options });
  const greeting = (...args: Parameters<typeof dial>) => text(dial(...args)).catch(() => '');
  return { ports: opened.ports, logger, load, dial, greeting, reload: () => tls.replace(files) };
}

describe('the gRPC ports', () => {
  it('listen on a Unix socket, and load the services for the first connection', async () => {
    const socketPath = join(createFolder(), 'grpc');
    const { load } = await open({ grpcListen: [{ socketPath, mode: 0o600 }] });
    expect([load.mock.calls.length, statSync(socketPath).mode & 0o777]).toEqual([0, 0o600]);
    expect([await text(connect(socketPath)), await text(connect(socketPath)), load.mock.calls.length]).toEqual(['agent', 'agent', 1]);
  });

  it('warn of a port that is taken, and do not report it as theirs', async () => {
    const first = await open({});
    const { ports, logger } = await open({ grpcListen: [{ host, port: first.ports.grpc }] });
    expect(ports.grpc).toBe(-1);
    expect(JSON.stringify(logger.lines)).toContain('address already in use');
  });

  it('take a new certificate at a reload, and keep it when the next is unusable', async () => {
    const folder = createFolder();
    const { greeting, reload } = await open({ grpc: { ...DEFAULTS, tls: await writeFiles('first', folder) } });
    expect(await greeting('first')).toBe('agent');
    const { keyFile } = await writeFiles('second', folder);
    reload();
    writeFileSync(keyFile, 'broken');
    reload();
    expect([await greeting('first'), await greeting('second')]).toEqual(['', 'agent']);
  });

  it.each([{ minVersion: 'TLSv1.3' }, { ciphers: 'ECDHE-ECDSA-AES256-GCM-SHA384' }] as const)('keep to %o', async (limit) => {
    const { greeting } = await open({ grpc: { ...DEFAULTS, tls: { ...(await writeFiles('server')), ...limit } } });
    expect(await greeting('server', { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' })).toBe('');
    expect(await greeting('server')).toBe('agent');
  });

  it.each([true, false])('use the certificate of auto_encrypt as use_auto_cert says: %s', async (useAutoCert) => {
    const { cert, key } = await pairFor('issued');
    const httpsIdentity = { current: () => ({ certPem: cert, keyPem: new Secret(key), caPems: [] }), onChange: () => () => undefined };
    const { greeting } = await open({ grpc: { ...DEFAULTS, useAutoCert } }, { httpsIdentity });
    expect(await greeting('issued')).toBe(useAutoCert ? 'agent' : '');
  });

  it('serve the service that has a name of its own while they have no certificate', async () => {
    const context = createSecureContext(await pairFor('peering'));
    const sniService = {
      secureContextFor: (name: string) => (name === 'peering' ? context : undefined),
      accept: (socket: Socket) => void socket.end('peering'),
    };
    const { greeting } = await open({}, { sniService });
    expect([await greeting('peering'), await greeting('server')]).toEqual(['peering', '']);
  });

  it('take a certificate that is issued after they have opened', async () => {
    const { cert, key } = await pairFor('issued');
    const httpsIdentity = { current: vi.fn<HttpsIdentity['current']>(), onChange: () => () => undefined };
    const { greeting, reload } = await open({ grpc: { ...DEFAULTS, useAutoCert: true } }, { httpsIdentity });
    httpsIdentity.current.mockReturnValue({ certPem: cert, keyPem: new Secret(key), caPems: [] });
    reload();
    expect(await greeting('issued')).toBe('agent');
  });

  it('let callers without a trusted certificate reach only the service that has a name of its own (CVE-2026-101916)', async () => {
    const context = createSecureContext(await pairFor('peering'));
    const sniService = {
      secureContextFor: (name: string) => (name === 'peering' ? context : undefined),
      accept: (socket: Socket) => void socket.end('peering'),
    };
    const { dial, greeting } = await open(
      { grpc: { ...DEFAULTS, tls: { ...(await writeFiles('server')), verifyIncoming: true } } },
      { sniService },
    );
    expect(await greeting('server', await pairFor('client'))).toBe('agent');
    expect(await greeting('server', await pairFor('client', await createTestCa({ nowMs: Date.now() })))).toBe('');
    expect([await greeting('server'), await greeting('peering')]).toEqual(['', 'peering']);
    const [session] = (await once(dial('peering').resume(), 'session')) as [Buffer];
    expect(await greeting('server', { session })).not.toBe('agent');
  });
});
