import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type ConnectionOptions, TLSSocket } from 'node:tls';
import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { ALL_OPTIONS, loadConfig, NOTHING_REQUESTED, type Option, systemLoadEnvironment } from '@lictor/config/internal';
import { createTestCa, type TestCa, type TestLeaf } from '@lictor/pki/testing';
import { NO_TOKEN } from '@lictor/protocol/internal';
import { createAgentCalls } from '@lictor/server/agent-rpc';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { type EmbeddedAgent, startEmbeddedAgent } from './embedded.ts';
import { rpcTlsIfUsed } from './role/rpc-tls.ts';

const HOUR_MS = 3_600_000;
const folder = mkdtempSync(join(tmpdir(), 'lictor-settings-'));
const at = (name: string): string => JSON.stringify(join(folder, name));
let ca: TestCa;
let own: TestLeaf;
let foreign: TestLeaf;
let agent: EmbeddedAgent | undefined;

beforeAll(async () => {
  const nowMs = Date.now();
  const options = { notBeforeMs: nowMs - HOUR_MS, notAfterMs: nowMs + HOUR_MS, dnsNames: ['localhost'] };
  ca = await createTestCa({ nowMs: nowMs - HOUR_MS });
  const other = await createTestCa({ nowMs: nowMs - HOUR_MS, clusterId: '99999999-2222-3333-4444-555555555555' });
  own = await ca.issue(ca.serviceId('agent'), options);
  foreign = await other.issue(other.serviceId('agent'), options);
  mkdirSync(join(folder, 'cas'));
  for (const [name, text] of Object.entries({
    'ca.pem': ca.rootPem,
    'cas/ca.pem': ca.rootPem,
    'cert.pem': own.certPem,
    'key.pem': own.keyPem,
  })) {
    writeFileSync(join(folder, name), text);
  }
});
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A server alone in its cluster. */
async function start(tls: string): Promise<{ readonly https: number; readonly rpc: number }> {
  const [http = 0, https = 0, rpc = 0, serf = 0] = await freePorts(4);
  const rest = `data_dir = ${JSON.stringify(mkdtempSync(join(folder, 'data-')))} bind_addr = "127.0.0.1" server = true bootstrap = true
    disable_keyring_file = true performance { raft_multiplier = 1 leave_drain_time = "0s" }
    ports { http = ${http} https = ${https} server = ${rpc} serf_lan = ${serf} serf_wan = -1 dns = -1 grpc = -1 grpc_tls = -1 }`;
  agent = await startEmbeddedAgent({ hcl: [rest, tls] });
  return { https, rpc };
}

/** Connects as a caller. Returns whether the agent showed the expected certificate, and the cipher suite, or `refused`. */
function connectTo(
  port: number,
  options: ConnectionOptions = {},
): Promise<'refused' | { readonly shown: boolean; readonly cipher: string }> {
  return new Promise((resolve) => {
    const identity = { cert: own.certPem, key: own.keyPem };
    const socket = connect({
      host: '127.0.0.1',
      port,
      ca: ca.rootPem,
      servername: 'localhost',
      ALPNProtocols: ['h2', 'http/1.1'],
      ...identity,
      ...options,
    });
    // With TLS 1.3 a caller learns that it is refused after its own handshake is done.
    socket.once('secureConnect', () =>
      socket.write(
        socket.alpnProtocol === 'h2' ? 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0' : 'GET / HTTP/1.1\r\nHost: a\r\n\r\n',
      ),
    );
    socket.once('data', () => {
      resolve({ shown: socket.getPeerCertificate().raw.equals(own.certDer), cipher: socket.getCipher().name });
      socket.destroy();
    });
    for (const event of ['error', 'close']) socket.on(event, () => resolve('refused'));
  });
}

const invalidCallers = (): ConnectionOptions[] => [
  { cert: undefined, key: undefined },
  { cert: foreign.certPem, key: foreign.keyPem },
];
const PAIR = (): string => `cert_file = ${at('cert.pem')} key_file = ${at('key.pem')}`;
const SUITE = 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384';

/** The TLS settings of one configuration file, by the form in which they are written. */
const FORMS: readonly (readonly [string, (settings: string) => string])[] = [
  ['tls.defaults', (settings) => `tls { defaults { ${settings} verify_incoming = true } }`],
  [
    'tls.https and tls.internal_rpc',
    (settings) => `tls { https { ${settings} verify_incoming = true } internal_rpc { ${settings} verify_incoming = true } }`,
  ],
  ['the old names', (settings) => `${settings} verify_incoming = true`],
  ['the old names by listener', (settings) => `${settings} verify_incoming_https = true verify_incoming_rpc = true`],
];

