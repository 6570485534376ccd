import { createPublicKey } from 'node:crypto';
import type { Clock, Logger, Random } from '@lictor/base';
import {
  type CaProvider,
  type CaProviderOptions,
  type CaProviderState,
  type LeafSigningRequest,
  parseCertificate,
  PkiError,
} from '@lictor/pki/internal';
import { PcaClient } from './client.ts';
import { AWS_PCA_CONFIG_KEYS, type AwsPcaConfig, parseAwsPcaConfig, regionOfCa } from './config.ts';
import { createCa } from './create-ca.ts';
import { type CertificateContent, leafContent, rootContent } from './templates.ts';

export interface AwsPcaDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Consul stores the ARN under this key too. */
const ARN_KEY = 'CA_ARN';
/** The configured kind of key when the state was stored, so that a change of it can be noticed. Consul's state does not have it. */
const ALGORITHM_KEY = 'KEY_ALGORITHM';

interface Configured {
  readonly config: AwsPcaConfig;
  readonly client: PcaClient;
  readonly arn: string;
}

interface Root {
  readonly pem: string;
  readonly notAfterMs: number;
  readonly isRsa: boolean;
}

/** Creates an instance of the provider `aws-pca`. It takes credentials, and the region of a new CA, from the environment. */
export function createAwsPcaProvider(deps: AwsPcaDeps): CaProvider {
  return new AwsPcaProvider(deps);
}

/** A CA whose key stays in AWS Private CA, and signs leaves directly. */
class AwsPcaProvider implements CaProvider {
  readonly configKeys = AWS_PCA_CONFIG_KEYS;
  readonly #deps: AwsPcaDeps;
  #configured: Configured | undefined;
  #root: Root | undefined;
  /** Whether this instance has created the CA, and nothing has been asked of it since. */
  #isUnused = false;

  constructor(deps: AwsPcaDeps) {
    this.#deps = deps;
  }

  /** A new CA is created here, because the state that names it is read before `generateRoot`. */
  async configure(options: CaProviderOptions, signal?: AbortSignal): Promise<void> {
    const { clock, random, logger } = this.#deps;
    const config = parseAwsPcaConfig(options.config);
    const { existingArn, keyAlgorithm } = config;
    const { [ARN_KEY]: storedArn = '', [ALGORITHM_KEY]: storedAlgorithm = keyAlgorithm } = options.state ?? {};
    let arn = existingArn || (storedAlgorithm === keyAlgorithm ? storedArn : '');
    const client = await PcaClient.open(regionOfCa(arn || storedArn), clock);
    if (arn === '') {
      arn = await createCa(client, { ...options, keyAlgorithm }, random, signal);
      this.#isUnused = true;
      logger.info('created a private CA in AWS', { arn });
    }
    this.#configured = { config, client, arn };
  }

  state(): CaProviderState {
    const { arn, config } = this.#must();
    return { [ARN_KEY]: arn, [ALGORITHM_KEY]: config.keyAlgorithm };
  }

  async generateRoot(signal?: AbortSignal): Promise<string> {
    this.#root ??= rootOf(await this.#loadRoot(signal));
    return this.#root.pem;
  }

  activeLeafSigningCert(signal?: AbortSignal): Promise<string> {
    return this.generateRoot(signal);
  }

  async sign(request: LeafSigningRequest, signal?: AbortSignal): Promise<string> {
    const { arn, config } = this.#must();
    const root = this.#root;
    if (root === undefined) throw notInitialized();
    const nowMs = this.#deps.clock.now();
    if (nowMs >= root.notAfterMs) {
      throw new PkiError('signer-expired', `the certificate of ${arn} has expired at ${new Date(root.notAfterMs).toISOString()}`);
    }
    this.#isUnused = false;
    return this.#issue(leafContent(arn, request), root.isRsa, Math.min(nowMs + config.leafCertTtlMs, root.notAfterMs), signal);
  }

  signIntermediate(): Promise<string> {
    return Promise.reject(new PkiError('invalid-csr', 'the provider aws-pca signs no intermediates'));
  }

  crossSign(): Promise<string> {
    return Promise.reject(new PkiError('cross-signing-disabled', 'AWS Private CA cannot cross-sign'));
  }

  /** AWS signs only requests, and the key of another root has signed none. */
  supportsCrossSigning(): boolean {
    return false;
  }

  renewalState(): null {
    return null;
  }

  /** Deletes the CA with `DeleteOnExit`, and one that was created for a rotation that did not happen. The operator's own CA always stays. */
  async cleanup(signal?: AbortSignal): Promise<void> {
    const { arn, client, config } = this.#must();
    const { logger } = this.#deps;
    this.#root = undefined;
    if (config.existingArn !== '') return;
    if (!config.deletesOnExit && !this.#isUnused)
      return logger.warn('a private CA is no longer used, and AWS bills it until it is deleted', { arn });
    await client.delete(arn, signal);
    logger.info('deleted a private CA in AWS', { arn });
  }

  stop(): void {}

  async #loadRoot(signal: AbortSignal | undefined): Promise<string> {
    const { arn, client, config } = this.#must();
    const status = await client.status(arn, signal);
    if (status === 'ACTIVE') return client.certificate(arn, signal);
    // A CA that somebody has disabled is not replaced, because its key may have been misused.
    if (status !== 'PENDING_CERTIFICATE' || config.existingArn !== '') {
      throw new PkiError('invalid-config', `the private CA ${arn} is not active: its status is ${status}`);
    }
    const content = rootContent(arn, await client.csr(arn, signal));
    const pem = await this.#issue(content, config.keyType === 'rsa', this.#deps.clock.now() + config.rootCertTtlMs, signal);
    await client.install(arn, pem, signal);
    return pem;
  }

  #issue(content: CertificateContent, isRsa: boolean, notAfterMs: number, signal: AbortSignal | undefined): Promise<string> {
    const { arn, client } = this.#must();
    const Validity = { Type: 'ABSOLUTE', Value: Math.floor(notAfterMs / 1000) } as const;
    return client.issue(arn, { ...content, Validity, SigningAlgorithm: isRsa ? 'SHA256WITHRSA' : 'SHA256WITHECDSA' }, signal);
  }

  #must(): Configured {
    if (this.#configured === undefined) throw notInitialized();
    return this.#configured;
  }
}

/** The kind of key is read from the certificate, because an existing CA may have another than the configuration. */
function rootOf(pem: string): Root {
  const { notAfterMs, spki } = parseCertificate(pem);
  return { pem, notAfterMs, isRsa: createPublicKey({ key: spki, format: 'der', type: 'spki' }).asymmetricKeyType === 'rsa' };
}

function notInitialized(): PkiError {
  return new PkiError('not-initialized', 'provider not initialized');
}
