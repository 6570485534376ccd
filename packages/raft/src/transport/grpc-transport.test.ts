import { connect as connectSocket } from 'node:net';
import { queryObjects } from 'node:v8';
import * as grpc from '@grpc/grpc-js';
import { type Clock, silentMetrics } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { closed, until } from '@lictor/test-kit';
import { afterEach, describe, expect, it } from 'vitest';
import type { SnapshotMeta } from '../core/entry.ts';
import { EMPTY_MEMBERSHIP } from '../core/membership.ts';
import type { Message, SnapshotRequest } from '../core/message.ts';
import type { SnapshotReceiver, StoredSnapshot } from '../driver/ports.ts';
import { encodeFrame, MAX_MESSAGES } from './codec.ts';
import { GrpcTransport, type GrpcTransportOptions, type RaftCall } from './grpc-transport.ts';
import { EXCHANGE, METADATA } from './protocol.ts';
import { listening, type Listening } from './testing/listening.ts';

interface ServerOptions extends Partial<Pick<GrpcTransportOptions, 'clusterId' | 'authorize'>> {
  readonly port?: number;
  readonly clock?: Clock;
}

class Server {
  readonly received: Message[] = [];
  readonly log = new MemoryLogger('raft');
  readonly counters = new Map<string, number>();
  readonly transport: GrpcTransport;
  readonly #listening: Listening;
  /** The bytes that earlier attempts at a snapshot have left. */
  kept = Buffer.alloc(0);
  installed: Buffer | undefined;
  failAfterBytes = Infinity;
  closed = 0;

  private constructor(id: string, at: Listening, { clusterId = 'c', clock = systemClock, ...options }: ServerOptions) {
    this.#listening = at;
    const incrCounter = (name: string, value = 1): void => void this.counters.set(name, (this.counters.get(name) ?? 0) + value);
    this.transport = new GrpcTransport(
      { id, clusterId, server: at.server, ...options },
      { clock, logger: this.log, metrics: { ...silentMetrics, incrCounter } },
    );
    started.push(this);
  }

  /** Creates a server that listens and has the service, but is not started. */
  static async create(id: string, { port, ...options }: ServerOptions = {}): Promise<Server> {
    return new Server(id, await listening(port), options);
  }

  static async start(id: string, options: ServerOptions = {}): Promise<Server> {
    const server = await Server.create(id, options);
    await server.start();
    return server;
  }

  get address(): string {
    return this.#listening.address;
  }

  start(): Promise<void> {
    return this.transport.start({
      receive: (message) => {
        this.received.push(message);
        changed();
      },
      receiveSnapshot: () => Promise.resolve(this.#receiver()),
    });
  }

  async stop(): Promise<void> {
    await this.transport.stop();
    this.#listening.stop();
  }

  #receiver(): SnapshotReceiver {
    return {
      offset: this.kept.length,
      append: (bytes) => {
        this.kept = Buffer.concat([this.kept, bytes]);
        return this.kept.length > this.failAfterBytes ? Promise.reject(new Error('disk full')) : Promise.resolve();
      },
      finish: () => {
        this.installed = this.kept;
        return Promise.resolve({} as StoredSnapshot);
      },
      close: () => {
        this.closed++;
        changed();
        return Promise.resolve();
      },
    };
  }
}

const TICK_MS = 5;
const started: Server[] = [];
afterEach(async () => {
  for (const server of started.splice(0)) await server.stop();
});

function connect(a: Server, b: Server): void {
  a.transport.setPeers(new Map([['b', b.address]]));
  b.transport.setPeers(new Map([['a', a.address]]));
}

async function pair(ofB: ServerOptions = {}): Promise<readonly [Server, Server]> {
  const a = await Server.start('a');
  const b = await Server.start('b', ofB);
  connect(a, b);
  return [a, b];
}

const waiting: (() => void)[] = [];

/** Wakes `until` after a server has received something or closed a receiver. */
function changed(): void {
  for (const wake of waiting.splice(0)) wake();
}

/** Repeats a message as a node does with each tick, since messages are dropped while there is no connection. */
async function sendUntil(from: Server, message: Message, condition: () => boolean): Promise<void> {
  for (const _ of Array(1000)) {
    from.transport.send(message);
    await new Promise((wake) => setTimeout(wake, TICK_MS));
    if (condition()) return;
  }
  throw new Error('the message did not arrive in a thousand attempts');
}

const heartbeat = (from: string, to: string, round: number): Message => ({ type: 'heartbeat', from, to, term: 1, commit: 0, round });
const portOf = ({ address }: Server): number => Number(address.split(':')[1]);
const rounds = ({ received }: Server): number[] => received.map((message) => (message.type === 'heartbeat' ? message.round : -1));

function callerTo(server: Server): grpc.ClientWritableStream<Buffer> {
  const client = new grpc.Client(server.address, grpc.credentials.createInsecure());
  const metadata = new grpc.Metadata();
  metadata.set(METADATA.cluster, 'c');
  metadata.set(METADATA.from, 'z');
  const { path, requestSerialize, responseDeserialize } = EXCHANGE;
  const stream = client.makeClientStreamRequest(path, requestSerialize, responseDeserialize, metadata, () => client.close());
  stream.on('error', () => undefined);
  return stream;
}

