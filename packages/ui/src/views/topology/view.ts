import { foldName } from '@lictor/protocol/internal';
import { useMemo, useRef, useState } from 'preact/hooks';
import { choice, datacenter, parameter } from '../../api/location.ts';
import { FILTERS, hiddenServices, HOPS, listParameter } from './address.ts';
import { isTroubled } from './condition.ts';
import { type GroupCriterion, GROUPINGS, groupServices, suggestGrouping } from './groups.ts';
import type { StoredGrid } from './layout/extend.ts';
import { GridCache } from './layout/grid-cache.ts';
import { place, type Placement } from './layout/place.ts';
import { COMPACT, type Spacing, spacingToFill } from './layout/spacing.ts';
import { type Edge, edgesAround, type Mesh, type Service } from './mesh.ts';
import { buildScene, type Groups, partsOf, type Scene } from './scene.ts';

/** The part of the mesh that the address asks for, and where it is drawn. */
export interface View {
  /** The id of the service in focus, or ''. */
  readonly focus: string;
  /** Whether there is no edge to show, even without hiding and filtering. */
  readonly isEmpty: boolean;
  readonly grouping: readonly [GroupCriterion, (grouping: GroupCriterion) => void];
  readonly groups: Groups;
  readonly services: readonly Service[];
  readonly edges: readonly Edge[];
  readonly scene: Scene;
  readonly layout: Placement;
  /** It changes whenever services may have moved. */
  readonly arrangement: string;
  readonly arrangeAgain: () => void;
}

/** The room for the drawing on a laptop, on its own page and in a service's tab. It is fixed, so resizing a window moves no service. */
const CANVAS = { page: { width: 1030, height: 610 }, tab: { width: 1030, height: 410 } };
const IS_NARROW_SCREEN = matchMedia('(max-width: 64rem)').matches;

const gridCache = new GridCache(sessionStorage);

/** Hiding and filtering come after the layout, so that they move nothing. */
export function useView(mesh: Mesh, fixedFocus: string | undefined): View {
  const focus = foldName(fixedFocus ?? parameter('focus'));
  const [hops] = choice('hops', HOPS, '1');
  const [filter] = choice('show', FILTERS, 'all');
  const [round, setRound] = useState(0);
  const scope = useMemo(() => {
    const edges = focus === '' ? mesh.edges : edgesAround(mesh.edges, focus, hops === 'all' ? Infinity : Number(hops));
    return { edges, services: Array.from(endsOf(edges), (id) => mesh.services.get(id)!) };
  }, [mesh, focus, hops]);
  // A mesh that grows past the limit for groups must not fold up while the user looks at it.
  const suggested = useMemo(() => suggestGrouping(scope.services), [focus, hops, round]);
  const grouping = choice('group', GROUPINGS, suggested);
  const groups = useMemo(
    () => ({ of: groupServices(scope.services, grouping[0]), open: new Set(listParameter('open')) }),
    [scope, grouping[0], parameter('open')],
  );
  const name = JSON.stringify([datacenter.value, focus, hops, grouping[0]]);
  const grids = useMemo(() => gridCache.gridsOf(name, partsOf(scope.services, scope.edges, groups)), [name, groups, round]);
  const shown = useMemo(() => {
    const { services, edges } = narrow(scope.services, scope.edges, new Set(hiddenServices()), filter);
    return { services, edges, scene: buildScene(services, edges, groups) };
  }, [groups, filter, parameter('hide')]);
  const arrangeAgain = (): void => {
    gridCache.forget();
    setRound(round + 1);
  };
  const main = grids.get('')!;
  // Groups need the room when they open, and a narrow screen would shrink the names of a spread-out drawing.
  const isCompact = groups.of.size > 0 || IS_NARROW_SCREEN;
  const layout = useLayout(grids, isCompact ? COMPACT : spacingToFill(main, fixedFocus === undefined ? CANVAS.page : CANVAS.tab));
  const arrangement = JSON.stringify([name, round, main.arranged, layout.spacing]);
  return { focus, isEmpty: scope.edges.length === 0, grouping, groups, ...shown, layout, arrangement, arrangeAgain };
}

function useLayout(grids: ReadonlyMap<string, StoredGrid>, spacing: Spacing): Placement {
  const last = useRef<{ grids: typeof grids; layout: Placement } | undefined>(undefined);
  const before = last.current?.grids;
  const isRespaced = JSON.stringify(last.current?.layout.spacing) !== JSON.stringify(spacing);
  if (isRespaced || before?.size !== grids.size || [...grids].some(([name, grid]) => before.get(name) !== grid))
    last.current = { grids, layout: place(grids, spacing) };
  return last.current!.layout;
}

function narrow(services: readonly Service[], all: readonly Edge[], hidden: ReadonlySet<string>, filter: keyof typeof FILTERS) {
  const passes = ({ calls, condition }: Edge): boolean => filter === 'all' || (filter === 'calls' ? calls.length > 0 : condition.rank > 0);
  const edges = all.filter((edge) => passes(edge) && !hidden.has(edge.from) && !hidden.has(edge.to));
  const ends = endsOf(edges);
  const stays = ({ id, status }: Service): boolean => filter === 'all' || ends.has(id) || (filter === 'trouble' && isTroubled(status));
  return { edges, services: services.filter((service) => stays(service) && !hidden.has(service.id)) };
}

function endsOf(edges: readonly Edge[]): ReadonlySet<string> {
  return new Set(edges.flatMap(({ from, to }) => [from, to]));
}
