import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { NEVER, probeContext } from '../testing/definitions.ts';
import { createHttpProbe } from './http.ts';

/** A resolver that has one name of a metadata service. */
vi.mock('@lictor/base/system', async (original) => ({
  ...(await original<typeof import('@lictor/base/system')>()),
  resolveHostNow: async (host: string): Promise<string[]> => {
    if (host === 'metadata.test') return ['169.254.1.1'];
    throw Object.assign(new Error('no such host'), { code: 'ENOTFOUND' });
  },
}));

let proxy: Server;
const asked: (string | undefined)[] = [];
beforeEach(async () => {
  asked.length = 0;
  proxy = createServer((request, response) => {
    asked.push(request.url);
    response.end();
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  vi.stubEnv('HTTP_PROXY', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  vi.stubEnv('NO_PROXY', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  proxy.close();
});

describe('check_refuse_link_local behind a web proxy (CVE-2022-29153)', () => {
  it('sends no name of a link-local address to the proxy, but names that only the proxy can resolve', async () => {
    const probe = (http: string) => createHttpProbe(probeContext({ http, interval: '1s' }, { refuseLinkLocal: true }))(NEVER);
    expect((await probe('http://metadata.test/')).output).toContain('metadata.test is a link-local address');
    expect((await probe('http://elsewhere.test/')).status).toBe('passing');
    expect(asked).toEqual(['http://elsewhere.test/']);
  });
});
