import type { Steps } from '@lictor/base';
import type { CatalogOverview, HealthCheck, HealthCounts } from '@lictor/protocol/internal';
import { checkGroupKey, checksTable } from '../../state/tables/checks.ts';
import { nodesTable } from '../../state/tables/nodes.ts';
import { servicesTable } from '../../state/tables/services.ts';
import type { StateReader } from '../../state/types.ts';

type Status = HealthCheck['Status'];

/** Counts nodes, instances and checks by their health. An instance is judged by its own checks, without those of its node, as in Consul. */
export function* countHealth(reader: StateReader): Steps<CatalogOverview> {
  const worst = new Map<string, Status>();
  for (const { Node, ServiceID, Status } of reader.scan(checksTable)) {
    const owner = checkGroupKey(Node, ServiceID);
    if (Status === 'critical' || (Status === 'warning' && !worst.has(owner))) worst.set(owner, Status);
    yield;
  }
  const statusOf = (node: string, serviceId: string): Status => worst.get(checkGroupKey(node, serviceId)) ?? 'passing';
  return {
    Nodes: yield* countByName(reader.scan(nodesTable), ({ Node }) => ['', statusOf(Node, '')]),
    Services: yield* countByName(reader.scan(servicesTable), ({ Node, ID, Service }) => [Service, statusOf(Node, ID)]),
    Checks: yield* countByName(reader.scan(checksTable), ({ Name, Status }) => [Name, Status]),
  };
}

function* countByName<Row>(rows: Iterable<Row>, classify: (row: Row) => [name: string, status: Status]): Steps<HealthCounts[] | null> {
  const byName = new Map<string, { -readonly [Key in keyof HealthCounts]: HealthCounts[Key] }>();
  for (const row of rows) {
    const [Name, status] = classify(row);
    const counts = byName.get(Name) ?? { Total: 0, Passing: 0, Warning: 0, Critical: 0, ...(Name !== '' && { Name }) };
    byName.set(Name, counts);
    counts.Total++;
    if (status === 'passing') counts.Passing++;
    if (status === 'warning') counts.Warning++;
    if (status === 'critical') counts.Critical++;
    yield;
  }
  return byName.size === 0 ? null : [...byName.keys()].sort().map((name) => byName.get(name)!);
}
