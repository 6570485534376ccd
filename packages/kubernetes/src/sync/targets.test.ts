import { describe, expect, it } from 'vitest';
import type { EndpointSlice, KubeNode, Service } from '../api/resources.ts';
import { targetsOf } from './targets.ts';

const PORTS = [
  { name: 'http', port: 80, nodePort: 30_080 },
  { name: 'admin', port: 81, nodePort: 30_081 },
];
const SLICE: EndpointSlice = {
  metadata: { name: 'web-1' },
  addressType: 'IPv4',
  ports: [
    { name: 'admin', port: 8081 },
    { name: 'http', port: 8080 },
  ],
  endpoints: [
    { addresses: ['10.1.0.1'], nodeName: 'public' },
    { addresses: ['10.1.0.2'], nodeName: 'private', conditions: { ready: false } },
  ],
};
const ADDRESSES: Readonly<Record<string, NonNullable<KubeNode['status']>['addresses']>> = {
  public: [
    { type: 'InternalIP', address: '10.0.0.1' },
    { type: 'ExternalIP', address: '192.0.2.1' },
  ],
  private: [{ type: 'InternalIP', address: '10.0.0.2' }],
};

type Rest = Parameters<typeof targetsOf>;

function targets(spec: Service['spec'], port?: Rest[1], syncType: Rest[2] = 'ExternalFirst', slices = [SLICE]): string[] {
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.7' }, { hostname: 'lb.test' }, {}] } };
  const service = { metadata: { name: 'web' }, spec: { ports: PORTS, ...spec }, status };
  const nodeNamed = (name: string): KubeNode => ({ metadata: { name }, status: { addresses: ADDRESSES[name] ?? [] } });
  return targetsOf({ service, slices, nodeNamed }, port, syncType).map((each) =>
    `${each.address}:${each.port} ${each.isReady ?? ''}`.trim(),
  );
}

describe('the targets of a Service', () => {
  it.each([
    [undefined, 8080],
    ['admin', 8081],
    [9000, 9000],
  ])('are the pods of a ClusterIP, for the port %s at %d', (choice, port) => {
    expect(targets({ type: 'ClusterIP' }, choice)).toEqual([`10.1.0.1:${port} true`, `10.1.0.2:${port} false`]);
  });

  it('are none for a slice that the API server sends with null in place of its lists', () => {
    const empty = JSON.parse('{"metadata": {"name": "web-1"}, "ports": null, "endpoints": null}') as EndpointSlice;
    for (const type of ['ClusterIP', 'NodePort']) expect(targets({ type }, undefined, 'ExternalFirst', [empty])).toEqual([]);
  });

  it.each([
    ['ExternalFirst', ['192.0.2.1:30081', '10.0.0.2:30081']],
    ['ExternalOnly', ['192.0.2.1:30081']],
    ['InternalOnly', ['10.0.0.1:30081', '10.0.0.2:30081']],
  ] as const)('are the nodes of the pods of a NodePort, with %s', (syncType, expected) => {
    expect(targets({ type: 'NodePort' }, 'admin', syncType)).toEqual(expected);
  });

  it('are the ingress of a LoadBalancer, the external IPs of any type, and none of an ExternalName', () => {
    expect(targets({ type: 'LoadBalancer' })).toEqual(['192.0.2.7:80', 'lb.test:80']);
    expect(targets({ type: 'ClusterIP', externalIPs: ['192.0.2.9'] })).toEqual(['192.0.2.9:80']);
    expect(targets({ type: 'ExternalName' })).toEqual([]);
  });
});
