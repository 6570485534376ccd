import { X509Certificate } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Clock, seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import {
  type CaProvider,
  type CaProviderState,
  createCsr,
  generatePrivateKey,
  parseCertificate,
  parseCsr,
  type RawCaConfig,
  type SpiffeId,
} from '@lictor/pki/internal';
import { caProviderContract, hasOpenssl, openssl, TEST_CLUSTER_ID } from '@lictor/pki/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { stubAwsEnvironment, TEST_KEYS } from '../testing/aws.ts';
import { PrivateCaService } from '../testing/private-ca.ts';
import { createAwsPcaProvider } from './provider.ts';

const RSA = { PrivateKeyType: 'rsa', PrivateKeyBits: 2048 };
const trustDomain = `${TEST_CLUSTER_ID}.consul`;
const SERVER: SpiffeId = { kind: 'server', trustDomain, datacenter: 'dc1' };
const random = seededRandom(1);

let aws: PrivateCaService;
let time: FakeClock;
let pausesMs: number[];
let logger: MemoryLogger;

beforeEach(async () => {
  [aws, time, pausesMs, logger] = [new PrivateCaService(), new FakeClock(), [], new MemoryLogger()];
  aws.now = () => time.now();
  stubAwsEnvironment(await aws.start());
});

/** Every pause passes as soon as it begins. */
const clock: Clock = {
  now: () => time.now(),
  monotonic: () => time.monotonic(),
  setTimer: (delayMs, callback) => {
    const timer = time.setTimer(delayMs, callback);
    pausesMs.push(delayMs);
    queueMicrotask(() => void time.advance(delayMs));
    return timer;
  },
};

async function configured(config: RawCaConfig = {}, state: CaProviderState | null = null): Promise<CaProvider> {
  const provider = createAwsPcaProvider({ clock, random, logger });
  await provider.configure({ clusterId: TEST_CLUSTER_ID, datacenter: 'dc1', config, state });
  return provider;
}

async function active(config: RawCaConfig = {}): Promise<{ provider: CaProvider; root: string; arn: string }> {
  const provider = await configured(config);
  return { provider, root: await provider.generateRoot(), arn: provider.state()?.['CA_ARN'] ?? '' };
}

async function sign(provider: CaProvider, signal?: AbortSignal): Promise<string> {
  return provider.sign({ csr: parseCsr(createCsr({ id: SERVER, key: await generatePrivateKey() })), id: SERVER }, signal);
}

const statuses = (): string[] => [...aws.cas.values()].map(({ status }) => status);

describe.runIf(hasOpenssl)('the provider contract', () => {
  const cases = caProviderContract(() => ({
    config: {},
    otherConfig: RSA,
    signsIntermediates: false,
    create: (given) => createAwsPcaProvider({ clock: (time = given), random, logger }),
  }));
  for (const { name, run } of cases) it(name, run);
});

