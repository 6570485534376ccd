import { useMemo } from 'preact/hooks';
import { type Column, Table } from '../../components/table.tsx';
import { Time } from '../../components/values.tsx';
import { formatShare } from '../../text/format.ts';
import { figureColumns } from '../catalog/calls.tsx';
import { describePair } from '../intentions/pair.ts';

import { type Edge, troubleFirst } from './mesh.ts';
import { ConditionBadge } from './panel.tsx';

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

interface Props {
  readonly edges: readonly Edge[];
  readonly selected: string | undefined;
  readonly onSelect: (id: string) => void;
}

export function EdgeTable({ edges, selected, onSelect }: Props) {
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
