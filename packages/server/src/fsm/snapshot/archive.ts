import { messageOf, type Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type Clock, LictorError } from '@lictor/protocol';
import type { RaftConfiguration } from '@lictor/protocol/internal';
import { decodeSnapshot } from './decode.ts';
import { createHash, type Hash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { extract, pack } from 'tar-stream';
import { ALL_TABLES } from '../../state/tables/index.ts';

/** The metadata of an archive, with the names that `consul snapshot inspect` reads. */
export interface SnapshotMeta {
  readonly Version: number;
  /** `term-index-milliseconds`. */
  readonly ID: string;
  readonly Index: number;
  readonly Term: number;
  readonly Peers: null;
  readonly Configuration: { readonly Servers: readonly { readonly Suffrage: number; readonly ID: string; readonly Address: string }[] };
  readonly ConfigurationIndex: number;
  /** Size of state.bin in bytes. */
  readonly Size: number;
}

export interface SnapshotContent {
  readonly meta: SnapshotMeta;
  readonly state: Uint8Array;
}

interface UnpackedFile {
  readonly bytes: Buffer;
  readonly sha256: string;
  readonly isConsul: boolean;
}

/** Takes the pieces of a state in order. */
export type StateSink = (piece: Uint8Array) => Steps;

const META = 'meta.json';
const STATE = 'state.bin';
const SUMS = 'SHA256SUMS';
/** The limit of the decompressed state. A server could not keep a larger one in memory. */
const MAX_STATE_BYTES = 1024 ** 3;
/**
 * A state above this size may be at most `MAX_INFLATION` times as long as its archive. Real archives inflate about fivefold, a decompression bomb
 * a thousandfold (CVE-2022-29225 of Envoy).
 */
const UNCHECKED_STATE_BYTES = 32 * 1024 ** 2;
const MAX_INFLATION = 100;
/** Consul repeats the whole node in the record of each instance and check, so its state is longer and inflates more. */
const CONSUL_ALLOWANCE = 4;
/** Both formats begin with a map. Consul's has only `LastIndex`. */
const CONSUL_HEADER = Buffer.from('\x81\xa9LastIndex', 'latin1');
const MAX_SMALL_BYTES = 1024 ** 2;
const GZIP_HEADER_BYTES = 10;
const HASH_STEP_BYTES = 512 * 1024;
/** zlib's thread waits for a turn of the event loop after each piece of output, so its default of 16 KiB is slow on a busy server. */
const ZLIB_PIECE_BYTES = 512 * 1024;

export interface CheckedSnapshot extends SnapshotContent {
  /** The state is in Consul's format. Its records have not been checked. */
  readonly isConsul: boolean;
}

export function createMeta(index: number, term: number, nowMs: number, size: number, { Servers, Index }: RaftConfiguration): SnapshotMeta {
  return {
    Version: 1,
    ID: `${term}-${index}-${nowMs}`,
    Index: index,
    Term: term,
    Peers: null,
    Configuration: { Servers: Servers.map(({ ID, Address }) => ({ Suffrage: 0, ID, Address })) },
    ConfigurationIndex: Index,
    Size: size,
  };
}

/** Packs metadata, state and their checksums into a gzipped tar archive. A large state comes in parts, which are never joined. */
export async function writeArchive(
  { meta, state }: { readonly meta: SnapshotMeta; readonly state: Uint8Array | readonly Uint8Array[] },
  clock: Clock,
): Promise<Uint8Array> {
  const tar = pack();
  const addFile = async (name: string, parts: readonly Uint8Array[]): Promise<string> => {
    const hash = createHash('sha256');
    const entry = tar.entry({ name, size: sizeOf(parts), mode: 0o600 });
    await pipeline(hashed(parts, hash, new SliceQueue(clock)), entry);
    return `${hash.digest('hex')}  ${name}\n`;
  };
  const addFiles = async (): Promise<void> => {
    const sums = [await addFile(META, [Buffer.from(JSON.stringify(meta))]), await addFile(STATE, [state].flat())];
    await addFile(SUMS, [Buffer.from(sums.join(''))]);
    tar.finalize();
  };
  const output: Buffer[] = [];
  const compressing = pipeline(tar, createGzip({ level: 1, chunkSize: ZLIB_PIECE_BYTES }), async (source) => {
    for await (const part of source) output.push(part as Buffer);
  });
  await Promise.all([addFiles(), compressing]);
  return new SliceQueue(clock).runNow(joinInSteps(output));
}

/** Passes the parts on in pieces of a size that suits zlib, and adds them to the hash. */
async function* hashed(parts: readonly Uint8Array[], hash: Hash, slices: SliceQueue): AsyncGenerator<Buffer> {
  for (let next = 0; next < parts.length; ) {
    const group: Uint8Array[] = [];
    while (next < parts.length && sizeOf(group) < ZLIB_PIECE_BYTES) group.push(parts[next++]!);
    const piece = Buffer.concat(group);
    await slices.runNow(hashInSteps(piece, hash));
    yield piece;
  }
}

export function* joinInSteps(parts: readonly Uint8Array[]): Steps<Buffer> {
  const joined = Buffer.allocUnsafe(sizeOf(parts));
  let end = 0;
  for (const part of parts) {
    joined.set(part, end);
    end += part.length;
    yield;
  }
  return joined;
}

export function sizeOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, part) => sum + part.length, 0);
}

