import { describe, expect, it } from 'vitest';
import { CALLER } from '../http/testing/peers.ts';
import { encodeRequestHead } from './encode-head.ts';
import { parseRequestHead } from './parse-head.ts';

describe('the head of a request', () => {
  it('has its client certificate checked when a layer has changed the value that the proxy encoded', () => {
    const { request } = parseRequestHead('GET / HTTP/1.1\r\nhost: api\r\n', CALLER);
    request.notes.clientCert = 'By=web';
    request.headers.push('x-forwarded-client-cert', 'By=web');
    expect(encodeRequestHead(request).text).toContain('\r\nx-forwarded-client-cert: By=web\r\n');
    request.headers[1] = 'By=web\r\nx-admin: 1';
    expect(() => encodeRequestHead(request)).toThrow('invalid value of the header x-forwarded-client-cert');
  });
});
