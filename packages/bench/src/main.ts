// Compares Lictor with Consul on this machine. The same client code measures both in turn, and the table shows medians.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { Rate } from './load/rate.ts';
import { median, type Row, type RowResult, summarize } from './row.ts';
import { LONG_ROWS, ROWS } from './rows/index.ts';
import { formatRow, plainResult, TABLE_HEAD, updatePage } from './table.ts';
import { CONSUL, LICTOR, type Target } from './targets/target.ts';

const HELP = `Usage: npm run bench -- [options]

  --rounds=3       how often each row is measured; the table shows medians
  --only=KV,proxy  only the rows whose names contain one of these
  --size=1         the factor for large states, such as 0.05 to try a row
  --json=FILE      also writes the results to a file
  --page=FILE      also writes them into the tables of a page, such as docs/benchmarks.md
  --list           prints the rows' names

LICTOR_BENCH_CONSUL names a Consul to compare with, and LICTOR_BENCH_BASELINE another build of Lictor for the sidecars' rows.
`;

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
    size: { type: 'string', default: '1' },
    json: { type: 'string', default: '' },
    page: { type: 'string', default: '' },
    list: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
const rounds = Number(values.rounds);
const wanted = values.only.split(',').filter((word) => word !== '');
const rows = wanted.length === 0 ? ROWS : [...ROWS, ...LONG_ROWS].filter((row) => wanted.some((word) => row.name.includes(word)));
const targets: readonly Target[] = CONSUL === undefined ? [LICTOR] : [LICTOR, CONSUL];

if (values.help) print(HELP);
else if (values.list) for (const { name } of rows) print(name);
else await measureRows();

async function measureRows(): Promise<void> {
  print(TABLE_HEAD);
  const results: RowResult[] = [];
  for (const row of rows) {
    const result = await measure(row);
    results.push(result);
    print(formatRow(result));
    // Files are written after each row, so that a row that fails does not cost the others.
    if (values.json !== '') writeFileSync(values.json, `${JSON.stringify(results.map(plainResult), undefined, 2)}\n`);
    if (values.page !== '') writeFileSync(values.page, updatePage(readFileSync(values.page, 'utf8'), result));
  }
}

async function measure(row: Row): Promise<RowResult> {
  const samples: Record<Target['name'], (number | Rate)[]> = { lictor: [], consul: [] };
  const bare: number[] = [];
  for (let round = 0; round < (row.rounds ?? rounds); round++) {
    for (const target of targets.filter(({ name }) => row.only === undefined || row.only === name))
      samples[target.name].push(await row.measure(target, { size: Number(values.size) }));
    if (row.measureBareServer !== undefined) bare.push(await row.measureBareServer());
  }
  return {
    row,
    lictor: summarize(samples.lictor),
    ...(samples.consul.length > 0 && { consul: summarize(samples.consul) }),
    ...(bare.length > 0 && { bare: median(bare) }),
  };
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}
