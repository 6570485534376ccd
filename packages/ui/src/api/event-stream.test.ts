import { expect, it } from 'vitest';
import { readEvents } from './event-stream.ts';

it('reads events that arrive byte by byte, and keeps flags of 64 bits', async () => {
  const Key = 'é{"Flags":12345678901234567';
  const text = `: beat\n\ndata: {"Path":"/v1/kv/a","Body":{"Key":${JSON.stringify(Key)},"Flags":18446744073709551615}}\n\ndata: {"Path":"/b","Body":1}\n\ndata: {"Pa`;
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      for (const byte of new TextEncoder().encode(text)) controller.enqueue(Uint8Array.of(byte));
      controller.close();
    },
  });
  const bodies: unknown[] = [];
  for await (const { Body } of readEvents(body, () => undefined)) bodies.push(Body);
  expect(bodies).toEqual([{ Key, Flags: '18446744073709551615' }, 1]);
});
