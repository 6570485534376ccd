import { Socket } from 'node:net';
import { seededRandom } from '@lictor/base';
import { parseFormat } from '@lictor/mesh/internal';
import { expect, it } from 'vitest';
import { type HttpRequest, RequestNotes } from './exchange.ts';
import { compileVariable } from './variables.ts';

const socket = Object.create(Socket.prototype, { localAddress: { value: '::1' }, localPort: { value: 8080 } }) as Socket;
const request: HttpRequest = {
  method: 'GET',
  target: '/new?q=1',
  authority: 'api',
  headers: ['tag', 'a', 'tag', 'b', 'accept', 'a', 'accept', 'b', 'x-envoy-original-path', '/old?q=1'],
  hasBody: false,
  upgrade: '',
  version: 'HTTP/2',
  caller: { host: '::2', port: 4000, peer: undefined, socket },
  notes: Object.assign(new RequestNotes(), { forwardedFor: '192.0.2.1' }),
};
const source = {
  startedMs: Date.parse('2026-12-25T23:42:52.010Z'),
  durationMs: 2.5,
  from: '[::2]:4000',
  to: '192.0.2.9:21000',
  request,
  status: 404,
  responseHeaders: ['etag', 'x'],
  trailers: [],
  flags: '',
};
const environment = { ZONE: 'a', CONSUL_HTTP_TOKEN: 'secret', OTEL_EXPORTER_OTLP_HEADERS: 'secret' };

function render(format: string): string {
  const values = parseFormat(format).map((part) =>
    typeof part === 'string' ? part : compileVariable(part, { random: seededRandom(1), environment })?.(source),
  );
  return values.join('');
}

it.each([
  ['%DOWNSTREAM_REMOTE_ADDRESS% %DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT% %DOWNSTREAM_DIRECT_REMOTE_PORT%', '192.0.2.1:0 ::2 4000'],
  ['%DOWNSTREAM_LOCAL_ADDRESS% %DOWNSTREAM_LOCAL_PORT% %UPSTREAM_REMOTE_PORT%', '[::1]:8080 8080 21000'],
  ['%REQ(TAG)% %REQ(accept)% %REQ(none?:authority)%', 'a a,b api'],
  ['%RESP(etag)% %RESP(:status)% %RESPONSE_FLAGS% %DURATION%', 'x 404 - 2'],
  ['%PATH% %PATH(NQ:PATH)% %QUERY_PARAM(q)%', '/old?q=1 /new 1'],
  ['[%DOWNSTREAM_TLS_VERSION%%DOWNSTREAM_PEER_SUBJECT%%DOWNSTREAM_PEER_CERT_V_END%]', '[]'],
  ['%START_TIME% %EMIT_TIME(%E3S)%', '2026-12-25T23:42:52.010Z 52.012'],
  ['%START_TIME(%s.%3f|%f|%E4f|%Ez|%z|%Z|%%|%Q)%', '1798242172.010|010000000|0100|+00:00|+0000|UTC|%|%Q'],
  ['%START_TIME(%c|%D|%j|%U|%V|%r)%', 'Fri Dec 25 23:42:52 2026|12/25/26|359|51|52|11:42:52 PM'],
])('gives %s the value that Envoy gives it', (format, expected) => {
  expect(render(format)).toBe(expected);
});

it("reads the environment, but not the proxy's own credentials", () => {
  const names = [...Object.keys(environment), 'NONE', 'constructor'];
  expect(names.map((name) => render(`%ENVIRONMENT(${name})%`))).toEqual(['a', '-', '-', '-', '-']);
});
