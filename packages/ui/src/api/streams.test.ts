import { expect, it } from 'vitest';
import { readEvents, readList } from './streams.ts';

it('reads a list whose characters are split between chunks', async () => {
  const bytes = new TextEncoder().encode('["é"]');
  const body = new ReadableStream({
    start(controller) {
      for (const byte of bytes) controller.enqueue(Uint8Array.of(byte));
      controller.close();
    },
  });
  expect(await readList(new Response(body), bytes.length)).toEqual(['é']);
});

it('cancels the download of a list that is too long', async () => {
  let isCancelled = false;
  const body = new ReadableStream({
    pull: (controller) => controller.enqueue(new Uint8Array(64)),
    cancel: () => void (isCancelled = true),
  });
  expect([await readList(new Response(body), 1000), isCancelled]).toEqual([undefined, true]);
});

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
