import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { jwtProviderSchema } from '@lictor/mesh/internal';
import { decode } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { JWT_EXAMPLES, type JwtExample, keySetOf, tokenOf } from './testing/examples.ts';
import { JwtVerifier } from './verifier.ts';

async function verify(example: JwtExample, logger = new MemoryLogger()): Promise<unknown> {
  const JSONWebKeySet = { Local: { JWKS: btoa(keySetOf(example)) } };
  const provider = decode(jwtProviderSchema, { Issuer: 'issuer', Audiences: example.audiences ?? ['api'], JSONWebKeySet });
  const deps = { clock: new FakeClock(), random: seededRandom(1), logger, signal: new AbortController().signal };
  return new JwtVerifier(provider, deps).verify(tokenOf(example, 'issuer'));
}

describe('a JWT provider', () => {
  it.each(JWT_EXAMPLES.filter(({ isValid }) => isValid))('accepts $name', async (example) => {
    expect(await verify(example)).toMatchObject({ iss: 'issuer' });
  });

  it.each(JWT_EXAMPLES.filter(({ isValid }) => !isValid))('refuses $name', async (example) => {
    expect(await verify(example)).toMatch(/Jwt|Jwks/);
  });

  it('logs that its key set has no usable key', async () => {
    const logger = new MemoryLogger();
    await verify({ name: '', isValid: false, key: { kty: 'rsa' } }, logger);
    expect(JSON.stringify(logger.lines)).toContain('no key that can verify');
  });
});
