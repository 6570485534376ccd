import { parseHostPort } from '@lictor/base';
import type { GossipConfig } from '../built-config.ts';
import { plainAddresses } from '../discovery-entry.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';
import type { AddressExpander } from './expand.ts';
import { readJoinAddresses } from './join-addresses.ts';

const ENABLE = 'connect.enable_mesh_gateway_wan_federation';
const GATEWAYS = 'primary_gateways';
const INTERVAL = 'primary_gateways_interval';

/** @throws InputError */
export function buildFederation(raw: RawReader, expander: AddressExpander): Pick<GossipConfig, 'federation'> {
  if (!raw.boolean(ENABLE)) return {};
  const primaryGateways = readJoinAddresses(GATEWAYS, raw, expander);
  return { federation: { primaryGateways, intervalMs: raw.durationMs(INTERVAL) } };
}

/**
 * Turns federation through mesh gateways off, with a warning, when its requirements are not met. This is no error, because the first release
 * ignored these options, and a configuration that it accepted must still start.
 */
export function disableInvalidFederation(config: RuntimeConfig, raw: RawReader, warn: (warning: string) => void): RuntimeConfig {
  const { federation, ...gossip } = config.gossip;
  const hasGateways = raw.strings(GATEWAYS).length > 0;
  const isPrimary = config.primaryDatacenter === config.datacenter;
  if (federation === undefined) {
    if (hasGateways) warn(`${GATEWAYS} has no effect without ${ENABLE}`);
    return config;
  }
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
    [!hasGateways || !isPrimary, `'${GATEWAYS}' should only be configured in a secondary datacenter`],
    [
      plainAddresses(federation.primaryGateways).every((gateway) => parseHostPort(gateway)?.port),
      `each of '${GATEWAYS}' must be host:port`,
    ],
    [federation.intervalMs > 0, `'${INTERVAL}' must be positive`],
  ] as const;
  const broken = rules.filter(([holds]) => !holds);
  for (const [, message] of broken) warn(`WAN federation through mesh gateways is off: ${message}`);
  if (broken.length > 0) return { ...config, gossip };
  if (!hasGateways && !isPrimary) warn(`${GATEWAYS} is empty: this server cannot find the primary datacenter by itself`);
  return config;
}
