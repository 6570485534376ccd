import type { Steps } from '@lictor/base';
import {
  type CheckServiceNode,
  createSidecarLookup,
  foldName,
  type HealthCheck,
  type ListedService,
  type ServiceSummary,
} from '@lictor/protocol/internal';
import { nodeKey, nodesTable, type ServiceRow } from '../../state/tables/catalog.ts';
import type { StateReader } from '../../state/types.ts';
import { isHidden, type ReadContext } from '../acl.ts';
import { createCheckLookup } from '../instances.ts';

export const EXTERNAL_SOURCE = 'external-source';

/** The instances and sidecars that are registered for one service. */
export interface Tally {
  readonly name: string;
  readonly instances: CheckServiceNode[];
  readonly sidecars: CheckServiceNode[];
}

export function emptyTally(name: string): Tally {
  return { name, instances: [], sidecars: [] };
}

/** Groups the rows that the caller may read by their folded name. A sidecar counts for its own name and for its service. */
export function* tallyServices(
  reader: StateReader,
  rows: Iterable<ServiceRow>,
  context: ReadContext,
  matches: (instance: CheckServiceNode) => boolean = () => true,
): Steps<ReadonlyMap<string, Tally>> {
  const checksOf = createCheckLookup(reader);
  const tallies = new Map<string, Tally>();
  const tallyOf = (name: string): Tally => {
    const key = foldName(name);
    const tally = tallies.get(key) ?? emptyTally(name);
    tallies.set(key, tally);
    return tally;
  };
  for (const row of rows) {
    yield;
    const node = reader.get(nodesTable, nodeKey(row.Node));
    if (node === undefined || isHidden(context, 'node', node.Node) || isHidden(context, 'service', row.Service)) continue;
    const instance = { Node: node, Service: row, Checks: checksOf(row.Node, row.ID) };
    if (!matches(instance)) continue;
    tallyOf(row.Service).instances.push(instance);
    const destination = row.Proxy.DestinationServiceName;
    if (row.Kind === 'connect-proxy' && !isHidden(context, 'service', destination)) tallyOf(destination).sidecars.push(instance);
  }
  return tallies;
}

export function summarize({ name, instances, sidecars }: Tally): ServiceSummary {
  const last = instances.at(-1);
  const checks = new Set<HealthCheck>();
  for (const { Checks } of instances.concat(sidecars)) for (const check of Checks) checks.add(check);
  const count = (status: string): number => [...checks].filter(({ Status }) => Status === status).length;
  return {
    Name: name,
    Datacenter: last?.Node.Datacenter ?? '',
    Tags: distinct(instances.flatMap(({ Service }) => Service.Tags)),
    Nodes: distinct(instances.map(({ Node }) => Node.Node)),
    ExternalSources: distinct(instances.flatMap(({ Service }) => Service.Meta?.[EXTERNAL_SOURCE] || [])),
    InstanceCount: instances.length,
    ChecksPassing: count('passing'),
    ChecksWarning: count('warning'),
    ChecksCritical: count('critical'),
    GatewayConfig: {},
    TransparentProxy: sidecars.length > 0 && sidecars.every(({ Service }) => Service.Proxy.Mode === 'transparent'),
    ConnectNative: instances.some(({ Service }) => Service.Connect.Native),
    ...(last?.Service.Kind && { Kind: last.Service.Kind }),
  };
}

/** An instance is as healthy as the worst of its own checks, its node's and its sidecars'. */
export function countFailing({ instances, sidecars }: Tally): Pick<ListedService, 'InstancesWarning' | 'InstancesCritical'> {
  // Only a failing sidecar changes a count, and most services have none.
  const sidecarsOf = createSidecarLookup(sidecars.filter(({ Checks }) => Checks.some(({ Status }) => Status !== 'passing')));
  const counts = { InstancesWarning: 0, InstancesCritical: 0 };
  for (const instance of instances) {
    const parts = [instance, ...sidecarsOf(instance)];
    const has = (status: string): boolean => parts.some(({ Checks }) => Checks.some(({ Status }) => Status === status));
    if (has('critical')) counts.InstancesCritical++;
    else if (has('warning')) counts.InstancesWarning++;
  }
  return counts;
}

function distinct(texts: readonly string[]): readonly string[] | null {
  if (texts.length === 0) return null;
  return texts.length === 1 ? texts : [...new Set(texts)].sort();
}
