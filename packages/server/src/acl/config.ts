import { type AclSettings, NO_TOKEN, type Secret } from '@lictor/protocol/internal';

/** The ACL settings of a server. */
export interface ServerAclConfig extends AclSettings {
  /** The datacenter that owns policies, roles and global tokens (`primary_datacenter`). Default: `dc1`. */
  readonly primaryDatacenter: string;
  /**
   * Whether a secondary datacenter also replicates global tokens, which it needs in order to have local tokens and auth methods
   * (`acl.enable_token_replication`). Default: false.
   */
  readonly replicatesTokens: boolean;
  /** The secret of a management token that the leader creates when it is missing. Default: empty, for none. */
  readonly initialManagementToken: Secret;
  /** Whether listing keys requires the permission `list` on the prefix (`acl.enable_key_list_policy`). Default: false. */
  readonly hasKeyListPolicy: boolean;
  /**
   * The hosts that auth methods may call, as names or `*.suffix` (`acl.auth_method_allowed_hosts`). Default: empty, which allows every host
   * without a link-local address.
   */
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
