import { describe, expect, it } from 'vitest';
import type { Pod, Service } from '../api/resources.ts';
import { podWith, serviceWith } from '../testing/pods.ts';
import { NameTable } from '../identity/name-table.ts';
import { settingsWith } from '../testing/settings.ts';
import { trimPod, trimService } from './objects.ts';
import { planPod, type PodPlan } from './pod-plan.ts';

interface Case {
  readonly services?: readonly Service[];
  readonly namesake?: Service;
  readonly holders?: Readonly<Record<string, string>>;
  readonly values?: object;
}

const TWO_PORTS = [
  { name: 'admin', port: 90, targetPort: 9090 },
  { name: 'http', port: 80, targetPort: 'http' },
  { name: 'again', port: 81, targetPort: 8080 },
  { name: 'dns', port: 53, protocol: 'UDP' },
];
const WEB = serviceWith('web', { clusterIP: '10.96.0.1' });
const WIDE = serviceWith('web', { clusterIP: '10.96.0.1', ports: TWO_PORTS });

function plan(pod: Pod, { services = [], namesake, holders = {}, values }: Case = {}): PodPlan {
  const inputs = { services: services.map(trimService), namesake, node: undefined, clusterId: 'c', settings: settingsWith(values) };
  return planPod(trimPod(pod), { ...inputs, names: new NameTable(inputs.settings), holderOf: (name) => holders[name] });
}

/** Returns each service as `NAME:PORT`, with its virtual address and whether it is a further port. */
function outline({ instances }: PodPlan): string[] {
  return instances
    .filter(({ Kind }) => Kind !== 'connect-proxy')
    .map(({ Service, Port, TaggedAddresses, Meta }) => {
      const virtual = TaggedAddresses?.['virtual'];
      return `${Service}:${Port}${virtual ? ` ${virtual.Address}:${virtual.Port}` : ''}${Meta?.['k8s-extra-port'] ? ' extra' : ''}`;
    });
}

const sidecars = ({ instances }: PodPlan) => instances.filter(({ Kind }) => Kind === 'connect-proxy');
const annotated = (annotations: Record<string, string>, namespace = 'shop'): Pod => podWith('web-1', { annotations, namespace });
const ownedBy = (kind: string, name: string, labels = {}): Pod =>
  podWith('p', { metadata: { labels, ownerReferences: [{ apiVersion: 'v1', uid: 'u', controller: true, kind, name }] } });

