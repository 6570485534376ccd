import { type CommonCaConfig, decodeCaConfig, parseCommonCaConfig, PkiError, type RawCaConfig } from '@lictor/pki/internal';
import { formatDuration, schema } from '@lictor/protocol/internal';

export type KeyAlgorithm = 'EC_prime256v1' | 'RSA_2048' | 'RSA_4096';

export interface AwsPcaConfig extends CommonCaConfig {
  /** A CA that the operator has created (`ExistingARN`); empty for one that the provider creates. */
  readonly existingArn: string;
  /** Whether a CA that the provider has created is deleted when another replaces it (`DeleteOnExit`). */
  readonly deletesOnExit: boolean;
  readonly keyAlgorithm: KeyAlgorithm;
}

const MIN_LEAF_TTL_MS = 24 * 3600_000;
const CA_ARN = /^arn:[\w-]+:acm-pca:([\w-]+):\d*:certificate-authority\/[\w-]+$/;

const ownFields = schema.object({ ExistingARN: schema.string(), DeleteOnExit: schema.boolean() });

export const AWS_PCA_CONFIG_KEYS: readonly string[] = Object.keys(ownFields.fields);

/** @throws PkiError invalid-config */
export function parseAwsPcaConfig(raw: RawCaConfig): AwsPcaConfig {
  const common = parseCommonCaConfig(raw);
  const { ExistingARN, DeleteOnExit } = decodeCaConfig(ownFields, raw);
  if (ExistingARN !== '' && regionOfCa(ExistingARN) === undefined) {
    throw invalid('ExistingARN must have the form arn:aws:acm-pca:REGION:ACCOUNT:certificate-authority/ID');
  }
  if (common.leafCertTtlMs < MIN_LEAF_TTL_MS) {
    throw invalid(`AWS Private CA needs a LeafCertTTL of at least 24h, not ${formatDuration(common.leafCertTtlMs)}`);
  }
  return { ...common, existingArn: ExistingARN, deletesOnExit: DeleteOnExit, keyAlgorithm: keyAlgorithmOf(common) };
}

export function regionOfCa(arn: string): string | undefined {
  return CA_ARN.exec(arn)?.[1];
}

function keyAlgorithmOf({ keyType, keyBits }: CommonCaConfig): KeyAlgorithm {
  if (keyType === 'rsa') return keyBits === 4096 ? 'RSA_4096' : 'RSA_2048';
  if (keyBits !== 256) throw invalid(`AWS Private CA needs PrivateKeyBits of 256 for an EC key, not ${keyBits}`);
  return 'EC_prime256v1';
}

function invalid(message: string): PkiError {
  return new PkiError('invalid-config', message);
}
