import { createHash } from 'node:crypto';
import type { Clock, Random } from '@lictor/base';
import type { Secret } from '@lictor/protocol/internal';
import { buildCrossSigned, buildIntermediate, buildLeaf, buildRoot, type Signer } from '../../certificate/build.ts';
import { caCommonName } from '../../certificate/names.ts';
import { parseCertificate, type ParsedCertificate } from '../../certificate/parse.ts';
import { type CertificateRequest, verifyIntermediateCsr } from '../../csr/csr.ts';
import { initialized, PkiError } from '../../errors.ts';
import { colonHex } from '../../hex.ts';
import { generatePrivateKey, parsePrivateKey } from '../../keys/keys.ts';
import { trustDomainOf } from '../../spiffe/spiffe.ts';
import type { CaProvider, CaProviderOptions, CaProviderState, LeafSigningRequest } from '../provider.ts';
import { BUILTIN_CONFIG_KEYS, type BuiltinCaConfig, parseBuiltinCaConfig } from './config.ts';

/**
 * The key and root of the built-in provider for one configuration. It contains the CA's private key, so it is stored only in the replicated
 * state.
 */
export interface BuiltinCaRecord {
  /** The digest of its configuration. */
  readonly id: string;
  readonly privateKey: Secret;
  /** The root certificate as PEM. */
  readonly rootCert: string;
}

/** The port through which the built-in provider stores its records: the replicated state on a server, memory in tests. */
export interface BuiltinCaStore {
  load(id: string): BuiltinCaRecord | undefined;
  /** Resolves once the record is durable. */
  save(record: BuiltinCaRecord): Promise<void>;
  remove(id: string): Promise<void>;
  /** Returns a number that no server has returned before, from a replicated counter. */
  nextSerial(): Promise<number>;
}

export const BUILTIN_PROVIDER = 'consul';

/** Certificates are valid from this long before they are issued, because other clocks may be behind. */
const BACKDATE_MS = 60_000;
/**
 * The lifetime of a cross-signed root in Consul. It is extended for leaf certificates with a long lifetime, which need it until all of them
 * are renewed.
 */
const MIN_CROSS_SIGNED_TTL_MS = 7 * 24 * 3600_000;
const GENERATION = 'RootGeneration';

export interface BuiltinCaDependencies {
  /** Keeps keys, roots and the counter of serial numbers. */
  readonly store: BuiltinCaStore;
  /** Gives certificates their period of validity. */
  readonly clock: Clock;
  /** Makes the common names of roots unique. Keys do not come from it. */
  readonly random: Random;
}

interface Configured {
  readonly config: BuiltinCaConfig;
  readonly clusterId: string;
  readonly recordId: string;
  readonly state: CaProviderState | null;
}

/** The CA whose key is stored in the servers' replicated state (the provider `consul` in Consul). */
export class BuiltinCaProvider implements CaProvider {
  readonly secretConfigKeys?: readonly string[] = ['PrivateKey'];
  /** A subclass may read further keys, so they are known only for this class itself. */
  readonly configKeys?: readonly string[] | undefined = this.constructor === BuiltinCaProvider ? BUILTIN_CONFIG_KEYS : undefined;
  /** There is no limit, because the provider waits only for its store and for the generation of a key, which is slow on a busy machine. */
  readonly callTimeoutMs?: number = Number.POSITIVE_INFINITY;
  readonly #dependencies: BuiltinCaDependencies;
  #configured: Configured | undefined;
  /** The parsed key and certificate of a record. They are cached because parsing a key takes longer than signing with it. */
  #signer: { readonly record: BuiltinCaRecord; readonly signer: Signer } | undefined;

  constructor(dependencies: BuiltinCaDependencies) {
    this.#dependencies = dependencies;
  }

