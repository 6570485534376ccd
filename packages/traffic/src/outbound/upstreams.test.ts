import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { createSecureContext, type TLSSocket } from 'node:tls';
import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { createTestCa } from '@lictor/pki/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { authenticate, reauthenticate } from '../identity/authenticate.ts';
import type { Credentials } from '../identity/credentials.ts';
import { NO_PEER_TRUST } from '../identity/peer-trust.ts';
import { StreamRegistry } from '../registry/registry.ts';
import type { DialFailure } from './dial-peer.ts';
import { type Call, call } from './testing/harness.ts';
import { snapshotOf, type UpstreamPlan } from './testing/snapshot.ts';
import type { Handshake } from './transport.ts';
import { Upstreams } from './upstreams.ts';

const ca = await createTestCa({ nowMs: Date.now() - 3_600_000 });

async function credentialsOf(service: string): Promise<Credentials> {
  const { certPem, keyPem } = await ca.issue(ca.serviceId(service));
  const tls = { cert: certPem, key: keyPem, ca: ca.rootPem };
  const trust = { trustDomain: ca.trustDomain, bundle: ca.bundle, rootNames: [], groups: [], peers: NO_PEER_TRUST };
  return { ...trust, generation: 1, tls, context: createSecureContext(tls), uri: '', notBeforeMs: 0, notAfterMs: Infinity };
}

