import type { HealthCheck, ListedService, NodeInfo, NodeService, ObservedTraffic, TrafficEdge } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { type Filter, filterRows } from '../../components/table-rows.ts';
import { checkFilters, instanceFilters, nodeFilters, serviceFilters } from './filters.ts';
import { checksOf, instancesOn, pairSidecars, type Registration, summarize } from './instance-health.ts';
import { callersOf, upstreamsOf } from './neighbours.ts';
import { rowsOf, withoutSidecars } from './service-rows.ts';
import { describeHealth } from './summaries.ts';

const PERIOD = { Since: '2030-01-01T00:00:00Z', Until: '2030-01-01T00:00:10Z', Truncated: false };

const check = (ServiceID: string, Status: string, more: object = {}) =>
  ({ Node: 'n1', CheckID: `check:${ServiceID}`, ServiceID, Status, Type: 'tcp', ...more }) as HealthCheck;
const service = (ID: string, more: object = {}) => ({ ID, Service: 'web', Port: 80, ...more }) as NodeService;
const proxy = (ID: string, Proxy: object) =>
  service(ID, { Service: 'web-proxy', Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'web', ...Proxy } });
const on = (Node: string, Service: NodeService, Status = 'passing'): Registration => ({
  Node: { Node, Address: '127.0.0.1', TaggedAddresses: null },
  Service,
  Checks: [check('', 'passing', { Node }), check(Service.ID, Status, { Node })],
});
const listed = (Name: string, more: object = {}) =>
  ({ Name, InstanceCount: 1, ChecksPassing: 1, ChecksWarning: 0, ChecksCritical: 0, ...more }) as ListedService;
const edge = (Source: string, Destination: string, more: object = {}) =>
  ({ Source, Destination, Allowed: 100, Denied: 0, Audited: 0, Errors: 0, ...more }) as TrafficEdge;
const traffic = (...Edges: TrafficEdge[]): ObservedTraffic => ({ ...PERIOD, Edges });

function select<Row>(rows: readonly Row[], filters: readonly Filter<Row>[], query: string): readonly Row[] {
  const parameters = new URLSearchParams(query);
  return filters.reduce((kept, filter) => filterRows(kept, filter, parameters.get(filter.name) ?? ''), rows);
}

describe('the health of an instance', () => {
  const instances = [on('n1', service('a')), on('n1', service('b', { Port: 81 })), on('n2', service('a'))];

  it.each([
    ['names its ID', { DestinationServiceID: 'a', LocalServicePort: 81 }, ['critical', 'passing', 'passing']],
    [
      'names its ID and service in another case',
      { DestinationServiceID: 'A', DestinationServiceName: 'WEB' },
      ['critical', 'passing', 'passing'],
    ],
    ['names no ID and delivers to its port', { LocalServicePort: 81 }, ['passing', 'critical', 'passing']],
    ['is for another service', { DestinationServiceID: 'a', DestinationServiceName: 'db' }, ['passing', 'passing', 'passing']],
  ])('with a dead proxy on its node that %s', (_case, Proxy, expected) => {
    const deployment = pairSidecars(instances, [on('n1', proxy('p', Proxy), 'critical')]);
    expect(deployment.instances.map(({ health }) => health)).toEqual(expected);
  });

  it('is counted once however many of its checks fail', () => {
    const sidecar = on('n1', proxy('p', { DestinationServiceID: 'a' }), 'critical');
    const deployment = pairSidecars([on('n1', service('a'), 'critical'), on('n2', service('a'), 'warning'), instances[1]!], [sidecar]);
    expect(describeHealth(summarize(deployment))).toEqual({ status: 'failing', share: '1 of 3' });
    expect(checksOf(deployment.instances)).toHaveLength(6);
  });

  it('leaves a failing proxy without an instance visible, and a gateway out', () => {
    const healthWith = (other: NodeService) => describeHealth(summarize(pairSidecars(instances, [on('n3', other, 'critical')])));
    expect(healthWith(proxy('p', {}))).toEqual({ status: 'critical' });
    expect(healthWith(service('g', { Kind: 'terminating-gateway' }))).toEqual({ status: 'passing' });
  });

  it('is the same on the page of its node', () => {
    const Services = [service('a'), proxy('p', { DestinationServiceID: 'a' }), proxy('stray', { DestinationServiceID: 'gone' })];
    const node = { Node: 'n1', Services, Checks: [check('a', 'passing'), check('p', 'warning')] } as unknown as NodeInfo;
    expect(instancesOn(node).map(({ Service, health }) => `${Service.ID} ${health}`)).toEqual(['a warning', 'stray no checks']);
  });

  it('is a bare word from servers that do not count instances', () => {
    expect(describeHealth(listed('web', { ChecksCritical: 2 }))).toEqual({ status: 'critical' });
    expect(describeHealth(listed('web', { InstanceCount: 0 }))).toEqual({ status: 'no instances' });
  });
});

