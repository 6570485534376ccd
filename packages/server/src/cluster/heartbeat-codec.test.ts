import { describe, expect, it } from 'vitest';
import { decodeHeartbeat, MAX_HEARTBEAT_BYTES } from './heartbeat-codec.ts';

const from = { id: 'a', name: 'a' };

describe("another server's heartbeat", () => {
  it.each([
    ['too large', Buffer.alloc(MAX_HEARTBEAT_BYTES + 1, ' ')],
    ['without id or name', Buffer.from(JSON.stringify({ from: { name: 'a' } }))],
    ['without id or name', Buffer.from(JSON.stringify({ from, known: [{ id: 'b' }] }))],
    ['grpcPort', Buffer.from(JSON.stringify({ from: { ...from, grpcPort: 65_536 } }))],
    ['utf-8', Buffer.of(0xff)],
  ])('is refused with the reason "%s"', (reason, bytes) => {
    expect(() => decodeHeartbeat(bytes)).toThrow(new RegExp(`^not a server heartbeat: .*${reason}`));
  });
});