describe.each(FORMS)('on the wire, by %s', (_form, write) => {
  it('certificate, key, CA file, verification of callers and lowest version count for HTTPS and RPC', async () => {
    const ports = await start(write(`${PAIR()} ca_file = ${at('ca.pem')} tls_min_version = "TLSv1_3"`));
    for (const port of Object.values(ports)) {
      expect(await connectTo(port)).toMatchObject({ shown: true });
      expect(await connectTo(port, { maxVersion: 'TLSv1.2' })).toBe('refused');
      for (const invalid of invalidCallers()) expect(await connectTo(port, invalid)).toBe('refused');
    }
  });

  it('CA folder and cipher suites count for HTTPS and RPC', async () => {
    const ports = await start(write(`${PAIR()} ca_path = ${at('cas')} tls_cipher_suites = "${SUITE}"`));
    for (const port of Object.values(ports)) {
      expect(await connectTo(port, { maxVersion: 'TLSv1.2' })).toEqual({ shown: true, cipher: 'ECDHE-ECDSA-AES256-GCM-SHA384' });
      expect(await connectTo(port, { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' })).toBe('refused');
      for (const invalid of invalidCallers()) expect(await connectTo(port, invalid)).toBe('refused');
    }
  });
});

describe('a reload', () => {
  const renew = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const reload = async (): Promise<string> => {
    const response = await fetch(`${agent?.httpAddress}/v1/agent/reload`, { method: 'PUT' });
    return `${response.status} ${await response.text()}`;
  };

  it('puts a renewed certificate into use for HTTPS and RPC, and keeps the old one while only one of its files is there', async () => {
    renew('live.pem', own.certPem);
    renew('live.key', own.keyPem);
    const files = `cert_file = ${at('live.pem')} key_file = ${at('live.key')}`;
    const { https, rpc } = await start(`tls { defaults { ${files} ca_file = ${at('ca.pem')} verify_incoming = true } }`);
    const nowMs = Date.now();
    const next = await ca.issue(ca.serviceId('agent'), {
      notBeforeMs: nowMs - HOUR_MS,
      notAfterMs: nowMs + HOUR_MS,
      dnsNames: ['localhost'],
    });
    renew('live.pem', next.certPem);
    expect(await reload()).toMatch(
      /^500 .*live\.key holds the private key of another certificate.* goes on with the configuration and the certificates that it has/,
    );
    for (const port of [https, rpc]) expect(await connectTo(port)).toMatchObject({ shown: true });
    renew('live.key', next.keyPem);
    expect(await reload()).toBe('200 ');
    for (const port of [https, rpc]) expect(await connectTo(port)).toMatchObject({ shown: false });
  });
});

describe('calls to servers', () => {
  /** Returns the outcome of a call by a client agent with these settings to a server that presents `leaf`, which names localhost. */
  async function callFrom(settings: string, leaf: TestLeaf): Promise<'plain text' | 'refused' | 'called'> {
    const sockets: Socket[] = [];
    let seen: (what: 'plain text' | 'refused' | 'called') => void = () => undefined;
    const outcome = new Promise<'plain text' | 'refused' | 'called'>((resolve) => (seen = resolve));
    const server = createServer((socket) => {
      sockets.push(socket);
      socket.on('error', () => undefined);
      socket.once('data', (first) => {
        if (first[0] !== 0x16) return seen('plain text');
        socket.pause();
        socket.unshift(first);
        const secured = new TLSSocket(socket, { isServer: true, cert: leaf.certPem, key: leaf.keyPem, ALPNProtocols: ['h2'] });
        secured.once('data', () => seen('called'));
        for (const event of ['error', 'close']) secured.on(event, () => seen('refused'));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    const target = `127.0.0.1:${typeof address === 'object' && address !== null ? address.port : 0}`;
    const config = loadConfig(
      { ...NOTHING_REQUESTED, hclFragments: [`data_dir = "/tmp" bind_addr = "127.0.0.1" ${settings}`] },
      systemLoadEnvironment,
    );
    const calls = createAgentCalls(rpcTlsIfUsed(config), { clock: systemClock, logger: silentLogger, metrics: silentMetrics });
    const controller = new AbortController();
    void calls.call(target, 'Status.Ping', {}, { token: NO_TOKEN, signal: controller.signal }).catch(() => undefined);
    try {
      return await outcome;
    } finally {
      controller.abort();
      calls.close();
      for (const socket of sockets) socket.destroy();
      server.close();
    }
  }

  const inStanza = (stanza: string, settings: string): string => `tls { ${stanza} { ca_file = ${at('ca.pem')} ${settings} } }`;

  it.each([
    ['tls.defaults', (settings: string) => inStanza('defaults', settings)],
    ['tls.internal_rpc', (settings: string) => inStanza('internal_rpc', settings)],
    ['the old names', (settings: string) => `ca_file = ${at('ca.pem')} ${settings}`],
  ])('are made as verify_outgoing and verify_server_hostname say (CVE-2018-19653), by %s', async (_form, write) => {
    expect(await callFrom(write(''), own)).toBe('plain text');
    expect(await callFrom(write('verify_outgoing = true'), own)).toBe('called');
    expect(await callFrom(write('verify_outgoing = true'), foreign)).toBe('refused');
    expect(await callFrom(write('verify_server_hostname = true'), own)).toBe('refused');
  });
});

describe('enable_agent_tls_for_checks', () => {
  it.each([
    [true, 'passing'],
    [false, 'critical'],
  ])('%s: a service that asks for a certificate of the CA is %s', async (isOn, status) => {
    const options = { cert: own.certPem, key: own.keyPem, ca: ca.rootPem, requestCert: true, rejectUnauthorized: true };
    const service = createHttpsServer(options, (_request, response) => response.end());
    await new Promise<void>((resolve) => service.listen(0, '127.0.0.1', resolve));
    const address = service.address();
    const url = `https://localhost:${typeof address === 'object' && address !== null ? address.port : 0}`;
    const check = `check { id = "c" name = "c" http = "${url}" interval = "50ms" }`;
    await start(`tls { internal_rpc { ${PAIR()} ca_file = ${at('ca.pem')} } } enable_agent_tls_for_checks = ${isOn} ${check}`);
    await vi.waitFor(async () => {
      const checks = (await (await fetch(`${agent?.httpAddress}/v1/agent/checks`)).json()) as {
        readonly c: { readonly Status: string; readonly Output: string };
      };
      expect(checks.c).toMatchObject({ Status: status, Output: expect.stringMatching(/./) as string });
    }, 10_000);
    service.close();
    service.closeAllConnections();
  });
});

describe('every TLS setting', () => {
  const settings = (ALL_OPTIONS as readonly Option[]).filter(
    ({ key, replacedBy }) => key.startsWith('tls') || replacedBy?.startsWith('tls.') === true,
  );
  const warningsOf = (hcl: string): readonly string[] =>
    loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, hclFragments: [hcl] }, { ...systemLoadEnvironment, checkTls: () => [] }).warnings;

  it('of gRPC that names an unusable file gets a warning', () => {
    const hclFragments = [`tls { grpc { ca_file = ${at('missing.pem')} } }`];
    const { warnings } = loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, hclFragments }, systemLoadEnvironment);
    expect(warnings.join()).toContain('the gRPC port cannot use its TLS files');
  });

  it('has an effect that is tested above, is refused, or gets a warning', () => {
    // The effects of tls.grpc are tested in api/src/grpc/ports.test.ts.
    const effective =
      /^tls\.grpc\.use_auto_cert$|^(tls\.(defaults|https|grpc|internal_rpc)\.)?(ca_file|ca_path|cert_file|key_file|tls_min_version|tls_cipher_suites|verify_incoming)$|^verify_incoming_(https|rpc)$|^(tls\.(defaults|internal_rpc)\.)?verify_(outgoing|server_hostname)$/;
    for (const { key, type } of settings.filter((option) => !effective.test(option.key))) {
      const value = type === 'bool' ? 'true' : '"x"';
      const hcl = key
        .split('.')
        .reduceRight((inner, part, position, { length }) => (position === length - 1 ? `${part} = ${value}` : `${part} { ${inner} }`), '');
      let told: readonly string[];
      try {
        told = warningsOf(hcl);
      } catch (error) {
        told = [String(error)];
      }
      expect(told.join().toLowerCase().replaceAll('_', ''), hcl).toContain(key.split('.').at(-1)?.replaceAll('_', ''));
    }
  });
});
