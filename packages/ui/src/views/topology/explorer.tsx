import { foldName, type ObservedTraffic } from '@lictor/protocol/internal';
import { Waypoints } from 'lucide';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { parameter } from '../../api/location.ts';
import { Empty } from '../../components/empty.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Time } from '../../components/values.tsx';
import { formatCount, formatShare, plural } from '../../text/format.ts';
import { figureColumns } from '../catalog/health.tsx';
import { describePair } from '../intentions/pair.ts';
import { deselect, selectEdge, selectService, setOpenGroups } from './address.ts';
import type { Camera } from './camera.ts';
import { Drawing } from './drawing.tsx';
import { EdgePanel } from './edge-panel.tsx';
import { type Edge, type Mesh, type Service, troubleFirst } from './mesh.ts';
import { ConditionBadge } from './panel.tsx';
import { ServicePanel } from './service-panel.tsx';
import { FilterChips, Toolbar } from './toolbar.tsx';
import { useView, type View } from './view.ts';

const COLUMNS: readonly Column<Edge>[] = [
  { name: 'Status', value: ({ condition }) => -condition.rank, cell: ({ condition }) => <ConditionBadge of={condition} /> },
  ...figureColumns<Edge>(),
  {
    name: 'Denied',
    isNumber: true,
    value: ({ figures }) => figures?.denied,
    cell: ({ figures }) => Boolean(figures?.denied) && formatShare(figures!.denied),
  },
  { name: 'Protocol', value: ({ calls }) => calls.map(({ Protocol }) => Protocol).join(', ') },
  { name: 'Last call', value: lastCallOf, cell: (edge) => <Time at={lastCallOf(edge)} /> },
];

interface EdgeTableProps {
  readonly edges: readonly Edge[];
  readonly selected: string | undefined;
  readonly onSelect: (id: string) => void;
}

interface Props {
  readonly mesh: Mesh;
  /** The service whose tab this is. */
  readonly service: string | undefined;
  readonly hidden: ObservedTraffic['Hidden'];
  readonly camera: Camera;
}

/** The drawing with its controls, the panel of what is selected, and the table of edges. */
export function Explorer({ mesh, service: ownService, hidden, camera }: Props) {
  const stage = useRef<HTMLDivElement>(null);
  const view = useView(mesh, ownService);
  const [search, edgeId, serviceId] = ['find', 'edge', 'service'].map((name) => foldName(parameter(name).trim()));
  const edge = mesh.edges.find(({ id }) => id === edgeId);
  const service = edge === undefined ? mesh.services.get(serviceId ?? '') : undefined;
  const found = useMemo(() => (search ? findServices(view.services, search) : undefined), [view.services, search]);
  const rows = useMemo(
    () => view.edges.filter(({ from, to }) => found === undefined || found.has(from) || found.has(to)),
    [view.edges, found],
  );

  const selectedEnds = edge === undefined ? [service?.id ?? ''] : [edge.from, edge.to];
  const closed = selectedEnds.flatMap((id) => view.groups.of.get(id) ?? []).filter((group) => !view.groups.open.has(group));
  useLayoutEffect(() => {
    if (closed.length > 0) setOpenGroups([...view.groups.open, ...closed]);
  }, [closed.join()]);

  const closePanel = (): void => {
    deselect();
    stage.current?.querySelector<HTMLElement>('.topology-frame')?.focus({ preventScroll: true });
  };
  const showEdge = (id: string): void => {
    selectEdge(id);
    stage.current?.scrollIntoView({ block: 'nearest' });
  };
  const selectFirstFound = (): void => {
    const [first] = found ?? [];
    if (first !== undefined) selectService(first);
  };
  return (
    <>
      <Toolbar view={view} onSubmitSearch={selectFirstFound} />
      <FilterChips mesh={mesh} focus={ownService === undefined ? view.focus : ''} />
      {view.isEmpty ? (
        <WithoutEdges hidden={hidden} focus={view.focus} />
      ) : (
        <>
          <div class={`topology ${ownService === undefined ? '' : 'in-tab'}`} ref={stage}>
            <Drawing
              view={view}
              camera={camera}
              found={found}
              selected={(edge ?? service)?.id}
              mayFocus={ownService === undefined}
              summary={summarize(mesh, view, found)}
            />
            {edge && <EdgePanel key={edge.id} edge={edge} onClose={closePanel} />}
            {service && <ServicePanel service={service} mesh={mesh} mayFocus={ownService === undefined} onClose={closePanel} />}
          </div>
          <EdgeTable edges={rows} selected={edge?.id} onSelect={showEdge} />
        </>
      )}
    </>
  );
}

/** Returns the ids that contain the text, the shortest first, so that a whole name comes before those that it is a part of. */
function findServices(services: readonly Service[], text: string): ReadonlySet<string> {
  const ids = services.map(({ id }) => id).filter((id) => id.includes(text));
  return new Set(ids.sort((a, b) => a.length - b.length || (a < b ? -1 : 1)));
}

/** Accounts for every edge of the mesh that has no line. */
function summarize(mesh: Mesh, { services, edges, scene, focus }: View, found: ReadonlySet<string> | undefined): string {
  const share = (shown: number, all: number, noun: string): string =>
    `${shown === all ? '' : `${formatCount(shown)} of `}${plural(all, noun)}`;
  return [
    found && `${formatCount(found.size)} found`,
    share(services.length, mesh.services.size, 'service'),
    share(edges.length, mesh.edges.length, 'edge'),
    scene.enclosed > 0 && `${formatCount(scene.enclosed)} within groups`,
    mesh.idle > 0 && focus === '' && `${plural(mesh.idle, 'service')} without edges`,
  ]
    .filter(Boolean)
    .join(' · ');
}

function WithoutEdges({ hidden, focus }: { hidden: Props['hidden']; focus: string }) {
  if (hidden !== undefined)
    return (
      <Empty icon={Waypoints} title={hidden === 'all' ? 'Your token may see no calls' : 'No calls that your token may see'}>
        It needs service:read on both services of an edge.
      </Empty>
    );
  return (
    <Empty icon={Waypoints} title={`No calls ${focus === '' ? '' : `from or to ${focus} `}in this period`}>
      An edge appears when a sidecar declares an upstream, or with its first call through the mesh.
    </Empty>
  );
}

function EdgeTable({ edges, selected, onSelect }: EdgeTableProps) {
  const rows = useMemo(() => troubleFirst(edges), [edges]);
  const first: Column<Edge> = {
    name: 'Edge',
    value: ({ pair }) => describePair(pair),
    cell: ({ id, pair }) => (
      <button type="button" class="topology-row" aria-current={id === selected || undefined} onClick={() => onSelect(id)}>
        {describePair(pair)}
      </button>
    ),
  };
  return <Table what="edges" rows={rows} columns={[first, ...COLUMNS]} id={({ id }) => id} hasSearch={false} />;
}

function lastCallOf({ calls }: Edge): string | undefined {
  return calls
    .map(({ LastSeen }) => LastSeen)
    .sort()
    .at(-1);
}
