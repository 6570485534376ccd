import { ACL_DOWN_POLICIES, InputError, Secret } from '@lictor/protocol/internal';
import type { AclOptions } from '../built-config.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { RawReader } from '../source/index.ts';
import { invalidOption } from './rules.ts';

const LOG_ONLY_WARNING =
  'acl.log_only is set: requests that ACLs would refuse are logged and carried out. Only the ACL system itself is protected.';

/** @throws InputError */
export function buildAcl(raw: RawReader): Pick<RuntimeConfig, 'aclEnabled' | 'aclDefaultPolicy' | 'aclOptions' | 'defaultIntentionPolicy'> {
  return {
    aclEnabled: raw.boolean('acl.enabled'),
    aclDefaultPolicy: readPolicy('acl.default_policy', raw.string('acl.default_policy')) || 'allow',
    defaultIntentionPolicy: readPolicy('default_intention_policy', raw.string('default_intention_policy')),
    aclOptions: {
      isLogOnly: raw.boolean('acl.log_only'),
      downPolicy: readDownPolicy(raw),
      tokenTtlMs: raw.durationMs('acl.token_ttl'),
      persistsTokens: raw.boolean('acl.enable_token_persistence'),
      replicatesTokens: raw.boolean('acl.enable_token_replication'),
      initialManagementToken: new Secret(raw.string('acl.tokens.initial_management')),
      hasKeyListPolicy: raw.boolean('acl.enable_key_list_policy'),
      authMethodAllowedHosts: raw.strings('acl.auth_method_allowed_hosts'),
    },
  };
}

/** @returns warnings @throws InputError */
export function validateAcl({ aclEnabled, aclOptions }: RuntimeConfig): string[] {
  if (!aclOptions.isLogOnly) return [];
  if (!aclEnabled) throw invalidOption('acl.log_only', '(-log-only) requires acl.enabled = true');
  return [LOG_ONLY_WARNING];
}

/** The default policy in effect, which intentions follow unless they have their own. Log-only mode must not interrupt connections. */
export function enforcedDefaultPolicy({
  aclOptions,
  aclDefaultPolicy,
}: Pick<RuntimeConfig, 'aclOptions' | 'aclDefaultPolicy'>): 'allow' | 'deny' {
  return aclOptions.isLogOnly ? 'allow' : aclDefaultPolicy;
}

function readDownPolicy(raw: RawReader): AclOptions['downPolicy'] {
  const key = 'acl.down_policy';
  const written = raw.string(key);
  const found = ACL_DOWN_POLICIES.find((policy) => policy === written);
  if (found !== undefined || !raw.boolean('acl.enabled')) return found ?? 'extend-cache';
  throw new InputError(`${key}: invalid policy: ${JSON.stringify(written)}; use one of ${ACL_DOWN_POLICIES.join(', ')}`, { key });
}

function readPolicy(key: string, written: string): '' | 'allow' | 'deny' {
  const lower = written.toLowerCase();
  if (lower === '' || lower === 'allow' || lower === 'deny') return lower;
  throw new InputError(`${key}: invalid policy: ${JSON.stringify(written)}`, { key });
}
