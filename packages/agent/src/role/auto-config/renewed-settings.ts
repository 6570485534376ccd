import { isDeepStrictEqual } from 'node:util';
import { type Backoff, backoffMs, type BlockingQuery, followQuery, messageOf } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import {
  type AutoConfigReply,
  type AutoConfigSettings,
  LictorError,
  type RpcReply,
  Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import type { CommonDeps } from '../../deps.ts';
import type { StoredSettings } from '../../settings/resolve-config.ts';
import { optionsOf } from './introduction.ts';

const GOSSIP_KEY = 'encrypt';
const TOKEN = 'acl.tokens.agent';
const RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000 };
const IDLE_INTERVAL_MS = 10_000;

export interface RenewedSettingsDeps extends CommonDeps {
  readonly stored: StoredSettings;
  readonly keyring: Pick<GossipPool['keyring'], 'own' | 'replaceOwn'>;
  readonly useAgentToken: (token: Secret) => void;
}

/**
 * Keeps the stored settings of a client with `auto_config` equal to those of the servers. A new token and a new gossip key apply at once, and
 * the other options at the next start. The agent's own files take precedence throughout.
 */
export class RenewedSettings {
  readonly #deps: RenewedSettingsDeps;

  constructor(deps: RenewedSettingsDeps) {
    this.#deps = deps;
  }

  /** Takes the servers' answer to an intro token. A client that lacks their gossip key has missed a rotation. */
  introduced(reply: AutoConfigReply): void {
    const { keyring } = this.#deps;
    const key = this.#store(optionsOf(reply))?.gossip.encryptKey;
    if (key === undefined || key.reveal() !== reply.Secrets[GOSSIP_KEY]) return;
    if (!keyring.own().some((own) => own.reveal() === key.reveal())) keyring.replaceOwn(key);
  }

  /**
   * Follows the servers' settings until the signal aborts. The query is made with the issued token, so it also shows at once when that has been
   * deleted, or when the servers have begun to demand one. `onRefused` then introduces the agent again.
   */
  async follow(node: string, server: ServerRpc, onRefused: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#deps;
    const query: BlockingQuery<RpcReply<'AutoConfig.Settings'>> = {
      ask: async (cursor) => {
        const token = new Secret(this.#secrets()[TOKEN] ?? '');
        try {
          return await server.call('AutoConfig.Settings', { node }, { token, query: { minIndex: Number(cursor ?? 0) }, signal });
        } catch (thrown) {
          if (LictorError.from(thrown).code === 'permission-denied') await onRefused();
          throw thrown;
        }
      },
      cursorOf: ({ meta }) => meta.index,
      onFailure: (_error, failures) => backoffMs(RETRY, failures, random),
      idleIntervalMs: IDLE_INTERVAL_MS,
    };
    for await (const { answer } of followQuery(query, clock, signal)) {
      const options = optionsOf({ Settings: answer.value, Secrets: this.#secrets() });
      if (this.#changedKeys(options).length > 0) this.#store(options);
    }
  }

  #secrets(): Readonly<Record<string, string>> {
    const { options } = this.#deps.stored.get();
    return Object.fromEntries([GOSSIP_KEY, TOKEN].flatMap((key) => (typeof options[key] === 'string' ? [[key, options[key]]] : [])));
  }

  #changedKeys(options: AutoConfigSettings): readonly string[] {
    const before = this.#deps.stored.get().options;
    return Object.keys({ ...before, ...options }).filter((key) => !isDeepStrictEqual(before[key], options[key]));
  }

  /** @returns the configuration with these options; undefined when they are invalid or cannot be written */
  #store(options: AutoConfigSettings): RuntimeConfig | undefined {
    const { stored, logger, useAgentToken } = this.#deps;
    const keys = this.#changedKeys(options).join(' ');
    try {
      const config = stored.replace({ options });
      useAgentToken(config.tokens.agent);
      if (keys !== '')
        logger.info('stored new settings of the servers; all but the token and the gossip key apply at the next start', { keys });
      return config;
    } catch (error) {
      logger.error('the settings of the servers cannot be stored', { error: messageOf(error) });
      return undefined;
    }
  }
}
