import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { type AutoConfigReply, formatDuration, isServerMember } from '@lictor/protocol/internal';

/** The options that a server hands to client agents. Those of gossip come from the pool, whose servers and keys change while it runs. */
export function clientSettingsOf(config: RuntimeConfig, lan: GossipPool): Pick<AutoConfigReply, 'Settings' | 'Secrets'> {
  const { gossip, aclOptions } = config;
  const servers = lan.members().filter((member) => isServerMember(member) && member.status !== 'left');
  const [key] = lan.keyring.own();
  return {
    Settings: {
      primary_datacenter: config.primaryDatacenter,
      retry_join: servers.map((member) => member.address).toSorted(),
      encrypt_verify_incoming: gossip.verifyIncoming,
      encrypt_verify_outgoing: gossip.verifyOutgoing,
      'acl.enabled': config.aclEnabled,
      'acl.default_policy': config.aclDefaultPolicy,
      'acl.down_policy': aclOptions.downPolicy,
      'acl.token_ttl': formatDuration(aclOptions.tokenTtlMs),
      'acl.enable_key_list_policy': aclOptions.hasKeyListPolicy,
      'tls.internal_rpc.verify_server_hostname': config.internalRpcTls.verifyServerHostname,
    },
    Secrets: key === undefined ? {} : { encrypt: key.reveal() },
  };
}
