import { createServer } from 'node:net';
import type { ProxyReport } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts, until } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { ENVOY, HTTP_EVERYWHERE, TestMesh } from '../traffic/support/mesh.ts';

describe.skipIf(ENVOY === undefined)('the discovery protocol with Envoy', { timeout: 120_000 }, () => {
  let mesh: TestMesh;
  const reportOf = async (id: string) =>
    (await mesh.agent.json<ProxyReport[]>('/v1/agent/lictor/proxies')).find(({ ProxyID }) => ProxyID === id)!;
  const reaches = (id: string, State: ProxyReport['State']) =>
    expect.poll(() => reportOf(id), { timeout: 60_000 }).toMatchObject({ State });
  const answers = (port: number, app: string) => until(async () => (await ask(port)).app === app, `${app} answers`, { retryErrors: true });

  beforeAll(async () => {
    mesh = await TestMesh.startWith('built-in');
    await mesh.write(HTTP_EVERYWHERE);
    await Promise.all([mesh.service('blue'), mesh.service('green')]);
  }, 120_000);
  afterAll(() => mesh.stop());

  it('reports built-in proxies, and registered ones that do not run', async () => {
    expect(await mesh.agent.lictor('proxy', 'status')).toMatchObject({ code: 0, stdout: expect.stringMatching(/blue +lictor +current/) });
    await mesh.put('/v1/agent/service/register', { Kind: 'mesh-gateway', Name: 'idle', Port: 1 });
    expect(await mesh.agent.lictor('proxy', 'status')).toMatchObject({ code: 2, stdout: expect.stringMatching(/idle +- +disconnected/) });
  });

  describe.each([
    ['delta', 'DELTA_GRPC'],
    ['sotw', 'GRPC'],
  ])('in the variant %s', (id, apiType) => {
    const upstream = `${id}-api`;
    let [own, port, spare] = [0, 0, 0];
    const redirect = (Service: string) => mesh.write({ Kind: 'service-resolver', Name: upstream, Redirect: { Service } });
    const register = (...more: readonly object[]) => {
      // Without a timeout, a cluster or listener that waits for a resource in vain does so for ever.
      const Config = { xds_fetch_timeout_ms: 0, bind_address: '127.0.0.1' };
      const Proxy = {
        DestinationServiceName: 'web',
        LocalServicePort: 1,
        Config,
        Upstreams: [{ DestinationName: upstream, LocalBindPort: port }, ...more],
      };
      return mesh.put('/v1/agent/service/register', { Kind: 'connect-proxy', Name: id, Port: own, Proxy });
    };

    beforeAll(async () => {
      const [admin, ...others] = await freePorts(4);
      [own = 0, port = 0, spare = 0] = others;
      await redirect('blue');
      await register();
      const { stdout } = await mesh.agent.lictor('connect', 'envoy', '-bootstrap', `-proxy-id=${id}`, `-admin-bind=127.0.0.1:${admin}`);
      mesh.agent.spawn(ENVOY!, '--concurrency', '1', '--disable-hot-restart', '--config-yaml', stdout.replace('DELTA_GRPC', apiType));
      await answers(port, 'blue');
    }, 120_000);

    it('fails no request while clusters are added, replaced and removed', async () => {
      const statuses = new Set<number>();
      const done = new AbortController();
      const load = (async () => {
        while (!done.signal.aborted) statuses.add((await ask(port)).status);
      })();
      for (const [round, app] of ['green', 'blue', 'green', 'blue', 'green', 'blue'].entries()) {
        await redirect(app);
        await answers(port, app);
        await mesh.write({ Kind: 'service-resolver', Name: app, ConnectTimeout: `${10 + round}s` });
      }
      await reaches(id, 'current');
      done.abort();
      await load;
      expect([...statuses]).toEqual([200]);
      const status = async () => (await mesh.agent.lictor('proxy', 'status', id)).stdout;
      await expect
        .poll(status)
        .toMatch(new RegExp(`Software: +envoy 1.*Stream: +${id} from 127.0.0.1.*clusters +2 +\\w{12} +\\w+ ago`, 's'));
    });

    it('names the entry and field that Envoy rejects, and keeps the route that works', async () => {
      await mesh.write({
        Kind: 'service-router',
        Name: upstream,
        Routes: [{ Destination: { Service: 'green', PrefixRewrite: '/two\nlines' }, Match: { HTTP: { PathPrefix: '/' } } }],
      });
      await reaches(id, 'rejected');
      const { code, stdout } = await mesh.agent.lictor('proxy', 'status');
      expect([code, stdout]).toEqual([2, expect.stringContaining(`service-router/${upstream}: Routes[0].Destination.PrefixRewrite`)]);
      expect((await ask(port)).app).toBe('blue');
      await mesh.remove('service-router', upstream);
      await reaches(id, 'current');
    });

    it.runIf(id === 'delta')('finds the one listener whose port is taken, and offers it again', async () => {
      const other = createServer();
      const taken = await mesh.listen(other);
      await register({ DestinationName: 'green', LocalBindPort: taken }, { DestinationName: 'blue', LocalBindPort: spare });
      await reaches(id, 'rejected');
      await expect.poll(async () => (await reportOf(id)).Rejections).toMatchObject([{ Names: [`green:127.0.0.1:${taken}`] }]);
      await answers(spare, 'blue');
      other.close();
      await answers(taken, 'green');
      await reaches(id, 'current');
    });
  });
});
