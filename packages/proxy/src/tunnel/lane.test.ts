import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FakeClock } from '@lictor/base/testing';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeFrame, FRAME, FrameError, type FrameType } from './frame.ts';
import { WINDOW_BYTES } from './lane-sender.ts';
import { Lane, MAX_PIECE_BYTES } from './lane.ts';
import { LoadGauge, MIN_WRITERS, WRITES_PER_ROUND } from './load-gauge.ts';
import { TunnelWire } from './wire.ts';

const TUNNELS = MIN_WRITERS;

/** One end of a connection whose bytes stay on their way until the test lets them arrive. */
class SlowSocket extends Duplex {
  peer: SlowSocket = this;
  onItsWay = Buffer.alloc(0);
  writes = 0;
  #hasEndArrived = false;

  static pair(): readonly [SlowSocket, SlowSocket] {
    const ends = [new SlowSocket(), new SlowSocket()] as const;
    [ends[0].peer, ends[1].peer] = [ends[1], ends[0]];
    return ends;
  }

  /** Passes written bytes to the peer, and the end after the last of them. Returns whether anything has arrived. */
  transmit(maxBytes = Infinity): boolean {
    const bytes = this.onItsWay.subarray(0, maxBytes);
    this.onItsWay = this.onItsWay.subarray(bytes.length);
    if (bytes.length > 0) this.peer.push(bytes);
    if (this.onItsWay.length > 0 || this.#hasEndArrived || !(this.writableFinished || this.destroyed)) return bytes.length > 0;
    this.#hasEndArrived = true;
    this.peer.push(null);
    return true;
  }

  override _read(): void {}
  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.onItsWay = Buffer.concat([this.onItsWay, chunk]);
    this.writes++;
    done();
  }
  setNoDelay(): void {}
  setKeepAlive(): void {}
}

/** One side of a tunnel, with what it has sent and received. */
class End {
  readonly socket: SlowSocket;
  readonly wire: TunnelWire;
  sent = '';
  received = '';
  /** What had been received when the `finish` frame came. */
  finishedAt: string | undefined;
  ended: Error | 'cleanly' | undefined;

  constructor(socket: SlowSocket) {
    this.socket = socket;
    this.wire = new TunnelWire(socket as unknown as Socket, {
      onData: (piece) => (this.received += piece.toString()),
      onControl: () => (this.finishedAt = this.received),
      onDrain: () => undefined,
      onEnd: (error) => {
        this.ended ??= error ?? 'cleanly';
        this.wire.close();
      },
    });
  }

  /** Each write differs from the others, so that a change of their order shows. */
  write(bytes: number): void {
    if (this.ended !== undefined) return;
    const text = `${this.sent.length};`.padEnd(bytes, '.');
    this.sent += text;
    this.wire.writeData(Buffer.from(text));
  }

  finish(): void {
    if (this.ended === undefined) this.wire.writeFrame(encodeFrame(FRAME.finish));
  }
}

/** Busy tunnels that have joined one lane. */
async function createRig() {
  const clock = new FakeClock();
  const laneSockets = SlowSocket.pair();
  const tunnels = Array.from({ length: TUNNELS }, () => SlowSocket.pair().map((socket) => new End(socket)) as [End, End]);
  const laneErrors: (Error | undefined)[] = [];
  const onClosed = (error?: Error): void => void laneErrors.push(error);
  const onJoin = (ticket: string) => tunnels[Number(ticket)]?.[1].wire;
  const lanes = [
    new Lane(laneSockets[0] as unknown as Socket, { onHello: () => undefined, onClosed }),
    new Lane(laneSockets[1] as unknown as Socket, { onJoin, onClosed }),
  ] as const;
  const gauges = lanes.map((lane) => new LoadGauge(clock, (isBusy) => isBusy || lane.clear()));
  for (const [index, ends] of tunnels.entries()) {
    for (const [side, gauge] of gauges.entries()) ends[side]?.wire.countIn(gauge);
    ends[0].wire.join(lanes[0], `0${index}`);
  }
  const ends = tunnels.flat();
  const sockets = [...laneSockets, ...ends.map(({ socket }) => socket)];
  const settle = async (): Promise<void> => {
    for (let quietTurns = 0; quietTurns < 2; quietTurns = sockets.filter((socket) => socket.transmit()).length > 0 ? 0 : quietTurns + 1)
      await nextTurn();
  };
  const chat = async (rounds: number): Promise<void> => {
    for (let round = 0; round < rounds; round++) for (const end of ends) end.write(20);
    await settle();
  };
  await settle();
  await chat(WRITES_PER_ROUND / 2);
  const first = tunnels[0] as [End, End];
  return { clock, tunnels, first, ends, laneSockets, laneErrors, sockets, settle, chat };
}

