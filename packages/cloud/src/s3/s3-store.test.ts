import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { signerOf, stubAwsEnvironment, TEST_KEYS } from '../testing/aws.ts';
import { type Answer, type Received, serve } from '../testing/server.ts';
import { openS3Store, type S3Settings } from './s3-store.ts';

const MIB = 1024 * 1024;

async function start(answer: (request: Received) => Answer, settings: Partial<S3Settings> = {}) {
  stubAwsEnvironment();
  const { url, received } = await serve((request) => (signerOf(request) === 'AKIDTEST us-east-1 s3' ? answer(request) : [403, '']));
  return { received, store: await openS3Store({ bucket: 'backups', endpoint: url, isPathStyle: true, ...settings }) };
}

function multipart({ url, method }: Received): Answer {
  if (url.searchParams.has('uploads')) return [200, '<Result><UploadId>u1</UploadId></Result>'];
  return method === 'POST' ? [200, '<Result/>'] : [200, '', { etag: `tag${url.searchParams.get('partNumber')}` }];
}

describe('the S3 store', () => {
  it.each([
    [{}, undefined, undefined],
    [{ isEncrypted: true }, 'AES256', undefined],
    [{ kmsKeyId: 'k1' }, 'aws:kms', 'k1'],
  ])('writes a small object in one request, with %j', async (settings, encryption, kmsKey) => {
    const { store, received } = await start(() => [200, ''], settings);
    await store.put('dc1/a b.snap', Readable.from([Buffer.from('one '), Buffer.from('two')]));
    expect(received.map(({ method, url, body }) => `${method} ${url.pathname} ${String(body)}`)).toEqual([
      'PUT /backups/dc1/a%20b.snap one two',
    ]);
    expect(received[0]?.headers['x-amz-server-side-encryption']).toBe(encryption);
    expect(received[0]?.headers['x-amz-server-side-encryption-aws-kms-key-id']).toBe(kmsKey);
  });

  it('writes a large object in parts', async () => {
    const { store, received } = await start(multipart);
    await store.put('large', Readable.from([Buffer.alloc(9 * MIB)]));
    expect(received.filter(({ method }) => method === 'PUT').map(({ body }) => body.length)).toEqual([8 * MIB, MIB]);
    expect(String(received.at(-1)?.body)).toMatch(/tag1.*tag2/);
  });

  it.each([0, 3, 9 * MIB])('sends the checksum that Object Lock demands with each part of %i bytes', async (bytes) => {
    const { store, received } = await start(multipart);
    await store.put('a', Readable.from([Buffer.alloc(bytes, 'abc')]));
    const puts = received.filter(({ method }) => method === 'PUT');
    expect(puts).not.toEqual([]);
    for (const { headers, body } of puts) expect(headers['content-md5']).toBe(createHash('md5').update(body).digest('base64'));
  });

  it.each([
    ['AccessDenied', 'Access Denied because object protected by object lock.', {}, true],
    ['InvalidRequest', 'Object is WORM protected and cannot be overwritten', {}, true],
    ['AccessDenied', 'Access Denied', { 'x-amz-object-lock-retain-until-date': '2999-01-01T00:00:00Z' }, true],
    ['AccessDenied', 'Access Denied', { 'x-amz-object-lock-legal-hold': 'ON' }, true],
    ['AccessDenied', 'Access Denied', { 'x-amz-object-lock-retain-until-date': '2001-01-01T00:00:00Z' }, false],
    ['AccessDenied', 'not authorized for arn:aws:s3:::object-lock-retention/a', {}, false],
  ])('tells a lock from a failure to delete: %s, %s, %j', async (code, message, lock, isLocked) => {
    const refusal = `<Error><Code>${code}</Code><Message>${message}</Message></Error>`;
    const { store } = await start(({ method }) => (method === 'HEAD' ? [200, '', lock] : [403, refusal]));
    const outcome = await store.delete('a').catch((error: Error) => error.message);
    expect(outcome).toBe(isLocked ? undefined : `cannot delete s3://backups/a: ${code}: ${message}`);
  });

  it('abandons the parts of an object whose content fails', async () => {
    const { store, received } = await start(multipart);
    const content = async function* () {
      yield Buffer.alloc(9 * MIB);
      throw new Error('the disk has failed');
    };
    await expect(store.put('large', content())).rejects.toThrow('cannot write s3://backups/large: the disk has failed');
    expect(received.map(({ method }) => method)).toEqual(['POST', 'PUT', 'DELETE']);
  });

  it('reads and deletes an object', async () => {
    const { store, received } = await start(({ method }) => (method === 'GET' ? [200, 'content'] : [204, '']));
    expect(await text(await store.get('a'))).toBe('content');
    await store.delete('a');
    expect(received.map(({ method, url }) => `${method} ${url.pathname}`)).toEqual(['GET /backups/a', 'DELETE /backups/a']);
  });

  it('uses the keys that its credentials file has now', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'lictor-s3-'));
    const file = join(folder.path, 'credentials');
    stubAwsEnvironment({ AWS_ACCESS_KEY_ID: undefined, AWS_SHARED_CREDENTIALS_FILE: file });
    const { url, received } = await serve(() => [200, '']);
    const store = await openS3Store({ bucket: 'backups', endpoint: url, isPathStyle: true });
    for (const id of ['OLD', 'NEW']) {
      writeFileSync(file, `[default]\naws_access_key_id = ${id}\naws_secret_access_key = ${TEST_KEYS.secretAccessKey.reveal()}\n`);
      await store.put('a', Readable.from([Buffer.from('content')]));
    }
    expect(received.map((request) => signerOf(request))).toEqual(['OLD us-east-1 s3', 'NEW us-east-1 s3']);
  });

  it('lists all pages', async () => {
    const { store } = await start(({ url: { searchParams } }) => {
      const token = searchParams.get('continuation-token');
      const object = `<Key>${searchParams.get('prefix')}${token ?? 'a'}</Key><Size>3</Size><LastModified>1970-01-01T00:00:01Z</LastModified>`;
      return [200, `<R><Contents>${object}</Contents>${token === null ? '<NextContinuationToken>b+=</NextContinuationToken>' : ''}</R>`];
    });
    expect(await store.list('dc1/')).toEqual(['dc1/a', 'dc1/b+='].map((key) => ({ key, sizeBytes: 3, modifiedAtMs: 1000 })));
  });

  it.each([
    ['NoSuchKey', 'gone', 'NoSuchKey: gone'],
    ['SignatureDoesNotMatch', 'x-amz-security-token:canary', 'SignatureDoesNotMatch'],
  ])('reports %s without credentials', async (code, message, expected) => {
    const { store } = await start(() => [403, `<Error><Code>${code}</Code><Message>${message}</Message></Error>`]);
    const error: unknown = await store.get('a').catch((thrown: unknown) => thrown);
    expect(error).toHaveProperty('message', `cannot read s3://backups/a: ${expected}`);
    expect(inspect(error)).not.toContain('canary');
  });
});
