import { diffLines } from 'diff';
import { Code } from './values.tsx';

const CONTEXT_LINES = 3;
/** Comparing takes quadratic time, so texts that differ in more lines are shown whole. */
const MAX_CHANGED_LINES = 1000;

export function Diff({ before, after }: { before: string; after: string }) {
  if (before === after) return <p>The text is unchanged.</p>;
  const parts = diffLines(before, after, { maxEditLength: MAX_CHANGED_LINES }) ?? [
    { value: before, added: false, removed: true },
    { value: after, added: true, removed: false },
  ];
  return (
    <Code>
      {parts.map(({ value, added, removed }) => {
        const lines = value.replace(/\n$/, '').split('\n');
        if (added) return <ins>{mark('+', lines)}</ins>;
        if (removed) return <del>{mark('-', lines)}</del>;
        return mark(
          ' ',
          lines.length > 3 * CONTEXT_LINES ? [...lines.slice(0, CONTEXT_LINES), '…', ...lines.slice(-CONTEXT_LINES)] : lines,
        );
      })}
    </Code>
  );
}

function mark(sign: string, lines: readonly string[]): string {
  return lines.map((line) => `${sign} ${line}\n`).join('');
}