const pick = <T>(items: readonly T[], index: number): T => items[index % items.length] as T;
const ownWrites = (ends: readonly End[]): number => ends.reduce((sum, { socket }) => sum + socket.writes, 0);

const action = fc.record({
  kind: fc.constantFrom('chat', 'chat', 'burst', 'burst', 'large', 'transmit', 'transmit', 'lane', 'turn', 'pause', 'resume', 'calm'),
  target: fc.nat(1000),
  bytes: fc.integer({ min: 1, max: MAX_PIECE_BYTES }),
});

async function perform(rig: Awaited<ReturnType<typeof createRig>>, actions: readonly { kind: string; target: number; bytes: number }[]) {
  for (const { kind, target, bytes } of actions) {
    // Most actions concern one tunnel, so that they meet.
    const end = pick(rig.first, target);
    if (kind === 'chat') for (let round = 0; round < 6; round++) for (const each of rig.ends) each.write(12);
    else if (kind === 'burst') for (let round = 0; round < 8; round++) end.write(bytes);
    else if (kind === 'large') end.write(MAX_PIECE_BYTES + bytes * 8);
    else if (kind === 'transmit') end.socket.transmit(bytes * (target % 20));
    else if (kind === 'lane') pick(rig.laneSockets, target).transmit(bytes * (target % 20));
    else if (kind === 'pause') end.wire.pause();
    else if (kind === 'resume') end.wire.resume();
    else if (kind === 'calm') await rig.clock.advance(2000);
    else await nextTurn();
  }
}

describe('tunnels that share a lane', () => {
  it('send the messages of a turn in one write', async () => {
    const { ends, laneSockets, tunnels, chat } = await createRig();
    const before = { own: ownWrites(ends), lane: laneSockets[0].writes };
    await chat(5);
    expect({ own: ownWrites(ends), lane: laneSockets[0].writes }).toEqual({ own: before.own, lane: before.lane + 1 });
    for (const [caller, callee] of tunnels) expect([callee.received, caller.received]).toEqual([caller.sent, callee.sent]);
  });

  it('stay in the lane for many times its window', async () => {
    const { ends, chat } = await createRig();
    const before = ownWrites(ends);
    for (let round = 0; round < 30; round++) await chat(100);
    expect(ownWrites(ends)).toBe(before);
  });

  it('deliver every byte in order and before the finish, however the connections overtake each other', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(action, { maxLength: 60, size: 'max' }), async (actions) => {
        const rig = await createRig();
        await perform(rig, actions);
        for (const end of rig.ends) end.finish();
        for (const end of rig.ends) end.wire.resume();
        await rig.settle();
        expect(rig.laneErrors).toEqual([]);
        for (const [caller, callee] of rig.tunnels) expect([callee.finishedAt, caller.finishedAt]).toEqual([caller.sent, callee.sent]);
      }),
    );
  });

  it('deliver all or end when the lane breaks, and never skip a byte', async () => {
    const actions = fc.array(action, { maxLength: 30, size: 'max' });
    await fc.assert(
      fc.asyncProperty(actions, fc.nat(1), actions, async (before, side, after) => {
        const rig = await createRig();
        await perform(rig, before);
        for (const socket of rig.laneSockets) socket.onItsWay = Buffer.alloc(0);
        pick(rig.laneSockets, side).destroy();
        await perform(rig, after);
        for (const end of rig.ends) end.finish();
        for (const end of rig.ends) end.wire.resume();
        await rig.settle();
        for (const [from, to] of [...rig.tunnels, ...rig.tunnels.map(([caller, callee]) => [callee, caller] as const)]) {
          expect(from.sent.startsWith(to.received)).toBe(true);
          if (to.finishedAt === undefined) expect(to.ended).toBeDefined();
          else expect(to.finishedAt).toBe(from.sent);
        }
      }),
    );
  });

  it('return to their own connections when the load ends, and then survive the lane', async () => {
    const { clock, ends, tunnels, laneSockets, settle, chat } = await createRig();
    await clock.advance(2000);
    await settle();
    laneSockets[0].destroy();
    await settle();
    await chat(WRITES_PER_ROUND);
    expect(ends.filter(({ ended }) => ended !== undefined)).toEqual([]);
    for (const [caller, callee] of tunnels) expect(callee.received).toBe(caller.sent);
  });

  it('give a reader that has stopped at most one window, and hold up no other', async () => {
    const { first, tunnels, chat } = await createRig();
    const [caller, stopped] = first;
    const before = stopped.received.length;
    stopped.wire.pause();
    for (let round = 0; round < 50; round++) await chat(100);
    expect(stopped.received.length - before).toBeLessThan(WINDOW_BYTES);
    expect(caller.sent.length - before).toBeGreaterThan(WINDOW_BYTES);
    for (const [from, to] of tunnels.slice(1)) expect(to.received).toBe(from.sent);
    stopped.wire.resume();
    await chat(1);
    expect(stopped.received).toBe(caller.sent);
  });

  it("read a closed connection's last frames only after the pieces that were sent before them", async () => {
    const { first, settle } = await createRig();
    const [caller, callee] = first;
    caller.write(20);
    caller.finish();
    caller.wire.close();
    for (let turn = 0; turn < 3; turn++) await nextTurn(caller.socket.transmit());
    expect([callee.finishedAt, callee.ended]).toEqual([undefined, undefined]);
    await settle();
    expect([callee.finishedAt, callee.ended]).toEqual([caller.sent, 'cleanly']);
  });
});