/**
 * Unpacks an archive and verifies every checksum in it.
 * @param consulSink Gets a state of Consul while it is unpacked, which is before it is verified. The result's state is then empty.
 * @throws LictorError `rejected` with Consul's message
 */
export async function readArchive(archive: Uint8Array, clock: Clock, consulSink?: StateSink): Promise<CheckedSnapshot> {
  assertGzip(archive);
  const files = await unpack(archive, new SliceQueue(clock), consulSink);
  verify(files);
  const meta = readMeta(files.get(META)?.bytes.toString() ?? '');
  const { bytes: state = new Uint8Array(0), isConsul = false } = files.get(STATE) ?? {};
  return { meta, state, isConsul };
}

/** Checks the gzip header. The messages are those of Go's gzip reader, which Consul shows. */
function assertGzip(archive: Uint8Array): void {
  const isGzip = archive[0] === 0x1f && archive[1] === 0x8b && archive[2] === 8;
  if (archive.length >= GZIP_HEADER_BYTES && isGzip) return;
  const isShort = archive.length < GZIP_HEADER_BYTES;
  const reason = archive.length === 0 ? 'EOF' : isShort ? 'unexpected EOF' : 'gzip: invalid header';
  throw rejected(`failed to decompress snapshot: ${reason}`);
}

async function unpack(archive: Uint8Array, slices: SliceQueue, consulSink: StateSink | undefined): Promise<Map<string, UnpackedFile>> {
  const files = new Map<string, UnpackedFile>();
  let isTar = false;
  const maxStateBytes = Math.min(MAX_STATE_BYTES, Math.max(UNCHECKED_STATE_BYTES, archive.length * MAX_INFLATION));
  const untar = extract();
  const reading = (async () => {
    for await (const entry of untar) {
      isTar = true;
      const { name, size } = entry.header;
      if (name !== META && name !== STATE && name !== SUMS) throw new Error(`unexpected file ${JSON.stringify(name)} in snapshot`);
      if (files.has(name)) throw new Error(`file ${JSON.stringify(name)} twice in snapshot`);
      const file = { name, size, maxBytes: name === STATE ? maxStateBytes : MAX_SMALL_BYTES };
      files.set(name, await readFile(entry as AsyncIterable<Buffer>, file, slices, consulSink));
    }
  })();
  const gunzip = createGunzip({ chunkSize: ZLIB_PIECE_BYTES });
  const inflating = pipeline([Buffer.from(archive.buffer, archive.byteOffset, archive.byteLength)], gunzip, untar);
  const [read, inflated] = await Promise.allSettled([reading, inflating]);
  const failed = [read, inflated].find((each) => each.status === 'rejected');
  if (failed?.status === 'rejected') {
    const reason = reasonOf(failed.reason);
    const what = isTar ? 'failed reading snapshot' : 'the file inside is no tar archive';
    throw rejected(`failed to read snapshot file: ${what}: ${reason}`, failed.reason);
  }
  return files;
}

