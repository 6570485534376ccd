import { status } from '@grpc/grpc-js';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { controlPlaneAt } from './control-plane.ts';
import type { ServerClient } from './server-client.ts';
import { DEFAULT_DATAPLANE_SETTINGS } from './settings.ts';

const [FIRST, SECOND] = [new Secret('first'), new Secret('second')];

/** Returns a function that lets one stream fail, and tells whether the proxy takes that as a refusal of its token. */
function streamsWith(credentialType: 'login' | 'static'): (token: Secret, code: status) => Promise<boolean> {
  let server: object;
  const plane = controlPlaneAt({ next: async () => server as ServerClient }, { ...DEFAULT_DATAPLANE_SETTINGS, credentialType });
  return async (token, code) => {
    const follow = (): never => {
      throw Object.assign(new Error('failed'), { code });
    };
    server = { token, isAbandoned: false, follow };
    const stream = plane.open({ ProxyID: 'web', Service: '', Upstreams: [] }, new AbortController().signal)[Symbol.asyncIterator]();
    return plane.refusalOf(await stream.next().catch((error: unknown) => error)) !== undefined;
  };
}

describe('a built-in proxy is suspended', () => {
  it('when a static token is denied, but not when it or the registration has vanished', async () => {
    const isRefused = streamsWith('static');
    expect(await isRefused(FIRST, status.UNAUTHENTICATED)).toBe(false);
    expect(await isRefused(FIRST, status.NOT_FOUND)).toBe(false);
    expect(await isRefused(FIRST, status.PERMISSION_DENIED)).toBe(true);
  });

  it('when the token of a new login is denied too', async () => {
    const isRefused = streamsWith('login');
    expect(await isRefused(FIRST, status.PERMISSION_DENIED)).toBe(false);
    expect(await isRefused(FIRST, status.PERMISSION_DENIED)).toBe(false);
    expect(await isRefused(SECOND, status.PERMISSION_DENIED)).toBe(true);
  });
});
