import { type Condition, type ServiceStatus, worstStatus } from './condition.ts';
import type { PlainGraph } from './layout/arrange.ts';
import type { Edge, Service } from './mesh.ts';

/** A service, or a group of them. */
export interface SceneNode {
  readonly id: string;
  readonly name: string;
  readonly status: ServiceStatus;
  readonly members: readonly Service[];
  readonly group?: { readonly isOpen: boolean };
}

/** A line of the drawing. One that ends at a closed group may stand for several edges, and has the condition of the worst. */
export interface SceneLink {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly edges: readonly Edge[];
  readonly condition: Condition;
}

/** What is drawn. Each edge that was given is part of a link, or is counted in `enclosed`. */
export interface Scene {
  readonly nodes: readonly SceneNode[];
  /** Trouble comes last, so that it is painted over the rest. */
  readonly links: readonly SceneLink[];
  /** The number of edges whose ends are in the same closed group. */
  readonly enclosed: number;
}

export interface Groups {
  /** The name of the group of each service that has one. */
  readonly of: ReadonlyMap<string, string>;
  readonly open: ReadonlySet<string>;
}

/** The ids of services are in lower case, so none can be that of a group. */
export const groupId = (name: string): string => `Group ${name}`;

export function buildScene(services: readonly Service[], edges: readonly Edge[], groups: Groups): Scene {
  const nodeOf = (service: string): string => {
    const group = groups.of.get(service);
    return group === undefined || groups.open.has(group) ? service : groupId(group);
  };
  const nodes: SceneNode[] = [];
  for (const [name, members] of Map.groupBy(services, ({ id }) => groups.of.get(id))) {
    const status = worstStatus(members.map((member) => member.status));
    if (name !== undefined) nodes.push({ id: groupId(name), name, status, members, group: { isOpen: groups.open.has(name) } });
    if (name === undefined || groups.open.has(name)) nodes.push(...members.map(nodeOfService));
  }
  const visible = edges.filter(({ from, to }) => nodeOf(from) === from || nodeOf(from) !== nodeOf(to));
  const merged = Map.groupBy(visible, ({ from, to }) => `${nodeOf(from)}/${nodeOf(to)}`);
  const links = Array.from(merged, ([id, all]): SceneLink => {
    const { from, to, condition } = all.reduce((worst, edge) => (edge.condition.rank > worst.condition.rank ? edge : worst));
    return { id, from: nodeOf(from), to: nodeOf(to), edges: all, condition };
  });
  return {
    nodes: nodes.sort((a, b) => (a.id < b.id ? -1 : 1)),
    links: links.sort((a, b) => a.condition.rank - b.condition.rank || (a.id < b.id ? -1 : 1)),
    enclosed: edges.length - visible.length,
  };
}

function nodeOfService(service: Service): SceneNode {
  return {
    id: service.id,
    name: service.peer ? `${service.name} (${service.peer})` : service.name,
    status: service.status,
    members: [service],
  };
}

/**
 * Returns the graphs that are laid out: under '' the mesh with all groups closed, and under the name of each open group its members.
 * Opening a group therefore moves nothing in the first.
 */
export function partsOf(services: readonly Service[], edges: readonly Edge[], groups: Groups): ReadonlyMap<string, PlainGraph> {
  const graphOf = ({ nodes, links }: Scene): PlainGraph => ({
    // A group needs room for its count beside its name.
    nodes: nodes.map(({ id, name, group }) => ({ id, label: group ? `${name} 000` : name })),
    links,
  });
  const members = Map.groupBy(services, ({ id }) => groups.of.get(id));
  const inner = Map.groupBy(edges, ({ from, to }) => groups.of.get(from) === groups.of.get(to) && groups.of.get(from));
  const parts = new Map([['', graphOf(buildScene(services, edges, { ...groups, open: new Set() }))]]);
  for (const name of [...groups.open].filter((each) => members.has(each)).sort())
    parts.set(name, graphOf(buildScene(members.get(name)!, inner.get(name) ?? [], { ...groups, of: new Map() })));
  return parts;
}
