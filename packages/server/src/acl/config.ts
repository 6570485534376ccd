import { type AclSettings, NO_TOKEN, type Secret } from '@lictor/protocol';

/** The ACL settings of a server. */
export interface ServerAclConfig extends AclSettings {
  /** The datacenter that owns policies, roles and global tokens. */
  readonly primaryDatacenter: string;
  /** A secondary datacenter copies global tokens, too, and can have local tokens and auth methods (`acl.enable_token_replication`). */
  readonly replicatesTokens: boolean;
  /** The secret of a management token that the leader creates when it is missing; empty for none. */
  readonly initialManagementToken: Secret;
  /** Listing keys needs `list` on the prefix (`acl.enable_key_list_policy`). */
  readonly hasKeyListPolicy: boolean;
  /** The hosts that auth methods may call (`acl.auth_method_allowed_hosts`). */
  readonly authMethodAllowedHosts: readonly string[];
}

/** Consul's defaults. */
export const DEFAULT_ACL_CONFIG: ServerAclConfig = {
  defaultPolicy: 'allow',
  downPolicy: 'extend-cache',
  tokenTtlMs: 30_000,
  isLogOnly: false,
  primaryDatacenter: 'dc1',
  replicatesTokens: false,
  initialManagementToken: NO_TOKEN,
  hasKeyListPolicy: false,
  authMethodAllowedHosts: [],
};
