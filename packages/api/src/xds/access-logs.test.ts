import { SliceQueue } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { NO_TOKEN, type ProxySnapshot, Secret, type TrafficReport } from '@lictor/protocol/internal';
import { encodeMessage } from '@lictor/xds/internal';
import { describe, expect, it, vi } from 'vitest';
import type { GrpcCall } from '../grpc/call.ts';
import { AccessLogService } from './access-logs.ts';

const TOKEN = new Secret('of-api');
const PROXY = { nodeName: '', proxyId: 'api-proxy', holdsToken: true };
const TRUST_DOMAIN = '11111111-2222-3333-4444-555555555555.consul';
const SNAPSHOT = {
  Service: 'api',
  Registration: { ID: 'api-proxy', Kind: 'connect-proxy' },
  Roots: { TrustDomain: TRUST_DOMAIN },
  Inbound: { Intentions: [], DefaultAllow: true },
};

/** A field of under 16 KiB, whose length takes two bytes. */
function field(number: number, value: Uint8Array): Buffer {
  return Buffer.from([(number << 3) | 2, (value.length & 0x7f) | 0x80, value.length >> 7, ...value]);
}
const identifier = (name: string) => field(1, field(2, Buffer.from(name)));
const emptyEntries = (count: number) => field(3, Buffer.alloc(2 * count, '0a00', 'hex'));

function connectionFrom(trustDomain: string, received_bytes = 1, fields = {}): Buffer {
  const peer_certificate_properties = { subject_alt_name: [{ uri: `spiffe://${trustDomain}/ns/default/dc/dc1/svc/web` }] };
  const entry = {
    common_properties: { tls_properties: { peer_certificate_properties }, downstream_wire_bytes_sent: 2 ** 40, ...fields },
    connection_properties: { received_bytes },
  };
  return field(3, field(1, encodeMessage('envoy.data.accesslog.v3.TCPAccessLogEntry', entry)));
}

function start() {
  const clock = new FakeClock();
  const meter = { count: vi.fn(), add: vi.fn(), noteLoss: vi.fn() };
  const traffic = { meterOf: (token: Secret) => (token === TOKEN ? meter : undefined) };
  const service = new AccessLogService({ clock, slices: new SliceQueue(clock), traffic });
  const ticket = service.admit(TOKEN, PROXY);
  ticket.update(SNAPSHOT as unknown as ProxySnapshot, 'node-1');
  const stream = (name: string, messages: Uint8Array[] = [], token = NO_TOKEN, { signal } = new AbortController()) => {
    messages.unshift(identifier(name));
    const call: Partial<GrpcCall> = { token, signal, read: async () => messages.shift(), markAuthorized: () => undefined };
    return service.serve(call as GrpcCall);
  };
  return { clock, meter, service, ticket, stream };
}

