import { readFile } from 'node:fs/promises';
import { messageOf, shuffled, silentMetrics } from '@lictor/base';
import { askServers } from '@lictor/client-agent/internal';
import { FETCHABLE_KEYS, type RuntimeConfig } from '@lictor/config/internal';
import { type AutoConfigReply, type AutoConfigRequest, type AutoConfigSettings, LictorError } from '@lictor/protocol/internal';
import { createEnrolledCalls } from '@lictor/server/agent-rpc';
import type { CommonDeps } from '../../deps.ts';
import { resolveServers, type ServerAddresses } from '../../gossip/discover.ts';
import type { SettingsSource } from '../../settings/source.ts';
import type { SystemAdapters } from '../../system-adapters.ts';
import { rpcTlsOf } from '../rpc-tls.ts';

// A client with `auto_config` introduces itself to the servers with its JWT: for its settings before it starts, and for a certificate whenever it
// has none that they accept.

export type AutoConfig = NonNullable<RuntimeConfig['autoConfig']>;

/** Creates the source of the settings for a client's first start. */
export function createAutoConfigSource(initial: AutoConfig, deps: CommonDeps & Pick<SystemAdapters, 'routeTo'>): SettingsSource {
  return {
    fetchSettings: async (config, signal) => {
      const autoConfig = config.autoConfig ?? initial;
      // The agent's metrics start later, because they depend on the configuration.
      const calls = createEnrolledCalls(rpcTlsOf(config), { ...deps, metrics: silentMetrics });
      const request = await introductionOf(config, autoConfig);
      const addresses = await resolveServers(addressesOf(config, autoConfig), deps, signal);
      const ask = (address: string, attempt: AbortSignal) => calls.introduce(deps.routeTo(address), request, attempt);
      // An attempt has less time than all servers together, so the same silent ones must not come first each time.
      const reply = await askServers({ kind: 'auto-config', addresses: shuffled(addresses, deps.random), ask }, deps, signal);
      return { options: optionsOf(reply) };
    },
  };
}

export function addressesOf({ ports }: RuntimeConfig, { serverAddresses }: AutoConfig): ServerAddresses {
  return { join: serverAddresses, hasRpcPorts: true, serverPort: ports.server };
}

/** The file is read for each request, because another program may write it late or keep it fresh. @throws LictorError */
export async function introductionOf(config: RuntimeConfig, { introToken, introTokenFile }: AutoConfig): Promise<AutoConfigRequest> {
  const jwt = introToken.isEmpty ? await readIntroToken(introTokenFile) : introToken.reveal();
  return { node: config.nodeName, datacenter: config.datacenter, jwt };
}

/** Leaves out the options of newer servers that this version does not know. */
export function optionsOf({ Settings, Secrets }: AutoConfigReply): AutoConfigSettings {
  return Object.fromEntries(Object.entries({ ...Settings, ...Secrets }).filter(([key]) => FETCHABLE_KEYS.has(key)));
}

async function readIntroToken(file: string): Promise<string> {
  const text = await readFile(file, 'utf8').catch((thrown: unknown) => {
    throw new LictorError('invalid-argument', `Failed to read intro token from file: ${messageOf(thrown)}`);
  });
  if (text.trim() === '') throw new LictorError('invalid-argument', `intro_token_file ${file} did not contain any token`);
  return text.trim();
}
