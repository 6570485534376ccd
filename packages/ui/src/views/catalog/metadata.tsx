import { Empty } from '../../components/empty.tsx';
import { type Column, Table } from '../../components/table.tsx';

const COLUMNS: readonly Column<[key: string, value: string]>[] = [
  { name: 'Key', value: ([key]) => key },
  { name: 'Value', value: ([, value]) => value },
];

/** The metadata of a node or an instance. `block` is the name under which a configuration file sets it. */
export function Metadata({ of, block }: { of: Readonly<Record<string, string>> | null; block: string }) {
  const empty = (
    <Empty title="No metadata">
      The block <code>{block}</code> of a configuration file sets it.
    </Empty>
  );
  return (
    <div class="stack catalog">
      <Table what="metadata" rows={Object.entries(of ?? {})} columns={COLUMNS} empty={empty} id={([key]) => key} />
    </div>
  );
}
