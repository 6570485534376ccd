/** Matches a string, an empty object or list, a punctuation mark, or white space. Numbers and words are between the matches. */
const PARTS = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[ \t\r\n]+/g;

/** Indents valid JSON. Only white space changes, whereas parsing would round numbers, reorder numeric keys and rewrite escapes. */
export function indentJson(text: string): string {
  let depth = 0;
  const newLine = (): string => `\n${'  '.repeat(depth)}`;
  const indented = text.replaceAll(PARTS, (part) => {
    switch (part) {
      case '{':
      case '[':
        depth++;
        return part + newLine();
      case '}':
      case ']':
        depth--;
        return newLine() + part;
      case ',':
        return part + newLine();
      case ':':
        return ': ';
      default:
        return part.startsWith('"') ? part : part.replaceAll(/\s/g, '');
    }
  });
  return text.endsWith('\n') ? `${indented}\n` : indented;
}
