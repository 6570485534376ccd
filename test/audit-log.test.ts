import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@lictor/base/system';
import { startLiveAgent } from '@lictor/cli/internal/testing';
import { until } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

interface Payload {
  readonly id: string;
  readonly stage: string;
  readonly request: { readonly operation: string; readonly endpoint: string };
}

const ROOT = '7d3a1c52-0b6e-4f0a-9c1d-2e5f8a7b6c4d';
const WRITER = { AccessorID: '11111111-0b6e-4f0a-9c1d-2e5f8a7b6c4d', SecretID: '22222222-0b6e-4f0a-9c1d-2e5f8a7b6c4d' };
const ADMIN = { AccessorID: '33333333-0b6e-4f0a-9c1d-2e5f8a7b6c4d', SecretID: '44444444-0b6e-4f0a-9c1d-2e5f8a7b6c4d' };
const UNKNOWN = '55555555-0b6e-4f0a-9c1d-2e5f8a7b6c4d';
const READS = 40;
const folder = mkdtempSync(join(tmpdir(), 'audit-'));
let text: string;
let records: Payload[];
let modifyIndex: number;

/** Makes one call of each kind to a real agent, and reads its files after it has stopped. */
beforeAll(async () => {
  const grpcPort = await freePort();
  const acl = `acl { enabled = true default_policy = "deny" tokens { initial_management = "${ROOT}" } }`;
  const audit = `audit { enabled = true sink "main" { path = "${folder}/audit.json" rotate_bytes = 8192 } }`;
  const agent = await startLiveAgent(`-grpc-port=${grpcPort}`, '-hcl', `${acl} ${audit}`);
  const call = (method: string, path: string, token: string, body?: object): Promise<Response> =>
    fetch(`http://${agent.address}${path}`, { method, headers: { 'x-consul-token': token }, body: body ? JSON.stringify(body) : null });
  await until(async () => (await call('GET', '/v1/acl/token/self', ROOT)).ok, 'ACLs are ready');
  await call('PUT', '/v1/acl/policy', ROOT, { Name: 'web', Rules: 'key_prefix "web/" { policy = "write" }' });
  await call('PUT', '/v1/acl/token', ROOT, { ...WRITER, Policies: [{ Name: 'web' }] });
  await call('PUT', '/v1/acl/token', ROOT, { ...ADMIN, Policies: [{ Name: 'global-management' }] });

  await call('PUT', '/v1/kv/web/color', WRITER.SecretID, { password: 'hush' });
  await call('PUT', '/v1/kv/db/color', WRITER.SecretID);
  await call('GET', `/v1/kv/web/size?token=${UNKNOWN}`, '');
  await call('GET', `/v1/acl/token/${WRITER.SecretID}`, ROOT);
  await call('PUT', '/v1/session/create', ROOT, { TTL: 'hush' });
  await call('DELETE', `/v1/acl/token/${ADMIN.AccessorID}`, ADMIN.SecretID);
  for (let read = 0; read < READS; read++)
    modifyIndex = Number((await call('GET', '/v1/kv/web/color', WRITER.SecretID)).headers.get('x-consul-index'));
  const events = (await call('GET', '/ui/api/events?watch=/v1/kv/web/%3Frecurse', WRITER.SecretID)).body!.getReader();
  while (!Buffer.from((await events.read()).value!).includes('web/color'));
  await events.cancel();

  const session = connect(`http://127.0.0.1:${grpcPort}`);
  const path = '/hashicorp.consul.connectca.ConnectCAService/WatchRoots';
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' });
  await once(stream.end(Buffer.alloc(5)).resume(), 'close');
  session.close();

  await agent.stop();
  text = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('');
  records = text
    .trimEnd()
    .split('\n')
    .map((line) => (JSON.parse(line) as { payload: Payload }).payload);
}, 60_000);
afterAll(() => rmSync(folder, { recursive: true }));

const completed = (call: string): Payload[] =>
  records.filter(({ stage, request }) => stage === 'OperationComplete' && `${request.operation} ${request.endpoint}`.startsWith(call));

describe("an agent's audit log", () => {
  const auth = { accessor_id: WRITER.AccessorID };

  it('names the caller, the call and the index of a write', () => {
    const request = { remote_addr: expect.stringMatching(/^127\.0\.0\.1:\d+$/) as unknown, user_agent: 'node' };
    const response = { status: '200', applied_index: modifyIndex };
    expect(completed('PUT /v1/kv/web/color')).toMatchObject([{ type: 'HTTPEvent', node: 'test', auth, request, response }]);
  });

  it('has denials with the missing permission, unknown tokens, and other failures with their code', () => {
    const error: unknown = expect.stringContaining(`lacks permission 'key:write' on "db/color"`);
    expect(completed('PUT /v1/kv/db/color')).toMatchObject([{ auth, response: { status: '403', error } }]);
    expect(completed('GET /v1/kv/web/size?token=<hidden>')).toMatchObject([
      { auth: { error: 'ACL not found' }, response: { status: '403' } },
    ]);
    expect(completed('PUT /v1/session/create')).toMatchObject([{ response: { error: expect.stringMatching(/^[a-z-]+$/) as unknown } }]);
  });

  it('knows a token whose first call deletes it', () => {
    expect(completed('DELETE /v1/acl/token/33333333')).toMatchObject([{ auth: { accessor_id: ADMIN.AccessorID } }]);
  });

  it("has every repeated read, and those of the UI's event stream", () => {
    expect(completed('GET /v1/kv/web/color')).toHaveLength(READS);
    expect(completed('GET /v1/kv/web/?recurse')[0]).toMatchObject({ auth, response: { status: '200' } });
  });

  it('has the calls of the gRPC API', () => {
    expect(completed('CALL /hashicorp.consul.connectca')).toMatchObject([{ type: 'GRPCEvent', response: { status: 'UNAUTHENTICATED' } }]);
  });

  it('has a start before each end, in rotated files that only their owner reads', () => {
    for (const calls of Map.groupBy(records, ({ id }) => id).values())
      expect(calls.map(({ stage }) => stage)).toEqual(['OperationStart', 'OperationComplete']);
    const modes = readdirSync(folder).map((name) => statSync(join(folder, name)).mode & 0o777);
    expect(modes.length).toBeGreaterThan(3);
    expect(new Set(modes)).toEqual(new Set([0o600]));
  });

  it('contains no secret and no body', () => {
    for (const secret of [ROOT, WRITER.SecretID, ADMIN.SecretID, UNKNOWN, 'hush']) expect(text).not.toContain(secret);
  });
});
