import { createHash, type Hash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { type Clock, mapInSteps, messageOf, type Parts, partsOf, type Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { assert, LictorError, type RaftConfiguration, rejected } from '@lictor/protocol/internal';
import { extract, pack } from 'tar-stream';
import { ALL_TABLES } from '../../state/tables/index.ts';
import { SnapshotDecoder } from './decode.ts';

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
  /** Empty for the state. */
  readonly text: string;
  readonly sha256: string;
}

/** Reads a state to its end, which comes only when the whole archive has been verified. */
export type StateConsumer<Result> = (state: AsyncIterable<Uint8Array>, isConsul: boolean) => Promise<Result>;

export interface ConsumedArchive<Result> {
  readonly meta: SnapshotMeta;
  readonly isConsul: boolean;
  readonly result: Result;
}

const META = 'meta.json';
const STATE = 'state.bin';
const SUMS = 'SHA256SUMS';
/** Limits what is joined in memory, so that a small archive cannot fill it (CVE-2022-29225 of Envoy). A stream has no limit. */
const MAX_JOINED_BYTES = 4 * 1024 ** 3;
/** Both formats begin with a map. Consul's has only `LastIndex`. */
const CONSUL_HEADER = Buffer.from('\x81\xa9LastIndex', 'latin1');
const MAX_SMALL_BYTES = 1024 ** 2;
const GZIP_HEADER_BYTES = 10;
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

/** Packs metadata, state and their checksums into a gzipped tar archive, as fast as that is read. */
export async function* packArchive(
  meta: SnapshotMeta,
  state: { readonly size: number; readonly slices: Iterable<Uint8Array> },
  clock: Clock,
): AsyncGenerator<Uint8Array> {
  const tar = pack();
  const addFile = async (name: string, size: number, slices: Iterable<Uint8Array>): Promise<string> => {
    const hash = createHash('sha256');
    await pipeline(hashed(slices, hash, new SliceQueue(clock)), tar.entry({ name, size, mode: 0o600 }));
    return `${hash.digest('hex')}  ${name}\n`;
  };
  const addText = (name: string, text: string): Promise<string> => addFile(name, Buffer.byteLength(text), [Buffer.from(text)]);
  const addFiles = async (): Promise<void> => {
    await addText(SUMS, (await addText(META, JSON.stringify(meta))) + (await addFile(STATE, state.size, state.slices)));
    tar.finalize();
  };
  const gzip = createGzip({ level: 1, chunkSize: ZLIB_PIECE_BYTES });
  Promise.all([addFiles(), pipeline(tar, gzip)]).catch((error: Error) => gzip.destroy(error));
  yield* gzip;
}

/** Like `packArchive`, for a state and an archive that are in memory. */
export function writeArchive({ meta, state }: SnapshotContent, clock: Clock): Promise<Uint8Array> {
  return joinParts(packArchive(meta, { size: state.length, slices: [state] }, clock), clock);
}

/** Passes the slices on in pieces of a size that suits zlib, and adds them to the hash. */
async function* hashed(slices: Iterable<Uint8Array>, hash: Hash, queue: SliceQueue): AsyncGenerator<Buffer> {
  const rest = slices[Symbol.iterator]();
  function* nextPiece(): Steps<Buffer> {
    const group: Uint8Array[] = [];
    for (let bytes = 0; bytes < ZLIB_PIECE_BYTES; yield) {
      const next = rest.next();
      if (next.done === true) break;
      hash.update(next.value);
      group.push(next.value);
      bytes += next.value.length;
    }
    return Buffer.concat(group);
  }
  for (let piece = await queue.runNow(nextPiece()); piece.length > 0; piece = await queue.runNow(nextPiece())) yield piece;
}

/** Joins a stream, for callers that take only whole values. @throws LictorError `too-large` */
export async function joinParts(stream: AsyncIterable<Uint8Array>, clock: Clock): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of stream) {
    size += part.length;
    if (size > MAX_JOINED_BYTES) throw new LictorError('too-large', `a snapshot above ${MAX_JOINED_BYTES} bytes has to be streamed`);
    parts.push(part);
  }
  return new SliceQueue(clock).runNow(joinInSteps(parts, size));
}

function* joinInSteps(parts: readonly Uint8Array[], size: number): Steps<Buffer> {
  const joined = Buffer.allocUnsafe(size);
  let end = 0;
  for (const part of parts) {
    joined.set(part, end);
    end += part.length;
    yield;
  }
  return joined;
}

/**
 * Unpacks an archive of any size as fast as its state is read, and verifies every checksum in it.
 * @throws LictorError `rejected` with Consul's message, or the error of `consume`
 */
export async function consumeArchive<Result>(
  archive: Parts,
  clock: Clock,
  consume: StateConsumer<Result>,
): Promise<ConsumedArchive<Result>> {
  let meta: SnapshotMeta | undefined;
  const pieces = (async function* () {
    meta = yield* unpack(archive, new SliceQueue(clock));
  })();
  const first = await pieces.next();
  const isConsul = first.done !== true && isConsulState(first.value);
  async function* state(): AsyncGenerator<Uint8Array> {
    for (let next = first; next.done !== true; next = await pieces.next()) yield next.value;
  }
  try {
    const result = await consume(state(), isConsul);
    assert(meta !== undefined, 'the state of an archive was not read to its end');
    return { meta, isConsul, result };
  } catch (error) {
    // A wrong checksum explains why a state is refused, so it is reported first.
    if (!(error instanceof LictorError) || error.code === 'rejected') await drain(pieces);
    throw error;
  } finally {
    await pieces.return();
  }
}

