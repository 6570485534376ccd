import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createAuthority, issueCertificate } from '../certificates/authority.ts';
import { connectToKubernetes, MAX_CONNECTIONS } from './client.ts';
import { Informer } from './informer.ts';
import { LEASES, SECRETS } from './resources.ts';

const NAME = { namespace: 'n', name: 'a' };
const secret = (name: string, resourceVersion: string) => ({ metadata: { namespace: 'n', name, resourceVersion } });
const event = (type: string, object: object): string => `${JSON.stringify({ type, object })}\n`;

/** Starts an API server whose requests the test answers one by one. */
async function start() {
  const issuer = { clock: systemClock, random: systemRandom };
  const authority = await createAuthority(issuer);
  const { certificatePem: cert, keyPem } = await issueCertificate(authority, [], issuer);
  const waiting: { readonly query: object; readonly response: ServerResponse }[] = [];
  const server = createServer({ cert, key: keyPem.reveal() }, ({ url = '' }, response) => {
    waiting.push({ query: Object.fromEntries(new URL(url, 'https://api').searchParams), response });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const folder = mkdtempSync(join(tmpdir(), 'lictor-kube-'));
  const cluster = {
    server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'certificate-authority-data': btoa(authority.certificatePem),
  };
  const config = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    users: [{ name: 'u', user: { token: 't' } }],
    clusters: [{ name: 'c', cluster }],
  };
  writeFileSync(join(folder, 'config'), JSON.stringify(config));
  const stop = new AbortController();
  const [clock, logger] = [new FakeClock(), new MemoryLogger()];
  const kube = connectToKubernetes(join(folder, 'config'), {}, { clock, signal: stop.signal });
  onTestFinished(() => {
    stop.abort();
    kube.close();
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  const next = async () => {
    if (waiting.length === 0) await once(server, 'request');
    return waiting.shift() ?? expect.unreachable();
  };
  /** Waits for a pause, and checks that it lasts longer than `overMs`. */
  const pause = async (overMs = 0): Promise<void> => {
    await expect.poll(() => clock.pendingTimers, { interval: 2 }).toBe(1);
    await clock.advance(overMs);
    expect(clock.pendingTimers).toBe(1);
    await clock.advance(10_000);
  };
  return { kube, next, pause, logger, deps: { kube, clock, logger, random: seededRandom(1), signal: stop.signal } };
}

describe('a request', () => {
  it('for the lease or for reading does not wait for stalled writes', async () => {
    const { kube, next } = await start();
    for (let count = 0; count < MAX_CONNECTIONS; count++) {
      kube.patch(SECRETS, NAME, {}).catch(() => undefined);
      await next();
    }
    for (const send of [() => kube.get(SECRETS, NAME), () => kube.replace(LEASES, { metadata: NAME })]) {
      const answer = send();
      (await next()).response.end(JSON.stringify({ metadata: NAME }));
      expect(await answer).toEqual({ metadata: NAME });
    }
  });

  it.each([429, 503])('is repeated after the pause that an answer with the status %d asks for', async (status) => {
    const { kube, next, pause } = await start();
    const read = kube.get(SECRETS, NAME);
    (await next()).response.writeHead(status, { 'retry-after': '2' }).end();
    await pause(1999);
    (await next()).response.end(JSON.stringify(secret('a', '1')));
    expect(await read).toEqual(secret('a', '1'));
  });

  it.each([
    [{}, 0],
    [{ 'retry-after': '61' }, 0],
    [{ 'retry-after': '1' }, 10],
  ])('with the headers %j fails after %d repetitions', async (headers, retries) => {
    const { kube, next, pause } = await start();
    const read = kube.get(SECRETS, NAME).catch(String);
    for (let count = 0; count <= retries; count++) {
      (await next()).response.writeHead(429, headers).end('{"message":"busy"}');
      if (count < retries) await pause();
    }
    expect(await read).toBe('KubeError: busy');
  });
});

it('a quiet watch does not time out before the API server ends it with a bookmark', async () => {
  const { kube, next } = await start();
  const timeouts = vi.spyOn(Socket.prototype, 'setTimeout');
  const watching = kube.watch(SECRETS, {}, '1', { onEvent: () => undefined, onEnd: () => undefined });
  const { query, response } = await next();
  response.flushHeaders();
  await watching;
  const sockets = timeouts.mock.contexts.filter((context) => context instanceof Socket);
  expect(query).toMatchObject({ timeoutSeconds: '90' });
  expect(sockets.find(({ localPort }) => localPort === response.socket?.remotePort)?.timeout).toBeGreaterThan(90_000);
});

it('an informer goes on from its bookmark, logs each failed watch, and lists again only when its version is refused', async () => {
  const { next, pause, logger, deps } = await start();
  const changes: string[] = [];
  new Informer(SECRETS, {}, deps).onChange((current, _, key) => changes.push(`${key} ${current?.metadata.resourceVersion}`));
  const list = (resourceVersion: string, ...items: object[]): string => JSON.stringify({ metadata: { resourceVersion }, items });
  const nextWatch = async (resourceVersion: string): Promise<ServerResponse> => {
    const { query, response } = await next();
    expect(query).toEqual({ watch: 'true', allowWatchBookmarks: 'true', timeoutSeconds: '90', resourceVersion });
    return response;
  };
  (await next()).response.end(list('2', secret('a', '1'), secret('b', '2')));
  (await nextWatch('2')).end(event('ADDED', secret('c', '3')) + event('BOOKMARK', { metadata: { resourceVersion: '7' } }));
  await pause();
  (await nextWatch('7')).destroy();
  await pause();
  (await nextWatch('7')).end(event('ERROR', { code: 429, message: 'busy', details: { retryAfterSeconds: 5 } }));
  await pause(4999);
  (await nextWatch('7')).end(event('ERROR', { code: 410, message: 'too old' }));
  await pause();
  (await next()).response.end(list('9', secret('a', '1'), secret('c', '8')));
  (await nextWatch('9')).writeHead(403).end('{"message":"forbidden"}');
  await pause();
  expect(changes).toEqual(['n/a 1', 'n/b 2', 'n/c 3', 'n/b undefined', 'n/c 8']);
  expect(logger.lines.map(({ level, fields }) => `${level} ${String(fields['error'])}`)).toEqual([
    'warn socket hang up',
    'warn busy',
    'info too old',
    'warn forbidden',
  ]);
});
