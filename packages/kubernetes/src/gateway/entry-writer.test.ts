import { runToEnd, seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { ApiError, type LictorClient } from '@lictor/sdk';
import { describe, expect, it, onTestFinished } from 'vitest';
import { entryKeyOf } from '../resources/entry-plan.ts';
import { type GatewayEntry, NO_BACKEND, type WantedEntry } from './entries.ts';
import { EntryWriter } from './entry-writer.ts';

const ROUTE: GatewayEntry = { Kind: 'http-route', Name: 'route' };
const OTHER: GatewayEntry = { Kind: 'http-route', Name: 'other' };

/** Returns a writer whose servers hold back the writes of the entries in `held`, with the writes that have reached them. */
function createWriter() {
  const stored = new Map<string, object>();
  const writes: string[] = [];
  const held = new Map<string, PromiseWithResolvers<void>>();
  const config = {
    list: () => new Promise(() => undefined),
    get: async (_: string, name: string) => {
      if (!stored.has(name)) throw Object.assign(Object.create(ApiError.prototype) as ApiError, { status: 404 });
      return { value: stored.get(name) };
    },
    set: async (entry: GatewayEntry) => {
      await held.get(entry.Name)?.promise;
      writes.push(`set ${entry.Name}`);
      return Boolean(stored.set(entry.Name, entry));
    },
    delete: async (_: string, name: string) => writes.push(`delete ${name}`) > 0 && stored.delete(name),
  };
  const stopped = new AbortController();
  onTestFinished(() => stopped.abort());
  const ports = { clock: new FakeClock(), random: seededRandom(1), logger: new MemoryLogger(), signal: stopped.signal };
  let plan = new Map<string, WantedEntry>();
  const replan = (): void => runToEnd(writer.want(plan));
  const writer = new EntryWriter(
    { datacenter: 'dc1', clusterId: 'id' },
    { ...ports, servers: { config } as unknown as LictorClient },
    replan,
  );
  const want = (...entries: WantedEntry[]): void => {
    plan = new Map(entries.map((each) => [entryKeyOf(each.entry), each]));
    replan();
  };
  return { want, writes, held };
}

describe('an entry that another needs', () => {
  it('is written before that one, and deleted after its change', async () => {
    const { want, writes, held } = createWriter();
    held.set(NO_BACKEND.Name, Promise.withResolvers());
    want({ entry: ROUTE, needs: [NO_BACKEND] }, { entry: NO_BACKEND, needs: [] }, { entry: OTHER, needs: [] });
    await expect.poll(() => writes).toEqual(['set other']);
    held.get(NO_BACKEND.Name)?.resolve();
    await expect.poll(() => writes.slice(1)).toEqual([`set ${NO_BACKEND.Name}`, 'set route']);

    held.set(ROUTE.Name, Promise.withResolvers());
    want({ entry: { ...ROUTE, Hostnames: ['example.com'] }, needs: [] });
    await expect.poll(() => writes.slice(3)).toEqual(['delete other']);
    held.get(ROUTE.Name)?.resolve();
    await expect.poll(() => writes.slice(4)).toEqual(['set route', `delete ${NO_BACKEND.Name}`]);
  });
});
