import { isObject } from '@lictor/base';

/** Fields whose values are compared. All other values are random or depend on time or on the build. */
const MEANINGFUL = new Set([
  'Action',
  'AggregatedStatus',
  'Allowed',
  'Authorized',
  'Behavior',
  'CheckID',
  'Key',
  'Kind',
  'Provider',
  'Reason',
  'ServiceName',
  'Value',
  'What',
]);
const CUT = /^\.\.\. \d+ more$/;

/** Returns differences in field names, types and compared values, each with its path. */
export function compareJson(expected: unknown, actual: unknown, path = '$'): string[] {
  if (Array.isArray(expected)) return Array.isArray(actual) ? compareLists(expected, actual, path) : [typeDiffers(expected, actual, path)];
  if (isObject(expected)) return isObject(actual) ? compareRecords(expected, actual, path) : [typeDiffers(expected, actual, path)];
  if (kindOf(expected) !== kindOf(actual)) return [typeDiffers(expected, actual, path)];
  const field = path.slice(path.lastIndexOf('.') + 1);
  const isCompared = typeof expected === 'boolean' || (MEANINGFUL.has(field) && typeof expected === 'string') || field === 'Precedence';
  const differs = isCompared && maskVolatile(expected) !== maskVolatile(actual);
  return differs ? [`${path}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`] : [];
}

function compareLists(expected: readonly unknown[], actual: readonly unknown[], path: string): string[] {
  const last = expected.at(-1);
  const isCut = typeof last === 'string' && CUT.test(last);
  const shown = sorted(isCut ? expected.slice(0, -1) : expected);
  if (!isCut && expected.length !== actual.length) return [`${path}: expected ${expected.length} items, got ${actual.length}`];
  const ordered = sorted(actual);
  return shown.flatMap((item, position) => (position < ordered.length ? compareJson(item, ordered[position], `${path}[${position}]`) : []));
}

/** Sorts a list by the names of its items, because Consul returns some lists in the random order of a map. */
function sorted(list: readonly unknown[]): readonly unknown[] {
  const allHave = (field: string): boolean => list.every((item) => isObject(item) && Object.hasOwn(item, field));
  // Tokens are listed by their random ids.
  const name = allHave('AccessorID') ? 'Description' : ['CheckID', 'Active'].find(allHave);
  if (name === undefined) return list;
  return list.toSorted((a, b) => (keyOf(a, name) < keyOf(b, name) ? -1 : 1));
}

function keyOf(item: unknown, field: string): string {
  return isObject(item) ? String(item[field]) : '';
}

/** Replaces indexes, ids and ports in texts, which differ from run to run. */
export function maskVolatile(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  return value
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<uuid>')
    .replace(/\b(index:?) \d+/g, '$1 <n>')
    .replace(/(\d+\.\d+\.\d+\.\d+):\d+/g, '$1:<port>');
}

function compareRecords(recorded: Record<string, unknown>, answered: Record<string, unknown>, path: string): string[] {
  const expected = byNumber(recorded);
  const actual = byNumber(answered);
  const differences: string[] = [];
  for (const key of Object.keys(expected)) {
    if (!Object.hasOwn(actual, key)) differences.push(`${path}.${key}: missing`);
    else differences.push(...compareJson(expected[key], actual[key], `${path}.${key}`));
  }
  for (const key of Object.keys(actual)) if (!Object.hasOwn(expected, key)) differences.push(`${path}.${key}: not in Consul's answer`);
  return differences;
}

/** Replaces random ids that are field names by numbers. */
function byNumber(record: Record<string, unknown>): Record<string, unknown> {
  let count = 0;
  return Object.fromEntries(
    Object.entries(record).map(([key, value]) => [maskVolatile(key) === '<uuid>' ? `<uuid ${++count}>` : key, value]),
  );
}

function typeDiffers(expected: unknown, actual: unknown, path: string): string {
  return `${path}: expected ${kindOf(expected)}, got ${kindOf(actual)}`;
}

function kindOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'list' : typeof value;
}
