import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import * as tls from 'node:tls';
import { createClient } from '@lictor/sdk';
import { join } from '@lictor/sdk/connect';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process.ts';
import { appsBehind, ask } from '../traffic/support/apps.ts';
import { startDatacenters } from '../traffic/support/datacenters.ts';
import { PROXIES, SUBSETS, type TestMesh } from '../traffic/support/mesh.ts';

const MODES = { direct: 'none', near: 'local', far: 'remote' };
const appAt = (port: number) =>
  ask(port).then(
    ({ app }) => app,
    () => undefined,
  );

describe.each(PROXIES)('mesh gateways, with %s proxies', (kind) => {
  let dc1: TestMesh;
  let dc2: TestMesh;
  let gateways: Awaited<ReturnType<TestMesh['gateway']>>[];
  let ports: Record<keyof typeof MODES | 'api', number>;
  let edge: { near: number; far: number };

  beforeAll(async () => {
    [dc1, dc2] = await startDatacenters(kind, { keyType: 'rsa', keyBits: 2048 });
    gateways = await Promise.all([dc1.gateway('mesh-gateway'), dc2.gateway('mesh-gateway')]);
  });
  afterAll(() => Promise.all([dc1.stop(), dc2.stop()]));

  it('case-gateway-without-services: listen before there is a service', async () => {
    await expect
      .poll(() =>
        once(
          connect(gateways[0]!.port, '127.0.0.1')
            .on('error', () => undefined)
            .end(),
          'connect',
        ),
      )
      .toEqual([]);
  });

  it.each(['local_agent', 'nobody.default.dc1.internal.x.consul', ''])(
    'close a connection for the server name "%s"',
    async (servername) => {
      await expect(once(tls.connect({ host: '127.0.0.1', port: gateways[0]!.port, servername }), 'secureConnect')).rejects.toMatchObject({
        code: 'ECONNRESET',
      });
    },
  );

  it('case-multidc-rsa-ca: are not needed for a call to another datacenter under an RSA root', async () => {
    for (const [Name, Mode] of Object.entries(MODES)) {
      await dc1.write(
        { Kind: 'service-defaults', Name, MeshGateway: { Mode } },
        { Kind: 'service-resolver', Name, Redirect: { Datacenter: 'dc2' } },
      );
    }
    await Promise.all(Object.keys(MODES).map((name) => dc2.service(name)));
    ports = await dc1.caller('direct', 'near', 'far', 'api');
    await expect.poll(() => appAt(ports.direct)).toBe('direct');
    const { Roots } = await dc2.agent.json<{ Roots: { RootCert: string }[] }>('/v1/connect/ca/roots');
    expect(Roots.map(({ RootCert }) => new X509Certificate(RootCert).publicKey.asymmetricKeyType)).toEqual(['rsa']);
  });

  it('case-cfg-resolver-dc-failover-gateways-remote: carry a failover, to the subset that the caller names', async () => {
    const defaults = { Kind: 'service-defaults', Name: 'api', Protocol: 'http', MeshGateway: { Mode: 'remote' } };
    const resolver = { Kind: 'service-resolver', Name: 'api', Subsets: SUBSETS };
    const failOverTo = (ServiceSubset: string) =>
      dc1.write({ ...resolver, Failover: { '*': { Targets: [{ Datacenter: 'dc2', ServiceSubset }] } } });
    await Promise.all([dc1.write(defaults), dc2.write(defaults, resolver), failOverTo('v1')]);
    const [own] = await Promise.all([dc1.service('api'), ...['v1', 'v2'].map((version) => dc2.service('api', { version }))]);
    await expect.poll(() => appsBehind(ports.api)).toEqual(['api']);
    await own.stop('SIGKILL');
    await expect.poll(() => appsBehind(ports.api)).toEqual(['api-v1']);
    await failOverTo('v2');
    await expect.poll(() => appsBehind(ports.api)).toEqual(['api-v2']);
  });

  it('carry the calls of a Node program, whose identity the destination still sees', async () => {
    const client = createClient({ address: dc1.agent.address });
    const program = await join('program', { client });
    onTestFinished(() => program.close({ drainMs: 0 }).then(() => client.close()));
    expect(await (await program.fetch('http://api.service.consul/')).text()).toContain('/dc/dc1/svc/program');
  });

  it('case-ingress-mesh-gateways-resolver: carry the calls of an ingress gateway', async () => {
    const [near = 0, far = 0] = await freePorts(2);
    edge = { near, far };
    const Listeners = Object.entries(edge).map(([Name, Port]) => ({ Port, Services: [{ Name }] }));
    await dc1.write({ Kind: 'ingress-gateway', Name: 'ingress-gateway', Listeners });
    await dc1.gateway('ingress-gateway');
    await expect.poll(() => Promise.all([near, far].map(appAt))).toEqual(['near', 'far']);
  });

  const reachable = async () => (await Promise.all([...Object.values(ports), ...Object.values(edge)].map(appAt))).filter(Boolean);

  it("case-gateways-local: the mode local needs the gateway of the caller's datacenter", async () => {
    await expect.poll(reachable).toEqual(['direct', 'near', 'far', 'api-v2', 'near', 'far']);
    await gateways[0]!.process.stop('SIGKILL');
    expect(await reachable()).toEqual(['direct', 'far', 'api-v2', 'far']);
  });

  it("case-gateways-remote: the mode remote needs the gateway of the destination's datacenter", async () => {
    await gateways[1]!.process.stop('SIGKILL');
    expect(await reachable()).toEqual(['direct']);
  });
});
