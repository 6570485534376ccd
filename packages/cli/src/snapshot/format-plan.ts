import type { PlannedChanges, RestorePlan } from '@lictor/server/internal';
import { tabulate } from '../text/columns.ts';

const COLUMN_GAP = 3;

/** Formats the numbers of a plan, and then up to `maxNames` names for each kind and action. */
export function formatPlan({ changes, notes }: RestorePlan, maxNames: number): string {
  const affected = changes.filter(({ added, changed, removed }) => added.length + changed.length + removed.length > 0);
  const counts = affected.map(({ title, added, changed, removed, unchanged }) =>
    [title, added.length, changed.length, removed.length, unchanged].join('\t'),
  );
  const summary = tabulate(['Kind\tAdded\tChanged\tRemoved\tUnchanged', ...counts].join('\n'), COLUMN_GAP, 0);
  return [
    affected.length === 0 ? 'The snapshot has the same content as the cluster.' : summary,
    ...affected.map((each) => formatNames(each, maxNames)),
    ...(notes.length === 0 ? [] : [formatNotes(notes)]),
    'Nothing was written.',
  ].join('\n\n');
}

export function formatNotes(notes: readonly string[]): string {
  return ['This snapshot comes from Consul. In a Lictor cluster:', ...notes.map((note) => `  - ${note}`)].join('\n');
}

/** Names are quoted, because a key may contain anything. */
function formatNames({ title, added, changed, removed }: PlannedChanges, maxNames: number): string {
  const list = <Item>(sign: string, items: readonly Item[], format: (item: Item) => string): string[] => [
    ...items.slice(0, maxNames).map((item) => `  ${sign} ${format(item)}`),
    ...(items.length > maxNames ? [`  ${sign} and ${items.length - maxNames} more, which -all shows`] : []),
  ];
  return [
    `${title}:`,
    ...list('+', added, (name) => JSON.stringify(name)),
    ...list('~', changed, ({ name, fields }) => `${JSON.stringify(name)} (${fields.join(', ')})`),
    ...list('-', removed, (name) => JSON.stringify(name)),
  ].join('\n');
}
