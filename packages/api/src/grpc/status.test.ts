import { LictorError } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { grpcStatusOf } from './status.ts';

it('tells a caller nothing about an unexpected error (CVE-2026-101915)', () => {
  expect(grpcStatusOf(LictorError.from(new Error('open /secret/path')))).toEqual({ code: 13, details: 'internal error' });
});

it('cuts a long text so that it can still be encoded for a header', () => {
  const { details } = grpcStatusOf(new LictorError('not-found', `x${'\u{1f600}'.repeat(1_000)}`));
  expect(decodeURI(encodeURI(details))).toHaveLength(1_024);
});
