import { LineCounter, parseAllDocuments } from 'yaml';
import { type Fault, MAX_LIVE_LENGTH } from './language.ts';

export function findYamlFault(text: string): Fault | undefined {
  const lineCounter = new LineCounter();
  // The search for repeated keys takes quadratic time.
  const documents = parseAllDocuments(text, { lineCounter, prettyErrors: false, uniqueKeys: text.length <= MAX_LIVE_LENGTH });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error === undefined) return undefined;
  const { line, col: column } = lineCounter.linePos(error.pos[0]);
  return { line, column, cause: error.message };
}
