import { isObject, memoised, sameValue } from '@lictor/base';

/** A list in terms of an earlier one: ranges of that, and new items. */
export type ListEdits = readonly (readonly [start: number, end: number] | readonly [item: unknown])[];

/** The edits are cached, because the streams of thousands of agents go from the same list to the same next one. */
const editsTo = memoised((after: readonly unknown[]) => memoised((before: readonly unknown[]) => findEdits(before, after)));

export function editsBetween(before: readonly unknown[], after: readonly unknown[]): ListEdits {
  return editsTo(after)(before);
}

export function applyEdits(before: readonly unknown[], edits: ListEdits): unknown[] {
  return edits.flatMap((edit) => (edit.length === 1 ? edit : before.slice(edit[0], edit[1])));
}

function findEdits(before: readonly unknown[], after: readonly unknown[]): ListEdits {
  const positions = new Map(before.map((item, at) => [rowOf(item), at]));
  const edits: ([number, number] | [unknown])[] = [];
  for (const item of after) {
    const at = positions.get(rowOf(item));
    const last = edits.at(-1);
    if (at === undefined || !sameValue(before[at], item)) edits.push([item]);
    else if (last?.length === 2 && last[1] === at) last[1]++;
    else edits.push([at, at + 1]);
  }
  return edits;
}

/** A row of the state stays the same object until it changes. Each evaluation wraps the row of an instance anew, with its node and checks. */
function rowOf(item: unknown): unknown {
  const row = isObject(item) ? (item['Service'] ?? item['service']) : undefined;
  return isObject(row) ? row : item;
}
