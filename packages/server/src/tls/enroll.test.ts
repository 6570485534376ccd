import * as grpc from '@grpc/grpc-js';
import { systemClock } from '@lictor/base/system';
import { createTestCa, type TestCa } from '@lictor/pki/testing';
import { LictorError, Secret } from '@lictor/protocol/internal';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createEnrolledCalls } from '../agent-rpc.ts';
import { AGENT_CALLS, createServerRpcService, ENROLL_CALLS, ENROLL_LIMITS, RpcListener, ServerRpcClient } from '../server-rpc/index.ts';
import { CALLS } from '../server-rpc/protocol.ts';
import { QUIET } from '../server-rpc/testing/peers.ts';
import { AgentTls, enrollTls } from './agent-tls.ts';
import type { RpcTlsMaterial } from './material.ts';
import { RpcTls } from './rpc-tls.ts';
import { type AgentCa, createAgentCa, EVERYTHING_VERIFIED } from './testing/certificates.ts';

const HOSTNAME_ANY = { ...EVERYTHING_VERIFIED, verifyServerHostname: false };
const NO_CERT = { certPem: '', keyPem: new Secret('') };

let ca: AgentCa;
let mesh: TestCa;
let server: RpcTlsMaterial;
beforeAll(async () => {
  ca = await createAgentCa();
  mesh = await createTestCa({ nowMs: systemClock.now() - 60_000 });
  server = await ca.material('server.dc1.consul');
});

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** The RPC port of a server, whose services answer with their names. */
async function listen(options = EVERYTHING_VERIFIED): Promise<{ readonly tls: RpcTls; readonly address: string }> {
  const tls = new RpcTls(options, server);
  const { serverCredentials, enrollCredentials } = tls;
  const listener = new RpcListener({ host: '127.0.0.1', port: 0, credentials: serverCredentials, enrollCredentials }, QUIET);
  const add = (to: RpcListener['server'], name: string, more: Parameters<typeof createServerRpcService>[0]): void => {
    const { definition, implementation } = createServerRpcService(more, () => Promise.resolve(name), QUIET);
    to.addService(definition, implementation);
  };
  add(listener.server, 'servers', { authorize: tls.refusalOfServer });
  add(listener.server, 'agents', { calls: AGENT_CALLS, authorize: tls.refusalOfAgent });
  add(listener.enrollServer, 'enrolment', { calls: ENROLL_CALLS, limits: ENROLL_LIMITS });
  cleanups.push(() => listener.stop(0));
  return { tls, address: `127.0.0.1:${await listener.start()}` };
}

/** The answer, or the code and message of the error. */
async function ask(address: string, credentials: grpc.ChannelCredentials, calls = AGENT_CALLS): Promise<string> {
  const client = new ServerRpcClient({ calls, credentials: () => credentials }, QUIET);
  try {
    return String(await client.call(address, 'AutoEncrypt.Sign', {}, {}));
  } catch (error) {
    const { code, message } = LictorError.from(error);
    return `${code}: ${message}`;
  } finally {
    client.close();
  }
}

async function meshAgent(more: Partial<Parameters<TestCa['issue']>[1]> = {}, id = {}): Promise<grpc.ChannelCredentials> {
  const agent = { kind: 'agent', trustDomain: mesh.trustDomain, partition: 'default', datacenter: 'dc1', node: 'n1', ...id } as const;
  return agentWith(await mesh.issue(agent, more));
}

function agentWith({ certPem, keyPem }: { readonly certPem: string; readonly keyPem: string }): grpc.ChannelCredentials {
  return new AgentTls(EVERYTHING_VERIFIED, { caPems: [ca.pem], certPem, keyPem: new Secret(keyPem) }).channelCredentials;
}

const trustOf = (from: TestCa) => ({ trustDomain: from.trustDomain, datacenter: 'dc1', rootPems: [from.rootPem], intermediatePems: [] });
const anonymous = (caPems = [ca.pem], options = EVERYTHING_VERIFIED): grpc.ChannelCredentials => enrollTls(options, { caPems, ...NO_CERT });

describe('an agent without a certificate', () => {
  it('reaches the enrolment service', async () => {
    const { address } = await listen();
    expect(await ask(address, anonymous(), ENROLL_CALLS)).toBe('enrolment');
  });

  it('reaches no other service (CVE-2021-37219)', async () => {
    const { address, tls } = await listen();
    tls.trustMesh(trustOf(mesh));
    const withoutPreface = new AgentTls(EVERYTHING_VERIFIED, { caPems: [ca.pem], ...NO_CERT }).channelCredentials;
    for (const calls of [CALLS, AGENT_CALLS]) {
      expect(await ask(address, anonymous(), calls)).toMatch(/does not implement the method/);
      expect(await ask(address, withoutPreface, calls)).toMatch(/^unavailable/);
    }
    expect(await ask(address, await meshAgent(), ENROLL_CALLS)).toMatch(/does not implement the method/);
  });

  it('refuses servers that its CA does not verify, when it has a CA', async () => {
    const { address } = await listen();
    const otherCa = await createAgentCa();
    expect(await ask(address, anonymous([otherCa.pem]), ENROLL_CALLS)).toMatch(/^unavailable/);
    expect(await ask(address, anonymous([ca.pem], { ...EVERYTHING_VERIFIED, datacenter: 'dc2' }), ENROLL_CALLS)).toMatch(
      /server\.dc2\.consul/,
    );
    expect(await ask(address, anonymous([ca.pem], { ...HOSTNAME_ANY, datacenter: 'dc2' }), ENROLL_CALLS)).toBe('enrolment');
  });

  it('accepts any server when it has no CA, as in Consul', async () => {
    const { address } = await listen();
    expect(await ask(address, anonymous([]), ENROLL_CALLS)).toBe('enrolment');
  });
});