function statusOf(stream: grpc.ClientWritableStream<Buffer>): Promise<grpc.StatusObject> {
  return new Promise((resolve) => stream.on('status', resolve));
}

const meta: SnapshotMeta = { index: 7, term: 2, membership: { ...EMPTY_MEMBERSHIP, voters: ['a', 'b'] } };
const snapshotMessage: SnapshotRequest = { type: 'snapshot', from: 'a', to: 'b', term: 3, snapshot: meta };
const data = Buffer.alloc(3_000_000, 'snapshot ');
const storedSnapshot = (reads: number[] = []): StoredSnapshot => ({
  meta,
  sizeBytes: data.length,
  state: () => storedSnapshot().read(),
  read: async function* (offset = 0) {
    reads.push(offset);
    for (let at = offset; at < data.length; at += 700_000) yield await Promise.resolve(data.subarray(at, at + 700_000));
  },
});

describe('messages', () => {
  it('arrive in order in both directions', async () => {
    const [a, b] = await pair();
    for (let round = 1; round <= 1000; round++) {
      a.transport.send(heartbeat('a', 'b', round));
      b.transport.send(heartbeat('b', 'a', round));
    }
    const all = Array.from({ length: 1000 }, (_, position) => position + 1);
    await until(() => a.received.length === 1000 && b.received.length === 1000);
    expect([rounds(a), rounds(b)]).toEqual([all, all]);
  });

  it('are not kept once they were sent', async () => {
    const [a, b] = await pair();
    const before = queryObjects(Buffer, { format: 'count' });
    for (let round = 1; round <= 400; round++) {
      a.transport.send(heartbeat('a', 'b', round));
      await new Promise<void>((wake) => waiting.push(wake));
    }
    expect(b.received).toHaveLength(400);
    expect(queryObjects(Buffer, { format: 'count' }) - before).toBeLessThan(100);
  });

  it('reach a server that returns without a pause after the failed attempts, because it calls first', async () => {
    // This clock stands still, so no pause ever ends.
    const a = await Server.start('a', { clock: new FakeClock() });
    const gone = await Server.start('b');
    await gone.stop();
    a.transport.setPeers(new Map([['b', gone.address]]));
    await sendUntil(a, heartbeat('a', 'b', 1), () => a.counters.has('raft.rpc.dropped'));
    const b = await Server.start('b', { port: portOf(gone) });
    b.transport.setPeers(new Map([['a', a.address]]));
    await sendUntil(a, heartbeat('a', 'b', 2), () => b.received.length > 0);
    expect(rounds(b)).toContain(2);
  });

  it('reach a server that has restarted at the same address', async () => {
    const [a, b] = await pair();
    a.transport.send(heartbeat('a', 'b', 1));
    await until(() => b.received.length === 1);
    const port = portOf(b);
    await b.stop();
    const again = await Server.start('b', { port });
    await sendUntil(a, heartbeat('a', 'b', 2), () => again.received.length > 0);
    expect(new Set(rounds(again))).toEqual(new Set([2]));
  });

  it('are dropped if the peer is unknown, or if too many wait for an unreachable peer', async () => {
    const a = await Server.start('a');
    a.transport.setPeers(new Map([['b', '127.0.0.1:1']]));
    const data = Buffer.alloc(1024 * 1024);
    for (let index = 1; index <= 100; index++) {
      a.transport.send({
        type: 'append',
        from: 'a',
        to: 'b',
        term: 1,
        prevIndex: index - 1,
        prevTerm: 0,
        commit: 0,
        entries: [{ index, term: 1, kind: 'command', data }],
      });
    }
    a.transport.send(heartbeat('a', 'unknown', 1));
    expect(a.counters.get('raft.rpc.dropped')).toBeGreaterThan(60);
    expect(a.counters.get('raft.rpc.dropped')).toBeLessThan(101);
  });

  it('of another cluster are refused, and both sides log it', async () => {
    const [a, b] = await pair({ clusterId: 'other' });
    await sendUntil(a, heartbeat('a', 'b', 1), () => a.log.lines.length > 0);
    expect(String(a.log.lines[0]?.fields['error'])).toBe('this server belongs to cluster other, not c');
    expect(b.received).toEqual([]);
  });
});

describe('a service whose node has not started', () => {
  it('refuses calls until the node starts', async () => {
    const a = await Server.start('a');
    const b = await Server.create('b');
    connect(a, b);
    expect(await statusOf(callerTo(b))).toMatchObject({ code: grpc.status.UNAVAILABLE });
    await b.start();
    await sendUntil(a, heartbeat('a', 'b', 1), () => b.received.length > 0);
  });

  it('ends open calls and refuses new ones after a stop, while its gRPC server runs on', async () => {
    const [a, b] = await pair();
    a.transport.send(heartbeat('a', 'b', 1));
    const caller = callerTo(b);
    const ended = statusOf(caller);
    caller.write(encodeFrame([heartbeat('z', 'b', 2)]));
    await until(() => b.received.length === 2);
    await b.transport.stop();
    expect(await ended).toMatchObject({ code: grpc.status.UNAVAILABLE });
    expect(await statusOf(callerTo(b))).toMatchObject({ code: grpc.status.UNAVAILABLE });
  });
});