describe('the services of a pod', () => {
  it.each<[string, Pod, Service[], string[]]>([
    ['its Service', podWith('web-1'), [WEB], ['web:8080 10.96.0.1:80']],
    ['each distinct TCP port', podWith('web-1'), [WIDE], ['web:8080 10.96.0.1:80', 'web-admin:9090 10.96.0.1:90 extra']],
    [
      'the annotated port first',
      annotated({ 'connect-service-port': '9090' }),
      [WIDE],
      ['web:9090 10.96.0.1:90', 'web-http:8080 10.96.0.1:80 extra'],
    ],
    ['an annotated port that no Service has', annotated({ 'connect-service-port': '7' }), [WEB], ['web:7 10.96.0.1:80']],
    ['an annotated name', annotated({ 'connect-service': 'front' }), [WIDE], ['front:8080 10.96.0.1:80']],
    [
      'several names behind one Service',
      annotated({ 'connect-service': 'a,b', 'connect-service-port': 'http,9090' }),
      [WIDE],
      ['a:8080 10.96.0.1:80', 'b:9090 10.96.0.1:90 extra'],
    ],
    [
      'several names with their own Services',
      annotated({ 'connect-service': 'admin,web' }),
      [WEB, serviceWith('admin', { clusterIP: '10.96.0.2', ports: [{ port: 9 }] })],
      ['admin:9 10.96.0.2:9', 'web:8080 10.96.0.1:80'],
    ],
    ['a headless Service last', podWith('web-1'), [serviceWith('all', { clusterIP: 'None' }), WEB], ['web:8080 10.96.0.1:80', 'all:8080']],
    ["its account's Service first", podWith('web-1', { account: 'z' }), [WEB, serviceWith('z')], ['z:8080', 'web:8080 10.96.0.1:80']],
    ['the chosen Service alone', annotated({ 'kubernetes-service': 'z' }), [WEB, serviceWith('z')], ['z:8080']],
    ['its account', podWith('web-1', { account: 'batch.eu', ports: {} }), [], ['batch-eu:0']],
    ['its Deployment', ownedBy('ReplicaSet', 'shop-5d8f', { 'pod-template-hash': '5d8f' }), [], ['shop:8080']],
    ['its CronJob', ownedBy('Job', 'report-29400000'), [], ['report:8080']],
    ['its Job', ownedBy('Job', 'migrate-2'), [], ['migrate-2:8080']],
  ])('are %s', (_title, pod, services, expected) => {
    expect(outline(plan(pod, { services }))).toEqual(expected);
  });

  it('have the upstreams, the metrics and the transparent mode in the first sidecar alone', () => {
    const pod = annotated({ 'connect-service-upstreams': 'db:5432', 'enable-metrics': 'true' });
    const [first, second] = sidecars(plan(pod, { services: [WIDE] }));
    expect(first).toMatchObject({ Port: 20_000, Proxy: { Mode: 'transparent', Upstreams: [{ DestinationName: 'db' }] } });
    expect(first?.Proxy?.Config).toEqual({ envoy_prometheus_bind_addr: '0.0.0.0:20200' });
    expect(second).toMatchObject({ ID: 'web-1-web-admin-sidecar-proxy', Port: 20_001, Meta: { 'k8s-extra-port': 'true' } });
    expect(second?.Proxy?.Mode).toBe('direct');
    expect([second?.Proxy?.Upstreams, second?.Proxy?.Config]).toEqual([undefined, {}]);
  });

  it('are dialed directly behind a headless Service', () => {
    const isDirect = (services: Service[]) =>
      sidecars(plan(podWith('web-1'), { services })).map(({ Proxy }) => Proxy?.TransparentProxy?.DialedDirectly);
    expect([isDirect([WEB]), isDirect([WEB, serviceWith('all', { clusterIP: 'None' })])]).toEqual([[false], [true, undefined]]);
  });

  it('have a sidecar without a local port when the pod has none', () => {
    const { Proxy } = sidecars(plan(podWith('job', { ports: {} })))[0] ?? {};
    expect([Proxy?.DestinationServiceName, Proxy?.LocalServicePort]).toEqual(['job', undefined]);
  });

  it('get the ClusterIPs of their Services, except for further ports', () => {
    const services = [WIDE, serviceWith('lb', { clusterIP: '10.96.0.2' })];
    const addresses = (pod: Pod) => plan(pod, { services }).virtualIps.map(({ name, address }) => `${name} ${address}`);
    expect(addresses(podWith('web-1'))).toEqual(['lb 10.96.0.2', 'web 10.96.0.1']);
    expect(addresses(annotated({ 'connect-service': 'web' }))).toEqual(['web 10.96.0.1', 'web 10.96.0.2']);
  });

  it('cannot pass as those of another pod by their meta', () => {
    const { instances } = plan(
      annotated({ 'service-meta-pod-name': 'other', 'service-meta-k8s-cluster-id': 'x', 'service-meta-a': '$POD_NAME' }),
    );
    expect(instances[0]?.Meta).toMatchObject({ 'pod-name': 'web-1', 'k8s-cluster-id': 'c', a: 'web-1' });
  });

  it('are at most 16', () => {
    const ports = Array.from({ length: 17 }, (_, at) => ({ name: `p${at}`, port: at + 1 }));
    const { needed, problems } = plan(podWith('web-1'), { services: [serviceWith('web', { ports })] });
    expect([needed.length, problems[0]?.message]).toEqual([16, 'The pod cannot have the service name "web-p16": it has 16 already.']);
  });
});

