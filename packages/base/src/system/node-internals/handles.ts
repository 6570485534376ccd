import { Server, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';

/** The private parts of Node that Lictor uses, each with what is off without it. */
const PARTS = {
  fd: 'transparent mode of the built-in proxy, and the reserve of file descriptors',
  onconnection: 'accepting connections in batches, and handing listeners to a new proxy process',
  asyncReset: 'restarting only the failed proxy of a node proxy',
  setBlocking: 'logging to a stopped terminal without stopping the process',
  useUserBuffer: 'reading all sockets into one buffer, and DNS replies from the asked address',
  getpeername: 'plain addresses for the IPv4 clients of a dual-stack listener',
  kBuffer: 'reading all sockets into one buffer',
  _parent: 'the message for a client that speaks HTTP to an HTTPS port, and resetting TLS connections',
  messaging_transfer_symbol: 'worker threads',
} as const;

type Part = keyof typeof PARTS;

/** The part of a socket's handle that switches reading on and off without the knowledge of its stream. */
export interface ReadHandle {
  /** Whether the stream wants to read. It is false while the stream is paused for backpressure. */
  reading?: boolean;
  readStart(): unknown;
  readStop(): unknown;
}

export interface HandleAddress {
  address?: string;
  family?: string;
}

/** The libuv handle below a socket, a terminal or a server. Each kind has only some of these members. */
export interface Handle extends ReadHandle {
  readonly fd: number;
  readonly constructor: new (type: number) => Handle;
  open(fd: number): number;
  close(): void;
  onread(): void;
  getpeername(result: HandleAddress): number;
  getsockname(result: HandleAddress): number;
  /** The handle below that of a TLS socket. */
  readonly _parent?: Partial<Handle>;
  /** Closes a TCP connection with a reset. */
  readonly reset: () => void;
  onconnection(status: number, connection: unknown): void;
  asyncReset(resource: object): void;
  setBlocking(isBlocking: boolean): number;
  useUserBuffer(buffer: Buffer): void;
}

const reported = new Set<Part>();
/** The keys that the documented option `onread` sets. They are the same for all sockets of a process. */
let readKeys: readonly (symbol | undefined)[] | undefined;

/** Warns once for each part. This is a warning of the process, because it also concerns programs that give the SDK no logger. */
export function reportMissing(part: Part): undefined {
  if (!reported.has(part)) process.emitWarning(`Node.js ${process.version} lacks ${part}, so this is off: ${PARTS[part]}`, 'LictorWarning');
  reported.add(part);
}

export function findSymbol(owner: object, description: string): symbol | undefined {
  return Object.getOwnPropertySymbols(owner).find((symbol) => symbol.description === description);
}

/** Returns the file descriptor of a socket, or -1 when it has none. */
export function descriptorOf(socket: Socket): number {
  return handleWith(socket, 'fd')?.fd ?? -1;
}

/** Returns the handle of a server that listens. */
export function listenerHandleOf(server: Server): Handle | undefined {
  return handleWith(server, 'onconnection');
}

/** Makes later callbacks run in the present store of each `AsyncLocalStorage`, as Node's HTTP agent does for a reused socket. */
export function bindToAsyncContext(socket: Server | Socket): void {
  const handle = handleWith(socket, 'asyncReset');
  handle?.asyncReset(handle);
}

/** Clears or sets O_NONBLOCK on a terminal, pipe or socket. */
export function setBlocking(output: Socket, isBlocking: boolean): void {
  handleWith(output, 'setBlocking')?.setBlocking(isBlocking);
}

/** Returns the TCP socket below an accepted TLS socket. */
export function plainSocketOf(socket: TLSSocket & { readonly _parent?: Socket | null }): Socket | undefined {
  return socket._parent === undefined ? reportMissing('_parent') : (socket._parent ?? undefined);
}

/**
 * Closes a socket with a TCP reset, also below TLS, so that the peer does not mistake a truncated stream for a complete one. A Unix socket
 * has no reset, and is closed normally. Node's `resetAndDestroy` throws for both.
 */
export function resetSocket(socket: Duplex, error?: Error): void {
  const handle = tcpHandleOf(socket);
  // A stream that has been written to its end is not truncated. Node also never closes a socket that is reset during its shutdown.
  if (handle !== undefined && !isShutDown(socket)) handle.close = handle.reset;
  socket.destroy(error);
}

/** Whether the kernel has dropped a TCP connection that this side still writes to, after a reset or unanswered keep-alive probes. */
export function isReset(socket: Socket): boolean {
  return !isShutDown(socket) && (tcpHandleOf(socket)?.getpeername({}) ?? 0) !== 0;
}

/**
 * Does what the option `onread` of `net.connect` does, which an accepted socket cannot be given.
 * @returns the socket's handle, or undefined when the socket goes on emitting `data`
 */
export function readInto(socket: Socket, buffer: Buffer, onRead: (bytes: number) => boolean): ReadHandle | undefined {
  const handle = handleWith(socket, 'useUserBuffer');
  if (handle === undefined) return undefined;
  const [bufferKey, callbackKey] = (readKeys ??= [findSymbol(socket, 'kBuffer'), findSymbol(socket, 'kBufferCb')]);
  if (bufferKey === undefined || callbackKey === undefined) return reportMissing('kBuffer');
  Reflect.set(socket, bufferKey, buffer);
  Reflect.set(socket, callbackKey, onRead);
  handle.useUserBuffer(buffer);
  return handle;
}

function isShutDown(socket: Duplex): boolean {
  return socket.writableEnded && socket.writableLength === 0;
}

function tcpHandleOf(socket: Duplex): Handle | undefined {
  let handle = 'encrypted' in socket ? handleWith(socket, '_parent') : (Reflect.get(socket, '_handle') as Partial<Handle> | null);
  while (handle?._parent !== undefined) handle = handle._parent;
  return handle?.reset === undefined ? undefined : (handle as Handle);
}

export function handleWith(owner: object, part: Part & keyof Handle): Handle | undefined {
  const handle = Reflect.get(owner, '_handle') as Partial<Handle> | null | undefined;
  if (handle?.[part] !== undefined) return handle as Handle;
  // A closed socket has the handle null, and a stream that only imitates a socket has none.
  return handle !== null && (owner instanceof Socket || owner instanceof Server) ? reportMissing(part) : undefined;
}
