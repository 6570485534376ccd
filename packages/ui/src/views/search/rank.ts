/** Things with their names in lower case, which is done once and not for each keystroke. */
export interface Index<Item> {
  readonly items: readonly Item[];
  readonly names: readonly string[];
}

export interface Ranking<Item> {
  readonly best: readonly Item[];
  /** The number of all matches. */
  readonly total: number;
  /** The grade of the first of `best`. Lower is better, and it is -1 when nothing matches. */
  readonly grade: number;
}

/** A name equals the search, begins with it, has a word that begins with it, or only contains it. */
const GRADES = 4;

export function indexOf<Item>(items: readonly Item[], nameOf: (item: Item) => string): Index<Item> {
  return { items, names: items.map((item) => nameOf(item).toLowerCase()) };
}

/** Finds the best items whose names contain every word of the search. It takes one pass and sorts nothing, so an index can be long. */
export function rank<Item>({ items, names }: Index<Item>, search: string, limit: number): Ranking<Item> {
  const phrase = search.trim().toLowerCase();
  const words = phrase.split(/\s+/);
  const byGrade = Array.from({ length: GRADES }, (): Item[] => []);
  let total = 0;
  names.forEach((name, position) => {
    if (!words.every((word) => name.includes(word))) return;
    total++;
    const kept = byGrade[gradeOf(name, phrase, words[0]!)]!;
    if (kept.length < limit) kept.push(items[position]!);
  });
  return { best: byGrade.flat().slice(0, limit), total, grade: byGrade.findIndex((kept) => kept.length > 0) };
}

function gradeOf(name: string, phrase: string, firstWord: string): number {
  if (name === phrase) return 0;
  const at = name.indexOf(firstWord);
  if (at === 0) return 1;
  return ' -_./'.includes(name.charAt(at - 1)) ? 2 : 3;
}
