import { parseConfigEntry } from '@lictor/mesh/internal';
import { decode, intentionRequest } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it } from 'vitest';
import { configEntryReads } from '../../rpc/endpoints/config-entry.ts';
import { createIntentionReads, intentionWrites } from '../../rpc/endpoints/intention.ts';
import { StateStore } from '../../state/store.ts';
import { configEntryWrites, createEndpointHarness, type EndpointHarness } from '../../testing/endpoints.ts';
import { decodeSnapshotNow } from '../../testing/store.ts';
import { CONFIG_ENTRY_APPLY } from '../commands/config-entry.ts';
import { INTENTION_APPLY } from '../commands/intention.ts';
import { encodeSnapshot } from '../snapshot/encode.ts';

const reads = createIntentionReads('allow');
let server: EndpointHarness;

beforeEach(() => {
  server = createEndpointHarness();
});

const intentionOf = (SourceName: string, DestinationName: string, Action: string) =>
  decode(intentionRequest, { SourceName, DestinationName, Action });
const upsert = (source: string, destination: string, Action: string): Promise<void> =>
  server.call('Intention.UpsertExact', intentionWrites['Intention.UpsertExact'], {
    source,
    destination,
    intention: decode(intentionRequest, { Action }),
  });
const isAllowed = (source: string, destination: string): boolean =>
  server.read('Intention.Check', reads['Intention.Check'], { source, destination }).value.allowed;
const listed = (): readonly string[] =>
  server
    .read('Intention.List', reads['Intention.List'], {})
    .value.map((item) => `${item.SourceName}=>${item.DestinationName} ${item.Action}`);

/** A command without `ignoresCase`, as versions wrote it that compared names by case. */
const applyUnmarked = (source: string, destination: string, action: string): unknown =>
  server.apply(INTENTION_APPLY, { operation: 'upsert', intention: intentionOf(source, destination, action) });

describe('a log of a version that compared names by case', () => {
  beforeEach(() => {
    applyUnmarked('Web', 'billing', 'deny');
    applyUnmarked('web', 'Billing', 'allow');
  });

  it('produces the same state as in that version', () => {
    expect(listed()).toEqual(['Web=>billing deny', 'web=>billing allow']);
    const bytes = Buffer.concat([...encodeSnapshot(server.store.snapshot())]);
    const restored = new StateStore();
    const { tables, lastIndex } = decodeSnapshotNow(bytes);
    restored.replace(tables, lastIndex);
    expect(Buffer.concat([...encodeSnapshot(restored.snapshot())]).equals(bytes)).toBe(true);
  });

  it('keeps all intentions, of which a deny takes precedence', () => {
    expect([isAllowed('web', 'billing'), isAllowed('WEB', 'BILLING')]).toEqual([false, false]);
    expect(server.read('Intention.GetExact', reads['Intention.GetExact'], { source: 'web', destination: 'billing' }).value).toMatchObject({
      SourceName: 'Web',
      Action: 'deny',
    });
  });

  it('can be edited: the next write about the pair merges its intentions', async () => {
    await upsert('api', 'billing', 'allow');
    expect(listed()).toHaveLength(3);
    await upsert('WEB', 'billing', 'allow');
    expect(listed()).toEqual(['WEB=>billing allow', 'api=>billing allow']);
    expect(isAllowed('web', 'Billing')).toBe(true);
  });
});

describe('names that JavaScript and Go fold differently', () => {
  const putUnmarked = (Name: string, Protocol: string): unknown =>
    server.apply(CONFIG_ENTRY_APPLY, { entry: parseConfigEntry({ Kind: 'service-defaults', Name, Protocol }) });
  const entryOf = (name: string) =>
    server.read('ConfigEntry.Get', configEntryReads['ConfigEntry.Get'], { kind: 'service-defaults', name }).value;

  it('keep the rows of earlier versions and are found as one service', () => {
    for (const name of ['İx', 'ix']) {
      putUnmarked(name, 'http');
      applyUnmarked('web', name, name === 'ix' ? 'allow' : 'deny');
    }
    expect([entryOf('İx')?.Name, entryOf('ix')?.Name, entryOf('IX')?.Name]).toEqual(['İx', 'ix', 'ix']);
    expect([isAllowed('web', 'ix'), isAllowed('web', 'İX')]).toEqual([false, false]);
  });

  it('are written as one service', async () => {
    const apply = (Name: string, Protocol: string): Promise<boolean> =>
      server.call('ConfigEntry.Apply', configEntryWrites['ConfigEntry.Apply'], { entry: { Kind: 'service-defaults', Name, Protocol } });
    await apply('İx', 'http');
    expect(entryOf('ix')).toMatchObject({ Name: 'İx', Protocol: 'http' });
    await apply('ix', 'grpc');
    expect([entryOf('İx'), entryOf('ix')]).toMatchObject([{ Name: 'ix' }, { Name: 'ix', Protocol: 'grpc' }]);
    await server.call('ConfigEntry.Delete', configEntryWrites['ConfigEntry.Delete'], { kind: 'service-defaults', name: 'İX' });
    expect(entryOf('ix')).toBeNull();
    await upsert('web', 'İx', 'deny');
    await upsert('api', 'ix', 'deny');
    expect(listed()).toEqual(['api=>İx deny', 'web=>İx deny']);
  });
});

describe('config entries that name a service in several cases', () => {
  const apply = (mark: object, Kind: string, Name: string, fields: object): unknown =>
    server.apply(CONFIG_ENTRY_APPLY, { ...mark, entry: parseConfigEntry({ Kind, Name, ...fields }) });
  const ignoresCase = { ignoresCase: true };

  it('refer to one service, so a split or redirect to itself is not circular', () => {
    const splits = [
      { Weight: 50, Service: 'Billing' },
      { Weight: 50, ServiceSubset: 'v1' },
    ];
    const results = [
      apply(ignoresCase, 'service-defaults', 'Billing', { Protocol: 'http' }),
      apply(ignoresCase, 'service-resolver', 'BILLING', { Subsets: { v1: {} }, Redirect: { Service: 'billing' } }),
      apply(ignoresCase, 'service-splitter', 'billing', { Splits: splits }),
    ];
    expect(results).toEqual([true, true, true]);
  });

  it('refer to one service, so exports to peers are checked for every spelling', () => {
    const exported = { Services: [{ Name: 'Billing', Consumers: [{ Peer: 'east' }] }] };
    const elsewhere = { Failover: { '*': { Datacenters: ['dc2'] } } };
    apply(ignoresCase, 'exported-services', 'default', exported);
    expect(() => apply(ignoresCase, 'service-resolver', 'billing', elsewhere)).toThrow('contains cross-datacenter failover');
    // An earlier version accepted this entry, so its snapshots can contain it.
    apply({}, 'service-resolver', 'billing', elsewhere);
  });
});
