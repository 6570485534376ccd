// Compares Lictor with Consul and Envoy on this machine. The same client code measures both in turn, and the table shows medians.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { messageOf } from '@lictor/base';
import { print } from '@lictor/test-kit';
import { measureRow } from './measure-row.ts';
import { meetsGoal, type Row, type RowResult } from './row.ts';
import { FURTHER_ROWS, LONG_ROWS, ROWS } from './rows/index.ts';
import { formatRow, plainResult, TABLE_HEAD, updatePage } from './table.ts';
import { failScopes } from './targets/scope.ts';
import { findBaseline, findPeer, isOnPath, LICTOR, ONE_THREAD, type Target } from './targets/target.ts';

const HELP = `Usage: npm run bench -- [options]

  --rounds=3       how often each row is measured; the table shows medians
  --only=KV,DNS    only the rows whose names contain one of these
  --further        the further rows instead of the main ones
  --time=1         the factor for the duration of loads, such as 0.1 to try a row
  --size=1         the factor for large states, such as 0.05 to try a row
  --json=FILE      also writes the results to a file
  --page=FILE      also writes them into the tables of a page, such as docs/benchmarks.md
  --list           prints the rows' names

LICTOR_BENCH_CONSUL and LICTOR_ENVOY name the programs to compare with. Another build of Lictor in LICTOR_BENCH_BASELINE takes their place.
`;

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
    further: { type: 'boolean', default: false },
    time: { type: 'string', default: '1' },
    size: { type: 'string', default: '1' },
    json: { type: 'string', default: '' },
    page: { type: 'string', default: '' },
    list: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
const settings = { rounds: Number(values.rounds), time: Number(values.time), size: Number(values.size) };
const baseline = findBaseline();
const results: RowResult[] = [];
const failures: string[] = [];
let isInterrupted = false;

const refusal = refusalOf();
if (values.help) print(HELP);
else if (values.list) for (const { name } of chooseRows()) print(name);
else if (refusal === undefined) await measureRows(chooseRows());
else {
  process.stderr.write(`${refusal}\n`);
  process.exitCode = 2;
}

function refusalOf(): string | undefined {
  if (!Object.values(settings).every((value) => value > 0)) return '--rounds, --time and --size take numbers above 0.';
  if (values.page === '') return undefined;
  if (settings.size !== 1 || settings.time < 1) return 'A page takes no figures of a changed --size or a shortened --time.';
  return baseline === undefined ? undefined : 'A page takes no figures against LICTOR_BENCH_BASELINE.';
}

function chooseRows(): readonly Row[] {
  // A comma before a digit or a blank is part of a name, as in "50,000 keys".
  const wanted = values.only.split(/,(?![\d ])/).filter((word) => word !== '');
  if (wanted.length === 0) return values.further ? FURTHER_ROWS : ROWS;
  return [...ROWS, ...FURTHER_ROWS, ...LONG_ROWS].filter((row) => wanted.some((word) => row.name.includes(word)));
}

async function measureRows(rows: readonly Row[]): Promise<void> {
  // An error in a socket's callback fails only the current row, and a signal stops the row's programs before the bench ends.
  process.on('uncaughtException', failScopes);
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.once(signal, () => {
      isInterrupted = true;
      failScopes(new Error(signal));
    });
  }
  print(TABLE_HEAD);
  for (const row of rows) if (!isInterrupted) await measureAndReport(row);
  const outcomes = results.map(meetsGoal).filter((isMet) => isMet !== undefined);
  const goals = baseline === undefined ? `${outcomes.filter(Boolean).length} of ${outcomes.length} goals are met. ` : '';
  print(`\n${goals}The run took ${Math.round(process.uptime())} s.`);
  for (const failure of failures) print(failure);
  // A row that has failed may have left a loop that still polls its programs.
  if (failures.length > 0) process.stdout.write('', () => process.exit(1));
}

async function measureAndReport(row: Row): Promise<void> {
  if (row.needs !== undefined && !isOnPath(row.needs)) return print(`| ${row.name} | not measured: needs ${row.needs} |`);
  if (row.needsConsul && findPeer('consul') === undefined) return print(`| ${row.name} | not measured: needs Consul |`);
  try {
    report(await measureRow(row, LICTOR, peerOf(row), settings));
  } catch (error) {
    print(`| ${row.name} | failed: ${messageOf(error).split('\n')[0]} |`);
    failures.push(`Failed: ${row.name}: ${messageOf(error)}`);
  }
}

function peerOf({ peer = 'consul' }: Row): Target | undefined {
  if (peer === 'none') return undefined;
  return baseline ?? (peer === 'one thread' ? ONE_THREAD : findPeer(peer));
}

/** Files are written after each row, so that an interrupted run keeps what it has measured. */
function report(result: RowResult): void {
  results.push(result);
  // Goals are set against Consul and Envoy, and say nothing about another build.
  const { goal: _goal, ...withoutGoal } = result.row;
  print(formatRow(baseline === undefined ? result : { ...result, row: withoutGoal }));
  if (values.json !== '') writeFileSync(values.json, `${JSON.stringify(results.map(plainResult), undefined, 2)}\n`);
  if (values.page === '') return;
  const page = updatePage(readFileSync(values.page, 'utf8'), result);
  if (page !== undefined) writeFileSync(values.page, page);
  else process.stderr.write(`The page has no row "${result.row.name}" against ${result.peer?.label ?? 'nothing'}.\n`);
}