/** Answers with its version of HTTP when the request has ended. */
async function startInstance(service: string): Promise<{ port: number; sockets: TLSSocket[] }> {
  const { tls } = await credentialsOf(service);
  const sockets: TLSSocket[] = [];
  const server = createSecureServer({ ...tls, requestCert: true, allowHTTP1: true }, (request, response) => {
    request.resume().on('end', () => response.end(request.httpVersion));
  });
  server.on('secureConnection', (socket: TLSSocket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { port: (server.address() as AddressInfo).port, sockets };
}

async function start(protocol: string) {
  const credentials = await credentialsOf('web');
  const instance = await startInstance('api');
  const clock = new FakeClock(Date.now());
  const registry = new StreamRegistry();
  const upstreams = new Upstreams({ clock, registry, random: seededRandom(1), logger: new MemoryLogger(), credentials: () => credentials });
  onTestFinished(() => upstreams.close());
  const update = (plan: UpstreamPlan): void => {
    const api = snapshotOf({ protocol, endpoints: { api: [instance.port] }, ...plan });
    upstreams.update({ Datacenter: 'dc1', Locality: null, Upstreams: { api } });
  };
  update({});
  const api = upstreams.get('api') ?? expect.unreachable();
  /** Waits for the response to a call, and moves the clock only so that retries can run. */
  const answered = async (sent: Call = call(api.handle)): Promise<Call> => {
    await expect.poll(() => clock.advance(sent.notes.retries * 50).then(() => sent.isComplete), { interval: 5 }).toBe(true);
    return sent;
  };
  return { ...instance, clock, registry, upstreams, api, update, answered };
}

describe.each([
  ['tcp', '1.1'],
  ['http', '1.1'],
  ['grpc', '2.0'],
])('with the protocol %s', (protocol, version) => {
  it('keeps a connection across updates, until the credentials change', async () => {
    const { upstreams, api, update, answered, sockets } = await start(protocol);
    expect((await answered()).body).toBe(version);
    update({ resolver: { DefaultSubset: 'v1', Subsets: { v1: {} } } });
    expect((await answered()).notes.subset).toBe('v1');
    expect(upstreams.get('api')).toBe(api);
    expect(sockets).toHaveLength(1);
    upstreams.credentialsChanged();
    await answered();
    expect(sockets).toHaveLength(2);
  });

  it('does not use the connection for another identity at the same address', async () => {
    const { update, answered, port } = await start(protocol);
    await answered();
    update({ resolver: { ConnectTimeout: '1h', RequestTimeout: '1h' }, endpoints: { api: [{ Port: port, Service: 'other' }] } });
    expect((await answered()).body).toMatch(/svc\/api, not .*svc\/other/);
  });

  it('finishes the requests of a removed upstream, and then closes', async () => {
    const { upstreams, api, answered, registry } = await start(protocol);
    const sent = call(api.handle, { method: 'POST', hasBody: true });
    upstreams.update({ Datacenter: 'dc1', Locality: null, Upstreams: {} });
    sent.sink.end();
    expect([(await answered(sent)).status, upstreams.get('api')]).toEqual([200, undefined]);
    await registry.whenEmpty();
  });

  it('serves while it drains, but keeps no connection', async () => {
    const { upstreams, answered, registry } = await start(protocol);
    await answered();
    upstreams.drain();
    expect((await answered()).status).toBe(200);
    await registry.whenEmpty();
  });

  it('obeys suspension and revocation', async () => {
    const { api, answered, registry } = await start(protocol);
    await answered();
    const open = call(api.handle, { method: 'POST', hasBody: true });
    registry.suspension = 'token refused';
    expect(call(api.handle)).toMatchObject({ status: 503, body: 'token refused\n' });
    await expect(api.connect()).rejects.toThrow('token refused');
    registry.closeAll('token refused');
    expect((await answered(open)).status).toBe(503);
    await registry.whenEmpty();
  });
});

describe('connect', () => {
  it('passes over instances that fail, and counts the connection until it closes', async () => {
    const { upstreams, api, update, port, registry } = await start('tcp');
    const impostor = await startInstance('impostor');
    update({ endpoints: { api: [{ Port: impostor.port, Weight: 1000 }, { Port: 70_000, Weight: 1000 }, port] } });
    expect(await api.connect({ alpn: ['h2'] })).toMatchObject({ remotePort: port, alpnProtocol: 'h2' });
    expect([registry.size, api.instances().length, api.status().targets[0]?.activeRequests]).toEqual([1, 1, 1]);
    upstreams.close();
    await registry.whenEmpty();
    expect(api.status().targets[0]?.activeRequests).toBe(0);
  });

  it('gives an instance the ConnectTimeout of the resolver', async () => {
    const { api, update, clock } = await start('tcp');
    const silent = createServer((socket) => socket.on('error', () => undefined).resume());
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void silent.close());
    update({ resolver: { ConnectTimeout: '30s' }, endpoints: { api: [(silent.address() as AddressInfo).port] } });
    const outcome = api.connect().catch(String);
    await clock.advance(29_999);
    expect(api.status().targets[0]?.activeRequests).toBe(1);
    await clock.advance(1);
    expect(await outcome).toContain('i/o timeout');
  });

  it('gives up with its signal and leaves nothing open', async () => {
    const { api } = await start('tcp');
    const controller = new AbortController();
    const connecting = api.connect({ signal: controller.signal });
    controller.abort(new Error('enough'));
    await expect(connecting).rejects.toThrow('enough');
    await expect.poll(() => api.status().targets[0]?.activeRequests).toBe(0);
  });
});

describe('a handshake', () => {
  async function prepare() {
    const started = await start('tcp');
    const destination = { instance: started.api.instances()[0] ?? expect.unreachable(), connectTimeoutMs: 1000 };
    const handshake = () =>
      new Promise<Handshake | DialFailure>((resolve) => started.upstreams.transport.handshake(destination, ['h2'], 1000, resolve));
    return { ...started, handshake };
  }

  it('fails when traffic is suspended during it or before it', async () => {
    const { handshake, registry } = await prepare();
    const begun = handshake();
    registry.suspension = 'token refused';
    const failure = { kind: 'failed', reason: 'token refused' };
    expect([await begun, await handshake()]).toEqual([failure, failure]);
  });

  it('refuses its peer when the verification throws, also at a later check', async () => {
    const outcome = await (await prepare()).handshake();
    const { socket, peer } = 'peer' in outcome ? outcome : expect.unreachable();
    onTestFinished(() => void socket.destroy());
    const broken = {
      ...(await credentialsOf('web')),
      get peers(): never {
        throw new Error('a bug');
      },
    };
    const refusal = { ok: false, reason: 'a bug' };
    expect(authenticate(socket, broken, peer.verifiedMs)).toEqual(refusal);
    expect(reauthenticate(peer, broken, peer.verifiedMs - 1)).toEqual(refusal);
  });
});
