import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { systemClock } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { parseCertificate } from '../certificate/parse.ts';
import { createCsr, parseCsr } from '../csr/csr.ts';
import { PkiError } from '../errors.ts';
import { generatePrivateKey } from '../keys/keys.ts';
import { decodePem, splitPemBundle } from '../pem/pem.ts';
import type { RawCaConfig } from '../provider/config.ts';
import type { CaProvider, CaProviderState } from '../provider/provider.ts';
import { formatSpiffeId, parseSpiffeId, type SpiffeId, trustDomainOf } from '../spiffe/spiffe.ts';
import { TrustBundle } from '../verify/trust-bundle.ts';
import { verifyPeer } from '../verify/verify-peer.ts';
import { TEST_CLUSTER_ID } from './test-ca.ts';

/** Creates the providers under test. Each case gets a new harness, whose CA should have no root yet. */
export interface ProviderHarness {
  /** A valid configuration. */
  readonly config: RawCaConfig;
  /** Another valid configuration that requires another root. */
  readonly otherConfig: RawCaConfig;
  /** False for a provider that rejects the deprecated `signIntermediate`, which is then not tested. Default: true. */
  readonly signsIntermediates?: boolean;
  /**
   * True for a CA that reads the machine's time instead of the clock of the test, as another process does. Its certificates are then verified
   * at the present time, and the expiry of its signer is not tested. Default: false.
   */
  readonly usesSystemTime?: boolean;
  /** Creates another instance. Instances with the same clock share the provider's storage. */
  create(clock: FakeClock): CaProvider;
}

export interface ContractCase {
  readonly name: string;
  readonly run: () => Promise<void>;
}

const HOUR_MS = 3600_000;
const TRUST_DOMAIN = trustDomainOf(TEST_CLUSTER_ID);
const WEB = parseSpiffeId(`spiffe://${TRUST_DOMAIN}/ns/default/dc/dc1/svc/web`);
const SIGNING: SpiffeId = { kind: 'signing', trustDomain: TRUST_DOMAIN };

/**
 * The test cases that every CA provider must pass, for any test runner: `for (const { name, run } of caProviderContract(harness)) it(name,
 * run);`
 */
export function caProviderContract(makeHarness: () => ProviderHarness): readonly ContractCase[] {
  const inHarness = (name: string, body: (setup: Setup) => Promise<void>): ContractCase => ({
    name,
    run: async () => {
      const setup = new Setup(makeHarness());
      try {
        await body(setup);
      } finally {
        setup.stop();
      }
    },
  });
  return [
    inHarness('answers the same root for the same configuration, on another instance too', sameRoot),
    inHarness('answers another root for another configuration', otherRoot),
    inHarness('signs leaves that verify against its root', signsLeaves),
    inHarness('gives every leaf another serial number', distinctSerials),
    inHarness('never signs a leaf beyond the life of its signer, nor after it', endsWithSigner),
    inHarness('signs no intermediate of another trust domain, and one of its own with path length 0', signsIntermediates),
    inHarness('lets peers that know only the old root follow a rotation by cross-signing', crossSigns),
    inHarness('makes a fresh root from its renewal state', renews),
    inHarness('answers the same intermediate on another instance, if it can renew intermediates', sameSigner),
    inHarness('renews its intermediate under the same root, for another instance too', renewsIntermediate),
    inHarness('hands over the chain from its root to a self-signed certificate', handsOverChain),
    inHarness('puts no private key into its state', keepsSecrets),
    inHarness('refuses to sign before it has a root and after cleanup', refusesWithoutRoot),
  ];
}

class Setup {
  readonly clock = new FakeClock();
  readonly harness: ProviderHarness;
  readonly #providers: CaProvider[] = [];

  constructor(harness: ProviderHarness) {
    this.harness = harness;
    this.clock.jumpWallClock(this.now() - this.clock.now());
  }

  now(): number {
    return this.harness.usesSystemTime === true ? systemClock.now() : this.clock.now();
  }

