import { decode, DecodeError, formatDuration, schema } from '@lictor/protocol/internal';
import { invalidConfig } from '../errors.ts';
import { DEFAULT_KEY_BITS, DEFAULT_KEY_TYPE, EC_KEY_BITS, type KeyType, RSA_KEY_BITS } from '../keys/keys.ts';

/** A provider's configuration from a client or file. Keys have any casing: `LeafCertTTL` or `leaf_cert_ttl`. */
export type RawCaConfig = Readonly<Record<string, unknown>>;

/** The settings of all providers. */
export interface CommonCaConfig {
  /** The lifetime of leaf certificates in ms (`LeafCertTTL`). Default: 72 hours. */
  readonly leafCertTtlMs: number;
  /** The lifetime of intermediates in ms (`IntermediateCertTTL`). Default: one year. */
  readonly intermediateCertTtlMs: number;
  /** The lifetime of a generated root in ms (`RootCertTTL`). Default: ten years. */
  readonly rootCertTtlMs: number;
  /** The type of the CA's keys (`PrivateKeyType`). Default: `ec`. */
  readonly keyType: KeyType;
  /** The size of the CA's keys in bits (`PrivateKeyBits`). Default: 256. */
  readonly keyBits: number;
  /** The limit for leaf signatures per second (`CSRMaxPerSecond`); 0 for none. Default: 50. */
  readonly csrMaxPerSecond: number;
  /** The limit for concurrent leaf signatures (`CSRMaxConcurrent`), which applies only without `csrMaxPerSecond`. Default: 0, for none. */
  readonly csrMaxConcurrent: number;
}

const HOUR_MS = 3600_000;
const MIN_LEAF_TTL_MS = HOUR_MS;
const MAX_LEAF_TTL_MS = 365 * 24 * HOUR_MS;
/** The shortest lifetime of intermediates, which are checked hourly and renewed at half of their lifetime. */
const MIN_INTERMEDIATE_TTL_HOURS = 3;
const DEFAULT_LEAF_TTL_MS = 72 * HOUR_MS;
const DEFAULT_INTERMEDIATE_TTL_MS = 365 * 24 * HOUR_MS;
const DEFAULT_ROOT_TTL_MS = 10 * 365 * 24 * HOUR_MS;
const DEFAULT_CSR_MAX_PER_SECOND = 50;

const COMMON_FIELDS = {
  LeafCertTTL: schema.optional(schema.duration()),
  IntermediateCertTTL: schema.optional(schema.duration()),
  RootCertTTL: schema.optional(schema.duration()),
  PrivateKeyType: schema.optional(schema.string()),
  PrivateKeyBits: schema.optional(schema.integer()),
  CSRMaxPerSecond: schema.optional(schema.float()),
  CSRMaxConcurrent: schema.optional(schema.integer()),
  SkipValidate: schema.boolean(),
};
const commonFields = schema.object(COMMON_FIELDS);

/** The keys of the settings that all providers have, as the API writes them. */
export const COMMON_CA_CONFIG_KEYS: readonly string[] = Object.keys(COMMON_FIELDS);

/**
 * Parses and validates the common settings. Unknown keys are ignored, as in Consul.
 * @throws PkiError invalid-config with Consul's message
 */
export function parseCommonCaConfig(raw: RawCaConfig): CommonCaConfig {
  const fields = decodeCaConfig(commonFields, raw);
  const keyType = fields.PrivateKeyType ?? DEFAULT_KEY_TYPE;
  const config = {
    leafCertTtlMs: fields.LeafCertTTL ?? DEFAULT_LEAF_TTL_MS,
    intermediateCertTtlMs: fields.IntermediateCertTTL ?? DEFAULT_INTERMEDIATE_TTL_MS,
    rootCertTtlMs: fields.RootCertTTL ?? DEFAULT_ROOT_TTL_MS,
    keyBits: fields.PrivateKeyBits ?? DEFAULT_KEY_BITS,
    csrMaxPerSecond: fields.CSRMaxPerSecond ?? DEFAULT_CSR_MAX_PER_SECOND,
    csrMaxConcurrent: fields.CSRMaxConcurrent ?? 0,
  };
  if (!fields.SkipValidate) checkTtls(config);
  return { ...config, keyType: checkKey(keyType, config.keyBits) };
}

/** @throws PkiError invalid-config when a value has the wrong type */
export function decodeCaConfig<T>(fields: schema.Schema<T>, raw: RawCaConfig): T {
  try {
    return decode(fields, raw, { weak: true });
  } catch (error) {
    if (error instanceof DecodeError) throw invalidConfig(`error decoding config: ${error.message}`);
    throw error;
  }
}

function checkTtls(config: Pick<CommonCaConfig, 'leafCertTtlMs' | 'intermediateCertTtlMs' | 'rootCertTtlMs'>): void {
  const { leafCertTtlMs: leaf, intermediateCertTtlMs: intermediate, rootCertTtlMs: root } = config;
  if (root < intermediate) {
    throw invalidConfig(
      'root cert TTL is set and is not greater than intermediate cert ttl. ' +
        `root cert ttl: ${formatDuration(root)}, intermediate cert ttl: ${formatDuration(intermediate)}`,
    );
  }
  if (leaf < MIN_LEAF_TTL_MS) throw invalidConfig(`leaf cert TTL must be greater or equal than ${formatDuration(MIN_LEAF_TTL_MS)}`);
  if (leaf > MAX_LEAF_TTL_MS) throw invalidConfig(`leaf cert TTL must be less than ${formatDuration(MAX_LEAF_TTL_MS)}`);
  if (intermediate < MIN_INTERMEDIATE_TTL_HOURS * HOUR_MS) {
    throw invalidConfig(`Intermediate Cert TTL must be greater or equal than ${MIN_INTERMEDIATE_TTL_HOURS}h`);
  }
  if (intermediate < 3 * leaf) {
    throw invalidConfig(`Intermediate Cert TTL must be greater or equal than 3 * LeafCertTTL (>=${formatDuration(3 * leaf)}).`);
  }
}

/** The type and size of keys are checked even with `SkipValidate`, which only disables the checks of lifetimes. */
function checkKey(type: string, bits: number): KeyType {
  if (type === 'ec') {
    if (!EC_KEY_BITS.includes(bits)) throw invalidConfig(`EC key length must be one of (${EC_KEY_BITS.join(', ')}) bits`);
    return 'ec';
  }
  if (type !== 'rsa') throw invalidConfig("private key type must be either 'ec' or 'rsa'");
  if (!RSA_KEY_BITS.includes(bits)) throw invalidConfig('RSA key length must be 2048 or 4096 bits');
  return 'rsa';
}
