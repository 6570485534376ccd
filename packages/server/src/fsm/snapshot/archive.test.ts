import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { FakeClock } from '@lictor/base/testing';
import { extract, pack } from 'tar-stream';
import { describe, expect, it } from 'vitest';
import { encodeMsgpack } from '../../msgpack/codec.ts';
import { StateStore } from '../../state/store.ts';
import { checkSnapshot, consumeArchive, createMeta, readArchive, verifyArchive, writeArchive } from './archive.ts';
import { encodeSnapshot } from './encode.ts';

const MIB = 1024 ** 2;
const clock = new FakeClock();
const meta = createMeta(1, 1, 0, 0, { Servers: [], Index: 1 });

async function archiveOf(files: readonly (readonly [string, Buffer])[]): Promise<Uint8Array> {
  const tar = pack();
  for (const [name, bytes] of files) tar.entry({ name }, bytes);
  tar.finalize();
  return gzipSync(await buffer(tar));
}

describe('an archive (CVE-2022-29225 of Envoy)', () => {
  it('is inflated only as fast as its state is read', async () => {
    const bomb = await writeArchive({ meta, state: Buffer.alloc(48 * MIB) }, clock);
    expect(bomb.length).toBeLessThan(MIB / 2);
    let takenBytes = 0;
    function* pieces(): Generator<Uint8Array> {
      for (; takenBytes < bomb.length; takenBytes += 1024) yield bomb.subarray(takenBytes, takenBytes + 1024);
    }
    const { result } = await consumeArchive(pieces(), clock, async (state) => {
      let [readBytes, mostAhead] = [0, 0];
      for await (const { length } of state) mostAhead = Math.max(mostAhead, takenBytes / bomb.length - (readBytes += length) / (48 * MIB));
      return { readBytes, mostAhead };
    });
    expect(result.readBytes).toBe(48 * MIB);
    expect(result.mostAhead).toBeLessThan(0.5);
    await expect(checkSnapshot(bomb, clock)).rejects.toMatchObject({ code: 'rejected' });
  });

  it('with a small state may be compressed by any factor', async () => {
    const state = Buffer.alloc(16 * MIB, 'a');
    expect((await readArchive(await writeArchive({ meta, state }, clock), clock)).state.length).toBe(state.length);
  });

  it.each(['meta.json', 'SHA256SUMS'])('with a %s that inflates too much is refused', async (name) => {
    const archive = await archiveOf([[name, Buffer.alloc(2 * MIB)]]);
    await expect(readArchive(archive, clock)).rejects.toMatchObject({ message: expect.stringContaining(`"${name}" is too large`) });
  });

  it.each(['../../etc/passwd', '/etc/passwd', 'state.bin/../x', './state.bin'])('with a file named %s is refused', async (name) => {
    await expect(readArchive(await archiveOf([[name, Buffer.from('x')]]), clock)).rejects.toMatchObject({ code: 'rejected' });
  });
});

describe('metadata with a valid checksum', () => {
  const repacked = (text: string): Promise<Uint8Array> => {
    const files = [
      ['meta.json', Buffer.from(text)],
      ['state.bin', Buffer.from('x')],
    ] as const;
    const sums = files.map(([name, bytes]) => `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`).join('');
    return archiveOf([...files, ['SHA256SUMS', Buffer.from(sums)]]);
  };

  it.each(['', '{', 'null', '[]', '"x"', '{"ID":7}'])('is refused when it is %j', async (text) => {
    await expect(readArchive(await repacked(text), clock)).rejects.toMatchObject({
      code: 'rejected',
      message: expect.stringContaining('failed to decode snapshot metadata'),
    });
  });

  it('is returned by readArchive', async () => {
    expect((await readArchive(await repacked(JSON.stringify(meta)), clock)).meta).toEqual(meta);
  });
});

const archiveOfState = (state: Uint8Array): Promise<Uint8Array> =>
  writeArchive({ meta: createMeta(1, 1, 0, state.length, { Servers: [], Index: 1 }), state }, clock);

describe('an archive in another form that the standards allow', () => {
  const state = Buffer.concat([...encodeSnapshot(new StateStore().snapshot())]);
  const withPax = async (tar: Buffer): Promise<Buffer> => {
    const [files, packed] = [extract(), pack()];
    files.end(tar);
    for await (const file of files)
      packed.entry({ name: file.header.name, pax: { comment: 'x'.repeat(100_000) } } as never, await buffer(file));
    packed.finalize();
    return gzipSync(await buffer(packed));
  };
  /** Sets the flag FNAME, and puts the name after the fixed part of the header. */
  const withName = (gzip: Buffer): Buffer => Buffer.concat([gzip.subarray(0, 10).fill(8, 3, 4), Buffer.from('a.tar\0'), gzip.subarray(10)]);

  it.each<[string, (tar: Buffer) => Buffer | Promise<Buffer>]>([
    [
      'several gzip members',
      (tar) => Buffer.concat([tar.subarray(0, 1540), Buffer.of(), tar.subarray(1540)].map((part) => gzipSync(part))),
    ],
    ['a file name in the gzip header', (tar) => withName(gzipSync(tar))],
    [
      'zeros after the tar and after the gzip',
      (tar) => Buffer.concat([gzipSync(Buffer.concat([tar, Buffer.alloc(10_240)])), Buffer.alloc(512)]),
    ],
    ['long pax headers', withPax],
  ])('is read with %s, however it arrives', async (_title, change) => {
    const archive = await change(gunzipSync(await archiveOfState(state)));
    for (const parts of [[archive], [...archive].map((byte) => Uint8Array.of(byte))]) {
      expect((await verifyArchive(parts, clock)).meta.Size).toBe(state.length);
    }
  });
});

describe('checkSnapshot', () => {
  const state = Buffer.concat([...encodeSnapshot(new StateStore().snapshot())]);

  it('accepts a snapshot that can be restored', async () => {
    expect(await checkSnapshot(await archiveOfState(state), clock)).toMatchObject({ isConsul: false, meta: { ID: '1-1-0' } });
  });

  it.each([
    ['ends early', state.subarray(0, -1)],
    ['is empty', Buffer.alloc(0)],
    ['is something else', Buffer.from('nonsense')],
  ])('refuses a state that %s, even with a valid checksum', async (_name, bytes) => {
    await expect(checkSnapshot(await archiveOfState(bytes), clock)).rejects.toThrow(/^failed to restore snapshot: /);
  });

  it('recognises a state of Consul, which is not damaged', async () => {
    const consul = Buffer.concat([Buffer.from('\x81\xa9LastIndex\x07', 'latin1'), Buffer.of(2), encodeMsgpack({ Key: 'a' })]);
    expect(await checkSnapshot(await archiveOfState(consul), clock)).toMatchObject({ isConsul: true });
  });
});