describe("the addresses of a pod's sidecars", () => {
  const addressesOf = (pod: Pod, services: readonly Service[]) =>
    sidecars(plan(pod, { services })).map(({ TaggedAddresses }) =>
      Object.entries(TaggedAddresses ?? {}).map(([tag, { Address, Port }]) => `${tag} ${Address}:${Port}`),
    );

  it("are each port of a Service, the pod's own, and the ports that the first service must not get", () => {
    expect(addressesOf(podWith('web-1'), [WIDE])).toEqual([
      ['virtual 10.96.0.1:80', 'virtual-2 10.96.0.1:81', 'sibling-1-web-admin 10.96.0.1:90', 'direct 10.1.0.1:8080'],
      ['virtual 10.96.0.1:90', 'direct 10.1.0.1:9090'],
    ]);
  });

  it('are in both families of a Service, and lack a port that is reached without the proxy', () => {
    const dual = serviceWith('web', { clusterIP: '10.96.0.1', clusterIPs: ['10.96.0.1', 'fd00::1'] });
    for (const annotations of [{ 'transparent-proxy-exclude-inbound-ports': '8000:8100' }, { 'transparent-proxy': 'false' }])
      expect(addressesOf(annotated(annotations), [dual])).toEqual([['virtual 10.96.0.1:80', 'virtual-2 fd00::1:80']]);
  });
});

describe('a pod of the compatibility version 0.3', () => {
  const CURRENT = { 'compatibility-version': '0.3' };
  const services = [serviceWith('web', { clusterIP: 'None', sessionAffinity: 'ClientIP' })];
  const sidecarOf = (annotations: Record<string, string>) => sidecars(plan(annotated(annotations), { services }))[0];

  it('has the defaults that a pod of an earlier release lacks', () => {
    expect(sidecarOf(CURRENT)).toMatchObject({
      Meta: { 'k8s-session-affinity': 'ClientIP' },
      Proxy: {
        LocalServiceAddress: '10.1.0.1',
        Config: { refuse_denied_calls: true, disable_default_timeouts: true },
        TransparentProxy: { DialedDirectly: false },
      },
    });
    const { Meta, Proxy } = sidecarOf({}) ?? {};
    expect([Meta?.['k8s-session-affinity'], Proxy?.LocalServiceAddress, Proxy?.Config]).toEqual([undefined, '127.0.0.1', {}]);
    expect(sidecarOf({ ...CURRENT, 'transparent-proxy': 'false' })?.Proxy?.LocalServiceAddress).toBe('127.0.0.1');
  });

  it("has its account's name first while a Service has that name, whichever pods that selects", () => {
    const preview = serviceWith('preview', { clusterIP: '10.96.0.2' });
    const outlineOf = (annotations: Record<string, string>, selecting: Service[]) =>
      outline(plan(podWith('p', { account: 'web', annotations }), { services: selecting, namesake: WEB }));
    expect(outlineOf(CURRENT, [preview, WEB])).toEqual(['web:8080 10.96.0.1:80', 'preview:8080 10.96.0.2:80']);
    expect(outlineOf(CURRENT, [preview])).toEqual(['web:8080', 'preview:8080 10.96.0.2:80']);
    expect(outlineOf({}, [preview])).toEqual(['preview:8080 10.96.0.2:80']);
  });
});

describe('the names of a pod', () => {
  const names = ({ claims }: PodPlan) => claims.map(({ name }) => name);

  it('are claimed before it has an address', () => {
    const planned = plan(podWith('web-1', { status: { phase: 'Pending' } }), { services: [WEB] });
    expect([names(planned), planned.instances]).toEqual([['web'], []]);
  });

  it('are kept by a finished pod, which gains none', () => {
    const pod = podWith('web-1', { status: { phase: 'Failed', podIP: '10.1.0.1' } });
    const planned = plan(pod, { services: [WIDE], holders: { web: 'shop' } });
    expect([names(planned), planned.instances, planned.virtualIps]).toEqual([['web'], [], []]);
  });

  it('are all withheld when the first is held elsewhere, and otherwise only that one', () => {
    const out = plan(podWith('web-1'), { services: [WIDE], holders: { web: 'bank' } });
    expect([names(out), out.instances, out.virtualIps, out.problems[0]?.reason]).toEqual([['web'], [], [], 'NameRefused']);
    const partly = plan(podWith('web-1'), { services: [WIDE], holders: { 'web-admin': 'bank' } });
    expect([names(partly), outline(partly)]).toEqual([['web', 'web-admin'], ['web:8080 10.96.0.1:80']]);
  });

  it("never include the servers' own", () => {
    expect(plan(podWith('consul'))).toMatchObject({ claims: [], instances: [], problems: [{ reason: 'NameRefused' }] });
  });

  it('get the prefix of their namespace once, also as a gateway', () => {
    const values = { connectInject: { sameName: 'prefix' } };
    const gateway = (name: string) => names(plan(annotated({ 'gateway-kind': 'api-gateway', 'connect-service': name }), { values }));
    expect(names(plan(podWith('web-1'), { services: [WIDE], values }))).toEqual(['shop-web', 'shop-web-admin']);
    expect([gateway('shop-edge'), gateway('bank-web')]).toEqual([['shop-edge'], ['shop-bank-web']]);
  });

  it.each([
    [{}, { connectInject: { k8sDenyNamespaces: ['shop'] } }, 'out of the mesh'],
    [{ 'gateway-kind': 'mesh-gateway' }, {}, 'only in the namespace lictor'],
    [{ 'gateway-kind': 'door' }, {}, 'gateway-kind]: "door" is not'],
  ])('are none with the annotations %j and the values %j', (annotations, values, message) => {
    expect(plan(annotated(annotations), { values })).toMatchObject({
      claims: [],
      problems: [{ message: expect.stringContaining(message) }],
    });
  });
});

