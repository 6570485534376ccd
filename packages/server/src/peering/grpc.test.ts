import dns from 'node:dns';
import { promisify } from 'node:util';
import { Server, ServerCredentials, type ServerDuplexStream } from '@grpc/grpc-js';
import { FakeClock } from '@lictor/base/testing';
import { createTestCa, type TestLeaf } from '@lictor/pki/testing';
import { peeringServerName } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createGrpcDial, PEERING_GRPC } from './grpc.ts';

const nowMs = Date.now() - 3_600_000;
const [ca, otherCa] = [await createTestCa({ nowMs }), await createTestCa({ nowMs })];
const SERVER = { kind: 'server', trustDomain: ca.trustDomain, datacenter: 'dc1' } as const;
const names = { dnsNames: [peeringServerName('dc1', ca.trustDomain)] };

/** Sends a message to a server with this certificate, which returns it. */
async function echoFrom({ certPem, keyPem }: TestLeaf, host = '127.0.0.1'): Promise<string> {
  const server = new Server();
  const same = (bytes: Buffer): Buffer => bytes;
  const echo = (call: ServerDuplexStream<Buffer, Buffer>): void => void call.on('data', (bytes: Buffer) => call.write(bytes));
  server.register(`/${PEERING_GRPC.service}/${PEERING_GRPC.method}`, echo, same, same, 'bidi');
  const credentials = ServerCredentials.createSsl(null, [{ cert_chain: Buffer.from(certPem), private_key: Buffer.from(keyPem) }]);
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', credentials);
  onTestFinished(() => server.forceShutdown());
  const channel = createGrpcDial(new FakeClock())(`${host}:${port}`, {
    TrustDomain: ca.trustDomain,
    Datacenter: 'dc1',
    RootPEMs: [ca.rootPem],
  });
  void channel.send(Buffer.from('secret'));
  return String((await channel.incoming[Symbol.asyncIterator]().next()).value);
}

describe('the dialling cluster', () => {
  it('talks to a server of its peer', async () => {
    expect(await echoFrom(await ca.issue(SERVER, names))).toBe('secret');
  });

  it('resolves a name without getaddrinfo', async () => {
    using _lookup = vi.spyOn(dns.promises, 'lookup').mockRejectedValue(new Error('getaddrinfo is busy'));
    expect(await echoFrom(await ca.issue(SERVER, names), 'localhost')).toBe('secret');
  });

  it("refuses a service of the peer, even with the server's name, and a server from another CA", async () => {
    await expect(echoFrom(await ca.issue(ca.serviceId('web'), names))).rejects.toThrow('not that of a server');
    await expect(echoFrom(await otherCa.issue(SERVER, names))).rejects.toThrow('certificate');
  });
});
