import { describe, expect, it } from 'vitest';
import { CONTROLLER_NAME } from './classes.ts';
import { to, World } from './testing/world.ts';

const KEY = 'shop/edge';
const PARAMETERS = { group: 'consul.hashicorp.com', kind: 'GatewayClassConfig', name: 'c' };
const world = (): World =>
  new World()
    .gateway(KEY)
    .services('shop/a')
    .route('shop/r', [to('a')]);
const configured = (spec: object): World =>
  world()
    .add('GatewayClassConfig', 'c', { spec })
    .add('GatewayClass', 'consul', { spec: { controllerName: CONTROLLER_NAME, parametersRef: PARAMETERS } });

function programmingOf(own: World): string {
  const { reason, message } = own.statusOf('Gateway', KEY).conditions?.find(({ type }) => type === 'Programmed') ?? {};
  return `${reason} ${message}`;
}

function running(): World {
  const loadBalancer = { ingress: [{ ip: '192.0.2.1' }, { hostname: 'lb.example.com' }] };
  return world()
    .settle()
    .change('Deployment', KEY, { status: { availableReplicas: 1 } })
    .change('Service', KEY, { status: { loadBalancer } });
}

describe('a Gateway', () => {
  it('is programmed when it has a pod and an address', () => {
    const own = world();
    expect(programmingOf(own)).toBe('Pending Deployment edge: no pod is ready');
    expect(programmingOf(own.change('Deployment', KEY, { status: { availableReplicas: 1 } }))).toMatch(/^AddressNotAssigned/);
    expect(programmingOf(running())).toMatch(/^Programmed/);
    expect(running().statusOf('Gateway', KEY).addresses).toEqual([
      { type: 'IPAddress', value: '192.0.2.1' },
      { type: 'Hostname', value: 'lb.example.com' },
    ]);
  });

  it.each([
    [undefined, 'Pending config entry api-gateway/edge: it is being written'],
    [{ state: 'failed', message: 'No cluster leader' }, 'Pending config entry api-gateway/edge: No cluster leader'],
    [{ state: 'foreign', author: 'person', isEqual: false }, 'Invalid config entry api-gateway/edge: it exists'],
  ] as const)('is not programmed while the outcome of its entry is %j', (outcome, expected) => {
    const own = running();
    own.outcomes.set('edge', outcome);
    expect(programmingOf(own)).toContain(expected);
  });

  it('tells why the API server refuses its objects', () => {
    const own = running();
    own.refusals.set('Service', 'exceeded quota');
    expect(programmingOf(own)).toBe('NoResources Service edge: exceeded quota');
  });

  it.each([
    [{ addresses: [{ value: '192.0.2.1' }] }, 'UnsupportedAddress spec.addresses'],
    [{ infrastructure: { parametersRef: PARAMETERS } }, 'InvalidParameters spec.infrastructure.parametersRef'],
    [{ backendTLS: {} }, 'UnsupportedValue spec.backendTLS'],
  ])('serves nothing with %j, and keeps its Service', (spec, reason) => {
    const own = running().gateway(KEY, [{}], spec);
    expect(own.problemsOf('Gateway', KEY)).toEqual([expect.stringContaining(`Accepted ${reason}`)]);
    expect([own.plan().entries.size, own.get('Service', KEY)]).toEqual([0, expect.anything()]);
  });

  it.each([
    ['bank/edge', 'the Gateway shop/edge has the name edge'],
    ['bank/a', 'pods of the namespace shop have the name a'],
    ['bank/a.b', 'must be fit for a Service'],
    ['bank/consul', 'it is the name of the servers'],
  ])('cannot have the name %s', (key, message) => {
    const own = world().gateway(key, [{ port: 81 }]);
    expect(own.problemsOf('Gateway', key)).toEqual([expect.stringContaining(`Accepted Invalid metadata.name: ${message}`)]);
    expect([own.get('Deployment', key), own.call('/')]).toEqual([undefined, 'a']);
  });

  it('takes over no object of its name, and deletes none', () => {
    const own = world().add('Deployment', KEY);
    expect(programmingOf(own)).toBe("Invalid metadata.name: a Deployment of this name exists, and is not the Gateway's");
    expect(own.get('Service', KEY)).toBeUndefined();
    expect(own.remove('Gateway', KEY).settle().get('Deployment', KEY)).toBeDefined();
  });

  it.each([
    ['is deleted', (own: World) => own.remove('Gateway', KEY)],
    ['passes to another controller', (own: World) => own.add('GatewayClass', 'consul', { spec: { controllerName: 'example.org/other' } })],
  ])('leaves nothing when it %s', (_, change) => {
    const own = change(running()).settle();
    expect([own.get('Deployment', KEY), own.get('Service', KEY), own.get('ServiceAccount', KEY)]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect([own.plan().entries.size, own.statusOf('HTTPRoute', 'shop/r').parents]).toEqual([0, []]);
  });

  it('goes on serving when its class or its parameters are deleted', () => {
    expect(running().remove('GatewayClass', 'consul').call('/')).toBe('a');
    const own = configured({ serviceType: 'NodePort' }).settle().remove('GatewayClassConfig', 'c');
    expect(own.problemsOf('GatewayClass', 'consul')).toEqual([expect.stringContaining('InvalidParameters spec.parametersRef')]);
    expect([own.call('/'), own.get('Service', KEY)?.spec?.type]).toEqual(['a', 'NodePort']);
  });
});

describe('statuses', () => {
  it('are written once, and a condition keeps its time while its status stays', () => {
    const own = running().settle().settle();
    own.now = '2031-01-01T00:00:00Z';
    expect(own.plan().writes.filter(({ action }) => action === 'status')).toEqual([]);
    own
      .remove('Service', 'shop/a')
      .change('HTTPRoute', 'shop/r', { metadata: { ...own.get('HTTPRoute', 'shop/r')?.metadata, generation: 2 } });
    expect(own.statusOf('HTTPRoute', 'shop/r').parents?.[0]?.conditions).toMatchObject([
      { type: 'Accepted', observedGeneration: 2, lastTransitionTime: '2030-01-01T00:00:00Z' },
      { type: 'ResolvedRefs', observedGeneration: 2, lastTransitionTime: '2031-01-01T00:00:00Z' },
    ]);
  });

  it('keep the parents and conditions of other controllers in their places', () => {
    const foreign = { parentRef: { name: 'other' }, controllerName: 'example.org/other', conditions: [] };
    const stale = { parentRef: { name: 'former' }, controllerName: CONTROLLER_NAME, conditions: [] };
    const own = world().change('HTTPRoute', 'shop/r', { status: { parents: [stale, foreign, stale] } });
    own.change('Gateway', KEY, { status: { conditions: [{ type: 'example.org/Dns' }] } });
    expect(own.statusOf('HTTPRoute', 'shop/r').parents).toEqual([expect.objectContaining({ parentRef: { name: 'edge' } }), foreign]);
    expect(own.statusOf('Gateway', KEY).conditions?.map(({ type }) => type)).toEqual(['Accepted', 'Programmed', 'example.org/Dns']);
  });
});

describe('the objects of a Gateway', () => {
  it('have one port for the listeners that share it, and the same pods whatever the listeners are', () => {
    const own = world().settle();
    const before = own.get('Deployment', KEY)?.spec?.template;
    own
      .gateway(KEY, [{ name: 'a.b' }, { hostname: 'a.net' }, { name: 'port-80', port: 81 }, { name: 'db', port: 82, protocol: 'TCP' }])
      .settle();
    expect(own.get('Service', KEY)?.spec?.ports?.map(({ name }) => name)).toEqual(['port-80', 'port-81', 'db']);
    expect(own.get('Deployment', KEY)?.spec?.template).toEqual(before);
  });

  it('follow the GatewayClassConfig and spec.infrastructure', () => {
    const placement = { nodeSelector: { pool: 'edge' }, tolerations: [{ key: 'edge' }] };
    const own = configured({ ...placement, serviceType: 'NodePort', copyAnnotations: { service: ['copied'] }, metrics: { enabled: true } });
    const infrastructure = { labels: { team: 'red', component: 'other' }, annotations: { 'consul.hashicorp.com/connect-service': 'bank' } };
    own.gateway(KEY, [{}], { infrastructure });
    own.change('Gateway', KEY, { metadata: { ...own.get('Gateway', KEY)?.metadata, annotations: { copied: '1', other: '2' } } }).settle();
    expect(own.get('Service', KEY)?.metadata.annotations).toEqual({ ...infrastructure.annotations, copied: '1' });
    expect(own.get('Deployment', KEY)?.spec?.template).toMatchObject({
      metadata: {
        labels: { team: 'red', component: 'api-gateway' },
        annotations: { 'consul.hashicorp.com/connect-service': 'edge', 'prometheus.io/port': '20200' },
      },
      spec: placement,
    });
  });

  it('stay scaled within the limits of the class, until its default changes', () => {
    const own = configured({ deployment: { defaultInstances: 2, maxInstances: 5 } }).settle();
    const replicasAfter = (replicas: number): unknown =>
      own.change('Deployment', KEY, { spec: { replicas } }).settle().get('Deployment', KEY)?.spec?.replicas;
    expect([own.get('Deployment', KEY)?.spec?.replicas, replicasAfter(4), replicasAfter(9)]).toEqual([2, 4, 5]);
    own.add('GatewayClassConfig', 'c', { spec: { deployment: { defaultInstances: 3 } } });
    expect(replicasAfter(4)).toBe(3);
  });
});

it('gives a class its condition first, and then its features in the order of the alphabet', () => {
  const own = new World().settle();
  expect(own.statusOf('GatewayClass', 'consul')).not.toHaveProperty('supportedFeatures');
  const { supportedFeatures } = own.statusOf('GatewayClass', 'consul') as { readonly supportedFeatures?: readonly { name: string }[] };
  const names = supportedFeatures?.map(({ name }) => name);
  expect(names).toContain('HTTPRoute');
  expect([names, own.plan().writes]).toEqual([names?.toSorted(), []]);
});
