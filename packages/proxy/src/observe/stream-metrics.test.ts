import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { freePort } from '@lictor/base/system';
import type { GatewayService, GatewaySnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import { closed } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ServiceProxy } from '../service-proxy.ts';
import { Callee } from '../testing/callee.ts';
import { startEdge } from '../testing/edge.ts';
import { upstreamTo } from '../testing/harness.ts';
import { rawClient } from '../testing/raw-client.ts';
import { clusterOfServerName } from './envoy-labels.ts';

const Host = '127.0.0.1';
const TO_API = { consul_upstream_service: 'api', consul_upstream_datacenter: 'dc1', envoy_tcp_prefix: 'upstream' };
const AT_API = { consul_destination_service: 'api', consul_destination_datacenter: 'dc1', consul_destination_namespace: 'default' };

/** Returns the connection metrics that have these labels, keyed by the last part of their names. */
function seriesOf(runtime: ServiceProxy, labels: Record<string, string>): Record<string, unknown> {
  const found = [...runtime.context.telemetry.metrics()].flatMap(({ name, samples }) =>
    [...samples]
      .filter((sample) => name.includes('stream_cx_') && Object.entries(labels).every(([key, value]) => sample.labels[key] === value))
      .map(({ value }) => [name.replace(/.*_cx_/, ''), value]),
  );
  return Object.fromEntries(found);
}

/** Makes `api` a TCP service that answers `hi` with `hello`. */
function answerHello(callee: Callee): void {
  callee.set({ Protocol: 'tcp' });
  callee.onConnection = (socket) => socket.on('data', () => socket.write('hello')).on('end', () => socket.end());
}

async function greet(socket: Socket): Promise<Socket> {
  socket.write('hi');
  await once(socket, 'data');
  return socket;
}

/** Starts another proxy with the identity and the upstream of the edge gateway. */
async function startBeside(edge: ServiceProxy, change: (snapshot: ProxySnapshot) => Partial<ProxySnapshot>, upstreamPort?: number) {
  const ready = Promise.withResolvers<void>();
  const events = { onReady: ready.resolve, onFatal: ready.reject };
  const runtime = new ServiceProxy('edge', { source: { kind: 'agent', proxyId: 'edge' } }, edge.context.deps, events);
  onTestFinished(() => runtime.close());
  const { Gateway: _, ...snapshot } = edge.context.snapshot as ProxySnapshot;
  runtime.apply({ service: 'edge', upstreams: upstreamPort === undefined ? [] : [upstreamTo('api', upstreamPort)] });
  runtime.update({ ...snapshot, ...change(snapshot) });
  await ready.promise;
  return runtime;
}

async function startGateway(edge: ServiceProxy, Kind: 'mesh-gateway' | 'terminating-gateway', targets: Partial<GatewaySnapshot>) {
  const Port = await freePort();
  const Gateway = { Addresses: [{ Name: 'default', Host, Port }], Terminated: [], Passthroughs: [], ...targets };
  const runtime = await startBeside(edge, ({ Registration }) => ({ Gateway, Registration: Registration && { ...Registration, Kind } }));
  return { runtime, port: Port };
}

