import { createCipheriv, createDecipheriv } from 'node:crypto';
import { Secret } from '@lictor/protocol/internal';
import { GossipError } from '../errors.ts';

/** The key sizes of AES-128, AES-192 and AES-256. */
const KEY_BYTES: readonly number[] = [16, 24, 32];
/** A limit, since a message that no key fits is tried with all of them. */
export const MAX_KEYS = 16;
export const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** The number of bytes that encryption adds. */
export const SEAL_BYTES = NONCE_BYTES + TAG_BYTES;

/**
 * The encryption keys of the pool. Messages are encrypted with the primary key and decrypted with any. To replace a key without a split of
 * the pool, install the new one on all members, then use it on all, then remove the old one.
 */
export class Keyring {
  /** The keys by their base64 text, the primary one first. */
  #keys = new Map<string, Buffer>();

  /**
   * The first key is the primary one. Without keys nothing is encrypted.
   * @throws GossipError `invalid`
   */
  constructor(keys: readonly Secret[] = []) {
    for (const key of keys) this.install(key);
  }

  get isEmpty(): boolean {
    return this.#keys.size === 0;
  }

  /** Returns the keys, the primary one first. */
  keys(): Secret[] {
    return [...this.#keys.keys()].map((key) => new Secret(key));
  }

  /** Idempotent. @throws GossipError `invalid` */
  install(key: Secret): void {
    const bytes = decodeKey(key);
    const text = bytes.toString('base64');
    if (this.#keys.size >= MAX_KEYS && !this.#keys.has(text)) throw new GossipError('invalid', `more than ${MAX_KEYS} gossip keys`);
    this.#keys.set(text, bytes);
  }

  /** Makes an installed key the primary one. @throws GossipError `invalid` */
  use(key: Secret): void {
    const text = decodeKey(key).toString('base64');
    const bytes = this.#keys.get(text);
    if (bytes === undefined) throw new GossipError('invalid', 'requested key is not in the keyring');
    this.#keys.delete(text);
    this.#keys = new Map([[text, bytes], ...this.#keys]);
  }

  /** @throws GossipError `invalid` for the primary key */
  remove(key: Secret): void {
    const text = decodeKey(key).toString('base64');
    const [primary] = this.#keys.keys();
    if (text === primary) throw new GossipError('invalid', 'removing the primary key is not allowed');
    this.#keys.delete(text);
  }

  /**
   * Encrypts a message. `nonce` must have 12 bytes and must never repeat for one key. `context` is authenticated but not included in the
   * result.
   */
  seal(plain: Uint8Array, context: Uint8Array, nonce: Uint8Array): Uint8Array {
    const [key] = this.#keys.values();
    if (key === undefined || nonce.length !== NONCE_BYTES) throw new GossipError('invalid', 'no key to encrypt with');
    const cipher = createCipheriv(algorithmOf(key), key, nonce, { authTagLength: TAG_BYTES });
    cipher.setAAD(context);
    return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  /** Returns undefined when no key fits or the message was changed. */
  open(sealed: Uint8Array, context: Uint8Array): Uint8Array | undefined {
    if (sealed.length < SEAL_BYTES) return undefined;
    for (const key of this.#keys.values()) {
      const plain = openWith(key, sealed, context);
      if (plain !== undefined) return plain;
    }
    return undefined;
  }
}

/** Ignores line breaks, since keys often come from files. @throws GossipError `invalid` */
export function decodeKey(key: Secret): Buffer {
  const text = key.reveal().replaceAll(/[\r\n]/g, '');
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') !== text) throw new GossipError('invalid', 'gossip key is not base64');
  if (!KEY_BYTES.includes(bytes.length)) throw new GossipError('invalid', 'key size must be 16, 24 or 32 bytes');
  return bytes;
}

function algorithmOf(key: Buffer): 'aes-128-gcm' | 'aes-192-gcm' | 'aes-256-gcm' {
  if (key.length === 16) return 'aes-128-gcm';
  return key.length === 24 ? 'aes-192-gcm' : 'aes-256-gcm';
}

function openWith(key: Buffer, sealed: Uint8Array, context: Uint8Array): Uint8Array | undefined {
  const end = sealed.length - TAG_BYTES;
  const decipher = createDecipheriv(algorithmOf(key), key, sealed.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
  decipher.setAAD(context);
  decipher.setAuthTag(sealed.subarray(end));
  const plain = decipher.update(sealed.subarray(NONCE_BYTES, end));
  try {
    decipher.final();
    return plain;
  } catch {
    return undefined;
  }
}
