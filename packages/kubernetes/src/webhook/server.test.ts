import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { seededRandom } from '@lictor/base';
import { freePort } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createAuthority, issueCertificate } from '../certificates/authority.ts';
import type { Admission, AdmissionHandler } from '../common/admission.ts';
import { LINGER_MS, MAX_REVIEW_BYTES, WebhookServer } from './server.ts';

const REVIEW = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request: { uid: 'u', object: { metadata: {} } } };

async function serve(handler: AdmissionHandler, findUnreadyReason = (): string | undefined => undefined) {
  const deps = { clock: new FakeClock(Date.now()), random: seededRandom(1), logger: new MemoryLogger() };
  const authority = await createAuthority(deps);
  const server = new WebhookServer({ handlers: { '/pods': handler }, findUnreadyReason }, deps);
  const address = { host: '127.0.0.1', port: await freePort() };
  await server.listen(address);
  server.useCertificate(await issueCertificate(authority, ['localhost'], deps));
  onTestFinished(async () => void (await Promise.all([server.stop(), deps.clock.advance(LINGER_MS)])));
  const send = async (method: string, path: string, body = '') => {
    const outgoing = request({ ...address, method, path, ca: authority.certificatePem }).on('error', () => undefined);
    const [response] = (await once(outgoing.end(body), 'response')) as [IncomingMessage];
    return { status: response.statusCode, body: await text(response) };
  };
  const review = async (): Promise<unknown> => JSON.parse((await send('POST', '/pods?timeout=10s', JSON.stringify(REVIEW))).body);
  return { server, clock: deps.clock, send, review };
}

describe('the webhook server', () => {
  it('answers with the patch and the warnings', async () => {
    const { review } = await serve(() => ({ isAllowed: true, changed: { metadata: { name: 'a' } }, warnings: ['careful'] }));
    const patch = btoa('[{"op":"add","path":"/metadata/name","value":"a"}]');
    const response = { uid: 'u', allowed: true, warnings: ['careful'], patchType: 'JSONPatch', patch };
    expect(await review()).toEqual({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response });
  });

  it('denies with all problems', async () => {
    const { review } = await serve(() => ({ isAllowed: false, problems: ['a: wrong', 'b: wrong'] }));
    expect(await review()).toMatchObject({ response: { uid: 'u', allowed: false, status: { message: 'a: wrong; b: wrong' } } });
  });

  it('denies when a handler fails', async () => {
    const { review } = await serve(() => Promise.reject(new Error('no namespace')));
    expect(await review()).toMatchObject({ response: { allowed: false, status: { message: expect.stringContaining('no namespace') } } });
  });

  it('refuses what is no review, or too large, and serves on', async () => {
    const { send, review } = await serve(() => ({ isAllowed: true }));
    expect(await send('POST', '/pods', '{}')).toEqual({ status: 400, body: 'the body is no AdmissionReview of admission.k8s.io/v1\n' });
    expect(await send('POST', '/pods', '{')).toMatchObject({ status: 400 });
    expect(await send('POST', '/other', JSON.stringify(REVIEW))).toMatchObject({ status: 404 });
    expect(await send('GET', '/pods')).toMatchObject({ status: 404 });
    // The sender may see the end of the connection before it reads the refusal.
    const large = await send('POST', '/pods', JSON.stringify(REVIEW) + ' '.repeat(MAX_REVIEW_BYTES)).catch(() => ({ status: 400 }));
    expect(large.status).toBe(400);
    expect(await review()).toMatchObject({ response: { allowed: true } });
  });

  it('says why it is not ready', async () => {
    const obstacles = ['no CA yet'];
    const { send } = await serve(
      () => ({ isAllowed: true }),
      () => obstacles.pop(),
    );
    expect(await send('GET', '/ready')).toEqual({ status: 503, body: 'no CA yet\n' });
    expect(await send('GET', '/ready')).toEqual({ status: 200, body: 'ready\n' });
  });

  it('takes requests for a while after the stop, and finishes those under way', async () => {
    const [arrived, decided] = [Promise.withResolvers<void>(), Promise.withResolvers<Admission>()];
    const { server, clock, send, review } = await serve(() => {
      arrived.resolve();
      return decided.promise;
    });
    const stopped = server.stop();
    expect(await send('GET', '/ready')).toMatchObject({ status: 503 });
    const late = review();
    await arrived.promise;
    await clock.advance(LINGER_MS);
    await expect(send('GET', '/ready')).rejects.toThrow('ECONNREFUSED');
    decided.resolve({ isAllowed: true });
    expect(await late).toMatchObject({ response: { allowed: true } });
    await stopped;
  });
});