describe('a lane whose caller breaks the protocol', () => {
  const frame = (type: FrameType, number: number, payload: Uint8Array = Buffer.alloc(0)): Buffer =>
    encodeFrame(type, Buffer.concat([Buffer.from([0, 0, 0, number]), payload]));
  const times = (count: number, bytes: Buffer): Buffer => Buffer.concat(Array.from({ length: count }, () => bytes));

  it.each([
    ['piece without credit', times(20, frame(FRAME.piece, 1, Buffer.alloc(MAX_PIECE_BYTES)))],
    ['piece without credit', times(1100, frame(FRAME.piece, 1))],
    ['leave without a piece', times(2, frame(FRAME.leave, 1))],
    ['credit for bytes that were not sent', frame(FRAME.credit, 1, Buffer.from([0, 1, 0, 0]))],
    ['stream 1 is not new', frame(FRAME.join, 1, Buffer.from([1]))],
    ['unexpected frame of type 9', frame(FRAME.hello, 0)],
    ['unexpected frame of type 1', encodeFrame(FRAME.open, 'socat')],
    ['without a stream number', encodeFrame(FRAME.piece, 'x')],
    ['data frame in a lane', encodeFrame(FRAME.data, 'x')],
    ['detour frame in a lane', encodeFrame(FRAME.detour)],
  ])('is closed with "%s"', async (reason, bytes) => {
    const { first, laneSockets, laneErrors } = await createRig();
    first[1].wire.pause();
    laneSockets[1].push(bytes);
    await nextTurn();
    expect(laneErrors).toEqual([expect.any(FrameError)]);
    expect(laneErrors[0]?.message).toContain(reason);
  });
});

describe('the load gauge', () => {
  async function isBusyAfter(writers: number, roundMs: number): Promise<boolean> {
    const clock = new FakeClock();
    const gauge = new LoadGauge(clock, () => undefined);
    const all = Array.from({ length: writers }, () => ({ lastRound: 0 }));
    await clock.advance(roundMs);
    return Array.from({ length: WRITES_PER_ROUND }, (_, index) => gauge.count(pick(all, index))).at(-1) === true;
  }

  it('asks for enough writers and enough writes', async () => {
    expect(await isBusyAfter(MIN_WRITERS, 32)).toBe(true);
    expect(await isBusyAfter(MIN_WRITERS - 1, 1)).toBe(false);
    expect(await isBusyAfter(40, 33)).toBe(false);
  });
});
