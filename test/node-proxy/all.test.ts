import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts, type TestProcess, until } from '../support/process.ts';
import { ACL_FLAG, ask, call, Machine, open, type Service, untilAnswer } from './support.ts';

const COUNT = 40;
const nameOf = (position: number): string => `s${position % COUNT}`;

describe('connect proxy -all', { timeout: 90_000 }, () => {
  let machine: Machine;
  let proxy: TestProcess;
  /** Each calls the next one. */
  const ring: Service[] = [];
  const accessors = new Map<string, string>();
  const squatter = createServer();
  let blocked: Service;
  const at = (position: number): Service => ring[position] as Service;

  const issueToken = async (service: string, identity = service): Promise<void> => {
    const { SecretID, AccessorID } = await machine.tokenFor(identity);
    accessors.set(service, AccessorID);
    writeFileSync(join(machine.agent.folder, 'tokens', `${service}.token`), `${SecretID}\n`, { mode: 0o600 });
  };
  const deleteToken = (accessor = ''): Promise<unknown> => machine.client.http.write('DELETE', `/v1/acl/token/${accessor}`);

  beforeAll(async () => {
    machine = await Machine.create();
    // The limit leaves room for one connection of each proxy, and for little more.
    await machine.agent.start('-dev', '-log-level=info', ACL_FLAG, `-hcl=limits { http_max_conns_per_client = ${COUNT + 20} }`);
    mkdirSync(join(machine.agent.folder, 'tokens'));
    await until(() => machine.setIntention('*', '*', 'allow').then(() => true), 'the ACL system', { retryErrors: true });
    for (let position = 0; position < COUNT; position++) {
      await issueToken(nameOf(position));
      ring.push(await machine.add(nameOf(position), { calls: nameOf(position + 1) }));
    }
    blocked = await machine.add('blocked', { publicPort: await machine.listen(squatter) });
    await machine.add('by-flag');
    await machine.add('by-meta', { meta: { 'lictor-node-proxy': 'false' } });
    const { SecretID } = await machine.tokenFor('blocked', 'late', 'edge');
    proxy = machine.proxy(['-all', `-token-dir=${join(machine.agent.folder, 'tokens')}`, '-except=by-flag', '-access-log=-'], {
      CONSUL_HTTP_TOKEN: SecretID,
      NODE_OPTIONS: `--import=${join(import.meta.dirname, 'planted-fault.mjs')}`,
    });
    for (const { name } of ring) await machine.untilProxy(name);
  }, 90_000);
  afterAll(() => machine.stop());

  it('reports a port in use for its service alone', async () => {
    const row = await machine.untilProxy('blocked', ({ Error: error }) => error !== '');
    expect(row).toMatchObject({ State: 'starting', Error: expect.stringContaining('EADDRINUSE') });
    await proxy.waitFor(/failed to start public listener: proxy=blocked-sidecar-proxy error=.*EADDRINUSE/);
    const statuses = await Promise.all(
      ['', '?proxy=s0-sidecar-proxy', '?proxy=blocked-sidecar-proxy', '?proxy=x'].map((query) => machine.admin(`/ready${query}`)),
    );
    expect(statuses.map(({ status }) => status)).toEqual([200, 200, 503, 404]);
    const shown = await machine.agent.lictor('proxy', 'status', '-admin-addr', machine.adminAddress);
    expect(shown).toMatchObject({
      code: 2,
      stdout: expect.stringMatching(/blocked-sidecar-proxy +blocked +starting +0 +listen EADDRINUSE/),
    });
    squatter.close();
  });

  it('carries the calls of every service', async () => {
    await Promise.all(ring.map((service, position) => untilAnswer(service, `${nameOf(position + 1)}:hi`)));
    expect(proxy.output).not.toContain('too many concurrent connections');
  });

  it('gives each service its own identity', async () => {
    await machine.setIntention('s1', 's2', 'deny');
    await untilAnswer(at(1), 'closed');
    expect(await call(at(2))).toBe('s3:hi');
    await proxy.waitFor(/authz call denied: proxy=s2-sidecar-proxy .*client=\S+\/svc\/s1\b/);
    await proxy.waitFor(/^\{"proxy":"s2-sidecar-proxy",.*"outcome":"denied"/m);
    expect((await machine.agent.lictor('proxy', 'status', '-admin-addr', machine.adminAddress, 's7-sidecar-proxy')).stdout).toMatch(
      /Identity: +\S+\/svc\/s7$/m,
    );
  });

  it('labels the metrics of each proxy, and names each family once', async () => {
    const text = await (await machine.admin('/metrics')).text();
    const families = text.match(/^# TYPE .*/gm) ?? [];
    const series = text.match(/^\w+\{.*\}/gm) ?? [];
    expect([new Set(families).size, new Set(series).size]).toEqual([families.length, series.length]);
    expect(text).toContain('lictor_proxy_ready{proxy_id="s9-sidecar-proxy",service="s9"} 1');
    expect(text).toMatch(/^lictor_proxy_inbound_connections_total\{proxy_id="s9-sidecar-proxy",dst="s9"\} [1-9]/m);
  });

  it('leaves excluded registrations alone', async () => {
    expect((await machine.status()).Left.map(({ ID }) => ID)).toEqual(['by-flag-sidecar-proxy', 'by-meta-sidecar-proxy']);
  });

  it('suspends only the service whose token is refused, until its file has a good one', async () => {
    const [own, other] = [open(at(5)), open(at(10))];
    expect(await Promise.all([ask(own), ask(other)])).toEqual(['s6:hi', 's11:hi']);
    await deleteToken(accessors.get('s5'));
    await machine.untilProxy('s5', ({ State }) => State === 'token-refused');
    expect(await Promise.all([ask(own), ask(other)])).toEqual(['closed', 's11:hi']);
    await issueToken('s5');
    await untilAnswer(at(5), 's6:hi');
    other.destroy();
  });

  it('restarts only the proxy whose code throws', async () => {
    const other = open(at(10));
    expect(await ask(other)).toBe('s11:hi');
    const faulty = open(at(20));
    expect(await ask(faulty)).toBe('s21:hi');
    expect(await ask(faulty, 'boom')).toBe('closed');
    await machine.untilProxy('s20', ({ State, Failures }) => State === 'ready' && Failures === 1);
    await proxy.waitFor(/unexpected error: closing the connections of this proxy: proxy=s20-sidecar-proxy error="planted fault"/);
    expect(await Promise.all([call(at(20)), ask(other)])).toEqual(['s21:hi', 's11:hi']);
    expect((await machine.status()).Proxies.filter(({ Failures }) => Failures > 0)).toHaveLength(1);
    other.destroy();
  });

  it('follows sidecars and gateways as they come, change and go', async () => {
    const [gatewayPort = 0] = await freePorts(1);
    const Listeners = [{ Port: gatewayPort, Protocol: 'tcp', Services: [{ Name: 's30' }] }];
    await machine.client.http.write('PUT', '/v1/config', { Kind: 'ingress-gateway', Name: 'edge', Listeners });
    await machine.client.agent.registerService({ Kind: 'ingress-gateway', Name: 'edge', Address: '127.0.0.1' });
    const first = await machine.add('late', { calls: 's30' });
    await Promise.all([untilAnswer(first, 's30:hi'), untilAnswer({ upstreamPort: gatewayPort }, 's30:hi')]);
    const second = await machine.add('late', { calls: 's31' });
    await Promise.all([untilAnswer(second, 's31:hi'), untilAnswer(first, 'closed')]);
    const kept = open(second);
    expect(await ask(kept)).toBe('s31:hi');
    await machine.client.agent.deregisterService('late');
    await untilAnswer(second, 'closed');
    expect(await ask(kept), 'an open connection drains').toBe('s31:hi');
    kept.destroy();
  });

  it('opens a port that has become free', async () => {
    await machine.untilProxy('blocked');
    await untilAnswer(blocked, 'blocked:hi');
  });

  it('drains and exits with 0', async () => {
    expect(await proxy.stop('SIGTERM')).toBe(0);
  });
});