describe('an enrolled agent', () => {
  it('trusts the CAs that the servers have sent, except those that were replaced in its files', async () => {
    const { address } = await listen();
    const files = { caFile: '', caPath: '', certFile: '', keyFile: '' };
    const callAfterReload = (before: string, caPems: readonly string[]) => {
      const calls = createEnrolledCalls({ options: EVERYTHING_VERIFIED, files, material: { caPems: [before], ...NO_CERT } }, QUIET);
      calls.use({ ...server, manualCaPems: [ca.pem], verifiesServerHostname: true });
      calls.reloadTls({ caPems, ...NO_CERT });
      return calls.call(address, 'Status.Leader', {}, {}).finally(() => calls.close());
    };
    const other = (await createAgentCa()).pem;
    expect(await callAfterReload(other, [other])).toBe('agents');
    expect(await callAfterReload(ca.pem, [])).toBe('agents');
    await expect(callAfterReload(ca.pem.replaceAll('\n', '\r\n'), [other])).rejects.toMatchObject({ code: 'unavailable' });
  });
});

describe('a certificate of the mesh', () => {
  it('is refused until the mesh is trusted', async () => {
    const { address, tls } = await listen();
    const agent = await meshAgent();
    expect(await ask(address, agent)).toMatch(/^unavailable/);
    tls.trustMesh(trustOf(mesh));
    expect(await ask(address, agent)).toBe('agents');
  });

  it.each([EVERYTHING_VERIFIED, HOSTNAME_ANY])(
    'of an agent never allows it to act as a server, whatever names it has (CVE-2021-37219): %j',
    async (options) => {
      const { address, tls } = await listen(options);
      tls.trustMesh(trustOf(mesh));
      for (const dnsNames of [['localhost'], ['server.dc1.consul']]) {
        expect(await ask(address, await meshAgent({ dnsNames }), CALLS)).toMatch(/not a server's/);
      }
    },
  );

  it('of a service, or of an agent of another datacenter, is refused (CVE-2021-37219)', async () => {
    const { address, tls } = await listen();
    tls.trustMesh(trustOf(mesh));
    const callers = [
      agentWith(await mesh.issue(mesh.serviceId('web'))),
      await meshAgent({}, { datacenter: 'dc2' }),
      await meshAgent({}, { trustDomain: 'other.consul' }),
    ];
    for (const caller of callers) {
      expect(await ask(address, caller)).toMatch(/belongs to the mesh, but not to a client agent of dc1/);
      expect(await ask(address, caller, CALLS)).toMatch(/not a server's/);
    }
  });

  it('does not change the permissions of certificates of the agents’ CA', async () => {
    const { address, tls } = await listen();
    tls.trustMesh(trustOf(mesh));
    const other = new RpcTls(EVERYTHING_VERIFIED, server).channelCredentials;
    expect([await ask(address, other), await ask(address, other, CALLS)]).toEqual(['agents', 'servers']);
    const { certPem, keyPem } = await ca.material('client.dc1.consul');
    const client = agentWith({ certPem, keyPem: keyPem.reveal() });
    expect(await ask(address, client)).toBe('agents');
    expect(await ask(address, client, CALLS)).toMatch(/not valid for server\.dc1\.consul/);
  });

  it('is accepted after rotations of the root and reloads of the files', async () => {
    const { address, tls } = await listen();
    const next = await createTestCa({ nowMs: systemClock.now() - 60_000 });
    tls.trustMesh({ ...trustOf(mesh), rootPems: [mesh.rootPem, next.rootPem] });
    const agent = await meshAgent();
    expect(await ask(address, agent)).toBe('agents');
    tls.replace(server);
    expect(await ask(address, agent)).toBe('agents');
    tls.trustMesh(trustOf(next));
    expect(await ask(address, agent)).toMatch(/^unavailable/);
    expect(() => tls.trustMesh({ ...trustOf(mesh), rootPems: ['nothing'] })).toThrow();
  });

  it('is never accepted as that of a server', async () => {
    const { certPem, keyPem } = await mesh.issue(mesh.serviceId('web'), { dnsNames: ['server.dc1.consul'] });
    const fake = new RpcTls(HOSTNAME_ANY, { caPems: [ca.pem], certPem, keyPem: new Secret(keyPem) });
    const listener = new RpcListener({ host: '127.0.0.1', port: 0, credentials: fake.serverCredentials }, QUIET);
    cleanups.push(() => listener.stop(0));
    const address = `127.0.0.1:${await listener.start()}`;
    const other = new RpcTls(HOSTNAME_ANY, server);
    other.trustMesh(trustOf(mesh));
    expect(await ask(address, other.channelCredentials)).toMatch(/^unavailable/);
  });
});
