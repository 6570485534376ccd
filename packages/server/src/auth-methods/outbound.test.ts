import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, vi } from 'vitest';
import { createOutbound, MAX_OUTBOUND_REQUESTS, OUTBOUND_TIMEOUT_MS, type OutboundNetwork } from './outbound.ts';
import { MAX_PROVIDER_ANSWER_BYTES, systemNetwork } from './system-network.ts';
import { serveProvider, testVerifierDeps } from './testing/provider.ts';

/** Its network has no sockets. */
function offline(allowed: readonly string[], addresses = ['192.0.2.1']) {
  const clock = new FakeClock();
  const exchange = vi.fn<OutboundNetwork['exchange']>(async () => ({ status: 200, headers: {}, body: '' }));
  const outbound = createOutbound(allowed, clock, { resolve: async () => addresses, exchange });
  return { clock, exchange, get: (host: string) => outbound.send({ url: new URL(`https://${host}`) }) };
}

describe('requests of auth methods', () => {
  it('go only to allowed hosts (CVE-2026-41413)', async () => {
    const { get, exchange } = offline(['ID.test', '*.corp.test']);
    for (const host of ['a.id.test', 'corp.test', 'xcorp.test', 'id.test@other.test'])
      await expect(get(host)).rejects.toThrow('allowed_hosts');
    await Promise.all(['id.test:8443', 'a.b.corp.test'].map(get));
    expect(exchange).toHaveBeenCalledTimes(2);
  });

  it.each(['169.254.1.1', '0xa9fe0101', '[::ffff:169.254.1.1]', '[fe80::1]'])('never go to the link-local address %s', async (host) => {
    await expect(offline([]).get(host)).rejects.toThrow('link-local');
  });

  it('never go to an allowed name with a link-local address', async () => {
    await expect(offline(['id.test'], ['192.0.2.1', '169.254.1.1']).get('id.test')).rejects.toThrow('link-local');
  });

  it('are limited in number and time', async () => {
    const { get, exchange, clock } = offline([]);
    exchange.mockImplementation(
      (_request, _addresses, signal) => new Promise((_resolve, reject) => signal.addEventListener('abort', reject)),
    );
    const waiting = Promise.all(Array.from({ length: MAX_OUTBOUND_REQUESTS }, () => get('id.test').catch(String)));
    await expect(get('id.test')).rejects.toMatchObject({ code: 'rate-limited' });
    await clock.advance(OUTBOUND_TIMEOUT_MS);
    expect(new Set(await waiting)).toEqual(new Set(['LictorError: id.test did not answer within 10s']));
    exchange.mockResolvedValue({ status: 200, headers: {}, body: '' });
    expect((await get('id.test')).status).toBe(200);
  });

  it('verify the certificate, follow no redirect and limit the answer', async () => {
    const { url, caPem } = await serveProvider('https', (request) =>
      request.url === '/' ? [302, '', { location: '/large' }] : [200, 'x'.repeat(MAX_PROVIDER_ANSWER_BYTES + 1)],
    );
    const { outbound } = testVerifierDeps();
    await expect(outbound.send({ url: new URL(url) })).rejects.toThrow('certificate');
    await expect(outbound.send({ url: new URL('/large', url), caPem })).rejects.toThrow('larger than');
    const byName = { url: new URL(url.replace('127.0.0.1', 'localhost')), caPem };
    expect((await systemNetwork.exchange(byName, ['127.0.0.1'], new AbortController().signal)).status).toBe(302);
  });
});