describe('the list of services', () => {
  it('puts failing checks and calls first, and gives an imported service no figures of a local one', () => {
    const services = [
      listed('calm'),
      listed('warned', { ChecksWarning: 1 }),
      listed('Errors'),
      listed('errors', { PeerName: 'west' }),
      listed('dead', { ChecksCritical: 1 }),
    ];
    const rows = rowsOf(services, traffic(edge('a', 'errors', { Errors: 50 }), edge('b', 'ERRORS'), edge('a', 'calm')));
    expect(rows.map(({ service: { Name }, figures }) => [Name, figures?.perSecond, figures?.success])).toEqual([
      ['Errors', 20, 0.75],
      ['dead', undefined, undefined],
      ['warned', undefined, undefined],
      ['calm', 10, 1],
      ['errors', undefined, undefined],
    ]);
  });

  it('has no row for a sidecar', () => {
    const proxies = ['web-sidecar-proxy', 'other-sidecar-proxy'].map((name) => listed(name, { Kind: 'connect-proxy' }));
    const kept = withoutSidecars([listed('web', { ConnectedWithProxy: true }), ...proxies]);
    expect(kept.map(({ Name }) => Name)).toEqual(['web', 'other-sidecar-proxy']);
  });
});

describe("the filters of Consul's addresses", () => {
  const services = rowsOf(
    [
      listed('a', { ChecksCritical: 1, ConnectedWithProxy: true, ExternalSources: ['nomad', 'kubernetes'] }),
      listed('b', { ChecksWarning: 1, Kind: 'api-gateway' }),
      listed('c', { ExternalSources: ['terraform'] }),
      listed('d', { ChecksPassing: 0, InstanceCount: 0, PeerName: 'west' }),
    ],
    undefined,
  );

  it.each([
    ['status=critical,warning', 'ab'],
    ['status=passing', 'c'],
    ['status=empty', 'd'],
    ['status=unknown', 'd'],
    ['kind=service', 'acd'],
    ['kind=api-gateway,mesh-gateway', 'b'],
    ['kind=in-mesh', 'ab'],
    ['kind=not-in-mesh', 'cd'],
    ['source=kubernetes,terraform', 'ac'],
    ['source=consul', 'bd'],
    ['kind=service&source=consul,nomad', 'ad'],
  ])('select services by %s', (query, names) => {
    expect(select(services, serviceFilters(services), query).map((row) => row.service.Name)).toEqual(names.split(''));
  });

  it('select instances, nodes and checks', () => {
    const { instances } = pairSidecars(
      [on('n1', service('a', { Meta: { 'external-source': 'nomad' } })), { ...on('n1', service('b')), Checks: [check('', 'passing')] }],
      [on('n1', proxy('p', { DestinationServiceID: 'a' }), 'critical')],
    );
    const ids = (query: string) => select(instances, instanceFilters(instances), query).map(({ Service }) => Service.ID);
    expect(['status=critical', 'status=empty', 'source=nomad'].map(ids)).toEqual([['a'], ['b'], ['a']]);

    const checks = [check('', 'passing', { CheckID: 'serfHealth', Type: '' }), check('a', 'warning')];
    const found = (query: string) => select(checks, checkFilters(checks), query).map((each) => checks.indexOf(each));
    expect(['status=warning', 'kind=node', 'check=serf', 'check=http,tcp'].map(found)).toEqual([[1], [0], [0], [1]]);

    const nodes = [{ node: { Meta: { 'consul-version': '1.21.5' }, Checks: checks } as unknown as NodeInfo }];
    const count = (query: string) => select(nodes, nodeFilters(nodes), query).length;
    expect(['status=warning', 'status=passing', 'version=1.21', 'version=1.2'].map(count)).toEqual([1, 0, 1, 0]);
  });
});

it('finds the callers and upstreams of a service, declared or called, with trouble first', () => {
  const calls = traffic(
    edge('app', 'web'),
    edge('app', 'web', { Protocol: 'tcp' }),
    edge('web', 'Web', { SourcePeer: 'west', Denied: 1 }),
    edge('WEB', 'db', { Errors: 90 }),
  );
  expect(callersOf('web', calls)).toMatchObject([
    { name: 'web', peer: 'west' },
    { name: 'app', figures: { perSecond: 20 } },
  ]);
  expect(upstreamsOf('web', ['cache', 'DB', 'cache'], calls)).toMatchObject([
    { name: 'db', figures: { trouble: 'failing' } },
    { name: 'cache' },
  ]);
});
