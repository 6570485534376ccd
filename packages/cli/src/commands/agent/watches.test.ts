import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { MemoryLogger } from '@lictor/base/testing';
import type { RuntimeConfig } from '@lictor/config/internal';
import { createTestCa, leafExtKeyUsageExtension, subjectAltNameExtension } from '@lictor/pki/testing';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Io } from '../../framework/io.ts';
import { readWatch } from './watch-definition.ts';
import { ConfiguredWatches } from './watches.ts';

const HTTP = { type: 'nodes', handler_type: 'http' };

describe('a watch in the configuration', () => {
  it('has its defaults', () => {
    expect(readWatch({ type: 'key', key: 'a', args: ['x'] })).toMatchObject({
      datacenter: '',
      token: '',
      consistency: 'default',
      handler: { kind: 'script', words: ['x'], shell: false },
    });
    expect(readWatch({ ...HTTP, http_handler_config: { path: 'http://a/' } }).handler).toEqual({
      kind: 'http',
      url: 'http://a/',
      method: 'POST',
      timeoutMs: 10_000,
      headers: {},
      isVerified: true,
    });
  });

  it('keeps each value that is set', () => {
    const http_handler_config = [
      { path: 'https://a/', method: 'PUT', timeout: '3s', header: [{ 'X-A': ['1', '2'], b: 'c' }], tls_skip_verify: true },
    ];
    expect(readWatch({ ...HTTP, datacenter: 'dc2', token: 't', stale: true, http_handler_config })).toMatchObject({
      datacenter: 'dc2',
      token: 't',
      consistency: 'stale',
      handler: { method: 'PUT', timeoutMs: 3_000, headers: { 'x-a': ['1', '2'], b: ['c'] }, isVerified: false },
    });
  });

  it.each<[Readonly<Record<string, unknown>>, string]>([
    [{ type: '' }, 'Watch type must be specified'],
    [{ type: 'nodes', args: ['x'], datacentre: 'dc2' }, 'Invalid parameters: [datacentre]'],
    [{ type: 'nodes', args: ['x'], datacenter: 2 }, 'Expecting datacenter to be a string'],
    [{ type: 'service', service: 'a', args: ['x'], passingonly: 'true' }, 'Expecting passingonly to be a boolean'],
    [{ type: 'nodes', args: 'x', handler: 'y' }, 'Only one watch handler allowed'],
    [{ type: 'nodes', args: [1] }, 'Expecting args to be a string or a list of strings'],
    [{ type: 'nodes' }, 'Watch args must be a list of strings'],
    [{ type: 'nodes', handler_type: 'grpc' }, "Handler type 'grpc' not recognized"],
    [HTTP, "Handler type 'http' requires 'http_handler_config' to be set"],
    [{ ...HTTP, http_handler_config: { path: 'a' } }, "Requires 'path' to be set"],
    [{ ...HTTP, args: ['x'], http_handler_config: { path: 'http://a' } }, 'Invalid parameters: [args]'],
    [{ ...HTTP, http_handler_config: { path: 'http://a', methd: 'PUT' } }, 'Invalid parameters: [http_handler_config.methd]'],
    [{ ...HTTP, http_handler_config: { path: 'http://a', method: 'P T' } }, 'is not an HTTP method'],
    [{ ...HTTP, http_handler_config: { path: 'http://a', timeout: '3' } }, 'Failed to parse timeout: "3"'],
    [
      { ...HTTP, http_handler_config: { path: 'http://a', tls_skip_verify: 'yes' } },
      'Expecting http_handler_config.tls_skip_verify to be a boolean',
    ],
    [{ ...HTTP, http_handler_config: { path: 'http://a', header: { a: ['b\r\nc'] } } }, 'http_handler_config.header.a cannot be sent'],
  ])('%j is refused by the name of what is wrong', (entry, message) => {
    expect(() => readWatch(entry)).toThrow(message);
  });
});

