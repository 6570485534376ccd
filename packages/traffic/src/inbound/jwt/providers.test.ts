import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { expect, it } from 'vitest';
import { JwtProviders } from './providers.ts';

it('keeps the former provider when its entry becomes unusable', () => {
  const logger = new MemoryLogger();
  const deps = { clock: new FakeClock(), random: seededRandom(1), logger, signal: new AbortController().signal };
  const entry = { Kind: 'jwt-provider', Name: 'okta', CreateIndex: 1, ModifyIndex: 1 } as const;
  const former = new JwtProviders([{ ...entry, Forwarding: { HeaderName: 'X-Claims' } }], deps, undefined);
  const next = new JwtProviders([{ ...entry, Forwarding: { HeaderName: 'two words' } }], deps, former);
  expect(next.payloadHeaders).toEqual(['x-claims']);
  expect(logger.lines).toMatchObject([
    { level: 'error', fields: { provider: 'okta', error: 'Forwarding.HeaderName is not the name of a header' } },
  ]);
});
