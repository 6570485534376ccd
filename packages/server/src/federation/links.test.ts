import { X509Certificate } from 'node:crypto';
import { silentLogger, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RpcListener } from '../server-rpc/index.ts';
import { RpcTls } from '../tls/index.ts';
import { createAgentCa, EVERYTHING_VERIFIED } from '../tls/testing/certificates.ts';
import { createGatewayLinks } from './links.ts';
import type { GatewayFederation, GossipMessage, SendGossip } from './types.ts';

const deps = { clock: systemClock, logger: silentLogger, metrics: silentMetrics };
const ECHO: GatewayFederation = {
  gatewaysOf: () => [],
  announce: () => undefined,
  attach: () => undefined,
  receive: async ({ bytes }) => bytes,
};
const MESSAGE: GossipMessage = { kind: 'stream', from: '127.0.0.1:1', bytes: Buffer.of(7) };
const ca = await createAgentCa();
const tlsOf = async (name: string, options = {}) => new RpcTls({ ...EVERYTHING_VERIFIED, ...options }, await ca.material(name));

/** Sends a message to a server of dc1, whose port stands in for a gateway. */
async function sendAs(name: string, message = MESSAGE, datacenter = 'dc1') {
  const tls = await tlsOf('server.dc1.consul');
  const { service } = createGatewayLinks(ECHO, tls, deps);
  const listener = new RpcListener({ host: '127.0.0.1', port: 0, credentials: tls.serverCredentials }, deps);
  listener.server.addService(service.definition, service.implementation);
  const port = await listener.start();
  const { promise: send, resolve: attach } = Promise.withResolvers<SendGossip>();
  const caller = createGatewayLinks({ ...ECHO, attach, gatewaysOf: () => [`127.0.0.1:${port}`] }, await tlsOf(name), deps);
  onTestFinished(() => listener.stop(0));
  onTestFinished(() => caller.close());
  return (await send)({ datacenter, node: 'one' }, message, new AbortController().signal);
}

describe('links through mesh gateways', () => {
  it("carry the gossip of another datacenter's server", async () => {
    expect([...(await sendAs('server.dc2.consul'))!]).toEqual([7]);
  });

  it('leave Raft closed to that server', async () => {
    const sslPeerCertificate = new X509Certificate((await ca.material('server.dc2.consul')).certPem).toLegacyObject();
    const { refusalOfServer } = await tlsOf('server.dc1.consul');
    expect(refusalOfServer({ getAuthContext: () => ({ sslPeerCertificate }) })).toContain('not valid for server.dc1.consul');
  });

  it.each(['client.dc2.consul', 'server.dc2.example', '*.dc2.consul'])('refuse gossip from %s', async (name) => {
    await expect(sendAs(name)).rejects.toThrow("not a server's");
  });

  it('refuse a gateway that leads to the wrong datacenter', async () => {
    await expect(sendAs('server.dc2.consul', MESSAGE, 'dc3')).rejects.toThrow('not valid for server.dc3.consul');
  });

  it.each([{ from: 'server.dc3:1' }, { kind: 'packet', bytes: Buffer.alloc(65_536) }] as const)(
    'refuse invalid message %#',
    async (fields) => {
      await expect(sendAs('server.dc2.consul', { ...MESSAGE, ...fields })).rejects.toThrow('invalid gossip message');
    },
  );

  it.each(['verifyIncoming', 'verifyServerHostname'])('require %s', async (option) => {
    const tls = await tlsOf('server.dc1.consul', { [option]: false });
    expect(() => createGatewayLinks(ECHO, tls, deps)).toThrow('requires verify_incoming');
  });
});
