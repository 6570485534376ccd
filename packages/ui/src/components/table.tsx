import { ArrowDown, ArrowUp, Search, SearchX } from 'lucide';
import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { parameter, setParameters } from '../api/location.ts';
import { formatCount } from '../text/format.ts';
import { Empty } from './empty.tsx';
import { type ControlProps, Select } from './fields.tsx';
import { Icon } from './icon.tsx';
import { Live } from './loaded.tsx';
import { type Column, type Filter, filterRows, nextOrder, type Order, parseOrder, searchRows, sortRows } from './table-rows.ts';

export type { Column, Filter };

/** Only one page of rows is rendered, which keeps long lists fast, and usable with a keyboard and a screen reader. */
const PAGE_SIZE = 50;
const SEARCH_FROM_ROWS = 6;

interface Props<Row> {
  /** A plural noun for the rows, such as `services`. */
  readonly what: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  /** Identifies a row, so that the focus stays with it when other rows come and go. */
  readonly id: (row: Row) => string;
  readonly hasSearch?: boolean;
  readonly filters?: readonly Filter<Row>[];
  /** Takes the place of a table without rows; usually an `Empty`. */
  readonly empty?: ComponentChildren;
  /** Each further table of a page needs a prefix for its parameters: with the scope `locks`, its search is `locks.filter`. */
  readonly scope?: string;
}

/** The search, the filters, the order and the page are parameters of the address: `?filter=web&status=warning,critical&sort=Name:asc&page=2`. */
export function Table<Row>({
  what,
  rows,
  columns,
  id,
  filters = [],
  empty,
  scope,
  hasSearch = rows.length >= SEARCH_FROM_ROWS,
}: Props<Row>) {
  const scoped = (name: string): string => (scope === undefined ? name : `${scope}.${name}`);
  const read = (name: string): string => parameter(scoped(name));
  const write = (name: string, value: string): void => setParameters({ [scoped('page')]: '', [scoped(name)]: value });
  const order = parseOrder(read('sort'), columns);
  const sorted = useMemo(() => sortRows(rows, order), [rows, columns, read('sort')]);
  if (rows.length === 0) return <>{empty ?? <p class="empty">No {what}.</p>}</>;

  const narrowing = ['filter', ...filters.map(({ name }) => name)];
  const filtered = filters.reduce((kept, filter) => filterRows(kept, filter, read(filter.name)), sorted);
  const found = searchRows(filtered, columns, read('filter'));
  const pages = Math.max(1, Math.ceil(found.length / PAGE_SIZE));
  const page = Math.min(pages, Math.max(1, Number.parseInt(read('page'), 10) || 1));
  return (
    <>
      {(hasSearch || narrowing.some(read)) && (
        <div class="toolbar">
          <SearchField label={`Search ${what}`} value={read('filter')} onChange={(text) => write('filter', text)} />
          {filters.map((filter) => (
            <FilterSelect filter={filter} chosen={read(filter.name)} onChange={(value) => write(filter.name, value)} />
          ))}
          <span class="muted" role="status">
            {formatCount(found.length)} of {formatCount(rows.length)}
          </span>
        </div>
      )}
      {found.length === 0 ? (
        <Empty title={`No ${what} match`} icon={SearchX}>
          <button type="button" onClick={() => setParameters(Object.fromEntries(narrowing.map((name) => [scoped(name), ''])))}>
            Show all
          </button>
        </Empty>
      ) : (
        <div class="card list" tabIndex={0}>
          <table aria-label={what}>
            <thead>
              <tr>
                {columns.map((column) => (
                  <Heading column={column} order={order} onSort={() => write('sort', nextOrder(column, order))} />
                ))}
              </tr>
            </thead>
            <tbody>
              {found.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((row) => (
                <tr key={id(row)}>
                  {columns.map(({ name, cell, value, isNumber }) => (
                    <td data-label={name} class={isNumber ? 'number' : undefined}>
                      {(cell ?? value)?.(row)}
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {pages > 1 && <Pager page={page} pages={pages} onTurn={(to) => write('page', to === 1 ? '' : String(to))} />}
    </>
  );
}

/** A table of the list that a path of the API answers. `select` chooses and orders the rows. */
export function LiveTable<Row>({ from, select, ...props }: Omit<Props<Row>, 'rows'> & { from: string; select?: (all: Row[]) => Row[] }) {
  return (
    <Live<Row[]> from={from} what={props.what}>
      {(rows) => <Table rows={select?.(rows) ?? rows} {...props} />}
    </Live>
  );
}

export function SearchField({ label, value, onChange }: ControlProps<string>) {
  return (
    <div class="search-field">
      <Icon of={Search} />
      <input type="search" aria-label={label} placeholder={label} value={value} onInput={(event) => onChange(event.currentTarget.value)} />
    </div>
  );
}

function FilterSelect<Row>({ filter, chosen, onChange }: { filter: Filter<Row>; chosen: string; onChange: (value: string) => void }) {
  const { label, options } = filter;
  const names = new Map<string, string>(Object.entries(options).map(([key, name]) => [Array.isArray(options) ? name : key, name]));
  // An address can choose several values, which the list then shows as one more choice.
  const chosenNames = chosen.split(',').map((value) => names.get(value) ?? value);
  if (chosen !== '') names.set(chosen, chosenNames.join(', '));
  return <Select label={label} value={chosen} onChange={onChange} options={Object.fromEntries([['', 'All'], ...names])} />;
}

function Heading<Row>({ column, order, onSort }: { column: Column<Row>; order: Order<Row> | undefined; onSort: () => void }) {
  const direction = order?.column !== column ? undefined : order.isDescending ? 'descending' : 'ascending';
  return (
    <th scope="col" class={column.isNumber ? 'number' : undefined} aria-sort={direction}>
      {column.value === undefined ? (
        column.name
      ) : (
        <button type="button" onClick={onSort}>
          {column.name}
          {direction && <Icon of={direction === 'descending' ? ArrowDown : ArrowUp} />}
        </button>
      )}
    </th>
  );
}

function Pager({ page, pages, onTurn }: { page: number; pages: number; onTurn: (page: number) => void }) {
  return (
    <div class="row end">
      <button type="button" disabled={page === 1} onClick={() => onTurn(page - 1)}>
        Previous
      </button>
      <span class="muted" role="status">
        Page {page} of {pages}
      </span>
      <button type="button" disabled={page === pages} onClick={() => onTurn(page + 1)}>
        Next
      </button>
    </div>
  );
}
