import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import * as https from 'node:https';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { createTestCa } from '@lictor/pki/testing';
import { closed } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { appsBehind, ask, createEchoApp } from '../traffic/support/apps.ts';
import { HTTP_EVERYWHERE, PROXIES, SUBSETS, TestMesh } from '../traffic/support/mesh.ts';

describe.each(PROXIES)('a terminating gateway, with %s proxies', (kind) => {
  let mesh: TestMesh;
  let gatewayPort: number;
  let ports: Record<'db' | 'api' | 'named' | 'secure', number>;

  const link = (...Services: object[]) => mesh.write({ Kind: 'terminating-gateway', Name: 'terminating-gateway', Services });
  const external = async (Service: string, app: Server, fields: object = {}) =>
    mesh.put('/v1/catalog/register', {
      Node: 'outside',
      Address: '127.0.0.1',
      Service: { Service, Port: await mesh.listen(app), ...fields },
    });
  const greeting = async (): Promise<string> =>
    (
      await connect(ports.db, '127.0.0.1')
        .take(1)
        .toArray()
        .catch(() => [])
    ).join('');

  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind);
    await mesh.write(HTTP_EVERYWHERE, { Kind: 'service-defaults', Name: 'db', Protocol: 'tcp' });
    gatewayPort = (await mesh.gateway('terminating-gateway')).port;
    ports = await mesh.caller('db', 'api', 'named', 'secure');
  });
  afterAll(() => mesh.stop());

  it('case-terminating-gateway-without-services: listens before a service is linked', async () => {
    await expect
      .poll(() =>
        once(
          connect(gatewayPort, '127.0.0.1')
            .on('error', () => undefined)
            .end(),
          'connect',
        ),
      )
      .toEqual([]);
  });

  it('case-terminating-gateway-simple: connects to a service outside the mesh, until an intention denies it', async () => {
    await external(
      'db',
      createServer((socket) => socket.on('error', () => undefined).write('this is db')),
    );
    await link({ Name: 'db' });
    await expect.poll(greeting).toBe('this is db');
    const open = connect(ports.db, '127.0.0.1').on('error', () => undefined);
    await once(open, 'data');
    await Promise.all([closed(open), mesh.write({ Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'web', Action: 'deny' }] })]);
    // This caller sends nothing, so Envoy's RBAC filter alone would let it read the greeting.
    expect(await greeting()).toBe('');
    await expect.poll(() => mesh.traffic('db')).toMatchObject([{ Source: 'web', LastDenial: { Rule: 'db/web' } }]);
  });

  it('passes a denied caller while the service is in audit mode', async () => {
    const entry = { Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'web', Action: 'deny' }] };
    await mesh.write({ ...entry, Audit: true });
    await expect.poll(greeting).toBe('this is db');
    await mesh.write(entry);
    await expect.poll(greeting).toBe('');
  });

  it('case-terminating-gateway-subsets: uses all instances, or those of a subset', async () => {
    for (const version of ['v1', 'v2']) await external('api', createEchoApp(version), { ID: version, Meta: { version } });
    await link({ Name: '*' });
    await expect.poll(() => appsBehind(ports.api)).toEqual(['v1', 'v2']);
    await mesh.write({ Kind: 'service-resolver', Name: 'api', Subsets: SUBSETS, DefaultSubset: 'v1' });
    await expect.poll(() => appsBehind(ports.api)).toEqual(['v1']);
    await expect.poll(() => mesh.traffic('api')).toMatchObject([{ Source: 'web', Protocol: 'http' }]);
  });

  it('fails over from a subset without instances to one behind the gateway', async () => {
    const Subsets = { ...SUBSETS, v3: { Filter: 'Service.Meta.version == v3' } };
    const Failover = { v3: { Targets: [{ ServiceSubset: 'v2' }] } };
    await mesh.write({ Kind: 'service-resolver', Name: 'api', Subsets, DefaultSubset: 'v3', Failover });
    await expect.poll(() => appsBehind(ports.api)).toEqual(['v2']);
  });

  it('applies L7 intentions', async () => {
    const Permissions = [{ Action: 'deny', HTTP: { PathPrefix: '/admin' } }];
    await mesh.write({ Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', Permissions }] });
    await expect
      .poll(() => Promise.all(['/', '/admin'].map((path) => ask(ports.api, path))))
      .toMatchObject([{ status: 200 }, { status: 403 }]);
  });

  it('case-terminating-gateway-hostnames: resolves a host name and sends it as the host, unless that is turned off', async () => {
    await external('named', createEchoApp('named'), { Address: 'localhost' });
    const host = async () => (await ask(ports.named, '/', { headers: { host: 'mine' } })).received?.host;
    await expect.poll(host).toBe('localhost');
    await link({ Name: 'named', DisableAutoHostRewrite: true });
    await expect.poll(host).toBe('mine');
  });

  it('calls by TLS with its own certificate, and only a server that has the name in SNI', async () => {
    const ca = await createTestCa({ nowMs: Date.now() - 3_600_000 });
    const { certPem: cert, keyPem: key } = await ca.issue(ca.serviceId('outside'), { dnsNames: ['secure.example'] });
    const [CAFile, CertFile, KeyFile] = Object.entries({ ca: ca.rootPem, cert, key }).map(([name, pem]) => {
      writeFileSync(join(mesh.agent.folder, name), pem);
      return join(mesh.agent.folder, name);
    });
    await external(
      'secure',
      https.createServer({ ca: ca.rootPem, cert, key, requestCert: true }, (_request, response) => response.end('secret')),
    );
    await link({ Name: 'secure', CAFile, CertFile, KeyFile, SNI: 'secure.example' });
    await expect.poll(() => ask(ports.secure)).toMatchObject({ text: 'secret' });
    await link({ Name: 'secure', CAFile, CertFile, KeyFile, SNI: 'other.example' });
    await expect.poll(() => ask(ports.secure)).toMatchObject({ status: 503 });
  });

  it.runIf(kind === 'built-in')('uses a TLS file that appears after the service was linked', async () => {
    const file = (name: string): string => join(mesh.agent.folder, name);
    await link({ Name: 'secure', CAFile: file('late'), CertFile: file('cert'), KeyFile: file('key'), SNI: 'secure.example' });
    await expect.poll(async () => (await ask(ports.secure)).text).toContain('TLS files are unusable');
    copyFileSync(file('ca'), file('late'));
    await expect.poll(() => ask(ports.secure)).toMatchObject({ text: 'secret' });
  });
});
