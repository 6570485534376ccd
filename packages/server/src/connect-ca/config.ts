import { type Random, randomUuid } from '@lictor/base';
import { BUILTIN_PROVIDER, COMMON_CA_CONFIG_KEYS } from '@lictor/pki/internal';
import { type CaConfigurationRequest, foldKey, LictorError } from '@lictor/protocol/internal';
import type { CaConfigFields } from '../fsm/commands/connect-ca.ts';

/** The lifetimes that a new Consul cluster has. */
const DEFAULTS: Readonly<Record<string, string>> = { IntermediateCertTTL: '8760h', LeafCertTTL: '72h', RootCertTTL: '87600h' };

/** Configuration files may have these keys in snake case; the API shows them in this form. */
const KNOWN_KEYS = [...COMMON_CA_CONFIG_KEYS, 'PrivateKey', 'RootCert', 'DisableCrossSigning'];

const NAMES: ReadonlyMap<string, string> = new Map(KNOWN_KEYS.map((key) => [foldKey(key), key]));
const CLUSTER_ID = foldKey('ClusterID');
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/**
 * The first CA configuration of a cluster: that of the agent, with Consul's defaults. The cluster id, from which the trust domain is made, is
 * random unless the agent's configuration sets it.
 * @throws LictorError `invalid-argument` for a cluster id that is not a UUID
 */
export function bootstrapCaConfig(request: CaConfigurationRequest | null, random: Random): CaConfigFields {
  const config: Record<string, unknown> = { ...DEFAULTS };
  let clusterId: unknown;
  for (const [key, value] of Object.entries(request?.Config ?? {})) {
    if (foldKey(key) === CLUSTER_ID) clusterId = value;
    else config[NAMES.get(foldKey(key)) ?? key] = value;
  }
  return {
    Provider: request === null || request.Provider === '' ? BUILTIN_PROVIDER : request.Provider,
    Config: config,
    State: null,
    ForceWithoutCrossSigning: request?.ForceWithoutCrossSigning ?? false,
    ClusterID: clusterId === undefined ? randomUuid(random) : checkClusterId(clusterId),
  };
}

function checkClusterId(value: unknown): string {
  if (typeof value === 'string' && UUID.test(value.toLowerCase())) return value.toLowerCase();
  throw new LictorError('invalid-argument', 'connect.ca_config.cluster_id was supplied but was not a valid UUID');
}
