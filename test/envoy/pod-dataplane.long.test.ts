import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { connect, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { systemClock } from '@lictor/base/system';
import { GRPC_STATUS } from '@lictor/bench';
import { DEFAULT_DATAPLANE_SETTINGS } from '@lictor/dataplane/internal';
import { ServerClient } from '@lictor/dataplane/internal/testing';
import { decode, Secret, type TapPage, trafficReport } from '@lictor/protocol/internal';
import { pace } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePortRange, freePorts, LICTOR, run, TestProcess, until } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { ENVOY, HTTP_EVERYWHERE } from '../traffic/support/mesh.ts';
import { DataplaneServers, HOSTS } from './support/dataplane-servers.ts';

const PORT_NAMES = [
  'app',
  'relay',
  'web',
  'api',
  'admin',
  'job',
  'cron',
  'gateway',
  'toApi',
  'toAdmin',
  'toQuery',
  'toJob',
  'dns',
  'scrape',
] as const;
const NEW_HOST = '127.0.0.4';

interface Pod {
  readonly process: TestProcess;
  readonly probePort: number;
}

describe.skipIf(process.platform !== 'linux')('the dataplanes of pods', () => {
  const held: ServerResponse[] = [];
  const app = createServer(({ url }, response) => void (url === '/hold' ? held.push(response) : response.end('app_requests 7')));
  /** It answers every question with NXDOMAIN. */
  const nameserver = createSocket('udp4', (query, { port, address }) =>
    nameserver.send(Buffer.concat([query.subarray(0, 2), Buffer.of(0x81, 0x83), query.subarray(4)]), port, address),
  );
  const resolver = new Resolver();
  const started: TestProcess[] = [];
  const relays: Server[] = [];
  const relayed: { readonly host: string; readonly sockets: readonly Socket[] }[] = [];
  const silent = new Set<string>();
  let cluster: DataplaneServers;
  let ports: Record<(typeof PORT_NAMES)[number], number>;
  let web: Pod;
  let api: Pod;

  /** The dataplanes reach the servers through these relays, so that an address can go silent as after a loss of power. */
  const relay = async (host: string, target = host): Promise<void> => {
    const server = createTcpServer((socket) => {
      const sockets = silent.has(host) ? [socket] : [socket, connect(cluster.ports.grpcTls, target)];
      for (const each of sockets) each.setNoDelay().on('error', () => sockets.forEach((other) => other.destroy()));
      relayed.push({ host, sockets });
      sockets[1]?.pipe(socket).pipe(sockets[1]);
    });
    relays.push(server);
    await once(server.listen(ports.relay, host), 'listening');
  };
  const silence = (hosts: readonly string[]): void => {
    for (const host of hosts) silent.add(host);
    for (const { host, sockets } of relayed) if (silent.has(host)) for (const socket of sockets) socket.unpipe();
  };
  const file = (name: string, text: string): string => {
    writeFileSync(join(cluster.folder, name), text);
    return join(cluster.folder, name);
  };
  const start = async (name: string, ...flags: readonly string[]): Promise<Pod> => {
    const [probePort = 0] = await freePorts(1);
    const { min: adminPort } = await freePortRange();
    const common = `dataplane -proxy=builtin -proxy-node-name=pods -proxy-meta=pod-uid=${name} -grpc-port=${ports.relay}
      -tls-server-name=server.dc1.consul -credential-type=login -login-auth-method=late -graceful-port=-1
      -login-bearer-token-path=${file(name, cluster.bearerFor(name))} -probe-bind-addr=[127.0.0.1]:${probePort}
      -envoy-admin-bind-port=${adminPort} -shutdown-grace-period-seconds=3600 -log-level=debug`;
    const env = {
      DP_CA_CERTS_PEM: readFileSync(cluster.caFile, 'utf8'),
      DP_CONSUL_ADDRESSES: `exec=cat ${cluster.folder}/hosts`,
      LICTOR_THREADS: name === 'web' ? '2-2' : '',
    };
    started.push(new TestProcess(LICTOR, [...common.split(/\s+/), ...flags], { env }));
    return { process: started.at(-1)!, probePort };
  };
  const bind = (pod: string, BindName: string) =>
    cluster.api('PUT', '/v1/acl/binding-rule', { AuthMethod: 'late', Selector: `value.name == "${pod}"`, BindType: 'service', BindName });
  const register = (pod: string, service: object) =>
    cluster.api('PUT', '/v1/catalog/register', {
      Node: 'pods',
      Address: '127.0.0.1',
      Service: { Address: '127.0.0.1', Meta: { 'pod-uid': pod }, ...service },
    });
  const addSidecar = async (pod: string, name: (typeof PORT_NAMES)[number], proxy: object = {}): Promise<void> => {
    await bind(pod, name);
    const Proxy = { DestinationServiceName: name, LocalServicePort: ports.app, ...proxy };
    await register(pod, { Kind: 'connect-proxy', ID: `${name}-proxy`, Service: `${name}-sidecar-proxy`, Port: ports[name], Proxy });
  };
  const intend = (Name: string, Action: string) =>
    cluster.api('PUT', '/v1/config', { Kind: 'service-intentions', Name, Sources: [{ Name: '*', Action }] });
  const answers = (port: number, status: number, path = '/') =>
    until(
      async () => (await ask(port, path)).status === status,
      () => `status ${status} at ${port}\n${started.map(({ output }) => output.slice(-1500)).join('\n')}`,
      { retryErrors: true },
    );
  const lastOf = (pod: Pod, pattern: RegExp): string | undefined => [...pod.process.output.matchAll(pattern)].at(-1)?.[1];
  const hostOf = (pod: Pod) => lastOf(pod, /connected to a server: address=(\S+)/g)!;
  const accessorOf = (pod: Pod) => lastOf(pod, /logged in: accessor_id=(\S+)/g)!;
  const accessors = async () => (await cluster.api<{ AccessorID: string }[]>('GET', '/v1/acl/tokens')).map(({ AccessorID }) => AccessorID);
  /** Calls api through both proxies for as long as `work` takes, and requires that no call fails and no pod logs in. */
  const undisturbed = async (work: () => Promise<unknown>): Promise<void> => {
    const before = [web, api].map(accessorOf);
    const statuses = new Set<unknown>();
    const done = new AbortController();
    const call = async (): Promise<void> => {
      for (; !done.signal.aborted; await pace())
        statuses.add((await ask(ports.toApi).catch((error: unknown) => ({ status: error }))).status);
    };
    const calling = call();
    try {
      await work();
      // The calls go on until both pods have snapshots from their new servers, and a change has arrived.
      await Promise.all(['web-proxy', 'api-proxy'].map((id) => cluster.serverOf(id)));
      for (const [action, status] of [
        ['deny', 403],
        ['allow', 200],
      ] as const) {
        await intend('admin', action);
        await answers(ports.toAdmin, status);
      }
    } finally {
      done.abort();
      await calling;
    }
    expect([[...statuses], [web, api].map(accessorOf)]).toEqual([[200], before]);
  };

  beforeAll(async () => {
    cluster = new DataplaneServers();
    await cluster.start();
    const numbers = await freePorts(PORT_NAMES.length);
    ports = Object.fromEntries(PORT_NAMES.map((name, at) => [name, numbers[at]])) as typeof ports;
    app.listen(ports.app, '127.0.0.1');
    await once(nameserver.bind(0, '127.0.0.1'), 'listening');
    resolver.setServers([`127.0.0.1:${ports.dns}`]);
    await Promise.all(HOSTS.map((host) => relay(host)));
    file('hosts', HOSTS.join(' '));
    const { Config } = await cluster.api<{ Config: object }>('GET', '/v1/acl/auth-method/pods');
    await cluster.api('PUT', '/v1/acl/auth-method', { Name: 'late', Type: 'jwt', Config });
    await cluster.api('PUT', '/v1/config', HTTP_EVERYWHERE);
    await cluster.api('POST', '/v1/query', { Name: 'any-api', Service: { Service: 'api' } });
    await intend('*', 'allow');
    web = await start(
      'web',
      `-consul-dns-bind-port=${ports.dns}`,
      `-dns-resolv-conf=${file('resolv.conf', `search local\nnameserver 127.0.0.1:${nameserver.address().port}\n`)}`,
      `-probes=${JSON.stringify({ live: { httpGet: { port: ports.app } } })}`,
      `-telemetry-prom-service-metrics-url=http://127.0.0.1:${ports.app}`,
    );
    api = await start('api');
  }, 180_000);
  afterAll(async () => {
    for (const response of held) response.end();
    await Promise.all(started.map((program) => program.stop('SIGTERM')));
    await cluster.stop();
    for (const server of [app, nameserver, ...relays]) server.close();
    for (const socket of relayed.flatMap(({ sockets }) => sockets)) socket.destroy();
  }, 60_000);

  it('pass probes and foreign names on while they wait for their binding rule and registration, and then carry traffic', async () => {
    await web.process.waitFor(/waiting for the auth method and a binding rule/);
    await answers(web.probePort, 503, '/ready');
    await answers(web.probePort, 200, '/probes/live');
    await expect(resolver.resolve4('example.test')).rejects.toThrow('ENOTFOUND');
    const startup = ask(web.probePort, '/startup');
    await bind('web', 'web');
    await web.process.waitFor(/waiting for the proxy's registration/);
    await addSidecar('api', 'api');
    await addSidecar('web', 'web', {
      Upstreams: [
        { DestinationName: 'api', LocalBindPort: ports.toApi },
        { DestinationName: 'admin', LocalBindPort: ports.toAdmin },
        { DestinationName: 'job', LocalBindPort: ports.toJob },
      ],
      Config: { envoy_prometheus_bind_addr: `127.0.0.1:${ports.scrape}` },
    });
    expect(await startup).toMatchObject({ status: 200 });
    await answers(web.probePort, 200, '/ready');
    await answers(ports.toApi, 200);
    await until(async () => JSON.stringify(await cluster.api('GET', '/v1/connect/traffic')).includes('"Source":"web"'), 'the edge');
    const tap = () => answers(ports.toApi, 200).then(() => cluster.api<TapPage>('GET', '/v1/connect/tap/api?index=1'));
    await expect.poll(async () => (await tap()).Records[0], { interval: 250 }).toMatchObject({ Source: 'web', Node: 'pods', Status: 200 });
    expect(await resolver.resolveSrv('api.connect.consul')).toMatchObject([{ port: ports.api }]);
    expect((await ask(ports.scrape, '/metrics')).text).toMatch(/^consul_dataplane_connected .*^lictor_proxy_ready.*^app_requests 7/ms);
  });

  it('log in again for a further service, with the present bearer token, and give the former token back', async () => {
    const former = accessorOf(api);
    await bind('renewed', 'api');
    await bind('renewed', 'admin');
    file('api', cluster.bearerFor('renewed'));
    const Proxy = {
      DestinationServiceName: 'admin',
      LocalServicePort: ports.app,
      Upstreams: [{ DestinationType: 'prepared_query', DestinationName: 'any-api', LocalBindPort: ports.toQuery }],
    };
    await register('api', { Kind: 'connect-proxy', ID: 'admin-proxy', Service: 'admin-sidecar-proxy', Port: ports.admin, Proxy });
    await answers(ports.toAdmin, 200);
    await until(async () => !(await accessors()).includes(former), 'the logout');
  });

  it('serve in worker threads too', () => expect.poll(() => web.process.output).toContain('a worker thread serves'));

  it('execute prepared queries', () => answers(ports.toQuery, 200));

  it('run a gateway, and end at the shutdown path', async () => {
    const Listeners = [{ Port: ports.gateway, Protocol: 'http', Services: [{ Name: 'api', Hosts: ['127.0.0.1'] }] }];
    await cluster.api('PUT', '/v1/config', { Kind: 'ingress-gateway', Name: 'edge', Listeners });
    await bind('edge', 'edge');
    await register('edge', { Kind: 'ingress-gateway', Service: 'edge' });
    const [gracefulPort = 0] = await freePorts(1);
    const edge = await start('edge', `-graceful-port=${gracefulPort}`);
    await answers(edge.probePort, 200, '/startup');
    await answers(ports.gateway, 200);
    expect([(await ask(gracefulPort, '/graceful_shutdown')).status, await edge.process.exited]).toEqual([200, 0]);
  });

  it('get a snapshot and report traffic only while their token has service:write', async () => {
    const settings = { ...DEFAULT_DATAPLANE_SETTINGS, tlsDisabled: true, grpcPort: cluster.ports.grpc };
    const client = new ServerClient(HOSTS[0]!, settings, systemClock, 600_000);
    onTestFinished(() => client.close());
    const identity = (ServiceName: string) => ({ ServiceIdentities: [{ ServiceName }] });
    const token = await cluster.api<{ AccessorID: string; SecretID: string }>('PUT', '/v1/acl/token', identity('web'));
    client.token = new Secret(token.SecretID);
    const { signal } = new AbortController();
    const snapshots = (ProxyID: string) => client.follow('WatchSnapshots', { Node: 'pods', ProxyID }, signal)[Symbol.asyncIterator]();
    const denied = { code: GRPC_STATUS.denied };
    await expect(snapshots('api-proxy').next()).rejects.toMatchObject(denied);
    const report = decode(trafficReport, { Edges: [{ Source: 'web', Destination: 'api', Protocol: 'tcp', LastOutcome: 'allowed' }] });
    await expect(client.ask('ReportTraffic', report, signal)).rejects.toMatchObject(denied);
    const unselective = client.ask('WatchProxies', { Node: 'pods', ProxyID: '', Meta: {} }, signal);
    await expect(unselective).rejects.toThrow('ProxyID or Meta are required');

    const own = snapshots('web-proxy');
    expect((await own.next()).value).toMatchObject({ Service: 'web' });
    await cluster.api('PUT', `/v1/acl/token/${token.AccessorID}`, identity('other'));
    const readAll = async (): Promise<void> => {
      while ((await own.next()).done !== true);
    };
    await expect(readAll()).rejects.toMatchObject(denied);
  });

  it.skipIf(ENVOY === undefined)('run an Envoy for each service, and end them as soon as nothing is open', async () => {
    await addSidecar('job', 'job');
    await addSidecar('job', 'cron');
    const job = await start('job', '-proxy=envoy', `-envoy-executable-path=${ENVOY}`, '-envoy-concurrency=1');
    await answers(job.probePort, 200, '/startup');
    await cluster.serverOf('cron-proxy');
    await answers(ports.toJob, 200);
    const open = ask(ports.toJob, '/hold');
    const response = await until(() => held.pop());
    const stopped = job.process.stop('SIGTERM');
    await answers(job.probePort, 503, '/ready');
    response.end('late');
    expect([(await open).text, await stopped]).toEqual(['late', 0]);
  });

  it('serve on while their registration and token are gone', async () => {
    const from = api.process.output.length;
    await cluster.api('PUT', '/v1/catalog/deregister', { Node: 'pods', ServiceID: 'admin-proxy' });
    await api.process.waitFor(/Watch errored.*admin-proxy/, from);
    file('api', cluster.bearerFor('unbound'));
    await cluster.api('DELETE', `/v1/acl/token/${accessorOf(api)}`);
    await api.process.waitFor(/waiting for the auth method/, from);
    expect([(await ask(ports.toApi)).status, (await ask(api.probePort, '/ready')).status]).toEqual([200, 200]);
    await addSidecar('api', 'admin');
    file('api', cluster.bearerFor('renewed'));
    await api.process.waitFor(/logged in/, from);
    await answers(ports.toAdmin, 200);
  });

  it('move when their server goes silent', () =>
    undisturbed(async () => {
      const former = hostOf(api);
      silence([former]);
      await until(() => hostOf(api) !== former && hostOf(web) !== former);
      silent.clear();
    }));

  it('move when their server stops', () =>
    undisturbed(async () => {
      const server = cluster.servers.find(({ name }) => name === hostOf(api))!;
      await server.kill('SIGTERM');
      await until(() => hostOf(api) !== server.name && hostOf(web) !== server.name);
      server.start();
      await cluster.api('GET', '/v1/catalog/nodes', undefined, server);
    }));

  it('outlast a lack of descriptors in which they lose their server', async () => {
    const limitTo = (files: number) => run('prlimit', [`--pid=${web.process.pid}`, `--nofile=${files}:`]);
    const from = web.process.output.length;
    expect((await limitTo(0)).code).toBe(0);
    for (const socket of relayed.flatMap(({ sockets }) => sockets)) socket.destroy();
    await web.process.waitFor(/EMFILE/, from);
    await limitTo(1024);
    await web.process.waitFor(/connected to a server/, from);
    await answers(ports.toApi, 200);
    await undisturbed(() => answers(web.probePort, 200, '/ready'));
    expect(web.process.output).not.toContain('A background task has failed');
  });

  it('move when their server is killed', () =>
    undisturbed(async () => {
      const former = hostOf(api);
      await cluster.servers.find(({ name }) => name === former)!.kill();
      await until(() => hostOf(api) !== former && hostOf(web) !== former);
    }));

  it('find the servers again when all have new addresses', () =>
    undisturbed(async () => {
      await relay(NEW_HOST, hostOf(api));
      file('hosts', NEW_HOST);
      silence(HOSTS);
      await until(() => hostOf(api) === NEW_HOST && hostOf(web) === NEW_HOST);
    }));

  it('drain at SIGTERM, exit as soon as nothing is open, and log out', async () => {
    const open = ask(ports.toApi, '/hold');
    const response = await until(() => held.pop());
    const stopped = api.process.stop('SIGTERM');
    await answers(api.probePort, 503, '/ready');
    response.end('late');
    expect([(await open).text, await stopped]).toEqual(['late', 0]);
    expect(await accessors()).not.toContain(accessorOf(api));
  });
});
