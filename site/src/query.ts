// This module runs in the reader's browser without a bundler, so it imports nothing.

interface Matches<Result> {
  readonly results: readonly Result[];
}

/** These words frame a question and say nothing about its subject. */
const STOP_WORDS = new Set(
  `a am an and are as at be between by can could do does for from has have how i if in is it many me much my need of on or our should that the
  there this to want we what when where which why will with you your`.split(/\s+/),
);
const STOP_PHRASES = /\b(?:set up|turn on)\b/g;
/** Shorter queries have no word to spare. Longer ones are usually pasted messages, and would need many searches. */
const RELAXED_WORDS = { min: 3, max: 6 };

/**
 * Pagefind requires every word of a query to match, which whole questions seldom do. This searches for the keywords alone, and also
 * accepts results that lack one of them. Each matching word adds to the score, so complete matches tend to come first.
 */
export async function searchQuestion<Result extends { readonly id: string; readonly score: number }>(
  question: string,
  search: (query: string) => Promise<Matches<Result>>,
): Promise<Matches<Result>> {
  const words = keywordsOf(question);
  if (words.length === 0 || question.trimStart().startsWith('"')) return search(question);
  const isRelaxed = words.length >= RELAXED_WORDS.min && words.length <= RELAXED_WORDS.max;
  const complete = await search(words.join(' '));
  const partial = isRelaxed ? await Promise.all(words.map((_, at) => search(words.toSpliced(at, 1).join(' ')))) : [];
  const byId = new Map([...partial, complete].flatMap(({ results }) => results).map((result) => [result.id, result]));
  return { ...complete, results: [...byId.values()].sort((a, b) => b.score - a.score) };
}

function keywordsOf(question: string): string[] {
  const words =
    question
      .toLowerCase()
      .replaceAll(STOP_PHRASES, '')
      .match(/[^\s?,]+/g) ?? [];
  return words.filter((word) => !STOP_WORDS.has(word));
}
