import { joinHostPort } from '@lictor/base';
import { DEFAULT_LEADER_CONFIG, type LeaderConfig } from './leader/leader.ts';

/**
 * The complete, frozen configuration of a server. An option and its default stand in the lowest layer that reads it, and each layer's
 * configuration extends that of the layer below.
 */
export interface ServerConfig extends LeaderConfig {
  /** The folder for the Raft log and snapshots. Default: null, which keeps everything in memory, as `-dev` does. */
  readonly dataDir: string | null;
}

/** Consul's defaults. */
export const DEFAULT_SERVER_CONFIG: ServerConfig = { ...DEFAULT_LEADER_CONFIG, dataDir: null };

/** Completes a configuration with the defaults. Unknown keys are left out, so a caller may pass all settings of an agent. */
export function createServerConfig(overrides: Partial<ServerConfig> = {}): ServerConfig {
  const own = Object.entries(overrides).filter(([name, value]) => name in DEFAULT_SERVER_CONFIG && value !== undefined);
  return Object.freeze({ ...DEFAULT_SERVER_CONFIG, ...networkDefaults(overrides), ...Object.fromEntries(own) });
}

/** The defaults of a single server would make each server of a cluster bootstrap alone, and announce the same address. */
function networkDefaults({ network, isReadReplica }: Partial<ServerConfig>): Partial<ServerConfig> {
  if (!network || (network.bootstrapExpect <= 1 && isReadReplica !== true)) return {};
  const isWildcard = ['', '0.0.0.0', '::'].includes(network.rpcHost);
  return { isBootstrap: false, rpcAddress: joinHostPort(isWildcard ? '127.0.0.1' : network.rpcHost, network.rpcPort) };
}