/**
 * Checks whether an archive of any size could be restored, without restoring it. The records of Consul's state are not checked.
 * @throws LictorError `rejected` with the message of a restore
 */
export function verifyArchive(archive: Parts, clock: Clock): Promise<ConsumedArchive<void>> {
  return inspectArchive(archive, clock, drain);
}

/** Like `verifyArchive`, and passes the state on while it is checked. */
export function inspectArchive<Result>(archive: Parts, clock: Clock, consume: StateConsumer<Result>): Promise<ConsumedArchive<Result>> {
  return consumeArchive(archive, clock, (state, isConsul) => consume(isConsul ? state : checked(state, new SliceQueue(clock)), isConsul));
}

async function* checked(state: AsyncIterable<Uint8Array>, slices: SliceQueue): AsyncGenerator<Uint8Array> {
  const decoder = new SnapshotDecoder(ALL_TABLES);
  for await (const piece of state) {
    await slices.runNow(decoder.pushInSteps(piece));
    decoder.dropRows();
    yield piece;
  }
  await slices.runNow(decoder.finish());
}

async function drain(parts: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const _ of parts);
}

/** Like `consumeArchive`, for an archive and a state that fit into memory. */
export async function readArchive(archive: Uint8Array, clock: Clock): Promise<CheckedSnapshot> {
  const { meta, isConsul, result } = await consumeArchive([archive], clock, (state) => joinParts(state, clock));
  return { meta, state: result, isConsul };
}

async function* withGzipHeader(archive: Parts): AsyncGenerator<Uint8Array> {
  let head = Buffer.alloc(0);
  for await (const part of archive) {
    if (head.length < GZIP_HEADER_BYTES) {
      head = Buffer.concat([head, part.subarray(0, GZIP_HEADER_BYTES)]);
      if (head.length >= GZIP_HEADER_BYTES) assertGzip(head);
    }
    yield part;
  }
  assertGzip(head);
}

/** Checks the gzip header. The messages are those of Go's gzip reader, which Consul shows. */
function assertGzip(archive: Uint8Array): void {
  const isGzip = archive[0] === 0x1f && archive[1] === 0x8b && archive[2] === 8;
  if (archive.length >= GZIP_HEADER_BYTES && isGzip) return;
  const isShort = archive.length < GZIP_HEADER_BYTES;
  const reason = archive.length === 0 ? 'EOF' : isShort ? 'unexpected EOF' : 'gzip: invalid header';
  throw rejected(`failed to decompress snapshot: ${reason}`);
}

/** Yields the state in pieces, and returns the metadata when all checksums are right. */
async function* unpack(archive: Parts, slices: SliceQueue): AsyncGenerator<Uint8Array, SnapshotMeta> {
  const files = new Map<string, UnpackedFile>();
  let isTar = false;
  const untar = extract();
  const inflating = pipeline(withGzipHeader(archive), createGunzip({ chunkSize: ZLIB_PIECE_BYTES }), untar);
  // Its error also ends the loop below.
  inflating.catch(() => undefined);
  try {
    for await (const entry of untar) {
      isTar = true;
      const { name, size } = entry.header;
      if (name !== META && name !== STATE && name !== SUMS) throw new Error(`unexpected file ${JSON.stringify(name)} in snapshot`);
      if (files.has(name)) throw new Error(`file ${JSON.stringify(name)} twice in snapshot`);
      if (name !== STATE && size > MAX_SMALL_BYTES) throw new Error(`file ${JSON.stringify(name)} is too large`);
      files.set(name, yield* readFile(entry as AsyncIterable<Buffer>, name === STATE, slices));
    }
    await inflating;
  } catch (error) {
    if (error instanceof LictorError) throw error;
    const what = isTar ? 'failed reading snapshot' : 'the file inside is no tar archive';
    throw rejected(`failed to read snapshot file: ${what}: ${reasonOf(error)}`, { cause: error });
  }
  verify(files);
  return readMeta(files.get(META)?.text ?? '');
}

/** Hashes each piece as it arrives, while zlib's thread inflates the next. */
async function* readFile(content: Parts, isState: boolean, slices: SliceQueue): AsyncGenerator<Uint8Array, UnpackedFile> {
  const hash = createHash('sha256');
  const kept: Uint8Array[] = [];
  for await (const { bytes } of partsOf(content, ZLIB_PIECE_BYTES)) {
    await slices.runNow(mapInSteps([bytes], (piece) => hash.update(piece)));
    if (isState) yield bytes;
    else kept.push(bytes);
  }
  return { text: Buffer.concat(kept).toString(), sha256: hash.digest('hex') };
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
  for (const line of (files.get(SUMS)?.text ?? '').split('\n')) {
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
    throw rejected(`failed to read snapshot file: failed to decode snapshot metadata: ${reasonOf(error).replaceAll(/\s+/g, ' ')}`, {
      cause: error,
    });
  }
  if (typeof meta?.ID !== 'string') throw rejected('failed to read snapshot file: failed to decode snapshot metadata: no ID');
  return meta as SnapshotMeta;
}

function corrupt(why: string): LictorError {
  return rejected(`failed to read snapshot file: failed checking integrity of snapshot: ${why}`);
}

/** Like `verifyArchive`, for an archive and a state that fit into memory. */
export async function checkSnapshot(archive: Uint8Array, clock: Clock): Promise<CheckedSnapshot> {
  const { meta, isConsul, result } = await inspectArchive([archive], clock, (state) => joinParts(state, clock));
  return { meta, state: result, isConsul };
}

/** Whether Consul wrote the state that begins with these bytes. */
export function isConsulState(start: Uint8Array): boolean {
  return CONSUL_HEADER.equals(start.subarray(0, CONSUL_HEADER.length));
}