  configure({ clusterId, config: raw, state }: CaProviderOptions): Promise<void> {
    const config = parseBuiltinCaConfig(raw);
    const generation = generationOf(state);
    this.#configured = {
      config,
      clusterId,
      recordId: recordIdOf(config, generation),
      state: stateOf(config, state, generation),
    };
    return Promise.resolve();
  }

  state(): CaProviderState | null {
    return initialized(this.#configured).state;
  }

  async generateRoot(signal?: AbortSignal): Promise<string> {
    const { config, clusterId, recordId } = initialized(this.#configured);
    const existing = this.#dependencies.store.load(recordId);
    if (existing !== undefined) return existing.rootCert;
    const key = config.privateKey.isEmpty ? await generatePrivateKey(config.keyType, config.keyBits) : parsePrivateKey(config.privateKey);
    let rootCert = config.rootCert;
    if (rootCert === '') {
      const serial = await this.#dependencies.store.nextSerial();
      const nowMs = this.#dependencies.clock.now();
      rootCert = buildRoot({
        key,
        serial,
        commonName: caCommonName(BUILTIN_PROVIDER, clusterId, this.#dependencies.random),
        clusterId,
        // OpenSSL does not fall back to the cross-signed chain when a root is not valid yet. The share keeps a short-lived root from being
        // due for renewal at once.
        notBeforeMs: nowMs - Math.min(BACKDATE_MS, config.rootCertTtlMs / 100),
        notAfterMs: nowMs + config.rootCertTtlMs,
      });
    }
    // After an abort, another instance may have stored a root under this id, whose key must not be replaced.
    signal?.throwIfAborted();
    await this.#dependencies.store.save({ id: recordId, privateKey: key.pem, rootCert });
    return rootCert;
  }

  activeLeafSigningCert(): Promise<string> {
    return Promise.resolve(this.#record().rootCert);
  }

  async sign({ csr, id }: LeafSigningRequest): Promise<string> {
    const { config } = initialized(this.#configured);
    const signer = this.#currentSigner();
    const { dnsNames, ips } = csr.extensions.names;
    const serial = await this.#dependencies.store.nextSerial();
    return buildLeaf({ signer, serial, id, dnsNames, ips, spki: csr.spki, ...this.#validity(signer, config.leafCertTtlMs) });
  }

  /** @deprecated Servers never call this. Use `buildIntermediate`. */
  async signIntermediate(csr: CertificateRequest): Promise<string> {
    const { config, clusterId } = initialized(this.#configured);
    verifyIntermediateCsr(csr, trustDomainOf(clusterId));
    const signer = this.#currentSigner();
    const serial = await this.#dependencies.store.nextSerial();
    return buildIntermediate({ signer, serial, clusterId, spki: csr.spki, ...this.#validity(signer, config.intermediateCertTtlMs) });
  }

  async crossSign(root: ParsedCertificate): Promise<string> {
    const { config } = initialized(this.#configured);
    if (config.disableCrossSigning) throw new PkiError('cross-signing-disabled', 'cross-signing disabled');
    if (!root.isCa) throw new PkiError('invalid-certificate', 'certificate to cross-sign is not a CA certificate');
    const signer = this.#currentSigner();
    const serial = await this.#dependencies.store.nextSerial();
    const ttlMs = Math.max(MIN_CROSS_SIGNED_TTL_MS, 2 * config.leafCertTtlMs);
    return buildCrossSigned({ signer, serial, root, ...this.#validity(signer, ttlMs) });
  }

  supportsCrossSigning(): boolean {
    return !initialized(this.#configured).config.disableCrossSigning;
  }

  renewalState(): CaProviderState | null {
    const { config, state } = initialized(this.#configured);
    return config.rootCert === '' ? { ...state, [GENERATION]: String(generationOf(state) + 1) } : null;
  }

  async cleanup(): Promise<void> {
    this.#signer = undefined;
    await this.#dependencies.store.remove(initialized(this.#configured).recordId);
  }

  stop(): void {
    this.#signer = undefined;
  }

  #record(): BuiltinCaRecord {
    return initialized(this.#dependencies.store.load(initialized(this.#configured).recordId));
  }

  /** @throws PkiError signer-expired */
  #currentSigner(): Signer {
    const record = this.#record();
    if (this.#signer === undefined || this.#signer.record.rootCert !== record.rootCert) {
      const signer = { certificate: parseCertificate(record.rootCert), key: parsePrivateKey(record.privateKey) };
      this.#signer = { record, signer };
    }
    const { signer } = this.#signer;
    const { notAfterMs } = signer.certificate;
    if (this.#dependencies.clock.now() > notAfterMs) {
      throw new PkiError('signer-expired', `root expired: certificate expired, expiration date: ${new Date(notAfterMs).toISOString()}`);
    }
    return signer;
  }

  #validity(signer: Signer, ttlMs: number): { readonly notBeforeMs: number; readonly notAfterMs: number } {
    const notBeforeMs = this.#dependencies.clock.now() - BACKDATE_MS;
    return { notBeforeMs, notAfterMs: Math.min(notBeforeMs + ttlMs, signer.certificate.notAfterMs) };
  }
}

/** The id under which the provider looks for its key and root with this configuration and state. @throws PkiError invalid-config */
export function builtinRecordIdOf(config: CaProviderOptions['config'], state: CaProviderState | null): string {
  return recordIdOf(parseBuiltinCaConfig(config), generationOf(state));
}

/**
 * The id of the record for a configuration. Settings that require a new root change it. For generation 0 it equals Consul's digest, so that
 * imported state is found.
 */
function recordIdOf(config: BuiltinCaConfig, generation: number): string {
  const parts = [config.privateKey.reveal(), config.rootCert, config.keyType, config.keyBits, true];
  if (generation > 0) parts.push(generation);
  return colonHex(createHash('sha256').update(parts.join(',')).digest());
}

/**
 * The state to store for the next start: the generation and, as in Consul's provider, the content of `test_state` or the state that an
 * earlier provider stored.
 */
function stateOf({ testState }: BuiltinCaConfig, stored: CaProviderState | null, generation: number): CaProviderState | null {
  const { [GENERATION]: _generation, ...passed } = testState ?? stored ?? {};
  const state = generation === 0 ? passed : { ...passed, [GENERATION]: String(generation) };
  return Object.keys(state).length === 0 ? null : state;
}

function generationOf(state: CaProviderState | null): number {
  const generation = Number(state?.[GENERATION] ?? 0);
  return Number.isSafeInteger(generation) && generation > 0 ? generation : 0;
}
