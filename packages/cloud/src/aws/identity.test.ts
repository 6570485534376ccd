import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { signerOf, stubAwsEnvironment, TEST_KEYS } from '../testing/aws.ts';
import { serve } from '../testing/server.ts';
import { findAwsIdentity, signCallerIdentity } from './identity.ts';

async function fileWith(content: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'lictor-aws-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'file'), content);
  return join(folder, 'file');
}

function startSts() {
  return serve(({ body }) => {
    const action = new URLSearchParams(String(body)).get('Action');
    const credentials = `<AccessKeyId>ASIAROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
      <Expiration>2100-01-01T00:00:00Z</Expiration>`;
    return [200, `<Response><${action}Result><Credentials>${credentials}</Credentials></${action}Result></Response>`];
  });
}

describe('the signed GetCallerIdentity', () => {
  it.each([
    [{ region: 'eu-west-1' }, 'sts.eu-west-1.amazonaws.com', 'eu-west-1'],
    [{ defaultRegion: 'cn-north-1' }, 'sts.cn-north-1.amazonaws.com.cn', 'cn-north-1'],
    [{ region: 'eu-west-1', stsEndpoint: 'sts.amazonaws.com' }, 'sts.amazonaws.com', 'us-east-1'],
  ])('with %j is for %s in %s, and covers further headers', async (access, host, region) => {
    stubAwsEnvironment();
    const { method, url, headers, body } = await signCallerIdentity(await findAwsIdentity(access), { 'X-Server-Id': 'prod' });
    const sent = { host, ...Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])) };
    expect(url.host).toBe(host);
    expect(signerOf({ method, url, headers: sent, body: Buffer.from(body) })).toBe(`AKIDTEST ${region} sts`);
    expect(headers['Authorization']).toContain('x-server-id');
  });

  it('takes keys from the profile of a file', async () => {
    stubAwsEnvironment({ AWS_REGION: 'eu-west-1' });
    const credentialsFile = await fileWith('[other]\naws_access_key_id=AKIDOTHER\naws_secret_access_key=s\n');
    const { headers } = await signCallerIdentity(await findAwsIdentity({ credentialsFile, profile: 'other' }));
    expect(headers['Authorization']).toContain('AKIDOTHER');
  });

  it('is signed by a role that the keys or a web identity assume', async () => {
    stubAwsEnvironment({ AWS_ACCESS_KEY_ID: undefined });
    const { url, received } = await startSts();
    const role = { region: 'eu-west-1', stsEndpoint: url, roleArn: 'arn:aws:iam::1:role/ca' };
    for (const proof of [{ keys: TEST_KEYS }, { webIdentityTokenFile: await fileWith('jwt\n') }]) {
      const { headers } = await signCallerIdentity(await findAwsIdentity({ ...role, ...proof }));
      expect(headers).toMatchObject({ Authorization: expect.stringContaining('ASIAROLE'), 'X-Amz-Security-Token': 't' });
    }
    expect(received.map((request) => signerOf(request))).toEqual(['AKIDTEST eu-west-1 sts', undefined]);
    expect(String(received[1]?.body)).toMatch(/WebIdentityToken=jwt$/);
  });

  it.each([
    [{}, 'AWS region not found'],
    [{ region: 'example.com/' }, 'invalid AWS region'],
    [{ region: 'a', stsEndpoint: 'ftp://a' }, 'invalid STS endpoint'],
  ])('refuses %j', async (access, message) => {
    stubAwsEnvironment();
    await expect(findAwsIdentity(access)).rejects.toThrow(message);
  });
});
