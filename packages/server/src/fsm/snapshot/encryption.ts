// Encrypts snapshot archives in the age format (https://age-encryption.org/v1). The library loads only when a snapshot needs it.
import { type Clock, messageOf } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { InputError } from '@lictor/protocol/internal';
import type { Decrypter } from 'age-encryption';

type Bytes = AsyncIterable<Uint8Array>;
export type ByteTransform = (source: Bytes) => Bytes;

/** Encrypts one archive, and decrypts that archive again, so that its writer can verify it without a private key. */
export interface ArchiveCipher {
  readonly encrypt: ByteTransform;
  readonly decrypt: ByteTransform;
}

/** Every age file starts with these bytes. */
export const AGE_SIGNATURE = Buffer.from('age-encryption.org/');
/** The format's chunks have this size. The library never yields within a part, so larger parts would block the event loop for longer. */
const CHUNK_BYTES = 64 * 1024;

/** Without recipients, the cipher leaves the archive as it is. @throws Error if a recipient is not a public key */
export async function createArchiveCipher(recipients: readonly string[], clock: Clock): Promise<ArchiveCipher> {
  if (recipients.length === 0) return { encrypt: (source) => source, decrypt: (source) => source };
  const age = await import('age-encryption');
  const encrypter = new age.Encrypter();
  for (const [at, recipient] of recipients.entries()) {
    // The library's errors quote their input, which may be a private key that was given by mistake.
    try {
      encrypter.addRecipient(recipient);
    } catch {
      throw new Error(`recipient ${at + 1} is not a valid age public key; "age-keygen -y FILE" prints the one for a key file`);
    }
  }
  let fileKey: Uint8Array | null = null;
  // This recipient adds nothing to the file. It only learns the file's random key.
  encrypter.addRecipient({
    wrapFileKey: (key) => {
      fileKey = key;
      return [];
    },
  });
  const decrypter = new age.Decrypter();
  decrypter.addIdentity({ unwrapFileKey: () => fileKey });
  return {
    async *encrypt(source) {
      yield* await encrypter.encrypt(ReadableStream.from(inChunks(source, clock)));
    },
    decrypt: (source) => decrypt(decrypter, source, clock),
  };
}

/** Reads the private keys from a file that `age-keygen` wrote, and returns a transform that decrypts with them. @throws InputError */
export async function createArchiveDecrypter(keyFile: { name: string; text: string }, clock: Clock): Promise<ByteTransform> {
  const decrypter = new (await import('age-encryption')).Decrypter();
  for (const [at, line] of keyFile.text.split('\n').entries()) {
    const key = line.trim();
    if (key === '' || key.startsWith('#')) continue;
    try {
      decrypter.addIdentity(key);
    } catch {
      throw new InputError('expected an age private key, which starts with AGE-SECRET-KEY-', { file: keyFile.name, line: at + 1 });
    }
  }
  return (source) => decrypt(decrypter, source, clock);
}

async function* decrypt(decrypter: Decrypter, source: Bytes, clock: Clock): Bytes {
  const chunks = inChunks(source, clock);
  let problem = 'the snapshot cannot be decrypted with this key';
  try {
    const plaintext = await decrypter.decrypt(ReadableStream.from(chunks));
    problem = 'the encrypted snapshot is damaged or incomplete';
    yield* plaintext;
  } catch (cause) {
    throw new Error(`${problem}: ${messageOf(cause)}`, { cause });
  } finally {
    // The library leaves its source open when it rejects a header.
    await chunks.return();
  }
}

async function* inChunks(source: Bytes, clock: Clock): AsyncGenerator<Uint8Array, void> {
  const slices = new SliceQueue(clock);
  for await (const part of source) {
    for (let start = 0; start < part.length; start += CHUNK_BYTES) {
      await slices.turn();
      yield part.subarray(start, start + CHUNK_BYTES);
    }
  }
}