describe('the WAN address of a mesh gateway', () => {
  const balanced = (ingress: object[]): Service => ({
    ...serviceWith('gw', { type: 'LoadBalancer' }),
    status: { loadBalancer: { ingress } },
  });

  it.each([
    ['Service', WEB, '10.96.0.1'],
    ['Service', serviceWith('gw', { type: 'NodePort' }), '192.168.0.1'],
    ['Service', balanced([{ hostname: 'lb.example.com' }]), 'lb.example.com'],
    ['Service', balanced([]), undefined],
    ['NodeName', WEB, 'n1'],
    ['Static', WEB, 'gw.example.com'],
  ])('comes from the source %s (%#)', (source, service, address) => {
    const annotations = {
      'gateway-kind': 'mesh-gateway',
      'gateway-consul-service-name': 'mesh-gateway',
      'mesh-gateway-container-port': '8444',
      'gateway-wan-address-source': source,
      'gateway-wan-address-static': 'gw.example.com',
      'gateway-wan-port': '443',
    };
    const { instances } = plan(annotated(annotations, 'lictor'), { services: [service] });
    expect(instances).toMatchObject([{ Kind: 'mesh-gateway', ID: 'web-1', Service: 'mesh-gateway', Port: 8444 }]);
    expect(instances[0]?.TaggedAddresses).toEqual({
      lan: { Address: '10.1.0.1', Port: 8444 },
      wan: address && { Address: address, Port: 443 },
    });
  });
});

describe('the protocols of a pod', () => {
  const protocolsOf = (pod: Pod, given: Case): string[] => plan(pod, given).protocols.map(({ name, protocol }) => `${name} ${protocol}`);
  const current = annotated({ 'compatibility-version': '0.3' });

  it('are those of the ports that lead to each of its services, unless they contradict each other', () => {
    const ports = [...TWO_PORTS, ...['http-a', 'grpc-a'].map((name, at) => ({ name, port: 70 + at, targetPort: 7070 }))];
    expect(protocolsOf(current, { services: [serviceWith('web', { ports })] })).toEqual(['web http', 'web-admin ', 'web-http-a ']);
  });

  it('are none with the defaults of 0.2, without a Service, and for the name of another namespace', () => {
    expect(protocolsOf(annotated({}), { services: [WEB] })).toEqual(['web ']);
    expect([protocolsOf(current, {}), protocolsOf(current, { services: [WEB], holders: { web: 'bank' } })]).toEqual([[], []]);
  });
});

describe('a Service without a selector', () => {
  const manual = serviceWith('primary', { selector: {} });

  it('gives a pod a further service, and never its identity', () => {
    const pod = annotated({ 'compatibility-version': '0.3' });
    const namesWith = (...services: Service[]): string[] => plan(pod, { services }).needed.map(({ name }) => name);
    expect([namesWith(), namesWith(manual), namesWith(manual, WEB)]).toEqual([['web-1'], ['web-1', 'primary'], ['web', 'primary']]);
  });

  it('counts for no pod with the defaults of 0.2', () => {
    expect(outline(plan(annotated({}), { services: [manual] }))).toEqual(['web-1:8080']);
  });
});
