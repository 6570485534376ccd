import { quote } from '../problems.ts';

const TERM = /^(=|!=|>=|<=|>|<|~>)?\s*v?(\d{1,9}(?:\.\d{1,9}){0,3})(-[\w.-]+)?(?:\+[\w.-]+)?$/;

/**
 * Parses comma-separated conditions, such as `>= 1.36, != 1.37.1` or `~> 1.36.0`. A suffix of the tested version, such as `-dev`, is
 * ignored.
 * @throws Error for malformed text
 */
export function parseVersionConstraint(text: string): (version: string) => boolean {
  const terms = text === '' ? [] : text.split(',').map(parseTerm);
  return (version) => terms.every((holds) => holds(version.split('.', 3).map((part) => Number.parseInt(part, 10))));
}

function parseTerm(text: string): (version: readonly number[]) => boolean {
  const [, operator = '=', numbers, prerelease] = TERM.exec(text.trim()) ?? [];
  if (numbers === undefined) throw new Error(`Malformed constraint: ${quote(text)}`);
  const bound = numbers.split('.').map(Number);
  return (version) => {
    const differences = [0, 1, 2, 3].map((at) => (version[at] ?? 0) - (bound[at] ?? 0));
    const order = differences.find((difference) => difference !== 0) ?? (prerelease === undefined ? 0 : 1);
    if (operator === '!=') return order !== 0;
    if (operator === '~>') return order >= 0 && differences.slice(0, bound.length - 1).every((difference) => difference === 0);
    return order === 0 ? operator.includes('=') : operator.includes(order > 0 ? '>' : '<');
  };
}
