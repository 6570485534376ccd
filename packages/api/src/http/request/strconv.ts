import { LictorError } from '@lictor/protocol/internal';

const TRUE: readonly string[] = ['1', 't', 'T', 'TRUE', 'true', 'True'];
const FALSE: readonly string[] = ['0', 'f', 'F', 'FALSE', 'false', 'False'];
const UINT64_MAX = 2n ** 64n - 1n;

/** Parses as Go's `strconv.ParseBool`; undefined for other texts. */
export function parseGoBoolean(text: string): boolean | undefined {
  if (TRUE.includes(text)) return true;
  return FALSE.includes(text) ? false : undefined;
}

/**
 * Parses as Go's `strconv.ParseUint(text, 10, 64)`.
 * @throws LictorError 500 with Go's text, as Consul answers for `?cas=` and `?flags=`
 */
export function parseUint(text: string): bigint {
  if (!/^\d+$/.test(text)) throw refuse(text, 'invalid syntax');
  if (text.length > 20) throw refuse(text.slice(0, 64), 'value out of range');
  const value = BigInt(text);
  if (value > UINT64_MAX) throw refuse(text, 'value out of range');
  return value;
}

/** Parses `?cas=`. No row has an index as high as 2^53, so all such values fail the comparison alike. */
export function parseCasIndex(text: string): number {
  return Math.min(Number(parseUint(text)), Number.MAX_SAFE_INTEGER);
}

function refuse(text: string, why: string): LictorError {
  return new LictorError('rejected', `strconv.ParseUint: parsing ${JSON.stringify(text)}: ${why}`);
}