describe('a caller that is not authorised', () => {
  const message = 'only servers of dc1 may';
  const authorize = ({ metadata }: RaftCall): string | undefined => (metadata.get(METADATA.from)[0] === 'a' ? undefined : message);

  it('is refused with the reason and counted, while other callers are served', async () => {
    const [a, b] = await pair({ authorize });
    expect(await statusOf(callerTo(b))).toMatchObject({ code: grpc.status.PERMISSION_DENIED, details: message });
    expect(b.counters.get('raft.rpc.denied')).toBe(1);
    a.transport.send(heartbeat('a', 'b', 1));
    await until(() => b.received.length === 1);
  });

  it('cannot send a snapshot', async () => {
    const [a, b] = await pair({ authorize: () => message });
    expect(await a.transport.sendSnapshot(snapshotMessage, storedSnapshot())).toBe(false);
    // The stream for messages is refused as well.
    await until(() => b.counters.get('raft.rpc.denied') === 2);
    expect(b.kept).toHaveLength(0);
  });

  it('is also refused when the check itself fails', async () => {
    const broken = (): never => {
      throw new Error('no certificate');
    };
    const b = await Server.start('b', { authorize: broken });
    expect(await statusOf(callerTo(b))).toMatchObject({ code: grpc.status.PERMISSION_DENIED, details: 'not authorised' });
  });
});

describe('a misbehaving peer', () => {
  it('loses its connection after an invalid frame, and other peers keep theirs', async () => {
    const [a, b] = await pair();
    const caller = callerTo(b);
    const ended = statusOf(caller);
    caller.write(Buffer.from('garbage'));
    await ended;
    expect(b.log.lines.some(({ message }) => message.includes('invalid frame'))).toBe(true);
    a.transport.send(heartbeat('a', 'b', 1));
    await until(() => b.received.length === 1);
  });

  it('cannot send messages in the name of another server, or addressed to one', async () => {
    const [, b] = await pair();
    const caller = callerTo(b);
    caller.write(encodeFrame([heartbeat('a', 'b', 1), heartbeat('z', 'c', 2), heartbeat('z', 'b', 3)]));
    await until(() => b.received.length > 0);
    expect(rounds(b)).toEqual([3]);
  });

  it('can send bytes that are not HTTP/2 without harm to other peers', async () => {
    const [a, b] = await pair();
    const socket = connectSocket(portOf(b), '127.0.0.1');
    socket.write(Buffer.alloc(100_000, 'x'));
    socket.on('error', () => undefined).resume();
    await closed(socket);
    a.transport.send(heartbeat('a', 'b', 1));
    await until(() => b.received.length === 1);
    expect(rounds(b)).toEqual([1]);
  });
});

describe('a snapshot', () => {
  it('arrives complete and before its message', async () => {
    const [a, b] = await pair();
    expect(await a.transport.sendSnapshot(snapshotMessage, storedSnapshot())).toBe(true);
    expect(b.installed?.equals(data)).toBe(true);
    await until(() => b.received.length === 1);
    expect(b.received).toEqual([snapshotMessage]);
  });

  it('continues after an interrupted attempt', async () => {
    const [a, b] = await pair();
    b.failAfterBytes = 1_000_000;
    expect(await a.transport.sendSnapshot(snapshotMessage, storedSnapshot())).toBe(false);
    expect(b.received).toEqual([]);
    await until(() => b.closed === 1);
    const kept = b.kept.length;
    expect(kept).toBeGreaterThan(1_000_000);
    b.failAfterBytes = Infinity;
    const reads: number[] = [];
    expect(await a.transport.sendSnapshot(snapshotMessage, storedSnapshot(reads))).toBe(true);
    expect(reads).toEqual([kept]);
    expect(b.installed?.equals(data)).toBe(true);
  });

  it('to an unreachable server is reported as not delivered', async () => {
    const a = await Server.start('a');
    a.transport.setPeers(new Map([['b', '127.0.0.1:1']]));
    expect(await a.transport.sendSnapshot(snapshotMessage, storedSnapshot())).toBe(false);
    expect(await a.transport.sendSnapshot({ ...snapshotMessage, to: 'unknown' }, storedSnapshot())).toBe(false);
  });
});

it('sends no more messages in a frame than a peer takes', async () => {
  const [a, b] = await pair();
  await sendUntil(a, heartbeat('a', 'b', 0), () => b.received.length > 0);
  for (let round = 1; round <= MAX_MESSAGES + 1; round++) a.transport.send(heartbeat('a', 'b', round));
  await until(() => rounds(b).filter((round) => round > 0).length === MAX_MESSAGES + 1);
});
