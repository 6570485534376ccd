import { diffLines } from 'diff';
import { Code, Notice } from './values.tsx';

interface ConflictProps {
  /** The version that the draft began with, and the one that the servers have now. */
  readonly base: string;
  readonly stored: string;
  readonly isDeleted?: boolean;
  readonly advice?: string;
  readonly onContinue: () => void;
}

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

/** Shows what another writer has changed. Until the user continues from there, the editor must write against its base, which fails. */
export function Conflict({
  base,
  stored,
  isDeleted,
  advice = 'The fields that you have edited will replace theirs.',
  onContinue,
}: ConflictProps) {
  return (
    <Notice tone="warn">
      <div class="stack">
        <p>
          It was {isDeleted ? 'deleted' : 'changed'} while you were editing. {advice}
        </p>
        <Diff before={base} after={stored} />
        <div>
          <button type="button" onClick={onContinue}>
            Continue from this version
          </button>
        </div>
      </div>
    </Notice>
  );
}

function mark(sign: string, lines: readonly string[]): string {
  return lines.map((line) => `${sign} ${line}\n`).join('');
}
