import {
  CatalogCopier,
  type ControllerContext,
  ENDPOINT_SLICES,
  type KubeApi,
  NODES,
  type Service,
  SERVICES,
  syncCatalog,
} from '@lictor/kubernetes/internal/testing';
import type { LictorClient, Registration } from '@lictor/sdk';
import { describe, expect, it } from 'vitest';
import { hasKubernetes, Rig, type TestContext } from './support/rig.ts';

const PREFIX = 'consul.hashicorp.com/service-';

type Methods = Record<string, (...args: unknown[]) => Promise<unknown>>;

/** Returns the object with `before` in front of each call. A call fails when that throws. */
function intercepting<T extends object>(target: T, before: (method: string, args: readonly unknown[]) => void): T {
  const call = async (method: string, args: unknown[]): Promise<unknown> => {
    before(method, args);
    return (target as Methods)[method]?.(...args);
  };
  return new Proxy(target, {
    get:
      (_, method: string) =>
      (...args: unknown[]) =>
        call(method, args),
  });
}

describe.runIf(hasKubernetes())('catalog sync', () => {
  const rig = new Rig();
  const servers = (): LictorClient => rig.cluster.agent.client;

  /** Starts the sync of one namespace, on a node of the same name. `side.down` makes all new calls to that side fail. */
  function start(namespace: string, values: object = {}, run: (context: ControllerContext) => Promise<void> = syncCatalog) {
    const writes: string[] = [];
    const reads = new Set<unknown>();
    const side = { down: '', failures: 0 };
    const observe = (name: string) => (method: string, args: readonly unknown[]) => {
      if (side.down === name && method !== 'get') throw new Error(`failure ${++side.failures} of ${name}`);
      if (method === 'service') reads.add(args[0]);
      if (['create', 'patch', 'delete', 'register'].includes(method) || (name === 'servers' && method === 'apply'))
        writes.push(JSON.stringify(args[name === 'kube' ? 1 : 0]));
    };
    const parts = (['catalog', 'health', 'txn'] as const).map((part) => [part, intercepting(servers()[part], observe('servers'))]);
    const deps = { servers: Object.fromEntries(parts) as LictorClient, kube: intercepting<KubeApi>(rig.kube, observe('kube')) };
    const own = { k8sAllowNamespaces: [namespace], consulNodeName: namespace, toK8S: false, ...values };
    const context: TestContext = rig.context({ release: { namespace }, syncCatalog: own }, deps);
    run(context).catch((error: unknown) => expect(error).toBe(context.signal.reason));
    return { ...context, writes, reads, side };
  }

  async function createService(
    namespace: string,
    name: string,
    addresses: readonly string[],
    annotations = {},
    spec: Service['spec'] = {},
  ) {
    await rig.kube.create(SERVICES, { metadata: { namespace, name, annotations }, spec: { ports: [{ name: 'http', port: 80 }], ...spec } });
    await setEndpoints(namespace, name, addresses);
  }

  async function setEndpoints(namespace: string, name: string, addresses: readonly string[], ready = true) {
    await rig.kube.apply(ENDPOINT_SLICES, {
      metadata: { namespace, name, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 8080 }],
      endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready }, nodeName: 'worker' })),
    });
  }

  const register = (Service: NonNullable<Registration['Service']>) =>
    servers().catalog.register({ Node: 'vm', Address: '10.9.0.1', Service });
  const rowsOf = async (node: string) => (await servers().catalog.nodeServices(node)).value?.Services ?? [];
  const instancesOf = async (name: string): Promise<string[]> =>
    (await servers().health.service(name)).value
      .map(({ Service, Checks }) => `${Service.Address}:${Service.Port} ${Checks.map(({ Status }) => Status).join()}`.trim())
      .sort();
  const externalNamesIn = async (namespace: string): Promise<Record<string, string | undefined>> =>
    Object.fromEntries(
      (await rig.kube.list(SERVICES, { namespace })).items.map(({ metadata, spec }) => [metadata.name, spec?.externalName]),
    );

  it('copies 40 services, writes nothing at a restart, and removes nothing while either side is down', async () => {
    const namespace = await rig.namespace();
    const names = Array.from({ length: 40 }, (_, at) => `s${at}`);
    const addressesOf = (at: number): string[] => Array.from({ length: at === 0 ? 100 : 1 }, (_, pod) => `10.1.${at}.${pod + 1}`);
    await Promise.all(names.map((name, at) => createService(namespace, name, addressesOf(at), { [`${PREFIX}meta-empty`]: '' })));
    await register({ Service: 'billing' });
    const first = start(namespace, { toK8S: true });
    await expect.poll(() => rowsOf(namespace)).toHaveLength(139);
    await expect.poll(() => externalNamesIn(namespace)).toHaveProperty('billing', 'billing.service.consul');
    await expect.poll(() => externalNamesIn(namespace)).toHaveProperty('consul');
    first.stop();

    for (const down of ['kube', 'servers']) {
      const cutOff = start(namespace, { toK8S: true });
      cutOff.side.down = down;
      await expect.poll(() => cutOff.side.failures).toBeGreaterThan(5);
      cutOff.side.down = '';
      await expect.poll(() => cutOff.reads.size).toBeGreaterThanOrEqual(names.length);
      await setEndpoints(namespace, 's1', addressesOf(1), down === 'servers');
      await register({ Service: `after-${down}` });
      await expect.poll(() => instancesOf(`s1-${namespace}`)).toEqual([`10.1.1.1:8080 ${down === 'servers' ? 'passing' : 'critical'}`]);
      await expect.poll(() => externalNamesIn(namespace)).toHaveProperty(`after-${down}`);
      cutOff.stop();
      expect(cutOff.writes.filter((write) => !write.includes(`"s1-${namespace}-`) && !write.includes(`"after-${down}"`))).toEqual([]);
    }
    expect(Object.keys(await externalNamesIn(namespace)).sort()).toEqual(
      [...names, 'after-kube', 'after-servers', 'billing', 'consul'].sort(),
    );
  });

  it('catches up with what has changed while it was away, and repairs what was changed by hand', async () => {
    const namespace = await rig.namespace();
    await Promise.all(['gone', 'web'].map((name) => createService(namespace, name, ['10.2.0.1'], { [`${PREFIX}name`]: `Big-${name}` })));
    const first = start(namespace);
    await expect.poll(() => rowsOf(namespace)).toHaveLength(2);
    first.stop();
    await rig.kube.delete(SERVICES, { namespace, name: 'gone' });
    await setEndpoints(namespace, 'web', ['10.2.0.2']);
    start(namespace);
    await expect
      .poll(async () => (await rowsOf(namespace)).map(({ Service, Address }) => `${Service} ${Address}`))
      .toEqual(['Big-web 10.2.0.2']);

    const [check] = (await servers().health.node(namespace)).value;
    for (const part of [{ CheckID: check?.CheckID ?? '' }, {}]) {
      await servers().catalog.deregister({ Node: namespace, ...part });
      await expect.poll(() => instancesOf('Big-web')).toEqual(['10.2.0.2:8080 passing']);
    }
  });

  it('keeps the copies of two clusters on one node apart, also at equal addresses', async () => {
    const [east, west] = [await rig.namespace('east'), await rig.namespace('west')];
    for (const namespace of [east, west]) await createService(namespace, 'web', ['10.3.0.1'], { [`${PREFIX}name`]: 'shared' });
    for (const namespace of [east, west])
      start(namespace, { consulNodeName: 'k8s-sync' }, (context) => new CatalogCopier(context, namespace).run());
    const clusters = async () => (await rowsOf('k8s-sync')).map(({ Meta }) => Meta?.['k8s-cluster-id'] ?? '').sort();
    await expect.poll(clusters).toEqual([east, west]);
    const kept = (await rowsOf('k8s-sync')).filter(({ Meta }) => Meta?.['k8s-cluster-id'] === west);
    await rig.kube.delete(SERVICES, { namespace: east, name: 'web' });
    await expect.poll(() => rowsOf('k8s-sync')).toEqual(kept);
  });

  it('follows the addresses of nodes, and reports a wrong annotation', async () => {
    const namespace = await rig.namespace();
    const status = (address: string) => ({ status: { addresses: [{ type: 'InternalIP', address }] } });
    await rig.kube.create(NODES, { metadata: { name: 'worker' }, ...status('10.4.0.1') });
    await createService(
      namespace,
      'web',
      ['10.4.1.1'],
      { [`${PREFIX}port`]: 'htp' },
      { type: 'NodePort', ports: [{ port: 80, nodePort: 30_080 }] },
    );
    start(namespace);
    await expect.poll(() => instancesOf(`web-${namespace}`)).toEqual(['10.4.0.1:30080']);
    await rig.kube.patch(NODES, { name: 'worker' }, status('10.4.0.2'), 'status');
    await expect.poll(() => instancesOf(`web-${namespace}`)).toEqual(['10.4.0.2:30080']);
    await expect
      .poll(() => rig.eventsOf(namespace, 'web'))
      .toEqual([expect.stringMatching(/^InvalidAnnotation: .*service-port\]: "htp" is not/)]);
  });

  it('adds no plain instances to a service of the mesh', async () => {
    const namespace = await rig.namespace();
    await createService(namespace, 'api', ['10.5.0.1']);
    start(namespace, { addK8SNamespaceSuffix: false });
    await expect.poll(() => instancesOf('api')).toHaveLength(1);
    await register({ Kind: 'connect-proxy', Service: 'guard', Port: 20_000, Proxy: { DestinationServiceName: 'api' } } as never);
    await expect.poll(() => instancesOf('api')).toEqual([]);
    await expect.poll(() => rig.eventsOf(namespace, 'api')).toEqual([expect.stringContaining('NameInMesh')]);
    await servers().catalog.deregister({ Node: 'vm', ServiceID: 'guard' });
    await expect.poll(() => instancesOf('api')).toHaveLength(1);
  });

  it("copies only outside services to Kubernetes, and never touches a person's Service", async () => {
    const namespace = await rig.namespace();
    const mine = await rig.kube.create(SERVICES, {
      metadata: { namespace, name: 'mine', labels: { consul: 'true' } },
      spec: { type: 'ExternalName', externalName: 'example.test' },
    });
    await createService(namespace, 'local', ['10.6.0.1']);
    for (const Service of ['mine', 'DB', 'taken-over', 'my_db']) await register({ Service });
    await register({ Service: 'edge', Kind: 'mesh-gateway', Port: 8443 });
    await register({ Service: 'db-sidecar-proxy', Kind: 'connect-proxy', Port: 20_000, Proxy: { DestinationServiceName: 'DB' } } as never);
    await register({ Service: 'pod', Meta: { 'managed-by': 'consul-k8s-endpoints-controller' } });
    const { log, writes } = start(namespace, { toK8S: true, k8sTag: '' });
    await expect.poll(() => instancesOf(`local-${namespace}`)).toHaveLength(1);
    await expect
      .poll(() => externalNamesIn(namespace))
      .toMatchObject({ db: 'db.service.consul', 'taken-over': 'taken-over.service.consul' });
    await expect.poll(() => rig.eventsOf(namespace, 'mine')).toEqual([expect.stringContaining('NameInUse')]);

    await rig.kube.patch(SERVICES, { namespace, name: 'taken-over' }, { metadata: { labels: { consul: null } } });
    await rig.kube.patch(SERVICES, { namespace, name: 'db' }, { spec: { externalName: 'example.test' } });
    await expect.poll(() => externalNamesIn(namespace)).toHaveProperty('db', 'db.service.consul');
    for (const ServiceID of ['mine', 'taken-over', 'DB']) await servers().catalog.deregister({ Node: 'vm', ServiceID });
    await expect.poll(() => externalNamesIn(namespace)).not.toHaveProperty('db');
    expect(await externalNamesIn(namespace)).toHaveProperty('taken-over');
    expect(await rig.kube.get(SERVICES, mine.metadata)).toEqual(mine);
    const unwanted = ['edge', 'db-sidecar-proxy', 'pod', 'my_db', `local-${namespace}`];
    expect(unwanted.filter((name) => writes.some((write) => write.includes(`"name":"${name}"`)))).toEqual([]);
    expect(log.lines.filter((line) => JSON.stringify(line).includes('my_db'))).toHaveLength(1);
  });

  it('deletes no Service that has changed since it was seen', async () => {
    const metadata = { namespace: await rig.namespace(), name: 'a' };
    const seen = await rig.kube.create(SERVICES, { metadata, spec: { type: 'ExternalName', externalName: 'a.test' } });
    await rig.kube.patch(SERVICES, metadata, { spec: { externalName: 'b.test' } });
    await expect(rig.kube.delete(SERVICES, metadata, seen.metadata.resourceVersion)).rejects.toMatchObject({ statusCode: 409 });
  });
});