describe('the access log service', () => {
  it("counts the callers of known trust domains, for the proxy's service and with its token", async () => {
    const { meter, ticket, stream } = start();
    await stream(ticket.name, [connectionFrom(TRUST_DOMAIN), connectionFrom('other.consul'), emptyEntries(1)]);
    expect(meter.count.mock.calls).toMatchObject([
      [{ source: { name: 'web' }, destination: 'api', verdict: 'allow' }, 'tcp', 1, { Node: 'node-1', ID: 'api-proxy' }],
    ]);
  });

  it('records requests and connections while the proxy is tapped', async () => {
    const { clock, meter, ticket, stream } = start();
    const peer_certificate_properties = { subject_alt_name: [{ uri: `spiffe://${TRUST_DOMAIN}/ns/default/dc/dc1/svc/web` }] };
    const entry = encodeMessage('envoy.data.accesslog.v3.HTTPAccessLogEntry', {
      common_properties: { tls_properties: { peer_certificate_properties } },
      request: { request_method: 'PATCH', path: '/orders?key=secret' },
      response: { response_code: 503 },
    });
    const callsWith = async (Taps: ProxySnapshot['Taps']) => {
      ticket.update({ ...SNAPSHOT, Taps } as unknown as ProxySnapshot, 'node-1');
      await Promise.all([stream(ticket.name, [field(2, field(1, entry)), connectionFrom(TRUST_DOMAIN)]), clock.advance(1000)]);
      await clock.advance(1000);
      return (meter.add.mock.calls.splice(0) as [TrafficReport][]).flatMap(([{ Taps: sent = [] }]) => sent).flatMap(({ Calls }) => Calls);
    };
    expect(await callsWith(undefined)).toEqual([]);
    expect(await callsWith([{ ID: '1', Filter: {}, PerSecond: 100, Destination: 'api', Node: 'node-1', Instance: 'api' }])).toMatchObject([
      { Kind: 'request', Source: 'web', Method: 'PATCH', Path: '/orders', Status: 503, Failed: true },
      { Kind: 'open', Outcome: 'allowed' },
      { Kind: 'close', Failed: false },
    ]);
    expect(await callsWith([])).toEqual([]);
  });

  it('does not believe the name in the certificate of a handshake that is unfinished or has failed', async () => {
    const { meter, ticket, stream } = start();
    const unverified = [
      {},
      { custom_tags: { issuer: '-' } },
      { custom_tags: { issuer: '07' }, downstream_transport_failure_reason: 'BAD_SIGNATURE' },
    ];
    await stream(
      ticket.name,
      unverified.map((fields) => connectionFrom(TRUST_DOMAIN, 0, fields)),
    );
    expect(meter.count).not.toHaveBeenCalled();
  });

  it('counts a long connection by its first entry alone', async () => {
    const { meter, ticket, stream } = start();
    const open = { access_log_type: 'TcpPeriodic' };
    const entries = [open, { ...open, custom_tags: { reminder: 'true' } }, { duration: '30s' }];
    await stream(
      ticket.name,
      entries.map((fields) => connectionFrom(TRUST_DOMAIN, 1, fields)),
    );
    expect(meter.count.mock.calls.map((given): unknown => given[2])).toEqual([1, 0, 0]);
  });

  it('takes a log only under the name that follows from the token, and only while the proxy is connected', async () => {
    const { service, ticket, stream } = start();
    await expect(stream(start().service.admit(NO_TOKEN, PROXY).name)).rejects.toThrow('Permission denied');
    const second = service.admit(TOKEN, PROXY);
    ticket.close();
    await stream(ticket.name);
    const running = stream(ticket.name, [emptyEntries(1)]);
    second.close();
    await expect(running).rejects.toThrow('Permission denied');
  });

  it('keeps the name when a dataplane has a new token, and then requires that token', async () => {
    const { service, stream } = start();
    const [second, third] = [new Secret('second'), new Secret('third')];
    const before = service.admit(second, { ...PROXY, holdsToken: false });
    before.close();
    expect(service.admit(third, { ...PROXY, holdsToken: false }).name).toBe(before.name);
    await stream(before.name, [], third);
    for (const token of [NO_TOKEN, second]) await expect(stream(before.name, [], token)).rejects.toThrow('Permission denied');
  });

  it.each([
    ['invalid-argument', connectionFrom(TRUST_DOMAIN).subarray(0, 40)],
    ['too-large', emptyEntries(4097)],
    ['too-large', Buffer.alloc(600_000)],
  ])('ends a stream with %s for a bad message (%#)', async (code, message) => {
    const { ticket, stream } = start();
    await expect(stream(ticket.name, [message])).rejects.toMatchObject({ code });
  });

  it('stops reading above its rate, and admits that entries may be lost', async () => {
    const { clock, meter, ticket, stream } = start();
    const messages = Array.from({ length: 10 }, () => emptyEntries(4000));
    const running = stream(ticket.name, messages);
    await expect.poll(() => [messages.length, clock.pendingTimers]).toEqual([7, 1]);
    await expect.poll(() => clock.advance(1000).then(() => messages.length + clock.pendingTimers)).toBe(0);
    await running;
    expect(meter.noteLoss).toHaveBeenCalled();
  });

  it('neither counts nor charges the entries of a stream that ends while it waits', async () => {
    const { clock, meter, ticket, stream } = start();
    const leaving = new AbortController();
    const large = Buffer.concat([connectionFrom(TRUST_DOMAIN), emptyEntries(4000)]);
    const running = stream(ticket.name, [emptyEntries(4000), emptyEntries(4000), large], NO_TOKEN, leaving);
    await expect.poll(() => clock.pendingTimers).toBe(1);
    leaving.abort();
    await running.catch(() => undefined);
    expect([meter.count.mock.calls.length, meter.noteLoss.mock.calls.length]).toEqual([0, 1]);
    await stream(ticket.name, [connectionFrom(TRUST_DOMAIN)]);
    expect(meter.count).toHaveBeenCalledOnce();
  });
});
