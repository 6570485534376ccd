import type { Socket } from 'node:net';
import { freePort } from '@lictor/base/system';
import { edgeUpstreamId } from '@lictor/mesh/internal';
import { connectProxyConfig, decode, type EdgeListener, type ProxySnapshot } from '@lictor/protocol/internal';
import { onTestFinished } from 'vitest';
import { ServiceProxy } from '../service-proxy.ts';
import { apiUpstreamOf, Callee, dialForTest } from './callee.ts';

const Host = '127.0.0.1';
const ALL_TO_API: Omit<EdgeListener, 'Port'> = {
  Protocol: 'http',
  TLS: { TLSMinVersion: '', TLSMaxVersion: '', CipherSuites: [] },
  Certificates: [],
  Service: '',
  VirtualHosts: [{ Name: '*', Domains: ['*'], Rules: [{ Match: {}, Backends: [{ Service: 'api', Weight: 1, Filters: {} }] }] }],
};

/** Starts the API gateway `edge` in front of a `Callee`, whose clock and log it shares. It ends with the test. */
export async function startEdge(listener: Partial<EdgeListener> = {}, Config: Record<string, unknown> = {}) {
  const callee = await Callee.start();
  const port = await freePort();
  const ready = Promise.withResolvers<void>();
  const events = { onReady: ready.resolve, onFatal: ready.reject };
  const runtime = new ServiceProxy('edge', { source: { kind: 'agent', proxyId: 'edge' } }, callee.runtime.context.deps, events);
  onTestFinished(() => runtime.close());
  const base = await snapshotBefore(callee, Config);
  const setListeners = (...listeners: readonly Partial<EdgeListener>[]): void => {
    const Edge = { Leaf: base.Leaf, Problems: [], Listeners: listeners.map((fields) => ({ ...ALL_TO_API, Port: port, ...fields })) };
    runtime.update({ ...base, Gateway: { Addresses: [{ Name: 'default', Host, Port: 0 }], Terminated: [], Passthroughs: [], Edge } });
  };
  const dial = (to = port): Promise<Socket> => dialForTest(to);
  setListeners(listener);
  await ready.promise;
  return { callee, runtime, setListeners, dial, clock: callee.clock, report: () => runtime.context.gatewayReport?.() };
}

async function snapshotBefore(callee: Callee, Config: Record<string, unknown>): Promise<ProxySnapshot> {
  const { authority } = callee.harness;
  const theirs = callee.runtime.context.snapshot as ProxySnapshot;
  return {
    ...theirs,
    Service: 'edge',
    Registration: { ID: 'edge', Kind: 'api-gateway', Address: Host, Port: 0, Proxy: decode(connectProxyConfig, {}) },
    Leaf: await authority.issue({ service: 'edge' }),
    Inbound: { ...theirs.Inbound, Config },
    Upstreams: { [edgeUpstreamId('api')]: apiUpstreamOf({}, callee) },
  };
}