/** Copies and hashes each part as it arrives, while zlib's thread inflates the next. */
async function readFile(
  parts: AsyncIterable<Buffer>,
  { name, size, maxBytes }: { readonly name: string; readonly size: number; readonly maxBytes: number },
  slices: SliceQueue,
  consulSink: StateSink | undefined,
): Promise<UnpackedFile> {
  let bytes: Buffer | undefined;
  let isConsul = false;
  const hash = createHash('sha256');
  let end = 0;
  for await (const part of parts) {
    if (end === 0) {
      isConsul = name === STATE && isConsulState(part);
      if (size > maxBytes * (isConsul ? CONSUL_ALLOWANCE : 1)) throw new Error(`file ${JSON.stringify(name)} is too large`);
    }
    if (isConsul && consulSink !== undefined) await slices.runNow(consulSink(part));
    else (bytes ??= Buffer.allocUnsafe(size)).set(part, end);
    end += part.length;
    await slices.runNow(hashInSteps(part, hash));
  }
  return { bytes: bytes?.subarray(0, end) ?? Buffer.alloc(0), sha256: hash.digest('hex'), isConsul };
}

/** Translates an error of zlib or tar-stream to the message that Go, and so Consul, has for it. */
function reasonOf(error: unknown): string {
  const message = messageOf(error);
  if (/^unexpected end of (file|data)$/i.test(message)) return 'unexpected EOF';
  return message === 'incorrect header check' ? 'gzip: invalid header' : message;
}

/** Checks that the list of checksums has exactly the files of the archive, and that each checksum is right. */
function verify(files: ReadonlyMap<string, UnpackedFile>): void {
  const listed = new Map<string, string>();
  for (const line of (files.get(SUMS)?.bytes.toString() ?? '').split('\n')) {
    const [sum, name] = line.split('  ');
    if (sum !== undefined && name !== undefined) listed.set(name, sum);
  }
  for (const name of listed.keys()) if (name === SUMS || !files.has(name)) throw corrupt(`file missing for ${JSON.stringify(name)}`);
  for (const name of [META, STATE]) {
    const file = files.get(name);
    const sum = listed.get(name);
    if (file === undefined || sum === undefined) throw corrupt(`list missing hash for ${JSON.stringify(name)}`);
    if (file.sha256 !== sum) throw corrupt(`hash check failed for ${JSON.stringify(name)}`);
  }
}

function readMeta(text: string): SnapshotMeta {
  let meta: Partial<SnapshotMeta> | null;
  try {
    meta = JSON.parse(text) as Partial<SnapshotMeta> | null;
  } catch (error) {
    throw rejected(`failed to read snapshot file: failed to decode snapshot metadata: ${reasonOf(error).replaceAll(/\s+/g, ' ')}`, error);
  }
  if (typeof meta?.ID !== 'string') throw rejected('failed to read snapshot file: failed to decode snapshot metadata: no ID');
  return meta as SnapshotMeta;
}

function* hashInSteps(bytes: Uint8Array, hash: Hash): Steps {
  for (let start = 0; start < bytes.length; start += HASH_STEP_BYTES) {
    hash.update(bytes.subarray(start, start + HASH_STEP_BYTES));
    yield;
  }
}

function corrupt(why: string): LictorError {
  return rejected(`failed to read snapshot file: failed checking integrity of snapshot: ${why}`);
}

function rejected(message: string, cause?: unknown): LictorError {
  return new LictorError('rejected', message, { cause });
}

/**
 * Checks whether an archive could be restored, without restoring it.
 * @throws LictorError `rejected` with the message of a restore
 */
export async function checkSnapshot(archive: Uint8Array, clock: Clock): Promise<CheckedSnapshot> {
  const content = await readArchive(archive, clock);
  if (!content.isConsul) await new SliceQueue(clock).runNow(decodeSnapshot(content.state, ALL_TABLES));
  return content;
}

/** Whether Consul wrote the state that begins with these bytes. */
export function isConsulState(start: Uint8Array): boolean {
  return CONSUL_HEADER.equals(start.subarray(0, CONSUL_HEADER.length));
}
