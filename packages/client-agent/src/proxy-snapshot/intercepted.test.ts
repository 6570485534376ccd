import { compileChain } from '@lictor/mesh/internal';
import { type CheckServiceNode, decode, type DiscoveryChain, nodeService } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { type InterceptedUpstream, assignInterceptedAddresses } from './intercepted.ts';

const CLUSTER_IP = '10.96.0.1';
const POD_IP = '10.0.0.1';
const NODE = { Address: '10.1.0.1' } as CheckServiceNode['Node'];
const EXTRA = { Meta: { 'k8s-extra-port': 'true' } };
const DIRECT = { Proxy: { TransparentProxy: { DialedDirectly: true } } };

const virtual = (Port: number, Address = CLUSTER_IP): object => ({ TaggedAddresses: { virtual: { Address, Port } } });

function upstream(id: string, ModifyIndex: number, sidecar: object, assigned: Partial<DiscoveryChain> = {}): InterceptedUpstream {
  const chain = compileChain({ service: id, datacenter: 'dc1', trustDomain: 'a.consul', lookUp: () => undefined });
  const Service = { ...decode(nodeService, { Kind: 'connect-proxy', Address: POD_IP, Port: 20_001, ...sidecar }), ModifyIndex };
  return { id, chain: { ...chain, ...assigned }, instances: [{ Node: NODE, Service, Checks: [] }] };
}

/** The outcome in both orders of the upstreams, which must agree. */
function settle(...upstreams: readonly InterceptedUpstream[]): readonly string[] {
  const [forward, backward] = [upstreams, upstreams.toReversed()]
    .map(assignInterceptedAddresses)
    .map(({ Intercepted, InterceptedPorts }) =>
      [
        ...Intercepted.map(({ Addresses, Upstream, IsDirect }) => `${Addresses.join()} ${Upstream}${IsDirect ? ' directly' : ''}`),
        ...InterceptedPorts.map(
          ({ Address, Port, Upstream, SidecarPort }) => `${Address}:${Port} ${Upstream}${SidecarPort ? ` at ${SidecarPort}` : ''}`,
        ),
      ].sort(),
    );
  expect(backward).toEqual(forward);
  return forward ?? [];
}

describe('an address that several upstreams have', () => {
  it('goes to the newest registration, and each port to its own', () => {
    expect(settle(upstream('old', 1, virtual(80)), upstream('new', 2, virtual(90)))).toEqual(['10.96.0.1 new', '10.96.0.1:80 old']);
  });

  it('goes to the service of the first port, although a further one is newer', () => {
    const admin = upstream('admin', 2, { ...virtual(90), ...EXTRA });
    expect(settle(upstream('web', 1, virtual(80)), admin)).toEqual(['10.96.0.1 web', '10.96.0.1:90 admin']);
    expect(settle(admin)).toEqual(['10.96.0.1:90 admin']);
  });

  it('goes to the service that has it as a manual virtual IP, which also keeps its own port', () => {
    const web = upstream('web', 1, virtual(80), { ManualVirtualIPs: [CLUSTER_IP] });
    expect(settle(web, upstream('same', 2, { ...virtual(80), ...EXTRA }), upstream('other', 3, { ...virtual(90), ...EXTRA }))).toEqual([
      '10.96.0.1 web',
      '10.96.0.1:90 other',
    ]);
  });

  it('stays with a splitter that has it as a manual virtual IP, although only its targets have instances there', () => {
    const web = upstream('web', 1, {}, { ManualVirtualIPs: [CLUSTER_IP] });
    expect(settle(web, upstream('web-v1', 2, virtual(80)))).toEqual(['10.96.0.1 web']);
  });

  it('keeps all its ports when it is an automatic virtual IP', () => {
    const web = upstream('web', 1, {}, { AutoVirtualIPs: ['240.0.0.1'] });
    expect(settle(web, upstream('other', 2, { ...virtual(80, '240.0.0.1'), ...EXTRA }))).toEqual(['240.0.0.1 web']);
  });

  it('is the same in every spelling', () => {
    expect(settle(upstream('old', 1, virtual(0, 'fd00::a')), upstream('new', 2, virtual(0, 'FD00:0::A')))).toEqual(['fd00::a new']);
  });
});

describe("a pod's own address", () => {
  const admin = upstream('admin', 2, { ...EXTRA, Proxy: { LocalServicePort: 9090 } });

  it('leads a further port to the sidecar of that port when the pod is dialled directly', () => {
    expect(settle(upstream('web', 1, DIRECT), admin)).toEqual(['10.0.0.1 web directly', '10.0.0.1:9090 admin at 20001']);
  });

  it('is otherwise outside the mesh, as is a host name', () => {
    expect(settle(upstream('web', 1, virtual(80, 'web.test')), admin)).toEqual([]);
  });
});

describe('further tagged addresses', () => {
  const at = (Port: number, Address = CLUSTER_IP) => ({ Address, Port });
  const web = upstream('web', 5, { TaggedAddresses: { virtual: at(80), 'sibling-1-web-admin': at(90), 'sibling-2-web-admin': at(91) } });

  it('lead several ports and both IP families of a Service to one service', () => {
    const admin = upstream('admin', 1, { ...EXTRA, TaggedAddresses: { virtual: at(90), 'virtual-2': at(91) } });
    expect(settle(web, admin)).toEqual(['10.96.0.1 web', '10.96.0.1:90 admin', '10.96.0.1:91 admin']);
    expect(settle(upstream('web', 1, { TaggedAddresses: { virtual: at(80), 'virtual-2': at(80, 'fd00::1') } }))).toEqual([
      '10.96.0.1,fd00::1 web',
    ]);
  });

  it('keep the ports of a service that is no upstream from the first service', () => {
    expect(settle(web)).toEqual(['10.96.0.1 web', '10.96.0.1:90 service//web-admin', '10.96.0.1:91 service//web-admin']);
  });

  it("lead one port of an instance's own address to its sidecar, and none of another address", () => {
    expect(settle(upstream('web', 1, { TaggedAddresses: { direct: at(8080, POD_IP) } }))).toEqual(['10.0.0.1:8080 web at 20001']);
    expect(settle(upstream('web', 1, { TaggedAddresses: { direct: at(8080, '10.0.0.2') } }))).toEqual([]);
  });
});

describe('an address with pods outside the mesh', () => {
  const partly = { ...virtual(80), Meta: { 'k8s-partly-meshed': 'true' } };
  const web = { ...upstream('web', 1, partly, { ManualVirtualIPs: [CLUSTER_IP], AutoVirtualIPs: ['240.0.0.1'] }), allowsPlaintext: true };

  it('is left to Kubernetes while its service is permissive', () => {
    expect(settle(web)).toEqual(['240.0.0.1 web']);
  });

  it.each([
    ['is strict', [{ ...web, allowsPlaintext: false }]],
    ['has routes', [{ ...web, chain: { ...web.chain, Default: false } }]],
    ['has a further port that is strict', [web, upstream('admin', 2, { ...virtual(90), ...EXTRA })]],
  ])('stays in the mesh when its service %s', (_, upstreams) => {
    expect(settle(...upstreams)).toContain('240.0.0.1,10.96.0.1 web');
  });
});
