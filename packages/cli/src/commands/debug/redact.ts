import { jsonInteger } from '@lictor/protocol/internal';

const HIDDEN = '<hidden>';
const SECRET_NAME = /(?:token|secret(?:id)?|password|(?:private|api)[_-]?key)$/i;
/** The first group of each pattern stays, and the rest is hidden. */
const SECRET_PATTERNS = [
  // The output of a check or watch script is hidden whole, because it can contain anything, such as the KV values that the script was
  // given.
  /( (?:output|handler)=)[^\n]*/g,
  /(:\/\/)(?![\w.-]+(?::\d+)?[?#])[^\s/"]+(?=@)/g,
  /((?:token|secret(?:id)?|password|api[_-]?key)=)(?:"[^"]*"|[^\s&"]+)/gi,
  /((?<!END [A-Z ]{0,20})PRIVATE KEY-----)[^-]+/g,
];
/**
 * Shorter tokens are not searched for. A token such as `root` is also a word, and hiding that word everywhere would give the token away.
 */
const MIN_TOKEN_LENGTH = 8;

/**
 * Hides secrets that users have put where the agent expects none, such as in a URL. The agent hides only its own secrets, and a bundle is
 * made to be given to others.
 */
export function redact(text: string, ownToken: string): string {
  const withoutToken = ownToken.length < MIN_TOKEN_LENGTH ? text : text.replaceAll(ownToken, HIDDEN);
  return SECRET_PATTERNS.reduce((rest, pattern) => rest.replace(pattern, `$1${HIDDEN}`), withoutToken);
}

export function redactedJson(value: unknown, ownToken: string): string {
  const replace = (name: string, field: unknown): unknown => {
    if (typeof field === 'bigint') return jsonInteger(field);
    if (typeof field !== 'string' || field === '') return field;
    return SECRET_NAME.test(name) ? HIDDEN : redact(field, ownToken);
  };
  return `${JSON.stringify(value, replace, '\t')}\n`;
}
