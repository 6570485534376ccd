import { createHmac, hash } from 'node:crypto';
import { Secret } from '@lictor/protocol/internal';
import { onTestFinished, vi } from 'vitest';
import type { AwsKeys } from '../aws/access.ts';
import type { Received } from './server.ts';

export const TEST_KEYS: AwsKeys = { accessKeyId: 'AKIDTEST', secretAccessKey: new Secret('canary-aws-secret') };

/** Gives the SDK `TEST_KEYS`, and keeps it from the machine's profiles and from the metadata service. */
export const AWS_TEST_ENVIRONMENT = {
  AWS_ACCESS_KEY_ID: TEST_KEYS.accessKeyId,
  AWS_SECRET_ACCESS_KEY: TEST_KEYS.secretAccessKey.reveal(),
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  AWS_EC2_METADATA_DISABLED: 'true',
} as const;

/** Replaces all variables of AWS until the test ends. */
export function stubAwsEnvironment(variables: Readonly<Record<string, string | undefined>> = {}): void {
  for (const name of Object.keys(process.env)) if (/^(AWS|ECS)_/.test(name)) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries({ ...AWS_TEST_ENVIRONMENT, ...variables })) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

/**
 * Verifies a request's Signature Version 4 without the libraries that sign.
 * @returns the access key, region and service, such as `AKIDTEST us-east-1 sts`; undefined when the signature is wrong
 */
export function signerOf(
  { method, url, headers, body }: Omit<Received, 'socket'>,
  secret = TEST_KEYS.secretAccessKey.reveal(),
): string | undefined {
  const [, id, scope = '', names = '', signature] =
    /Credential=(\w+)\/(\S+), SignedHeaders=(\S+), Signature=(\w+)/.exec(headers.authorization ?? '') ?? [];
  const query = url.search
    .slice(1)
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => (pair.includes('=') ? pair : `${pair}=`));
  const lines = names.split(';').map((name) => `${name}:${String(headers[name])}`);
  const canonical = [method, url.pathname, query.sort().join('&'), ...lines, '', names, hash('sha256', body)].join('\n');
  const signed = ['AWS4-HMAC-SHA256', headers['x-amz-date'], scope, hash('sha256', canonical)].join('\n');
  const expected = [...scope.split('/'), signed].reduce<Buffer>(
    (key, part) => createHmac('sha256', key).update(part).digest(),
    Buffer.from(`AWS4${secret}`),
  );
  return expected.toString('hex') === signature ? [id, ...scope.split('/').slice(1, 3)].join(' ') : undefined;
}
