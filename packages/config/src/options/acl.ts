import { enterpriseOption, ignoredBecause, oldName, option } from './types.ts';

const secret = { isSecret: true } as const;
const agentToken = { ...secret, reloads: ['tokens'] } as const;

/** Access control and the intention default. */
export const aclOptions = [
  option('acl.enabled', 'bool', 'Enable access control, which checks the ACL token of each request.', { default: false }),
  option('acl.default_policy', 'string', 'Set the decision for requests that no ACL rule matches: `allow` or `deny`.', {
    default: 'allow',
  }),
  option('acl.log_only', 'bool', 'Log and record the requests that ACLs would deny, but allow them.', {
    default: false,
    flag: 'log-only',
  }),
  option(
    'acl.down_policy',
    'string',
    'Set how ACLs apply while the servers are unreachable: `allow`, `deny`, `extend-cache` or `async-cache`.',
    {
      default: 'extend-cache',
    },
  ),
  option('acl.token_ttl', 'duration', 'Trust a cached token this long while servers are unreachable, then apply acl.down_policy.', {
    default: '30s',
  }),
  option('acl.policy_ttl', 'duration', 'Cache a policy for this long.', {
    default: '30s',
    ...ignoredBecause('changes of policies reach agents at once'),
  }),
  option('acl.role_ttl', 'duration', 'Cache a role for this long.', {
    default: '0s',
    ...ignoredBecause('changes of roles reach agents at once'),
  }),
  option('acl.enable_token_replication', 'bool', 'Replicate ACL tokens from the primary datacenter.', { default: false }),
  option('acl.enable_token_persistence', 'bool', 'Store tokens that are set through the API in data_dir.', { default: false }),
  option('acl.enable_key_list_policy', 'bool', 'Require a `list` rule to list keys.', { default: false }),
  option(
    'acl.auth_method_allowed_hosts',
    'strings',
    'Let auth methods call only these names or `*.suffix` patterns. Default: all hosts but link-local ones.',
  ),
  option('acl.tokens.initial_management', 'string', 'Create the first management token with this secret.', secret),
  option('acl.tokens.agent', 'string', "Use this token for the agent's own requests.", agentToken),
  option('acl.tokens.agent_recovery', 'string', 'Accept this token for managing this agent, even when no server is reachable.', agentToken),
  option('acl.tokens.default', 'string', 'Use this token for requests without a token.', agentToken),
  option('acl.tokens.replication', 'string', 'Use this token to replicate data from the primary datacenter.', agentToken),
  option(
    'acl.tokens.config_file_service_registration',
    'string',
    'Use this token to register services and checks from configuration files.',
    agentToken,
  ),
  option('acl.tokens.dns', 'string', 'Use this token for DNS queries.', agentToken),
  enterpriseOption('acl.tokens.managed_service_provider', 'maps'),
  enterpriseOption('acl.msp_disable_bootstrap', 'bool'),
  option(
    'default_intention_policy',
    'string',
    'Set the decision for connections that no intention matches: `allow` or `deny`. Default: acl.default_policy.',
  ),
  oldName('acl.tokens.master', 'string', 'acl.tokens.initial_management', secret),
  oldName('acl.tokens.agent_master', 'string', 'acl.tokens.agent_recovery', secret),
  option(
    'acl_enforce_version_8',
    'bool',
    'Enforce the ACL rules that Consul 0.8 added.',
    ignoredBecause('those rules are always enforced'),
  ),
  oldName('acl_agent_master_token', 'string', 'acl.tokens.agent_recovery', secret),
  oldName('acl_agent_token', 'string', 'acl.tokens.agent', secret),
  oldName('acl_token', 'string', 'acl.tokens.default', secret),
  oldName('acl_master_token', 'string', 'acl.tokens.initial_management', secret),
  option('acl_replication_token', 'string', 'This is an old name. It also enables token replication, which needs a restart.', {
    ...secret,
    status: 'deprecated',
    replacedBy: 'acl.tokens.replication',
  }),
  oldName('enable_acl_replication', 'bool', 'acl.enable_token_replication'),
  option('acl_datacenter', 'string', 'This is an old name. It also enables ACLs.', {
    status: 'deprecated',
    replacedBy: 'primary_datacenter',
  }),
  oldName('acl_default_policy', 'string', 'acl.default_policy'),
  oldName('acl_down_policy', 'string', 'acl.down_policy'),
  oldName('acl_ttl', 'duration', 'acl.token_ttl'),
  oldName('acl_enable_key_list_policy', 'bool', 'acl.enable_key_list_policy'),
] as const;
