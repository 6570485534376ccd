import { isDeepStrictEqual } from 'node:util';
import { hideDiscoverySecrets } from './discovery-entry.ts';
import { type KnownOption, OPTIONS_BY_KEY } from './options/index.ts';
import { fieldOf, type RuntimeConfig } from './runtime-config.ts';

/**
 * Secrets of a feature whose other settings need a restart. A reload takes them only while their target is the same, because the keys of
 * a new bucket must not be sent to the old one.
 */
interface Rotation {
  readonly keys: readonly KnownOption['key'][];
  /** The dotted paths of the fields that hold the secrets. */
  readonly fields: readonly string[];
  /** Describes what the secrets give access to; undefined when the feature is off. */
  readonly targetOf: (config: RuntimeConfig) => unknown;
}

export const ROTATIONS: readonly Rotation[] = [
  joinRotation('retry_join', 'gossip.lan.join.addresses'),
  joinRotation('retry_join_wan', 'gossip.wan.join.addresses'),
  joinRotation('primary_gateways', 'gossip.federation.primaryGateways'),
  joinRotation('auto_config.server_addresses', 'autoConfig.serverAddresses'),
  {
    keys: ['auto_config.intro_token'],
    fields: ['autoConfig.introToken'],
    targetOf: ({ autoConfig }) => autoConfig?.introTokenFile,
  },
  {
    keys: ['telemetry.otlp_endpoint', 'telemetry.otlp_headers'],
    fields: ['telemetry.otlp.endpoint', 'telemetry.otlp.headers'],
    // The endpoint is replaced together with its headers, so it only has to stay on or off.
    targetOf: ({ telemetry }) => telemetry.otlp.endpoint.isEmpty,
  },
  {
    keys: ['snapshots.aws_storage.access_key_id', 'snapshots.aws_storage.secret_access_key', 'snapshots.aws_storage.session_token'],
    fields: ['snapshots.storage.keys'],
    targetOf: ({ snapshots }) => {
      if (snapshots?.storage.kind !== 's3') return undefined;
      const { endpoint, bucket, stsEndpoint, roleArn } = snapshots.storage;
      return [endpoint, bucket, stsEndpoint, roleArn];
    },
  },
];

/** These options only give a new cluster its first values, so a restart does not replace those either. */
const REMEDIES: ReadonlyMap<string, string> = new Map<KnownOption['key'], string>([
  [
    'encrypt',
    'change the gossip key with `lictor keyring -install`, `-use` and `-remove`; a restart takes it only without a stored keyring',
  ],
  [
    'acl.tokens.initial_management',
    'replace the token with `lictor acl token create` and `lictor acl token delete`; a restart only adds the new one',
  ],
  ['connect.ca_config', 'change the CA with `lictor connect ca set-config`'],
  ['config_entries.bootstrap', 'change the entries with `lictor config write`; a restart only adds missing ones'],
]);

/** The rotations that a reload can carry out. */
export function findRotations(running: RuntimeConfig, loaded: RuntimeConfig): readonly Rotation[] {
  return ROTATIONS.filter(({ targetOf }) => targetOf(running) !== undefined && isDeepStrictEqual(targetOf(running), targetOf(loaded)));
}

/** Says how to change a value that the cluster stores; undefined for other options. The key may be an old name. */
export function remedyForStoredOption(key: string): string | undefined {
  return REMEDIES.get(OPTIONS_BY_KEY.get(key)?.replacedBy ?? key);
}

function joinRotation(key: KnownOption['key'], field: string): Rotation {
  const targetOf = (config: RuntimeConfig) => (fieldOf(config, field) as readonly string[] | undefined)?.map(hideDiscoverySecrets);
  return { keys: [key], fields: [field], targetOf };
}
