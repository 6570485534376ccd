/**
 * Writes a filter or a selector from a template. Each value becomes one string literal, so no text can add to the expression. A quote ends
 * a literal even after a backslash, so all but plain characters are written as codes.
 */
export function filterText(template: TemplateStringsArray, ...values: readonly string[]): string {
  return String.raw(template, ...values.map((value) => `"${value.replaceAll(/[^\w.-]/gu, codeOf)}"`));
}

function codeOf(character: string): string {
  return `\\U${character.toWellFormed().codePointAt(0)?.toString(16).padStart(8, '0')}`;
}
