import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { isObject, type Logger, maybeParseJson } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { LictorError, Secret } from '@lictor/protocol/internal';
import { AgentTokenStore, type StoredTokens } from '../acl/index.ts';
import { DurableFiles } from './durable-files.ts';

type TokenConfig = Pick<RuntimeConfig, 'tokens' | 'aclOptions' | 'dataDir'>;

/** The key of each kind of token in `acl-tokens.json`, as in Consul. */
const KEYS = {
  replication: 'replication',
  agentRecovery: 'agent_recovery',
  default: 'default',
  agent: 'agent',
  configFileRegistration: 'config_file_service_registration',
  dns: 'dns',
} as const satisfies Record<keyof RuntimeConfig['tokens'], string>;

/** Creates the store of the agent's own tokens. With `acl.enable_token_persistence` it keeps them in `acl-tokens.json`. */
export function openAgentTokens({ tokens, aclOptions, dataDir }: TokenConfig, logger: Logger): AgentTokenStore {
  if (!aclOptions.persistsTokens || dataDir === null) return new AgentTokenStore(tokens);
  const file = join(dataDir, 'acl-tokens.json');
  const files = new DurableFiles();
  return new AgentTokenStore(tokens, {
    load: () => load(file, tokens, logger),
    save: (stored) => save(file, stored, files),
    onOverridden: (kind) => warnOfOverride(kind, file, logger),
  });
}

function load(file: string, configured: RuntimeConfig['tokens'], logger: Logger): StoredTokens {
  if (!existsSync(file)) return new Map();
  const stored = maybeParse(readFileSync(file, 'utf8'));
  if (stored === undefined) {
    renameSync(file, `${file}.damaged`);
    logger.error('stored tokens are not a JSON object of strings, using the configured tokens', { file: `${file}.damaged` });
    return new Map();
  }
  for (const kind of stored.keys()) {
    if (!configured[kind].isEmpty) warnOfOverride(kind, file, logger);
  }
  return stored;
}

function warnOfOverride(kind: keyof typeof KEYS, file: string, logger: Logger): void {
  const remedy = 'replace it with `lictor acl set-agent-token`';
  logger.warn(`acl.tokens.${KEYS[kind]} is not used: a stored token takes precedence`, { file, remedy });
}

/** The parser's error is dropped, because it quotes the secrets. */
function maybeParse(text: string): StoredTokens | undefined {
  const json = maybeParseJson(text);
  if (!isObject(json)) return undefined;
  const fields: Record<string, unknown> = { ...json };
  // Before Consul 1.11 the recovery token had another name.
  fields['agent_recovery'] ??= fields['agent_master'];
  const stored = new Map<keyof typeof KEYS, Secret>();
  for (const kind of Object.keys(KEYS) as (keyof typeof KEYS)[]) {
    const value = fields[KEYS[kind]] ?? '';
    if (typeof value !== 'string') return undefined;
    if (value !== '') stored.set(kind, new Secret(value));
  }
  return stored;
}

async function save(file: string, stored: StoredTokens, files: DurableFiles): Promise<void> {
  const entries = [...stored].filter(([, token]) => !token.isEmpty).map(([kind, token]) => [KEYS[kind], token.reveal()]);
  files.put(file, JSON.stringify(Object.fromEntries(entries)));
  await files.settled().catch((cause: unknown) => {
    throw new LictorError('rejected', `the token is in use, but could not be stored: ${LictorError.from(cause).message}`, { cause });
  });
}
