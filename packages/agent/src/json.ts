/** Returns undefined for a text that is no JSON. The parser's error is dropped, because it quotes the text, which may hold secrets. */
export function maybeParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
