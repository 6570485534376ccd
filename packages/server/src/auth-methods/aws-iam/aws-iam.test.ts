import { describe, expect, it, vi } from 'vitest';
import { awsAuthorization, startAws } from '../testing/aws.ts';
import { testVerifierDeps } from '../testing/provider.ts';
import type { Outbound } from '../verifier.ts';
import { createAwsIamVerifier } from './aws-iam.ts';

const BOUND = { BoundIAMPrincipalARNs: ['arn:aws:iam::123:role/Web'] };

function signedHeaders(service: string, body: string, signed: object = {}, unsigned: object = {}): string {
  const headers = { host: `${service}.amazonaws.com`, 'x-amz-date': '20260101T000000Z', ...signed };
  const all = { ...headers, Authorization: awsAuthorization(service, headers, body), ...unsigned };
  return JSON.stringify(Object.fromEntries(Object.entries(all).map(([name, value]) => [name, [value]])));
}

function bearer({
  url = 'https://sts.amazonaws.com/',
  body = 'Action=GetCallerIdentity&Version=2011-06-15',
  signed = {},
  unsigned = {},
}): string {
  const headers = btoa(signedHeaders('sts', body, signed, unsigned));
  return JSON.stringify({
    iam_http_request_method: 'POST',
    iam_request_url: btoa(url),
    iam_request_headers: headers,
    iam_request_body: btoa(body),
  });
}

function bearerWithRole(name: string): string {
  const body = `Action=GetRole&RoleName=${name}`;
  const parts = { method: 'POST', url: 'https://iam.amazonaws.com/', body, headers: signedHeaders('iam', body) };
  return bearer({ signed: Object.fromEntries(Object.entries(parts).map(([part, value]) => [`x-consul-iam-getentity-${part}`, value])) });
}

async function login(config: object, token: string) {
  const { url } = await startAws();
  return (await createAwsIamVerifier({ ...BOUND, STSEndpoint: url, IAMEndpoint: url, ...config }, testVerifierDeps()).verify(token)).fields;
}

/** A verifier without a network. */
function offline(config: object = {}) {
  const send = vi.fn<Outbound['send']>(async () => ({ status: 503, headers: {}, body: '' }));
  const deps = { ...testVerifierDeps(), outbound: { send, requireAllowed: () => undefined } };
  return { send, clock: deps.clock, verifier: createAwsIamVerifier({ ...BOUND, ...config }, deps) };
}

describe('the auth method aws-iam', () => {
  it('identifies the role of a session', async () => {
    expect(await login({}, bearer({}))).toMatchObject({ entity_name: 'Web', entity_id: 'AROAWeb', account_id: '123' });
  });

  it("reads path and tags, but only those of the caller's own role", async () => {
    const config = { EnableIAMEntityDetails: true, IAMEntityTags: ['team'], BoundIAMPrincipalARNs: ['arn:aws:iam::123:role/apps/*'] };
    expect(await login(config, bearerWithRole('Web'))).toMatchObject({ entity_path: '/apps/', entity_tags: { team: 'shop' } });
    await expect(login(config, bearerWithRole('Admin'))).rejects.toThrow('unique id mismatch');
  });

  it.each([
    [{ BoundIAMPrincipalARNs: ['arn:aws:iam::123:role/admin'] }, {}, /not trusted/],
    [{}, { unsigned: { 'x-amz-date': '20270101T000000Z' } }, /SignatureDoesNotMatch$/],
    [{ ServerIDHeaderValue: 'a' }, {}, /missing header/],
    [{ ServerIDHeaderValue: 'a' }, { signed: { 'x-consul-iam-serverid': 'b' } }, /differs/],
    [{ ServerIDHeaderValue: 'a' }, { unsigned: { 'x-consul-iam-serverid': 'a' } }, /wasn't signed/],
  ])('with %j refuses %j', async (config, token, message) => {
    await expect(login(config, bearer(token))).rejects.toThrow(message);
  });

  it.each([
    { url: 'https://other.test/' },
    { url: 'https://sts.s3-us-west-2.amazonaws.com/' },
    { url: 'http://sts.amazonaws.com/' },
    { url: 'https://sts.amazonaws.com/?Action=AssumeRole' },
    { body: 'Action=GetCallerIdentity&Action=AssumeRole' },
    { signed: { 'x-amz-target': 'other' } },
  ])('sends nothing for %j', async (token) => {
    const { verifier, send } = offline();
    await expect(verifier.verify(bearer(token))).rejects.toMatchObject({ code: 'rejected' });
    expect(send).not.toHaveBeenCalled();
  });

  it('repeats a request after a temporary failure, up to MaxRetries', async () => {
    const { verifier, send, clock } = offline({ MaxRetries: 1 });
    const result = verifier.verify(bearer({})).catch(String);
    await vi.waitFor(async () => {
      await clock.advance(500);
      expect(send).toHaveBeenCalledTimes(2);
    });
    expect(await result).toContain('503');
  });
});
