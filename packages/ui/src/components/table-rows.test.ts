import { expect, it } from 'vitest';
import { type Column, filterRows, nextOrder, parseOrder, searchRows, sortRows } from './table-rows.ts';

interface Row {
  readonly name: string;
  readonly status: string;
  readonly rate?: number;
}

const ROWS: readonly Row[] = [
  { name: 'web-10', status: 'critical', rate: 7 },
  { name: 'idle', status: 'passing' },
  { name: 'web-9', status: 'warning', rate: 30 },
];
const RATE: Column<Row> = { name: 'Rate', value: ({ rate }) => rate, isNumber: true };
const COLUMNS: readonly Column<Row>[] = [
  { name: 'Service', value: ({ name }) => name },
  { name: 'Health', value: ({ status }) => status },
  RATE,
  { name: 'Actions' },
];

const namesOf = (rows: readonly Row[]): string => rows.map(({ name }) => name).join(' ');

it.each([
  ['Service:asc', 'idle web-9 web-10'],
  ['Name:desc', 'web-10 web-9 idle'],
  ['Rate:asc', 'web-10 web-9 idle'],
  ['Rate:desc', 'web-9 web-10 idle'],
  ['Actions:asc', 'web-10 idle web-9'],
  ['nonsense', 'web-10 idle web-9'],
])('the order %s gives %s', (order, names) => {
  expect(namesOf(sortRows(ROWS, parseOrder(order, COLUMNS)))).toBe(names);
});

it("clicks on a heading go through both directions, and back to the page's order", () => {
  const after = (order: string, column = RATE): string => nextOrder(column, parseOrder(order, COLUMNS));
  expect([after('Service:desc'), after('Rate:desc'), after('Rate:asc')]).toEqual(['Rate:desc', 'Rate:asc', '']);
  expect(['', 'Service:asc', 'Service:desc'].map((order) => after(order, COLUMNS[0]))).toEqual(['Service:asc', 'Service:desc', '']);
});

it('a search needs all of its words, and ignores figures', () => {
  expect(['WARN web', '30'].map((search) => namesOf(searchRows(ROWS, COLUMNS, search)))).toEqual(['web-9', '']);
});

it('a filter keeps the rows that match one of its values', () => {
  const filter = { name: 'status', label: 'Health', options: [], matches: (row: Row, value: string) => row.status === value };
  expect(['warning,critical', ''].map((chosen) => namesOf(filterRows(ROWS, filter, chosen)))).toEqual([
    'web-10 web-9',
    'web-10 idle web-9',
  ]);
});
