import type { Service } from './mesh.ts';

export const GROUPINGS = { none: 'Nothing', namespace: 'Namespace', prefix: 'Name prefix' };
export type GroupCriterion = keyof typeof GROUPINGS;

/** The names of more services than this are too small to read when all are in view. */
const MAX_UNGROUPED = 80;

/** Returns the group of each service that shares its namespace, or the first word of its name, with another. */
export function groupServices(services: readonly Service[], grouping: GroupCriterion): ReadonlyMap<string, string> {
  const keyOf = ({ name, namespace, peer }: Service): string | undefined => {
    if (grouping === 'none') return undefined;
    if (peer) return `peer ${peer}`;
    return grouping === 'namespace' ? namespace : /^[^-_.]*/.exec(name.toLowerCase())?.[0];
  };
  const groups = [...Map.groupBy(services, keyOf)];
  return new Map(groups.flatMap(([key, members]) => (key && members.length > 1 ? members.map(({ id }) => [id, key] as const) : [])));
}

/** A large mesh is grouped in the first way that at least halves its drawing, and does not put everything into one group. */
export function suggestGrouping(services: readonly Service[]): GroupCriterion {
  if (services.length <= MAX_UNGROUPED) return 'none';
  const helps = (grouping: GroupCriterion): boolean => {
    const groupOf = groupServices(services, grouping);
    const groups = new Set(groupOf.values()).size;
    return groups > 1 && groups + services.length - groupOf.size <= services.length / 2;
  };
  return (['namespace', 'prefix'] as const).find(helps) ?? 'none';
}
