// The names and values of these filters are those of Consul's UI, so that its addresses select the same rows.
import type { HealthCheck, NodeInfo } from '@lictor/protocol/internal';
import type { Filter } from '../../components/table-rows.ts';
import { type Instance, ownHealthOf } from './instance-health.ts';
import { describeMembership, type ServiceRow } from './service-rows.ts';
import { countChecks, worstOf } from './summaries.ts';

const STATUSES = { critical: 'Failing', warning: 'Warning', passing: 'Passing' };
const STATUSES_OR_EMPTY = { ...STATUSES, empty: 'No checks' };
const KINDS = {
  service: 'Service',
  'api-gateway': 'API gateway',
  'ingress-gateway': 'Ingress gateway',
  'terminating-gateway': 'Terminating gateway',
  'mesh-gateway': 'Mesh gateway',
  'in-mesh': 'In the mesh',
  'not-in-mesh': 'Not in the mesh',
};
/** The source of what no other system, such as Kubernetes or Nomad, has registered. */
const OWN_SOURCE = 'consul';

export function serviceFilters(rows: readonly ServiceRow[]): Filter<ServiceRow>[] {
  return [
    {
      name: 'status',
      label: 'Health',
      options: STATUSES_OR_EMPTY,
      matches: ({ service }, status) => {
        if (status === 'unknown') return Boolean(service.PeerName) && service.InstanceCount === 0;
        return worstOf(service) === (status === 'empty' ? 'no checks' : status);
      },
    },
    {
      name: 'kind',
      label: 'Kind',
      options: KINDS,
      matches: ({ service }, kind) =>
        kind === (service.Kind || 'service') || kind === (describeMembership(service) ? 'in-mesh' : 'not-in-mesh'),
    },
    sourceFilter(rows, ({ service }) => service.ExternalSources ?? []),
  ];
}

export function instanceFilters(rows: readonly Instance[]): Filter<Instance>[] {
  return [
    {
      name: 'status',
      label: 'Health',
      options: STATUSES_OR_EMPTY,
      matches: (instance, status) => (status === 'empty' ? ownHealthOf(instance) === 'no checks' : instance.health === status),
    },
    sourceFilter(rows, ({ Service }) => [Service.Meta?.['external-source'] || []].flat()),
  ];
}

/** A node matches a status by the worst of all its checks, those of its instances included. */
export function nodeFilters<Row extends { readonly node: NodeInfo }>(rows: readonly Row[]): Filter<Row>[] {
  const versionOf = ({ node }: Row): string => /^\d+\.\d+/.exec(node.Meta?.['consul-version'] ?? '')?.[0] ?? '';
  return [
    { name: 'status', label: 'Health', options: STATUSES, matches: ({ node }, status) => worstOf(countChecks(node.Checks)) === status },
    { name: 'version', label: 'Version', options: distinct(rows.map(versionOf)), matches: (row, version) => versionOf(row) === version },
  ];
}

export function checkFilters(rows: readonly HealthCheck[]): Filter<HealthCheck>[] {
  return [
    { name: 'status', label: 'Status', options: STATUSES, matches: ({ Status }, status) => Status === status },
    {
      name: 'kind',
      label: 'Kind',
      options: { service: 'Service check', node: 'Node check' },
      matches: ({ ServiceID }, kind) => kind === (ServiceID ? 'service' : 'node'),
    },
    { name: 'check', label: 'Type', options: distinct(rows.map(typeOf)), matches: (check, type) => typeOf(check) === type },
  ];
}

/** The check that gossip maintains has no type in the catalog. */
export function typeOf({ CheckID, Type }: HealthCheck): string {
  return CheckID === 'serfHealth' ? 'serf' : Type;
}

function sourceFilter<Row>(rows: readonly Row[], sourcesOf: (row: Row) => readonly string[]): Filter<Row> {
  return {
    name: 'source',
    label: 'Source',
    options: Object.fromEntries([...distinct(rows.flatMap(sourcesOf)).map((source) => [source, source] as const), [OWN_SOURCE, 'Lictor']]),
    matches: (row, source) => {
      const sources = sourcesOf(row);
      return sources.length === 0 ? source === OWN_SOURCE : sources.includes(source);
    },
  };
}

function distinct(values: readonly string[]): string[] {
  return [...new Set(values)].filter((value) => value !== '').sort();
}