  stop(): void {
    for (const provider of this.#providers) provider.stop();
  }

  async configured(config: RawCaConfig = this.harness.config, state: CaProviderState | null = null): Promise<CaProvider> {
    const provider = this.harness.create(this.clock);
    this.#providers.push(provider);
    await provider.configure({ clusterId: TEST_CLUSTER_ID, datacenter: 'dc1', config, state });
    return provider;
  }

  async leaf(provider: CaProvider): Promise<string> {
    const key = await generatePrivateKey();
    return provider.sign({ csr: parseCsr(createCsr({ id: WEB, key })), id: WEB });
  }
}

async function sameRoot(setup: Setup): Promise<void> {
  const root = await (await setup.configured()).generateRoot();
  assert.equal(await (await setup.configured()).generateRoot(), root);
}

async function otherRoot(setup: Setup): Promise<void> {
  const root = await (await setup.configured()).generateRoot();
  assert.notEqual(await (await setup.configured(setup.harness.otherConfig)).generateRoot(), root);
}

async function signsLeaves(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  const root = await provider.generateRoot();
  assertTrusted(setup, root, [await setup.leaf(provider), await provider.activeLeafSigningCert()]);
}

async function distinctSerials(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  await provider.generateRoot();
  const leaves = await Promise.all(Array.from({ length: 8 }, () => setup.leaf(provider)));
  assert.equal(new Set(leaves.map((leaf) => parseCertificate(leaf).serialHex)).size, leaves.length);
}

async function endsWithSigner(setup: Setup): Promise<void> {
  if (setup.harness.usesSystemTime === true) return;
  const provider = await setup.configured();
  await provider.generateRoot();
  const { notAfterMs } = parseCertificate(await provider.activeLeafSigningCert());
  setup.clock.jumpWallClock(notAfterMs - setup.clock.now() - HOUR_MS);
  assert.ok(parseCertificate(await setup.leaf(provider)).notAfterMs <= notAfterMs);
  setup.clock.jumpWallClock(2 * HOUR_MS);
  await assert.rejects(setup.leaf(provider), (error) => error instanceof PkiError && error.code === 'signer-expired');
}

async function signsIntermediates(setup: Setup): Promise<void> {
  if (setup.harness.signsIntermediates === false) return;
  const provider = await setup.configured();
  await provider.generateRoot();
  const key = await generatePrivateKey();
  const foreign: SpiffeId = { kind: 'signing', trustDomain: 'other.consul' };
  await assert.rejects(provider.signIntermediate(parseCsr(createCsr({ id: foreign, key }))), PkiError);
  const signed = parseCertificate(await provider.signIntermediate(parseCsr(createCsr({ id: SIGNING, key }))));
  assert.equal(signed.isCa, true);
  assert.equal(signed.pathLength, 0);
  assert.deepEqual(signed.uris, [formatSpiffeId(SIGNING)]);
}

async function crossSigns(setup: Setup): Promise<void> {
  const old = await setup.configured();
  const oldRoot = await old.generateRoot();
  const next = await setup.configured(setup.harness.otherConfig);
  const nextRoot = await next.generateRoot();
  if (!old.supportsCrossSigning()) return;
  const bridge = await old.crossSign(parseCertificate(nextRoot));
  const chain = [await setup.leaf(next), bridge, await next.activeLeafSigningCert()];
  assertTrusted(setup, oldRoot, chain);
  assertTrusted(setup, nextRoot, chain);
}

async function renews(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  const root = await provider.generateRoot();
  const state = provider.renewalState();
  if (state === null) return;
  const renewed = await setup.configured(setup.harness.config, state);
  assert.deepEqual(renewed.state(), state);
  const freshRoot = await renewed.generateRoot();
  assert.notEqual(freshRoot, root);
  assertTrusted(setup, freshRoot, [await setup.leaf(renewed), await renewed.activeLeafSigningCert()]);
}

async function sameSigner(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  if (provider.renewIntermediate === undefined) return;
  await provider.generateRoot();
  const signer = await provider.activeLeafSigningCert();
  const next = await setup.configured(setup.harness.config, provider.state());
  await next.generateRoot();
  assertSameCertificate(await next.activeLeafSigningCert(), signer);
}

async function renewsIntermediate(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  const root = await provider.generateRoot();
  const earlier = await provider.activeLeafSigningCert();
  const earlierLeaf = await setup.leaf(provider);
  const state = provider.state();
  const renewed = (await provider.renewIntermediate?.()) ?? null;
  if (renewed === null) return;
  assert.notDeepEqual(parseCertificate(renewed).spki, parseCertificate(earlier).spki);
  assert.deepEqual(provider.state(), state);
  assertTrusted(setup, root, [earlierLeaf, earlier]);
  for (const instance of [provider, await setup.configured(setup.harness.config, state)]) {
    assertSameCertificate(await instance.generateRoot(), root);
    assertSameCertificate(await instance.activeLeafSigningCert(), renewed);
    assertTrusted(setup, root, [await setup.leaf(instance), renewed]);
  }
}

async function handsOverChain(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  const root = await provider.generateRoot();
  if (provider.rootChain === undefined) return;
  const chain = [parseCertificate(root).raw, ...decodePem(await provider.rootChain()).map(({ der }) => der)].map(
    (der) => new X509Certificate(der),
  );
  for (const [position, certificate] of chain.entries()) {
    const issuer = chain[position + 1] ?? certificate;
    assert.ok(certificate.verify(issuer.publicKey), `${certificate.subject} is not signed by ${issuer.subject}`);
  }
}

async function keepsSecrets(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  await provider.generateRoot();
  assert.doesNotMatch(JSON.stringify([provider.state(), provider.renewalState()]), /PRIVATE KEY/);
}

async function refusesWithoutRoot(setup: Setup): Promise<void> {
  const provider = await setup.configured();
  await assert.rejects(setup.leaf(provider), PkiError);
  await provider.generateRoot();
  await provider.cleanup();
  await assert.rejects(setup.leaf(provider), PkiError);
}

function assertSameCertificate(actual: string, expected: string): void {
  assert.deepEqual(parseCertificate(actual).raw, parseCertificate(expected).raw);
}

function assertTrusted(setup: Setup, root: string, chain: readonly string[]): void {
  const [leafDer = Buffer.alloc(0), ...intermediatesDer] = chain.flatMap(splitPemBundle);
  const roots = new TrustBundle([{ trustDomain: TRUST_DOMAIN, rootPems: [root] }]);
  const verification = verifyPeer({ leafDer, intermediatesDer, roots, nowMs: setup.now(), expected: WEB });
  assert.equal(verification.ok ? 'trusted' : verification.reason, 'trusted');
}
