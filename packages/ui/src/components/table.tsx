import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatCount } from '../text/format.ts';
import { Live } from './loaded.tsx';

/** Only one page of rows is rendered, which keeps long lists fast, and usable with a keyboard and a screen reader. */
const PAGE_SIZE = 50;
const SEARCH_FROM_ROWS = 6;
const ORDER = new Intl.Collator('en', { numeric: true });

export interface Column<Row> {
  readonly name: string;
  /** The value for searching and sorting. The cell shows it unless the column has `cell`. */
  readonly value?: (row: Row) => string | number | undefined;
  readonly cell?: (row: Row) => ComponentChildren;
}

interface Props<Row> {
  /** A plural noun for the rows, such as `services`. */
  readonly what: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  /** Identifies a row, so that the focus stays with it when other rows come and go. */
  readonly id: (row: Row) => string;
  readonly hasSearch?: boolean;
}

interface Order {
  readonly by: string;
  readonly direction: 'ascending' | 'descending';
}

export function Table<Row>({ what, rows, columns, id, hasSearch = rows.length >= SEARCH_FROM_ROWS }: Props<Row>) {
  const [search, setSearch] = useState('');
  const [order, setOrder] = useState<Order>();
  const [wantedPage, setPage] = useState(0);
  const sorted = useMemo(() => sortRows(rows, columns, order), [rows, order]);
  const found = useMemo(() => searchRows(sorted, columns, search), [sorted, search]);
  if (rows.length === 0) return <p class="empty">No {what}.</p>;
  const lastPage = Math.max(0, Math.ceil(found.length / PAGE_SIZE) - 1);
  const page = Math.min(wantedPage, lastPage);
  const sortBy = (by: string): void => {
    setOrder({ by, direction: order?.by === by && order.direction === 'ascending' ? 'descending' : 'ascending' });
    setPage(0);
  };
  const searchFor = (text: string): void => {
    setSearch(text);
    setPage(0);
  };
  return (
    <>
      {(hasSearch || search !== '') && (
        <div class="row">
          <input
            type="search"
            aria-label={`Search ${what}`}
            placeholder={`Search ${what}`}
            value={search}
            onInput={(event) => searchFor(event.currentTarget.value)}
          />
          <span class="muted" role="status">
            {formatCount(found.length)} of {formatCount(rows.length)}
          </span>
        </div>
      )}
      <div class="card" tabIndex={0}>
        <table aria-label={what}>
          <thead>
            <tr>
              {columns.map(({ name, value }) => (
                <th scope="col" aria-sort={order?.by === name ? order.direction : undefined}>
                  {value === undefined ? (
                    name
                  ) : (
                    <button type="button" onClick={() => sortBy(name)}>
                      {name}
                    </button>
                  )}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {found.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE).map((row) => (
              <tr key={id(row)}>
                {columns.map(({ cell, value }) => (
                  <td>{(cell ?? value)?.(row)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {lastPage > 0 && (
        <div class="row">
          <button type="button" disabled={page === 0} onClick={() => setPage(page - 1)}>
            Previous
          </button>
          <span class="muted" role="status">
            Page {page + 1} of {lastPage + 1}
          </span>
          <button type="button" disabled={page === lastPage} onClick={() => setPage(page + 1)}>
            Next
          </button>
        </div>
      )}
    </>
  );
}

/** A table of the list that a path of the API answers. */
export function LiveTable<Row>({ from, ...props }: Omit<Props<Row>, 'rows'> & { from: string }) {
  return (
    <Live<Row[]> from={from} what={props.what}>
      {(rows) => <Table rows={rows} {...props} />}
    </Live>
  );
}

function sortRows<Row>(rows: readonly Row[], columns: readonly Column<Row>[], order: Order | undefined): readonly Row[] {
  const value = columns.find(({ name }) => name === order?.by)?.value;
  if (value === undefined) return rows;
  const sign = order?.direction === 'descending' ? -1 : 1;
  return rows
    .map((row) => ({ row, key: value(row) ?? '' }))
    .sort(({ key: a }, { key: b }) => sign * (typeof a === 'number' && typeof b === 'number' ? a - b : ORDER.compare(String(a), String(b))))
    .map(({ row }) => row);
}

/** Keeps the rows that contain every word of the search. */
function searchRows<Row>(rows: readonly Row[], columns: readonly Column<Row>[], search: string): readonly Row[] {
  if (search === '') return rows;
  const words = search.toLowerCase().split(/\s+/);
  return rows.filter((row) => {
    const text = columns
      .map(({ value }) => value?.(row))
      .join(' ')
      .toLowerCase();
    return words.every((word) => text.includes(word));
  });
}
