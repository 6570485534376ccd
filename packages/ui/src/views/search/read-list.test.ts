import { expect, it } from 'vitest';
import { readList } from './read-list.ts';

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