describe('running watches', () => {
  let folder: string;
  let api: FakeApi;
  let logger: MemoryLogger;
  let watches: ConfiguredWatches;
  const signalListeners = new Set<(signal: NodeJS.Signals) => void>();

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'lictor-watches-'));
    api = await startFakeApi();
    logger = new MemoryLogger();
    const nowhere = { write: (): void => undefined };
    const io: Io = {
      stdout: nowhere,
      stderr: nowhere,
      stdin: (async function* () {})(),
      env: process.env,
      cwd: folder,
      signal: new AbortController().signal,
      onSignal: (listener) => {
        signalListeners.add(listener);
        return () => void signalListeners.delete(listener);
      },
      program: 'lictor',
    };
    watches = new ConfiguredWatches({ io, logger });
  });
  afterEach(async () => {
    watches.stop();
    await api.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const configOf = (...entries: RuntimeConfig['watches']): RuntimeConfig =>
    ({ watches: entries, httpListen: [{ host: '127.0.0.1', port: api.port }], httpsListen: [], http: {} }) as unknown as RuntimeConfig;
  const lines = (name: string): string[] => {
    try {
      return readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1);
    } catch {
      return [];
    }
  };
  const webhook = (fields: object): RuntimeConfig['watches'][number] => ({ ...HTTP, http_handler_config: fields });

  it('use their own datacenter, token and consistency', async () => {
    watches.apply(configOf({ type: 'nodes', datacenter: 'dc2', token: 'secret', stale: true, args: ['true'] }));
    await expect.poll(() => api.seen.length).toBeGreaterThan(0);
    expect(api.seen[0]).toMatchObject({ url: '/v1/catalog/nodes?dc=dc2&stale=', headers: { 'x-consul-token': 'secret' } });
  });

  it('continue with their programs through a reload that does not change them, while others end or begin', async () => {
    const slow = {
      type: 'key',
      key: 'a',
      args: ['/bin/sh', '-c', 'echo start >> slow; while [ ! -e go ]; do sleep 0.02; done; echo end >> slow'],
    };
    const gone = { type: 'key', key: 'b', args: ['true'] };
    watches.apply(configOf(gone, slow));
    await expect.poll(() => lines('slow'), { timeout: 10_000 }).toEqual(['start']);
    // A reload by SIGHUP: the signal reaches the process, and the configuration is applied again.
    for (const listener of signalListeners) listener('SIGHUP');
    watches.apply(configOf(slow, { type: 'key', key: 'c', args: ['/bin/sh', '-c', 'echo new >> new'] }));
    await expect.poll(() => lines('new'), { timeout: 10_000 }).toEqual(['new']);
    expect(lines('slow')).toEqual(['start']);
    writeFileSync(join(folder, 'go'), '');
    await expect.poll(() => lines('slow'), { timeout: 10_000 }).toEqual(['start', 'end']);
    expect(api.seen.filter(({ url }) => url.startsWith('/v1/kv/a') && !url.includes('index='))).toHaveLength(1);
    expect(logger.lines.filter(({ level }) => level === 'error')).toEqual([]);
  });

  it('call an HTTP handler with its method, headers and timeout', async () => {
    const path = `http://127.0.0.1:${api.port}/hook`;
    watches.apply(configOf(webhook({ path, method: 'PUT', header: { 'X-A': ['1', '2'], 'Content-Type': 'text/x' } })));
    await expect
      .poll(() => api.seen.find(({ url }) => url === '/hook'))
      .toMatchObject({
        method: 'PUT',
        headers: { 'x-a': '1, 2', 'content-type': 'text/x', 'x-consul-index': '5' },
      });
    watches.apply(configOf(webhook({ path: `http://127.0.0.1:${api.port}/hang`, timeout: '50ms' })));
    await expect.poll(() => logger.lines.map(({ fields }) => fields?.['error'])).toContain('watch handler did not answer within 0.05s');
  });

  it('verify an HTTPS handler unless tls_skip_verify is set', async () => {
    const ca = await createTestCa({ nowMs: systemClock.now() - 60_000 });
    const leaf = await ca.craft([leafExtKeyUsageExtension(), subjectAltNameExtension({ dnsNames: [], ips: ['127.0.0.1'] }, true)]);
    let calls = 0;
    const receiver = createHttpsServer({ cert: leaf.certPem, key: leaf.keyPem }, (_request, response) => {
      calls++;
      response.end();
    });
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    const path = `https://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
    watches.apply(configOf(webhook({ path })));
    await expect.poll(() => logger.lines.map(({ message }) => message), { timeout: 10_000 }).toContain('Failed to run watch handler');
    expect(calls).toBe(0);
    watches.apply(configOf(webhook({ path, tls_skip_verify: true })));
    await expect.poll(() => calls, { timeout: 10_000 }).toBe(1);
    receiver.close();
  });
});

interface FakeApi {
  readonly port: number;
  readonly seen: readonly { readonly method: string; readonly url: string; readonly headers: IncomingHttpHeaders }[];
  close(): Promise<void>;
}

/** An agent's API in which nothing ever changes: each query is answered once with index 5, and then blocks. `/hang` never answers. */
async function startFakeApi(): Promise<FakeApi> {
  const seen: FakeApi['seen'][number][] = [];
  const server = createServer(({ method = '', url = '', headers }, response) => {
    seen.push({ method, url, headers });
    if (url.includes('index=') || url === '/hang') return;
    response.setHeader('X-Consul-Index', '5');
    response.end('[]');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    port: (server.address() as AddressInfo).port,
    seen,
    close: () =>
      new Promise((resolve) => {
        server.closeAllConnections();
        server.close(() => resolve());
      }),
  };
}
