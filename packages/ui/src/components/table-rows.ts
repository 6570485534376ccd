import type { ComponentChildren } from 'preact';

const COLLATOR = new Intl.Collator('en', { numeric: true });

export interface Column<Row> {
  readonly name: string;
  /** The value for sorting and, unless the column holds numbers, for searching. The cell shows it unless the column has `cell`. */
  readonly value?: (row: Row) => string | number | undefined;
  readonly cell?: (row: Row) => ComponentChildren;
  /** Aligns the column to the right, and sorts it from the highest value first. */
  readonly isNumber?: boolean;
}

export interface Filter<Row> {
  /** The parameter of the address. It holds values with commas between them, and a row must match one of them. */
  readonly name: string;
  readonly label: string;
  /** A list of values, or the label of each value. The table adds the choice "All". */
  readonly options: readonly string[] | Readonly<Record<string, string>>;
  readonly matches: (row: Row, value: string) => boolean;
}

export interface Order<Row> {
  readonly column: Column<Row>;
  readonly isDescending: boolean;
}

/** Reads an order in the form of Consul's UI, such as `Name:asc`. There, `Name` also stands for the first column. */
export function parseOrder<Row>(text: string, columns: readonly Column<Row>[]): Order<Row> | undefined {
  const [, name, direction] = /^(.*):(asc|desc)$/.exec(text) ?? [];
  const column = columns.find((each) => each.name === name) ?? (name === 'Name' ? columns[0] : undefined);
  return column?.value && { column, isDescending: direction === 'desc' };
}

/** The order after a click on a column's heading. The third click returns to the order of the page, which puts trouble first. */
export function nextOrder<Row>(column: Column<Row>, order: Order<Row> | undefined): string {
  const [first, second] = column.isNumber ? ['desc', 'asc'] : ['asc', 'desc'];
  if (order?.column.name !== column.name) return `${column.name}:${first}`;
  return order.isDescending === (first === 'desc') ? `${column.name}:${second}` : '';
}

/** Rows without a value come last in both directions. */
export function sortRows<Row>(rows: readonly Row[], order: Order<Row> | undefined): readonly Row[] {
  if (order === undefined) return rows;
  const sign = order.isDescending ? -1 : 1;
  return rows
    .map((row) => ({ row, key: order.column.value?.(row) }))
    .sort(({ key: a }, { key: b }) => {
      if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
      return sign * (typeof a === 'number' && typeof b === 'number' ? a - b : COLLATOR.compare(String(a), String(b)));
    })
    .map(({ row }) => row);
}

/** Keeps the rows that contain every word of the search. Figures are left out, so that rows do not come and go as they change. */
export function searchRows<Row>(rows: readonly Row[], columns: readonly Column<Row>[], search: string): readonly Row[] {
  if (search === '') return rows;
  const words = search.toLowerCase().split(/\s+/);
  const searched = columns.filter(({ isNumber }) => !isNumber);
  return rows.filter((row) => {
    const text = searched
      .map(({ value }) => value?.(row))
      .join(' ')
      .toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

export function filterRows<Row>(rows: readonly Row[], { matches }: Filter<Row>, chosen: string): readonly Row[] {
  if (chosen === '') return rows;
  const values = chosen.split(',');
  return rows.filter((row) => values.some((value) => matches(row, value)));
}
