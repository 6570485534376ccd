import { compareJson, maskVolatile } from './compare-json.ts';
import { type HttpAnswer, maybeJson } from './exchange.ts';
import type { RecordedRow } from './recorded.ts';

/** Headers whose values are compared. */
const EXACT = [
  'content-type',
  'allow',
  'location',
  'vary',
  'x-consul-default-acl-policy',
  'x-consul-effective-consistency',
  'x-consul-knownleader',
];
const ALSO_EXACT = ['x-consul-query-backend', 'x-consul-reason', 'x-consul-results-filtered-by-acls'];
/** Headers whose format is compared. */
const FORMS: Readonly<Record<string, RegExp>> = {
  'x-consul-index': /^[1-9]\d*$/,
  'x-consul-lastcontact': /^\d+$/,
  'x-consul-contenthash': /^[0-9a-f]+$/,
  'x-cache': /^(HIT|MISS)$/,
};
const HTML = '<html>';
const SHORTENED = '...PEM...';

/** Returns the differences from Consul's response. */
export function compareRow(row: RecordedRow, answer: HttpAnswer): string[] {
  const differences: string[] = [];
  if (row.status !== answer.status)
    differences.push(`status: expected ${row.status}, got ${answer.status} ${answer.body.toString().slice(0, 200)}`);
  differences.push(...compareHeaders(row.headers, answer.headers));
  if (row.status !== answer.status) return differences;
  if ('body' in row) differences.push(...compareJsonBody(row, answer.body.toString()));
  else if (row.text !== undefined) differences.push(...compareText(row.text, comparedText(answer)));
  else if (answer.body.length === 0) differences.push('body: expected bytes, got none');
  return differences;
}

/**
 * Returns a body without the advice that Lictor appends to Consul's message: how to grant a missing permission, or which entries block a
 * change of a discovery chain.
 */
function comparedText({ status, body }: HttpAnswer): string {
  return status === 403 ? body.toString().replace(/\n.*/s, '') : body.toString().replace(/\nChange or delete .*/, '');
}

function compareHeaders(expected: Readonly<Record<string, string>>, actual: Readonly<Record<string, string>>): string[] {
  const differences: string[] = [];
  for (const name of [...EXACT, ...ALSO_EXACT, ...Object.keys(FORMS)]) {
    const wanted = expected[name];
    const got = actual[name];
    if (wanted === undefined && got === undefined) continue;
    if (wanted === undefined || got === undefined) differences.push(`header ${name}: expected ${wanted ?? 'none'}, got ${got ?? 'none'}`);
    else if (FORMS[name] === undefined ? wanted !== got : !FORMS[name].test(got))
      differences.push(`header ${name}: expected ${wanted}, got ${got}`);
  }
  for (const name of Object.keys(actual)) {
    const isOurs = name.startsWith('x-consul-') && !EXACT.includes(name) && !ALSO_EXACT.includes(name) && FORMS[name] === undefined;
    if (isOurs && expected[name] === undefined) differences.push(`header ${name}: not in Consul's answer`);
  }
  return differences;
}

function compareJsonBody(row: RecordedRow, text: string): string[] {
  const actual = maybeJson(text);
  if (actual === undefined) return [`body: expected JSON, got ${text.slice(0, 200)}`];
  const isIndented = text.includes('\n');
  const order = isShuffled(row) ? inOneOrder : (value: unknown): unknown => value;
  return [...compareJson(order(row.body), order(actual)), ...(row.pretty && !isIndented ? ['body: expected it indented'] : [])];
}

/** Whether the response's list has a random order: results of prepared queries, and lists that are sorted by random ids. */
function isShuffled({ request: { path } }: RecordedRow): boolean {
  return /^\/v1\/query($|\/.*\/execute)/.test(path);
}

function inOneOrder(answer: unknown): unknown {
  if (Array.isArray(answer)) return byName(answer, 'Name');
  if (typeof answer !== 'object' || answer === null || !('Nodes' in answer) || !Array.isArray(answer.Nodes)) return answer;
  return { ...answer, Nodes: byName(answer.Nodes, 'Node') };
}

/** Sorts items by their name, which nodes have one level deeper. */
function byName(items: readonly unknown[], key: 'Name' | 'Node'): unknown[] {
  const nameOf = (item: unknown): string => {
    const value = typeof item === 'object' && item !== null ? (item as Record<string, unknown>)[key] : undefined;
    return typeof value === 'object' && value !== null ? nameOf(value) : String(value);
  };
  return items.toSorted((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
}

function compareText(expected: string, actual: string): string[] {
  if (expected === HTML) return actual.includes('<') ? [] : [`text: expected HTML, got ${actual.slice(0, 80)}`];
  const cut = expected.indexOf(SHORTENED);
  if (cut >= 0) return actual.startsWith(expected.slice(0, cut)) ? [] : [`text: expected ${expected}, got ${actual.slice(0, 80)}`];
  return maskVolatile(expected) === maskVolatile(actual)
    ? []
    : [`text: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual.slice(0, 400))}`];
}
