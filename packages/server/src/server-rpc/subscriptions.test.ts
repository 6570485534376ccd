import { setImmediate as nextTurn } from 'node:timers/promises';
import type { QueryMeta, Subscriber, Subscription } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeValue, encodeValue } from './codec.ts';
import type { SubscriptionChange } from './protocol.ts';
import { RemoteSubscriptions } from './remote-subscriptions.ts';
import { ServedSubscriptions } from './served-subscriptions.ts';

const meta: QueryMeta = { index: 1, knownLeader: true, lastContactMs: 0, consistency: 'default', resultsFilteredByAcls: false };
const ROWS = Array.from({ length: 1000 }, (_, at) => ({ ID: `instance-${at}`, Meta: 'x'.repeat(500) }));
const instanceAt = (at: number, status = 'passing') => ({ Service: ROWS[at], Checks: [status] });

/** Both ends of a stream, on which each message takes a turn of the event loop. */
class Stream {
  bytes = 0;
  readonly served = new ServedSubscriptions();
  readonly publishers = new Map<number, Subscriber>();
  readonly handles = new Map<number, Subscription>();
  readonly received = new Map<number, unknown>();
  readonly #remote = new RemoteSubscriptions({
    next: async () => {
      const body = encodeValue(await this.served.next());
      this.bytes += body.length;
      return nextTurn(decodeValue(body) as SubscriptionChange[]);
    },
    cancel: (id) => void nextTurn().then(() => this.served.cancel(id)),
  });

  async subscribe(id: number, value: unknown): Promise<void> {
    this.served.add(id, { meta, value }, { follow: (end) => this.publishers.set(id, end), cancel: () => this.publishers.delete(id) });
    const first = await this.#remote.open(id, undefined);
    this.received.set(id, first.value);
    this.handles.set(id, first.updates!);
    first.updates!.follow({ onUpdate: (reply) => this.received.set(id, reply.value), onEnd: () => this.received.set(id, 'ended') });
  }

  async settle(): Promise<void> {
    for (let turn = 0; turn < 5; turn++) await nextTurn();
  }
}

it('sends a list once for ten tokens, and one instance when one of its 1,000 has changed', async () => {
  const stream = new Stream();
  const [before, after] = [-1, 400].map((failing) => ROWS.map((_, at) => instanceAt(at, at === failing ? 'critical' : 'passing')));
  for (let id = 0; id < 10; id++) await stream.subscribe(id, before);
  expect(stream.bytes).toBeLessThan(encodeValue(before).length + 1000);
  stream.bytes = 0;
  for (const publisher of stream.publishers.values()) publisher.onUpdate({ meta, value: after });
  await stream.settle();
  expect(stream.bytes).toBeLessThan(encodeValue(instanceAt(400)).length + 1000);
  expect([...new Set(stream.received.values())]).toEqual([after]);
});

it('leaves each subscriber with its own last value, however changes and cancellations cross', async () => {
  const list = fc.array(fc.tuple(fc.nat(8), fc.constantFrom('passing', 'critical')).map(([at, status]) => instanceAt(at, status)));
  const values = fc.array(fc.oneof(list, list, fc.constant(null), fc.array(fc.array(fc.nat(2)))), { minLength: 4, maxLength: 4 });
  const step = fc.tuple(fc.constantFrom('set', 'set', 'set', 'cancel', 'turn'), fc.nat(5), fc.nat(3));
  await fc.assert(
    fc.asyncProperty(values, fc.array(step, { minLength: 30, maxLength: 60 }), async (pool, steps) => {
      const stream = new Stream();
      const expected = new Map<number, unknown>();
      const cancelled = new Set<number>();
      for (const [action, id, at] of steps) {
        if (action === 'turn') await nextTurn();
        else if (action === 'cancel' && stream.handles.has(id)) {
          stream.handles.get(id)?.cancel();
          cancelled.add(id);
        } else {
          if (expected.has(id)) stream.publishers.get(id)?.onUpdate({ meta, value: pool[at] });
          else void stream.subscribe(id, pool[at]);
          expected.set(id, pool[at]);
        }
      }
      await stream.settle();
      for (const [id, value] of expected) if (!cancelled.has(id)) expect(stream.received.get(id)).toEqual(value);
      expect(stream.served.size).toBe(expected.size - cancelled.size);
    }),
  );
});
