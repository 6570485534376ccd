import { messageOf } from '@lictor/base';

/**
 * Compiles an operator's pattern in the syntax of Go's regular expressions, which agents use. The result tells whether a text contains a
 * match. The regular expression engine is loaded on first use.
 * @throws the error that `fail` makes from the reason
 */
export async function compileRegExp(pattern: string, fail: (reason: string) => Error): Promise<(text: string) => boolean> {
  const { compileRegex } = await import('@lictor/mesh/internal');
  try {
    const regex = compileRegex(pattern);
    return (text) => regex.matchesPart(text);
  } catch (error) {
    throw fail(messageOf(error));
  }
}
