import { createCsr, generatePrivateKey } from '@lictor/pki/internal';
import { beforeEach, describe, expect, it } from 'vitest';
import { createGuardedServer, type GuardedServer, MANAGER } from '../../testing/guarded-server.ts';

const OWN = 'service "edge" { policy = "write" }';

let server: GuardedServer;

const write = (entry: Record<string, unknown>) => server.port.call('ConfigEntry.Apply', { entry }, { token: MANAGER });

async function resolve(kind: 'api-gateway' | 'ingress-gateway', rules: string) {
  return (await server.port.call('ConfigEntry.ResolveEdgeGateway', { kind, name: 'edge' }, { token: await server.tokenWith(rules) })).value;
}

async function sign(service: string, dnsNames: readonly string[]) {
  const { value: roots } = await server.port.call('ConnectCA.Roots', {});
  const id = {
    kind: 'service',
    trustDomain: roots.TrustDomain,
    partition: 'default',
    namespace: 'default',
    datacenter: 'dc1',
    service,
  } as const;
  const key = await generatePrivateKey('ec', 256);
  const { value } = await server.port.call('ConnectCA.Sign', { csr: createCsr({ id, key, dnsNames }) }, { token: MANAGER });
  return { Certificate: value.CertPEM, PrivateKey: key.pem.reveal() };
}

beforeEach(async () => {
  server = await createGuardedServer();
  await write({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } });
  return () => server.stop();
});

describe('the configuration of an edge gateway', () => {
  it('has a private key only for a token that is the gateway and may read certificates', async () => {
    const pair = await sign('site', []);
    for (const Name of ['own', 'foreign']) await write({ Kind: 'inline-certificate', Name, ...pair });
    await write({
      Kind: 'api-gateway',
      Name: 'edge',
      Listeners: [{ Name: 'a', Port: 443, Protocol: 'http', TLS: { Certificates: [{ Name: 'own' }] } }],
    });
    await write({ Kind: 'http-route', Name: 'r', Parents: [{ Name: 'edge' }], Rules: [{ Services: [{ Name: 'api' }] }] });
    await expect(resolve('api-gateway', OWN)).rejects.toThrow('mesh:read');
    await expect(resolve('api-gateway', 'mesh = "read" service "edge" { policy = "read" }')).rejects.toThrow('service:write');
    expect((await resolve('api-gateway', `${OWN} mesh = "read"`)).Listeners).toMatchObject([
      { Certificates: [{ Name: 'own', Source: pair }] },
    ]);
  });

  it('has the keys of its listeners, and gives no access to others, when its entry lets it read them without mesh:read', async () => {
    const pair = await sign('site', []);
    const gateway = (Name: string) => ({
      Kind: 'api-gateway',
      Name,
      Meta: { 'readable-by-gateway': 'true' },
      Listeners: [{ Name: 'a', Port: 443, Protocol: 'http', TLS: { Certificates: [{ Name }] } }],
    });
    expect((await resolve('api-gateway', OWN)).Problems).toEqual(['there is no config entry api-gateway/edge']);
    for (const Name of ['edge', 'foreign']) {
      await write({ Kind: 'inline-certificate', Name, ...pair });
      await write(gateway(Name));
      await write({ Kind: 'http-route', Name, Parents: [{ Name }], Rules: [{ Services: [{ Name: 'api' }] }] });
    }
    const rules = `${OWN} service_prefix "" { policy = "read" }`;
    expect((await resolve('api-gateway', rules)).Listeners).toMatchObject([{ Certificates: [{ Name: 'edge', Source: pair }] }]);
    const options = { token: await server.tokenWith(rules) };
    const foreign = { kind: 'api-gateway', name: 'foreign' } as const;
    await expect(server.port.call('ConfigEntry.ResolveEdgeGateway', foreign, options)).rejects.toThrow('service:write');
    await expect(server.port.call('ConfigEntry.Get', { ...foreign, kind: 'inline-certificate' }, options)).rejects.toThrow('mesh:read');
    await expect(server.port.call('ConfigEntry.Apply', { entry: gateway('edge') }, options)).rejects.toThrow('mesh:write');
  });

  it('has only those services of an ingress gateway that the token may read', async () => {
    await write({
      Kind: 'ingress-gateway',
      Name: 'edge',
      Listeners: [{ Port: 80, Protocol: 'http', Services: [{ Name: 'a' }, { Name: 'b' }] }],
    });
    expect((await resolve('ingress-gateway', `${OWN} service "b" { policy = "read" }`)).Upstreams).toMatchObject([{ Service: 'b' }]);
  });

  it('has the DNS names that the CA signs for it alone, and never those of servers (CVE-2021-37219)', async () => {
    const ofServers = ['server.dc1.consul', 'n1.server.dc1.consul', '*.dc1.consul'];
    const Listeners = [{ Port: 443, Protocol: 'http', Services: [{ Name: 'a', Hosts: ['Server.test:8443', ...ofServers] }] }];
    await write({ Kind: 'ingress-gateway', Name: 'edge', Listeners });
    await expect(sign('edge', ['server.test'])).rejects.toThrow('not allowed');
    await write({ Kind: 'ingress-gateway', Name: 'edge', Listeners, TLS: { Enabled: true } });
    const { DnsNames, Problems } = await resolve('ingress-gateway', OWN);
    expect(DnsNames).toEqual(['*.ingress.consul', '*.ingress.dc1.consul', 'server.test']);
    expect(Problems).toHaveLength(ofServers.length);
    await sign('edge', DnsNames);
    await expect(sign('web', DnsNames)).rejects.toThrow('not allowed');
    for (const name of [...ofServers, 'other.test']) await expect(sign('edge', [name])).rejects.toThrow(`not allowed: ${name}`);
  });

  it.each([1, 40])('has no more DNS names than fit into a certificate, with hosts of %i labels', async (labels) => {
    const Hosts = Array.from({ length: 130 }, (_, at) => `host-${at}${'.test'.repeat(labels)}`);
    const Listeners = [{ Port: 443, Protocol: 'http', Services: [{ Name: 'a', Hosts }] }];
    await write({ Kind: 'ingress-gateway', Name: 'edge', Listeners, TLS: { Enabled: true } });
    const { DnsNames, Problems } = await resolve('ingress-gateway', OWN);
    await sign('edge', DnsNames);
    expect(DnsNames).toEqual(expect.arrayContaining(Hosts.slice(0, 60)));
    expect(Problems.at(-1)).toContain(Hosts.at(-1));
  });
});
