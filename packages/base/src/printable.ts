/** Replaces the characters that could control a terminal or reorder its text with a space. It is for text from untrusted sources. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]+/gu, ' ');
}

/** Escapes the same characters in a text of JSON or HCL, so that its strings keep their values. `JSON.stringify` escapes only those below U+0020. */
export function escapeUnprintable(text: string): string {
  const escape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return text.replace(/[\x7f-\x9f\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, escape);
}
