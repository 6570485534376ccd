import { createPublicKey, hash } from 'node:crypto';
import type { IssueCertificateRequest } from '@aws-sdk/client-acm-pca';
import type { Clock, Logger, Random } from '@lictor/base';
import {
  caCommonName,
  type CaProvider,
  type CaProviderOptions,
  type CaProviderState,
  encodePem,
  formatSpiffeId,
  hasSubject,
  type LeafSigningRequest,
  parseCertificate,
  PkiError,
} from '@lictor/pki/internal';
import { PcaClient } from './client.ts';
import { AWS_PCA_CONFIG_KEYS, type AwsPcaConfig, type KeyAlgorithm, parseAwsPcaConfig, regionOfCa } from './config.ts';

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
  readonly clusterId: string;
}

interface Root {
  readonly pem: string;
  readonly notAfterMs: number;
  readonly isRsa: boolean;
}

/** How many CAs of one kind can be created and given up within the five minutes for which AWS remembers a token. */
const MAX_TOKENS = 8;

export interface NewCa extends Pick<CaProviderOptions, 'clusterId' | 'datacenter'> {
  readonly keyAlgorithm: KeyAlgorithm;
}

/** This name has a blank, so that no client can take it for the name of a host. */
const NEUTRAL_NAME = 'Lictor mesh';

/** The part of `IssueCertificate` that decides what a certificate contains. */
export type CertificateContent = Pick<IssueCertificateRequest, 'Csr' | 'TemplateArn' | 'ApiPassthrough'>;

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
    this.#configured = { config, client, arn, clusterId: options.clusterId };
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
    const { arn, client, config, clusterId } = this.#must();
    const { logger } = this.#deps;
    const root = this.#root;
    this.#root = undefined;
    if (config.existingArn !== '' || (root !== undefined && !wasCreatedFor(clusterId, root))) return;
    if (!config.deletesOnExit && !this.#isUnused)
      return logger.warn('a private CA is no longer used, and AWS bills it until it is deleted', { arn });
    await client.delete(arn, signal);
    logger.info('deleted a private CA in AWS', { arn });
  }

  stop(): void {}

  async #loadRoot(signal: AbortSignal | undefined): Promise<string> {
    const { arn, client, config } = this.#must();
    const status = await client.status(arn, signal);
    if (status === 'ACTIVE') {
      // An idempotency token can lead to a CA that has signed for an earlier configuration.
      this.#isUnused = false;
      return client.certificate(arn, signal);
    }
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

/**
 * Whether a root has the name that Lictor and Consul give to the CAs that they create. The state cannot tell, because it also keeps the
 * operator's CA after `ExistingARN` is removed.
 */
function wasCreatedFor(clusterId: string, { pem }: Root): boolean {
  return parseCertificate(pem).subject.includes(`.aws.ca.${clusterId.slice(0, 8)}.consul`);
}

function notInitialized(): PkiError {
  return new PkiError('not-initialized', 'provider not initialized');
}

/**
 * Creates a root CA with Consul's name and tags, and returns its ARN. AWS bills each CA by the month, so the call's idempotency token follows
 * from the configuration: a leader that repeats the work of a failed attempt within five minutes gets the same CA.
 */
async function createCa(client: PcaClient, ca: NewCa, random: Random, signal: AbortSignal | undefined): Promise<string> {
  const { clusterId, datacenter, keyAlgorithm } = ca;
  for (let attempt = 0; attempt < MAX_TOKENS; attempt++) {
    const arn = await client.create(
      {
        CertificateAuthorityType: 'ROOT',
        CertificateAuthorityConfiguration: {
          Subject: { CommonName: caCommonName('aws', clusterId, random) },
          KeyAlgorithm: keyAlgorithm,
          SigningAlgorithm: keyAlgorithm === 'EC_prime256v1' ? 'SHA256WITHECDSA' : 'SHA256WITHRSA',
        },
        RevocationConfiguration: { CrlConfiguration: { Enabled: false } },
        IdempotencyToken: hash('sha256', [clusterId, datacenter, keyAlgorithm, attempt].join()).slice(0, 32),
        Tags: [
          { Key: 'consul_cluster_id', Value: clusterId },
          { Key: 'consul_datacenter', Value: datacenter },
        ],
      },
      signal,
    );
    // The CA exists now, so its ARN must reach the state even when its status cannot be read. Otherwise every retry would leave one behind.
    const status = await client.status(arn, signal).catch(() => undefined);
    if (status === 'FAILED') throw new Error(`AWS has failed to create ${arn}`);
    // The token may lead to a CA that was deleted a moment ago, after a rotation that was refused.
    if (status !== 'DELETED' && status !== 'DISABLED') return arn;
  }
  throw new Error(`${MAX_TOKENS} private CAs were created and given up within five minutes: try again later`);
}

function rootContent(caArn: string, csrPem: string): CertificateContent {
  return { Csr: Buffer.from(csrPem), TemplateArn: templateArn(caArn, 'RootCACertificate') };
}

/**
 * Consul's template copies the subject and the names from the request. It is used wherever that is right, because IAM policies may allow no
 * other. Otherwise the call replaces both: an agent's first request has a placeholder for the trust domain, and servers do not check a subject,
 * whose common name some TLS clients accept as a host name.
 */
function leafContent(caArn: string, { csr, id }: LeafSigningRequest): CertificateContent {
  const Csr = Buffer.from(encodePem('CERTIFICATE REQUEST', csr.raw));
  const { uris, dnsNames, ips } = csr.extensions.names;
  const uri = formatSpiffeId(id);
  if (uris[0] === uri && !hasSubject(csr)) return { Csr, TemplateArn: templateArn(caArn, 'EndEntityCertificate') };
  const SubjectAlternativeNames = [
    { UniformResourceIdentifier: uri },
    ...dnsNames.map((DnsName) => ({ DnsName })),
    ...ips.map((IpAddress) => ({ IpAddress })),
  ];
  return {
    Csr,
    TemplateArn: templateArn(caArn, 'EndEntityCertificate_APIPassthrough'),
    ApiPassthrough: { Subject: { CommonName: NEUTRAL_NAME }, Extensions: { SubjectAlternativeNames } },
  };
}

/** A template is named in the partition of its CA, such as `aws` or `aws-us-gov`. */
function templateArn(caArn: string, name: string): string {
  return `arn:${caArn.split(':')[1]}:acm-pca:::template/${name}/V1`;
}
