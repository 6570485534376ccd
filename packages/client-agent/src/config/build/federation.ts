import { parseHostPort } from '@lictor/protocol';
import type { GossipConfig, RuntimeConfig } from '../../contracts/index.ts';
import { ConfigError } from '../config-error.ts';
import type { RawReader } from '../source/index.ts';
import type { AddressExpander } from './expand.ts';

const ENABLE = 'connect.enable_mesh_gateway_wan_federation';
const GATEWAYS = 'primary_gateways';
const INTERVAL = 'primary_gateways_interval';

/** @throws ConfigError */
export function buildFederation(raw: RawReader, expander: AddressExpander): Pick<GossipConfig, 'federation'> {
  if (!raw.boolean(ENABLE)) return {};
  const primaryGateways = raw.strings(GATEWAYS).flatMap((written) => expander.words(GATEWAYS, written));
  // The entry is not quoted, because that of a cloud provider may hold a secret.
  if (primaryGateways.some((gateway) => !parseHostPort(gateway)?.port)) {
    throw new ConfigError(`${GATEWAYS}: each entry must be host:port; "provider=..." is not supported`, { key: GATEWAYS });
  }
  const intervalMs = raw.durationMs(INTERVAL);
  if (intervalMs <= 0) throw new ConfigError(`${INTERVAL} must be positive`, { key: INTERVAL });
  return { federation: { primaryGateways, intervalMs } };
}

/** @throws ConfigError @returns the warnings */
export function validateFederation(config: RuntimeConfig, raw: RawReader): readonly string[] {
  const hasGateways = raw.strings(GATEWAYS).length > 0;
  const isPrimary = config.primaryDatacenter === config.datacenter;
  if (!raw.boolean(ENABLE)) return hasGateways ? [`${GATEWAYS} has no effect without ${ENABLE}`] : [];
  const { verifyIncoming, verifyServerHostname } = config.internalRpcTls;
  const requires = `'${ENABLE} = true' requires`;
  const rules = [
    [raw.boolean('connect.enabled'), `'${ENABLE}=true' requires 'connect.enabled=true'`],
    [config.server, `${requires} 'server = true'`],
    [!config.nodeName.includes('/'), `${requires} that 'node_name' not contain '/' characters`],
    [/^[\w-]+(\.[\w-]+)*$/.test(config.nodeName), `${requires} that 'node_name' be a host name`],
    [raw.strings('retry_join_wan').length === 0, `'retry_join_wan' is incompatible with '${ENABLE} = true'`],
    [config.gossip.wan !== null, `${requires} 'ports.serf_wan'`],
    [verifyIncoming && verifyServerHostname, `${requires} 'verify_incoming' and 'verify_server_hostname' in 'tls.internal_rpc'`],
  ] as const;
  for (const [holds, message] of rules) if (!holds) throw new ConfigError(message, { key: ENABLE });
  if (hasGateways && isPrimary)
    throw new ConfigError(`'${GATEWAYS}' should only be configured in a secondary datacenter`, { key: GATEWAYS });
  return hasGateways || isPrimary ? [] : [`${GATEWAYS} is empty: this server cannot find the primary datacenter by itself`];
}
