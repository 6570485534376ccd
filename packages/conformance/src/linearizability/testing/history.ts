import type { CallResult, Call, Operation } from '../operation.ts';

/** One operation of a test's history: `[call ms, return ms, client, call, answer]`. No answer means an unknown outcome. */
export type Line = readonly [number, number, string, Call, CallResult?];

export function history(...lines: readonly Line[]): Operation[] {
  return lines.map(([callMs, returnMs, client, call, answer]) => ({
    client,
    key: 'k',
    call,
    callMs,
    outcome: answer === undefined ? { status: 'unknown' } : { status: 'ok', returnMs, answer },
  }));
}

export const get: Call = { kind: 'get' };
export const put = (value: string): Call => ({ kind: 'put', value });
export const cas = (index: number, value: string): Call => ({ kind: 'cas', index, value });
export const remove = (index?: number): Call => (index === undefined ? { kind: 'delete' } : { kind: 'delete', index });

export const absent: CallResult = { found: false };
export const done: CallResult = { applied: true };
export const refused: CallResult = { applied: false };
export const shows = (value: string, index?: number): CallResult =>
  index === undefined ? { found: true, value } : { found: true, value, index };
