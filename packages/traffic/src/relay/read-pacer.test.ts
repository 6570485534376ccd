import type { ReadHandle } from '@lictor/base/system';
import { describe, expect, it } from 'vitest';
import { BYTES_PER_READ, ReadPacer, READS_PER_TURN } from './read-pacer.ts';

class FakeHandle implements ReadHandle {
  reading = true;
  isStarted = true;
  reads = 0;
  readStart(): void {
    this.isStarted = true;
  }
  readStop(): void {
    this.isStarted = false;
  }
}

/** Returns sockets that are always readable, and a function that runs one turn of the loop and counts its reads. */
function busyService(count: number, bytes: number): { readonly handles: FakeHandle[]; readonly turn: () => number } {
  const callbacks: (() => void)[] = [];
  const pacer = new ReadPacer((callback) => void callbacks.push(callback));
  const handles = Array.from({ length: count }, () => new FakeHandle());
  const turn = (): number => {
    const readable = handles.filter((handle) => handle.isStarted && handle.reading);
    for (const handle of readable) {
      handle.reads++;
      pacer.charge(handle, bytes);
    }
    for (const callback of callbacks.splice(0)) callback();
    return readable.length;
  };
  return { handles, turn };
}

describe('ReadPacer', () => {
  it('stops no socket of a service within its share', () => {
    const { turn } = busyService(READS_PER_TURN, 0);
    expect([turn(), turn(), turn()]).toEqual([READS_PER_TURN, READS_PER_TURN, READS_PER_TURN]);
  });

  it.each([
    [0, READS_PER_TURN],
    [3 * BYTES_PER_READ, READS_PER_TURN / 4],
  ])('gives 256 sockets with chunks of %i bytes %i reads in a turn, in rotation', (bytes, share) => {
    const { handles, turn } = busyService(256, bytes);
    turn();
    turn();
    expect(new Set(Array.from({ length: 512 }, turn))).toEqual(new Set([share]));
    const reads = handles.map((handle) => handle.reads);
    expect(Math.max(...reads) - Math.min(...reads)).toBeLessThanOrEqual(2);
  });

  it('does not start a socket that has been paused for backpressure meanwhile', () => {
    const { handles, turn } = busyService(4 * READS_PER_TURN, 0);
    turn();
    const stopped = handles.filter((handle) => !handle.isStarted);
    for (const handle of stopped) handle.reading = false;
    for (let turns = 0; turns < 8; turns++) turn();
    expect(stopped.length).toBeGreaterThan(0);
    expect(stopped.filter((handle) => handle.isStarted)).toEqual([]);
  });
});
