import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorCodeOf, type Logger, maybeParseJson, messageOf } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { decodeText, LictorError, Secret } from '@lictor/protocol/internal';
import type { GossipKeyrings, PoolKeyring } from '@lictor/server/internal';

// This file loads and stores the encryption keys of the gossip pools, and lets operators change them.

type KeyringConfig = Pick<RuntimeConfig, 'dataDir' | 'gossip'>;

export interface PoolKeys {
  /** The first key encrypts. Without keys gossip is plain text. */
  readonly keys: readonly Secret[];
  /** Stores the keys after the pool's members have changed them. */
  readonly onKeysChanged: (keys: readonly Secret[]) => void;
}

/**
 * Whether gossip is encrypted, by `encrypt` or by a keyring file. The file is not read here: the pool reports an unusable one at its start.
 */
export function isGossipEncrypted({ dataDir, gossip }: KeyringConfig): boolean {
  if (!gossip.encryptKey.isEmpty) return true;
  return !gossip.keepsKeysInMemory && dataDir !== null && existsSync(keyringPath(dataDir, 'local'));
}

/**
 * Loads the keys of a pool from its keyring file, which follows key rotations. Without a file, `encrypt` gives the first key.
 * @throws LictorError
 */
export function loadPoolKeys({ dataDir, gossip }: KeyringConfig, pool: 'local' | 'remote', logger: Logger): PoolKeys {
  const { encryptKey, keepsKeysInMemory } = gossip;
  const configured = encryptKey.isEmpty ? [] : [encryptKey];
  if (keepsKeysInMemory || dataDir === null) return { keys: configured, onKeysChanged: () => undefined };
  const file = new KeyringFile(keyringPath(dataDir, pool));
  const known = file.read();
  const onKeysChanged = (keys: readonly Secret[]): void => file.write(keys);
  if (known === undefined) {
    if (configured.length > 0) file.write(configured);
    return { keys: configured, onKeysChanged };
  }
  if (configured.length > 0 && !known.some((key) => key.reveal() === encryptKey.reveal())) {
    logger.warn('keyring exists but does not contain the configured key, using keyring', { keyring: `serf/${pool}.keyring` });
  }
  return { keys: known, onKeysChanged };
}

/** Reads the keyring files that the pools will need. @throws LictorError for one that cannot be used */
export function checkKeyrings({ dataDir, gossip }: KeyringConfig): void {
  if (gossip.keepsKeysInMemory || dataDir === null) return;
  for (const pool of gossip.wan === null ? (['local'] as const) : (['local', 'remote'] as const)) {
    new KeyringFile(keyringPath(dataDir, pool)).read();
  }
}

function keyringPath(dataDir: string, pool: 'local' | 'remote'): string {
  return join(dataDir, 'serf', `${pool}.keyring`);
}

/** A keyring file, such as `serf/local.keyring`, in Consul's format: a JSON list of base64 keys that begins with the primary key. */
export class KeyringFile {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** Returns undefined when there is no file. @throws LictorError */
  read(): readonly Secret[] | undefined {
    let text: string;
    try {
      text = decodeText(readFileSync(this.#path));
    } catch (thrown) {
      if (isMissing(thrown)) return undefined;
      throw unreadable(this.#path, thrown);
    }
    const keys = parse(text);
    // The error must not quote the file, which may hold half a key.
    if (keys === undefined) throw unreadable(this.#path, 'it is not a list of keys');
    return keys.map((key) => new Secret(key));
  }

  /** @throws Error */
  write(keys: readonly Secret[]): void {
    writeFileAtomic(this.#path, `${JSON.stringify(keys.map((key) => key.reveal()))}\n`);
  }
}

function parse(text: string): readonly string[] | undefined {
  const value = maybeParseJson(text);
  return Array.isArray(value) && value.length > 0 && value.every((key) => typeof key === 'string') ? value : undefined;
}

function isMissing(thrown: unknown): boolean {
  return errorCodeOf(thrown) === 'ENOENT';
}

function unreadable(path: string, why: unknown): LictorError {
  return new LictorError('internal', `the keyring ${path} cannot be used: ${messageOf(why)}`);
}

/** Lets the keyring endpoints change the keys of this server's pools. */
export function keyringsOf(lan: GossipPool, wan: GossipPool | undefined): GossipKeyrings {
  return { lan: keyringOf(lan), wan: wan === undefined ? undefined : keyringOf(wan) };
}

function keyringOf({ keyring }: GossipPool): PoolKeyring {
  return {
    perform: async (operation, key, relays) => (operation === 'list' ? keyring.list({ relays }) : keyring[operation](key, { relays })),
  };
}