describe.runIf(hasOpenssl)('AWS Private CA', () => {
  it("creates a root with Consul's name, tags and template, and signs for the configured time", async () => {
    const { provider, root } = await active({ leaf_cert_ttl: '36h' });
    expect(new X509Certificate(root).subject).toMatch(/^CN=pri-\w+\.aws\.ca\.11111111\.consul$/);
    expect(aws.calls[0]).toMatchObject({
      signer: 'AKIDTEST eu-west-1 acm-pca',
      input: { CertificateAuthorityType: 'ROOT', Tags: [{ Key: 'consul_cluster_id', Value: TEST_CLUSTER_ID }, { Value: 'dc1' }] },
    });
    expect(parseCertificate(await sign(provider)).notAfterMs).toBe(time.now() + 36 * 3600_000);
    expect(aws.calls.at(-2)?.input.TemplateArn).toBe('arn:aws:acm-pca:::template/EndEntityCertificate/V1');
  });

  it.each([
    ["Consul's state", (arn: string) => configured({}, { CA_ARN: arn })],
    ['ExistingARN', (arn: string) => configured({ existing_arn: arn })],
  ])('goes on with the CA of %s, in its region and with its kind of key', async (_name, configure) => {
    const { root, arn } = await active(RSA);
    stubAwsEnvironment({ AWS_ENDPOINT_URL: process.env['AWS_ENDPOINT_URL'], AWS_REGION: 'us-east-2' });
    const provider = await configure(arn);
    expect(await provider.generateRoot()).toBe(root);
    expect(new X509Certificate(await sign(provider)).verify(new X509Certificate(root).publicKey)).toBe(true);
    expect([provider.state()?.['CA_ARN'], aws.cas.size, aws.calls.at(-1)?.signer]).toEqual([arn, 1, 'AKIDTEST eu-west-1 acm-pca']);
  });

  it('keeps its CA when a lifetime changes, and creates another for another kind of key', async () => {
    const state = (await active()).provider.state();
    expect((await configured({ LeafCertTTL: '48h' }, state)).state()).toEqual(state);
    expect((await configured(RSA, state)).state()?.['CA_ARN']).not.toBe(state?.['CA_ARN']);
  });

  it('finishes the CA that an earlier leader has left without a certificate', async () => {
    aws.faults.set('ImportCertificateAuthorityCertificate', ['AccessDeniedException']);
    const first = await configured();
    const expected = `acm-pca:ImportCertificateAuthorityCertificate on ${first.state()?.['CA_ARN']}: AccessDeniedException: refused`;
    await expect(first.generateRoot()).rejects.toThrow(expected);
    await (await configured({}, first.state())).generateRoot();
    expect(statuses()).toEqual(['ACTIVE']);
  });

  it('has a new CA in its state even when it may not describe it', async () => {
    aws.faults.set('DescribeCertificateAuthority', ['AccessDeniedException', 'AccessDeniedException']);
    const provider = await configured();
    expect([provider.state()?.['CA_ARN']]).toEqual([...aws.cas.keys()]);
    await expect(provider.generateRoot()).rejects.toThrow('acm-pca:DescribeCertificateAuthority on arn:');
  });

  it.each(['DISABLED', 'PENDING_CERTIFICATE'] as const)('leaves an existing CA alone that is %s', async (status) => {
    const { arn } = await active();
    Object.assign(aws.cas.get(arn) ?? {}, { status });
    await expect((await configured({ ExistingARN: arn })).generateRoot()).rejects.toThrow(`${arn} is not active: its status is ${status}`);
    expect(statuses()).toEqual([status]);
  });

  it('waits with growing pauses while AWS works or throttles', async () => {
    aws.faults.set('DescribeCertificateAuthority', ['CREATING', 'CREATING']);
    aws.faults.set('GetCertificate', ['RequestInProgressException', 'ThrottlingException', 'RequestInProgressException']);
    await active();
    expect(pausesMs).toEqual([100, 200, 100, 200, 400]);
  });

  it('gives up a certificate that stays pending, and a call whose signal aborts', async () => {
    const { provider } = await active();
    aws.faults.set('GetCertificate', Array<string>(100).fill('RequestInProgressException'));
    await expect(sign(provider)).rejects.toThrow('no result within 45 s: RequestInProgressException');
    const callCount = aws.calls.length;
    await expect(sign(provider, AbortSignal.abort())).rejects.toThrow('aborted');
    expect(aws.calls).toHaveLength(callCount);
  });

  it.each(['ThrottlingException', 'LimitExceededException'])('tells the caller to slow down after %s', async (code) => {
    const { provider } = await active();
    aws.faults.set('IssueCertificate', [code]);
    await expect(sign(provider)).rejects.toMatchObject({ code: 'rate-limited' });
    await sign(provider);
  });

  it("replaces the placeholder in an agent's request, and keeps its other names", async () => {
    const { provider } = await active();
    const id = { kind: 'agent', trustDomain, partition: 'default', datacenter: 'dc1', node: 'n1' } as const;
    const names = { dnsNames: ['localhost'], ips: ['127.0.0.1'] };
    const csr = parseCsr(createCsr({ id: { ...id, trustDomain: 'dummy.consul' }, key: await generatePrivateKey(), ...names }));
    const leaf = parseCertificate(await provider.sign({ csr, id }));
    expect(leaf).toMatchObject({ uris: [`spiffe://${trustDomain}/agent/client/dc/dc1/id/n1`], ...names });
  });

  it('does not let a request choose the subject', async () => {
    const { provider } = await active();
    const args = `req -new -key key -subj /CN=server.dc1.consul -addext subjectAltName=URI:spiffe://${trustDomain}/agent/server/dc/dc1`;
    const csr = parseCsr(openssl(args.split(' '), { key: (await generatePrivateKey()).pem.reveal() }));
    expect(new X509Certificate(await provider.sign({ csr, id: SERVER })).subject).toBe('CN=Lictor mesh');
  });

  it.each([
    [{}, 'ACTIVE'],
    [{ delete_on_exit: true }, 'DELETED'],
  ])('with %j leaves a replaced CA %s', async (config, status) => {
    const { provider } = await active(config);
    await sign(provider);
    await provider.cleanup();
    expect(statuses()).toEqual([status]);
  });

  it("never deletes the operator's CA", async () => {
    const provider = await configured({ ExistingARN: (await active()).arn, DeleteOnExit: true });
    await provider.generateRoot();
    await provider.cleanup();
    expect(statuses()).toEqual(['ACTIVE']);
  });

  it("does not delete the operator's CA after ExistingARN is removed", async () => {
    const other = createAwsPcaProvider({ clock, random, logger });
    await other.configure({ clusterId: 'another', datacenter: 'dc1', config: {}, state: null });
    const root = await other.generateRoot();
    const state = (await configured({ ExistingARN: other.state()?.['CA_ARN'] })).state();
    const provider = await configured({ DeleteOnExit: true }, state);
    expect(await provider.generateRoot()).toBe(root);
    await provider.cleanup();
    expect(statuses()).toEqual(['ACTIVE']);
  });

  it('reads its credentials file again when AWS refuses the keys', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'lictor-pca-'));
    const file = join(folder.path, 'credentials');
    const writeKeys = (id: string): void =>
      writeFileSync(file, `[default]\naws_access_key_id = ${id}\naws_secret_access_key = ${TEST_KEYS.secretAccessKey.reveal()}\n`);
    stubAwsEnvironment({ ...(await aws.start()), AWS_ACCESS_KEY_ID: undefined, AWS_SHARED_CREDENTIALS_FILE: file });
    writeKeys('OLD');
    const { provider } = await active();
    writeKeys('NEW');
    aws.faults.set('IssueCertificate', ['ExpiredTokenException']);
    await expect(sign(provider)).rejects.toThrow('ExpiredTokenException');
    await sign(provider);
    expect(aws.calls.at(-1)?.signer).toBe('NEW eu-west-1 acm-pca');
  });

  it('keeps a replaced CA that AWS returns again for a rotation that is then refused', async () => {
    const { provider } = await active();
    await sign(provider);
    await provider.cleanup();
    await (await active()).provider.cleanup();
    expect(statuses()).toEqual(['ACTIVE']);
  });

  it('deletes the CA of a rotation that was refused, and creates another for the next attempt', async () => {
    await (await active()).provider.cleanup();
    await active();
    expect(statuses()).toEqual(['DELETED', 'ACTIVE']);
  });

  it.each([
    [{ PrivateKeyBits: 384 }, 'PrivateKeyBits of 256'],
    [{ LeafCertTTL: '23h' }, 'at least 24h'],
    [{ ExistingARN: 'arn:aws:s3:::bucket' }, 'ExistingARN must have the form'],
  ])('refuses %j without a call', async (config, message) => {
    await expect(configured(config)).rejects.toMatchObject({ code: 'invalid-config', message: expect.stringContaining(message) });
    expect(aws.calls).toEqual([]);
  });
});
