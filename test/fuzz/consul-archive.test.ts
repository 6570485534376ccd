import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { seededRandom } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { LictorError } from '@lictor/protocol/internal';
import { isConsulState, openArchive, recordsAsJson, skipMsgpack } from '@lictor/server/internal';
import {
  archiveOf,
  createTestServer,
  decodeSnapshotNow,
  encodeImported,
  readArchive,
  type TestServer,
} from '@lictor/server/internal/testing';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ConsulSample } from '../consul-archive/sample.ts';
import { mutatedBytes } from './support/mutate.ts';

/** Mutated states of Consul 1.21, in archives whose checksums are valid. */
let server: TestServer;
let states: fc.Arbitrary<Buffer>;

beforeAll(async () => {
  server = await createTestServer();
  const sample = new ConsulSample('1.21-rich');
  const { state } = await readArchive(readFileSync(sample.snapshot), new FakeClock());
  sample.remove();
  const [header = Buffer.alloc(0), ...records] = splitRecords(Buffer.from(state)).filter(({ length }) => length < 10_000);
  const byType = Map.groupBy(records, (record) => record[0]);
  // Mutating one record at a time reaches the rare types, and replacing one byte often leaves a state that can be restored.
  const change = (record: Buffer): fc.Arbitrary<Buffer> =>
    fc.oneof(
      mutatedBytes([record]),
      fc.tuple(fc.nat(record.length - 1), fc.nat(255)).map(([at, byte]) => Buffer.from(record).fill(byte, at, at + 1)),
    );
  states = fc
    .constantFrom(...byType.values())
    .chain((ofType) => fc.constantFrom(...ofType))
    .chain((record) =>
      change(record).map((changed) => Buffer.concat([header, ...records.map((each) => (each === record ? changed : each))])),
    );
});

afterAll(() => server.stop());

function splitRecords(state: Buffer): Buffer[] {
  const records: Buffer[] = [];
  for (let start = 0; start < state.length; start += records.at(-1)?.length ?? 0) {
    records.push(state.subarray(start, skipMsgpack(state, start === 0 ? 0 : start + 1)));
  }
  return records;
}

function expectRefusal(error: unknown): void {
  expect(error).toBeInstanceOf(LictorError);
  expect(error).toMatchObject({ code: 'rejected', message: expect.not.stringMatching(/Cannot read|is not a function|not iterable/) });
}

describe('a mutated state of Consul', () => {
  it('is restored, or refused without changing the state', async () => {
    const { port, store } = server;
    await fc.assert(
      fc.asyncProperty(states, async (state) => {
        const keys = (await port.call('KVS.List', { prefix: '' })).value;
        try {
          await port.call('Snapshot.Restore', { archive: await archiveOf(state) });
        } catch (error) {
          expectRefusal(error);
          expect((await port.call('KVS.List', { prefix: '' })).value).toEqual(keys);
          return;
        }
        await port.call('Health.ServiceNodes', { service: 'web' });
        await port.call('ConfigEntry.ResolveServiceConfig', { service: 'web', upstreams: ['api'] });
        await port.call('Intention.List', {});
        expect(store.rowCount).toBeGreaterThan(0);
      }),
      { numRuns: 10 },
    );
  });

  it('is refused, or converted to a state that the other servers can decode', async () => {
    const deps = { clock: new FakeClock(), random: seededRandom(1), present: () => server.store.reader() };
    await fc.assert(
      fc.asyncProperty(states, async (state) => {
        const opened = await openArchive([await archiveOf(state)], deps, buffer).catch(expectRefusal);
        if (opened?.format === 'consul') decodeSnapshotNow(Buffer.concat([...encodeImported(opened.imported)]));
        try {
          for await (const record of recordsAsJson(Readable.from([state]), isConsulState(state))) JSON.stringify(record);
        } catch (error) {
          expectRefusal(error);
        }
      }),
      { numRuns: 20 },
    );
  });
});
