// The packages and entry points that came with this release.
import { deepEqual, equal, throws } from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { executeTemplate } from '@lictor/mesh/go-template';
import { schema } from '@lictor/protocol';
import {
  completeObject,
  DecodeError,
  decode,
  guard,
  type Infer,
  integer,
  list,
  object,
  optional,
  optionalFields,
  partial,
  port,
  string,
} from '@lictor/protocol/schema';
import { systemClock } from '@lictor/protocol/system';
import { type HttpLayer, replyLocally, serveHttp, stack } from '@lictor/traffic';
import { decodeMessage, encodeMessage, RESOURCE_TYPES, type ResourceKind } from '@lictor/xds';

// protocol/schema
const backend = object({ Name: string(), Port: port(), Tags: optional(list(string())) });
const decoded: { Name: string; Port: number; Tags?: string[] } = decode(backend, { name: 'web', port: 8080 });
deepEqual(decoded, { Name: 'web', Port: 8080 });
const tagged: Infer<typeof backend> = { Name: 'web', Port: 8080, Tags: ['a'] };
equal(guard(backend)(tagged), true);
throws(() => decode(backend, { Name: 'web', Port: 'none' }), DecodeError);
const extras: { Tags?: string[] } | undefined = optionalFields(backend)(tagged);
deepEqual(extras, { Tags: ['a'] });
const change: { Name?: string; Port?: number } = decode(object(partial({ Name: string(), Port: port() })), { Port: 1 });
deepEqual(change, { Port: 1 });
const limits: { Max: number } = decode(completeObject({ Max: integer(0) }), { Max: 3 });
deepEqual(limits, { Max: 3 });
const named: { Name: string } = decode(schema.object({ Name: schema.string() }), {});
deepEqual(named, { Name: '' });

// mesh/go-template
equal(executeTemplate('{{ range . }}<{{ . }}>{{ end }}', new Map(), ['a', 'b']), '<a><b>');

// xds
const kind: ResourceKind = 'clusters';
const bytes = encodeMessage(RESOURCE_TYPES[kind], { name: 'api', connect_timeout: '5s' });
equal(decodeMessage(RESOURCE_TYPES[kind], bytes).name, 'api');

// traffic
const readOnly: HttpLayer = (next) => (request, response) =>
  request.method === 'GET' ? next(request, response) : replyLocally(request, response, { status: 405, reason: 'read only' });
const handler = stack([readOnly], (request, response) => replyLocally(request, response, { status: 200, reason: request.target }));
const server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => {
  const caller = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0, peer: undefined };
  serveHttp(socket, caller, handler, { clock: systemClock, idleTimeoutMs: 1000 });
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
equal((await (await fetch(`${origin}/hello`)).text()).trim(), '/hello');
equal((await fetch(origin, { method: 'DELETE' })).status, 405);
server.close();
