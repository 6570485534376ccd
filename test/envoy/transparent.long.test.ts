import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LICTOR } from '../support/process.ts';
import { canRunPods, HUB, type Pod, PodNetwork } from './support/pods.ts';

const REFUSED = { refused: expect.any(String) };
/** A valid host whose server name would not fit into TLS. */
const TOO_LONG = `${'label.'.repeat(40)}test`;
const EXTRA_SIDECAR_PORT = 20_001;
const TRANSPARENT = { Kind: 'proxy-defaults', Name: 'global', Mode: 'transparent', Expose: { Checks: true } };
const intention = (Name: string, Action: string, source = 'web'): object => ({
  Kind: 'service-intentions',
  Name,
  Sources: [{ Name: source, Action }],
});
const defaults = (Name: string, fields: object): object => ({ Kind: 'service-defaults', Name, ...fields });

describe.skipIf(!canRunPods()).each(['Envoy', 'built-in'])('transparent proxies (%s)', (kind) => {
  const isEnvoy = kind === 'Envoy';
  let network: PodNetwork;
  let web: Pod;
  let api: Pod;
  let db: Pod;

  async function redirect(pod: Pod, name: string, ...flags: readonly string[]): Promise<void> {
    const place = [`-proxy-id=${name}-sidecar-proxy`, `-netns=/proc/${await pod.pid()}/ns/net`];
    await network.hub.run(LICTOR, 'connect', 'redirect-traffic', '-proxy-uid=0', `-consul-dns-ip=${HUB}`, ...place, ...flags);
  }

  async function addService(Name: string, sidecar: object = {}): Promise<Pod> {
    const pod = await network.addPod();
    await pod.app(Name, 8080);
    await network.api('/v1/agent/service/register', {
      Name,
      Address: pod.address,
      Port: 8080,
      // The firewall lets this check pass only through the sidecar.
      Check: { HTTP: `http://${pod.address}:8080/health`, Interval: '1s' },
      Connect: { SidecarService: { Check: { TTL: '1h', Status: 'passing' }, ...sidecar } },
    });
    await redirect(pod, Name, `-exclude-inbound-port=${EXTRA_SIDECAR_PORT}`);
    // The connections of `web` move to a worker thread.
    await (isEnvoy ? pod.envoy(`-sidecar-for=${Name}`) : pod.builtIn(Name === 'web' ? '2-2' : '1', `-sidecar-for=${Name}`));
    return pod;
  }

  beforeAll(async () => {
    network = new PodNetwork(['shop.test', 'bank.test', 'other.test', TOO_LONG]);
    await network.start('bank.test');
    await network.write(TRANSPARENT, defaults('api', { Protocol: 'http' }), intention('*', 'deny', '*'), intention('api', 'allow'));
    await Promise.all([80, 443, 5432].map((port) => network.hub.app('outside', port)));
    [web, api, db] = await Promise.all([
      addService('web'),
      addService('api', { TaggedAddresses: { virtual: { Address: '10.96.0.10', Port: 80 } } }),
      addService('db', { TaggedAddresses: { virtual: { Address: 'FD00:0::DB' } } }),
    ]);
  }, 300_000);
  afterAll(() => network.stop());

  const BY_MESH = { app: 'api', from: '127.0.0.1', received: { 'x-forwarded-client-cert': expect.stringContaining('/svc/web') } };

  it('lead the name in DNS, a tagged address and a manual address of a service into the mesh', async () => {
    await network.api('/v1/internal/service-virtual-ip', { Service: 'api', ManualVIPs: ['10.96.0.11'] });
    for (const host of ['api.virtual.consul', '10.96.0.10:1234', '10.96.0.11'])
      await expect.poll(() => web.call(host)).toMatchObject(BY_MESH);
  });

  const clusters = (): Promise<string> => web.run('curl', '-s', `127.0.0.1:19000/${isEnvoy ? 'clusters' : 'status'}`);

  it('have the upstreams that the intentions allow, with the defaults of UpstreamConfig', async () => {
    expect(await clusters()).not.toContain('db.default');
    await network.write(defaults('web', { UpstreamConfig: { Defaults: { Limits: { MaxConnections: 77 } } } }), intention('db', 'allow'));
    await expect.poll(clusters).toMatch(isEnvoy ? /^db\.default.*max_connections::77$/m : 'db.default');
    await expect.poll(() => web.call('db.virtual.consul:5432', '--max-time', '2')).toMatchObject({ app: 'db', from: '127.0.0.1' });
  });

  it('answer a denied call themselves', async () => {
    await network.write(defaults('vault', { Protocol: 'http' }));
    await expect
      .poll(() => web.run('setpriv', '--reuid=65534', 'curl', '-sm2', '-w%{http_code}', 'vault.virtual.consul'))
      .toMatch(/^RBAC: access denied[^]*403$/);
  });

  it('follow the routes of an implied upstream', async () => {
    const route = { Match: { HTTP: { PathPrefix: '/old' } }, Destination: { PrefixRewrite: '/new' } };
    await network.write({ Kind: 'service-router', Name: 'api', Routes: [route] });
    await expect.poll(() => web.call('api.virtual.consul/old')).toMatchObject({ ...BY_MESH, target: '/new' });
  });

  it('refuse plain connections, except for the checks of the agent', async () => {
    expect(await network.hub.call(`${api.address}:8080`)).toEqual(REFUSED);
    await expect.poll(() => network.api('/v1/health/state/critical').then(JSON.parse)).toEqual([]);
    const [check] = JSON.parse(await network.api('/v1/health/checks/api')) as { ExposedPort: number }[];
    const url = `${api.address}:${check?.ExposedPort}/health`;
    expect(await network.hub.call(url)).toMatchObject({ app: 'api' });
    expect(await web.call(url)).toEqual(REFUSED);
  });

  it("reach an instance's own address only with DialedDirectly", async () => {
    expect(await web.call(`${api.address}:8080`)).toEqual(REFUSED);
    await network.write(defaults('api', { Protocol: 'http', TransparentProxy: { DialedDirectly: true } }));
    await expect.poll(() => web.call(`${api.address}:8080`)).toMatchObject(BY_MESH);
  });

  if (!isEnvoy)
    it("answer a denied call to an instance's own address, in every thread", async () => {
      await network.write({ ...TRANSPARENT, Config: { refuse_denied_calls: true } }, intention('api', 'deny'));
      const status = () => web.run('setpriv', '--reuid=65534', 'curl', '-sm5', '-o/dev/null', '-w%{http_code}', `${api.address}:8080`);
      await expect.poll(clusters).not.toContain('api.default');
      await expect.poll(() => Promise.all(Array.from({ length: 8 }, status))).toEqual(Array(8).fill('403'));
      await network.write(TRANSPARENT, intention('api', 'allow'));
      await expect.poll(() => web.call(`${api.address}:8080`)).toMatchObject(BY_MESH);
    });

  it('tell the services of one pod apart by the port, at its virtual address and at its own', async () => {
    await network.api('/v1/agent/service/register', {
      Kind: 'connect-proxy',
      Name: 'admin-proxy',
      Address: api.address,
      Port: EXTRA_SIDECAR_PORT,
      TaggedAddresses: { virtual: { Address: '10.96.0.11', Port: 90 } },
      Meta: { 'k8s-extra-port': 'true' },
      Proxy: { DestinationServiceName: 'admin', LocalServicePort: 9090, Mode: 'direct' },
    });
    await Promise.all([api.app('admin', 9090), api.start(/public listener/, LICTOR, 'connect', 'proxy', '-proxy-id=admin-proxy')]);
    await network.write(intention('admin', 'allow'));
    for (const host of ['10.96.0.11:90', `${api.address}:9090`])
      await expect.poll(() => web.call(host, '--max-time', '2')).toMatchObject({ app: 'admin', from: '127.0.0.1' });
    for (const host of ['10.96.0.11:91', `${api.address}:8080`]) await expect.poll(() => web.call(host)).toMatchObject(BY_MESH);
  });

  it("accept plain connections at the service's port while they are permissive", async () => {
    await network.write({ Kind: 'mesh', AllowEnablingPermissiveMutualTLS: true }, defaults('db', { MutualTLSMode: 'permissive' }));
    await expect.poll(() => network.hub.call(`${db.address}:8080`)).toMatchObject({ app: 'db', from: '127.0.0.1' });
    expect(await network.hub.call(`${db.address}:8081`)).toEqual(REFUSED);
    expect(await web.call('db.virtual.consul')).toMatchObject({ app: 'db' });
    await network.write(defaults('db', { MutualTLSMode: 'strict' }));
    await expect.poll(() => network.hub.call(`${db.address}:8080`)).toEqual(REFUSED);
  });

  it('carry IPv6 when they listen for it', async () => {
    const dual = await addService('dual', { Proxy: { Config: { bind_address: '::' } } });
    await dual.run('ip', 'addr', 'add', 'fd00::2/64', 'dev', 'eth0', 'nodad');
    await network.write(intention('db', 'allow', '*'));
    await expect.poll(() => dual.call('[fd00::db]', '--max-time', '2')).toMatchObject({ app: 'db' });
  });

  it('close a connection to the outbound listener itself', async () => {
    expect(await web.call('127.0.0.1:15001')).toEqual(REFUSED);
    expect(await clusters()).not.toContain(':15001');
  });

  it('send destinations through a terminating gateway, and other hosts at their ports as before', async () => {
    await network.write(
      defaults('shop', { Protocol: 'http', Destination: { Addresses: ['shop.test'], Port: 80 } }),
      defaults('bank', { Destination: { Addresses: ['bank.test', TOO_LONG], Port: 443 } }),
      defaults('legacy', { Destination: { Addresses: [HUB], Port: 5432 } }),
      ...['shop', 'bank', 'legacy'].map((name) => intention(name, 'allow')),
    );
    const gateway = await network.addGateway('shop', 'bank', 'legacy');
    for (const url of ['shop.test', 'https://bank.test', `${HUB}:5432`])
      await expect.poll(() => web.call(url)).toMatchObject({ from: gateway.address });
    for (const url of ['other.test', 'https://other.test']) expect(await web.call(url)).toMatchObject({ from: web.address });
    expect(await web.call('api.virtual.consul:80')).toMatchObject(BY_MESH);
  });

  it('refuse all other hosts with MeshDestinationsOnly', async () => {
    await network.write({ Kind: 'mesh', TransparentProxy: { MeshDestinationsOnly: true } });
    for (const url of ['other.test', 'https://other.test']) await expect.poll(() => web.call(url)).toEqual(REFUSED);
    await expect.poll(() => db.call('shop.test')).toEqual(REFUSED);
    for (const url of ['shop.test', 'api.virtual.consul']) expect(await web.call(url)).toHaveProperty('app');
  });

  // The remaining cases concern only the firewall, so one kind of proxy is enough.
  it.skipIf(isEnvoy)('leave calls to the own address local, and get all DNS queries but their own at a port', async () => {
    for (const [listen, connect] of [
      ['UDP4-RECVFROM', 'UDP4'],
      ['TCP4-LISTEN', 'TCP4'],
    ])
      await web.start(/receiving|listening/, 'socat', '-d', '-d', `${listen}:8600,bind=127.0.0.1,fork`, `${connect}:${HUB}:53`);
    const flags = ['-proxy-uid=0', '-proxy-inbound-port=20000', '-exclude-inbound-port=20000-20015', '-consul-dns-port=8600', '-all-dns'];
    await web.run('env', 'CONSUL_HTTP_ADDR=127.0.0.1:1', LICTOR, 'connect', 'redirect-traffic', ...flags);
    expect(await web.call(`${web.address}:8080`)).toMatchObject({ app: 'web', from: web.address });
    await expect.poll(() => web.call('api.virtual.consul')).toMatchObject(BY_MESH);
    const byTcp = ['env', 'RES_OPTIONS=use-vc', 'setpriv', '--reuid=65534', 'getent', 'ahostsv4', 'api.virtual.consul'];
    await expect.poll(() => web.run(...byTcp)).toMatch(/^240\./);
  });

  it.skipIf(isEnvoy)('get what a server sends on a connection that is older than the rules', async () => {
    const pod = await network.addPod();
    const server = await network.hub.start(/listening/, 'socat', '-d', '-d', '-u', 'STDIN', 'TCP4-LISTEN:7000');
    const proxy = await pod.start(/starting data transfer/, 'socat', '-d', '-d', '-u', `TCP4:${HUB}:7000`, 'STDOUT');
    await pod.run(LICTOR, 'connect', 'redirect-traffic', '-proxy-uid=0', '-proxy-inbound-port=20000');
    server.write('a new denial\n');
    await expect.poll(() => proxy.output).toContain('a new denial');
  });

  it.skipIf(isEnvoy)('keep out a connection that has escaped the redirection', async () => {
    const pod = await network.addPod();
    await pod.app('bare', 8080);
    await pod.run('nft', 'table inet other { chain early { type filter hook prerouting priority raw; notrack; }; }');
    expect(await network.hub.call(`${pod.address}:8080`)).toMatchObject({ app: 'bare' });
    await pod.run(LICTOR, 'connect', 'redirect-traffic', '-proxy-uid=0', '-proxy-inbound-port=20000');
    expect(await network.hub.call(`${pod.address}:8080`, '--connect-timeout', '1')).toEqual(REFUSED);
  });

  it.skipIf(isEnvoy).each(['-exclude-outbound-port=70:90', `-exclude-outbound-cidr=${HUB}/24`, '-exclude-uid=65534'])(
    'are left out with %s, until the next run',
    async (flag) => {
      await redirect(web, 'web', flag, '-exclude-outbound-cidr=fd00::/8');
      expect(await web.call('other.test')).toMatchObject({ from: web.address });
      await redirect(web, 'web', '-consul-dns-port=8600', '-all-dns');
      expect(await web.call('other.test')).toEqual(REFUSED);
    },
  );
});
