import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../support/process.ts';
import { PROXIES, TestMesh } from './support/mesh.ts';

const WEB = 'web-sidecar-proxy';

describe.each(PROXIES)('troubleshoot with the %s proxy', (kind) => {
  let mesh: TestMesh;
  let endpoint: string;

  const troubleshoot = async (...args: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await mesh.agent.lictor('troubleshoot', ...args, `-envoy-admin-endpoint=${endpoint}`);
    return stdout + stderr;
  };
  const examine = (id: string): Promise<string> => troubleshoot('proxy', `-upstream-envoy-id=${id}`);
  const faultsOf = async (id: string): Promise<string[]> => (await examine(id)).match(/(?<=^ ! ).*/gm) ?? [];

  beforeAll(async () => {
    mesh = await TestMesh.startWith(kind);
    const [admin, outbound, db, api, gone] = await freePorts(5);
    await mesh.write(
      { Kind: 'service-defaults', Name: 'api', Protocol: 'http' },
      { Kind: 'service-defaults', Name: 'spare', Protocol: 'http' },
      { Kind: 'service-resolver', Name: 'api', Failover: { '*': { Service: 'spare' } } },
    );
    for (const Name of ['db', 'spare']) await mesh.put('/v1/agent/service/register', { Name, Port: admin, Connect: { Native: true } });
    const Upstreams = Object.entries({ db, api, gone }).map(([DestinationName, LocalBindPort]) => ({ DestinationName, LocalBindPort }));
    // The listener of a transparent proxy needs no firewall as long as nothing is sent through it.
    const transparent = { Mode: 'transparent', TransparentProxy: { OutboundListenerPort: outbound } };
    if (kind === 'built-in') mesh.flags.set(WEB, [`-admin-addr=127.0.0.1:${admin}`]);
    await mesh.service('web', { proxy: { Upstreams, ...transparent } });
    endpoint = `127.0.0.1:${mesh.adminPorts.get(WEB) ?? admin}`;
  });
  afterAll(() => mesh.stop());

  it('lists the upstreams', async () => {
    await expect.poll(() => troubleshoot('upstreams')).toContain('==> Upstreams (explicit upstreams only) (3)');
    expect((await troubleshoot('upstreams')).match(/(?<=^ {2})\w+$/gm)?.toSorted()).toEqual(['api', 'db', 'gone']);
  });

  it('finds no fault on the way to a healthy upstream, also through a failover', async () => {
    await expect
      .poll(() => examine('db'))
      .toMatch(/Certificates are valid[^]*Healthy endpoints[^]*Intentions allow calls from "web" to "db" in dc1\n {2}If you/);
    await expect.poll(() => examine('api')).toMatch(/Upstream resources are valid[^]*"web" to "spare"/);
  });

  it('names an upstream that is missing or has no instances', async () => {
    expect((await faultsOf('typo'))[0]).toMatch(/^No (listener for )?upstream "typo"$/);
    expect(await faultsOf('gone')).toEqual([
      expect.stringMatching(/^No healthy endpoints for \w+ "gone\.default\..*" for upstream "gone"$/),
    ]);
  });

  it('finds the upstreams of a transparent proxy by their virtual IPs', async () => {
    const row = /^(240\.[\d.]+).*\ttrue +\tdb\.default\./m;
    await expect.poll(() => troubleshoot('upstreams')).toMatch(row);
    const [, ip] = row.exec(await troubleshoot('upstreams')) ?? [];
    expect(await troubleshoot('proxy', `-upstream-ip=${ip}`)).toMatch(/Upstream resources are valid\n.*"web" to "db"/);
  });

  it('names the intention that denies the calls', async () => {
    await mesh.write({ Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'web', Action: 'deny' }] });
    expect(await examine('db')).toMatch(
      / ! Intentions deny calls from "web" to "db" in dc1: .*\n {2}-> .*lictor intention explain -datacenter=dc1 web db\n/,
    );
  });

  it.runIf(kind === 'Envoy')('names the config entry behind an update that Envoy has rejected', async () => {
    const cluster = { '@type': 'type.googleapis.com/envoy.config.cluster.v3.Cluster', name: 'local_app', connect_timeout: '-1s' };
    await mesh.write({ Kind: 'proxy-defaults', Name: 'global', Config: { envoy_local_cluster_json: JSON.stringify(cluster) } });
    await expect
      .poll(() => examine('db'))
      .toMatch(/ ! Envoy has [1-9]\d* rejected configurations[^]* ! The proxy has rejected clusters: .*\n.*envoy_local_cluster_json/);
  });
});