describe('the metrics of TCP streams', () => {
  it('count at the public listener and at the application, also while a stream is open', async () => {
    const callee = await Callee.start();
    answerHello(callee);
    const listener = () => seriesOf(callee.runtime, { envoy_tcp_prefix: 'public_listener', consul_source_service: 'api' });
    const application = () => seriesOf(callee.runtime, { envoy_cluster_name: 'local_app', local_cluster: 'api' });
    expect(listener()).toEqual({ total: 0, no_route: 0, rx_bytes_total: 0, tx_bytes_total: 0 });
    const socket = await greet(await callee.connect());
    expect(application()).toEqual({ total: 1, active: 1, connect_fail: 0, rx_bytes_total: 5, tx_bytes_total: 2 });
    socket.end();
    callee.moveApplication(await freePort());
    await closed((await callee.connect()).resume().end());
    await expect.poll(application).toEqual({ total: 2, active: 0, connect_fail: 1, rx_bytes_total: 5, tx_bytes_total: 2 });
    expect(listener()).toEqual({ total: 2, no_route: 0, rx_bytes_total: 2, tx_bytes_total: 5 });
  });

  it('count at an upstream listener, and by destination', async () => {
    const { callee, runtime: edge, dial } = await startEdge();
    answerHello(callee);
    const port = await freePort();
    const asTcp = ({ Upstreams }: ProxySnapshot) => ({
      Registration: null,
      Upstreams: Object.fromEntries(
        Object.entries(Upstreams).map(([id, part]) => [id, { ...part, Chain: { ...part.Chain, Protocol: 'tcp' } }]),
      ),
    });
    const runtime = await startBeside(edge, asTcp, port);
    expect(seriesOf(runtime, TO_API)).toMatchObject({ total: 0 });
    await greet(await dial(port));
    callee.runtime.stopAccepting();
    await closed((await dial(port)).resume());
    expect(seriesOf(runtime, TO_API)).toEqual({ total: 2, no_route: 0, rx_bytes_total: 2, tx_bytes_total: 5 });
    expect(seriesOf(runtime, AT_API)).toEqual({ total: 2, active: 1, connect_fail: 1, rx_bytes_total: 5, tx_bytes_total: 2 });
  });

  it('count at the TCP listener of an edge gateway', async () => {
    const { callee, runtime, dial } = await startEdge({ Protocol: 'tcp', Service: 'api' });
    answerHello(callee);
    await greet(await dial());
    expect(seriesOf(runtime, TO_API)).toEqual({ total: 1, no_route: 0, rx_bytes_total: 2, tx_bytes_total: 5 });
    expect(seriesOf(runtime, AT_API)).toMatchObject({ total: 1, active: 1 });
  });

  it('count at a mesh gateway, where an unknown server name has no route', async () => {
    const { callee, runtime: edge } = await startEdge();
    answerHello(callee);
    const ServerName = `api.default.dc1.internal.${callee.harness.authority.trustDomain}`;
    const Endpoints = [{ ID: 'api', Host, Port: callee.port, Service: 'api', Datacenter: 'dc1', Weight: 1 }];
    const { runtime, port } = await startGateway(edge, 'mesh-gateway', { Passthroughs: [{ ServerName, Endpoints }] });
    for (const servername of [ServerName, 'unknown']) {
      // The handshake fails for want of a certificate, after its bytes have crossed the gateway.
      await closed(connectTls({ socket: connect(port, Host), servername }).on('error', () => undefined));
    }
    expect(seriesOf(runtime, { envoy_tcp_prefix: 'mesh_gateway_local' })).toMatchObject({ total: 2, no_route: 1 });
    expect(seriesOf(runtime, AT_API)).toMatchObject({ total: 1, connect_fail: 0 });
    expect(seriesOf(runtime, AT_API)['rx_bytes_total']).toBeGreaterThan(0);
  });

  it('count at a terminating gateway, by the linked service', async () => {
    const { callee, runtime: edge } = await startEdge();
    answerHello(callee);
    const { authority } = callee.harness;
    const { Leaf, Inbound } = callee.runtime.context.snapshot as ProxySnapshot;
    const ServerName = `api.default.dc1.internal.${authority.trustDomain}`;
    const Port = await callee.harness.application((socket) => void callee.onConnection(socket));
    const Endpoints = [{ ID: 'api', Host, Port, Service: 'api', Datacenter: 'dc1', Weight: 1 }];
    const Terminated = [{ Service: 'api', ServerName, Endpoints, Leaf, Inbound, Link: {} as GatewayService }];
    const { runtime, port } = await startGateway(edge, 'terminating-gateway', { Terminated });
    const socket = await rawClient(port, await authority.issue({ service: 'web' }), { servername: ServerName });
    await greet(socket.on('error', () => undefined));
    expect(seriesOf(runtime, TO_API)).toEqual({ total: 1, no_route: 0, rx_bytes_total: 2, tx_bytes_total: 5 });
    expect(seriesOf(runtime, AT_API)).toMatchObject({ total: 1, active: 1 });
  });

  it.each([
    ['db.default.dc1.internal.id.consul', { service: 'db', subset: '', datacenter: 'dc1' }],
    ['v2.db.default.dc1.internal.id.consul', { service: 'db', subset: 'v2', datacenter: 'dc1' }],
    ['*.dc2.internal.id.consul', { cluster: 'dc2.internal.id.consul', service: '' }],
  ])('name the destination of %s', (serverName, expected) => {
    expect(clusterOfServerName(serverName)).toMatchObject(expected);
  });
});
