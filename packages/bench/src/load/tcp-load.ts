import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { type Caller, type CallerEvents, type CallersOptions, callersLoad } from './callers.ts';
import { openConnection } from './connection.ts';
import { type Load, type Metered, startMeter } from './sample.ts';

const MIB = 2 ** 20;
const MESSAGE = Buffer.alloc(64, 'x');
/** The application drops the bytes of a connection that begins with this byte, and echoes all others. */
const SINK = 's'.charCodeAt(0);
const STREAM_CHUNK = Buffer.alloc(256 * 1024, SINK);

/** The application behind sidecars that carry TCP. */
export class TcpApplication {
  /** The bytes that streams have delivered. */
  receivedBytes = 0;

  readonly server: Server = createServer({ noDelay: true }, (socket) => {
    const echo = (chunk: Buffer): void => void socket.write(chunk);
    const drop = (chunk: Buffer): void => void (this.receivedBytes += chunk.length);
    socket.on('error', () => undefined);
    socket.once('data', (first: Buffer) => {
      const onData = first[0] === SINK ? drop : echo;
      socket.on('data', onData);
      onData(first);
    });
  });
}

/** A load of messages of 64 bytes on persistent connections. */
export function echoLoad(port: number, options: CallersOptions): Load {
  return callersLoad(options, (events) => createEchoCaller(port, events));
}

/** A load that opens a connection for each echo. */
export function connectionLoad(port: number, options: CallersOptions): Load {
  return callersLoad(options, (events) => {
    let caller: Caller | undefined;
    const call = (): void => {
      caller?.close();
      caller = createEchoCaller(port, events);
      caller.call();
    };
    return { call, close: () => caller?.close() };
  });
}

function createEchoCaller(port: number, events: CallerEvents): Caller {
  let received = 0;
  const onChunk = (chunk: Buffer): void => {
    const end = received + chunk.length;
    if (end > MESSAGE.length || chunk.compare(MESSAGE, received, end) !== 0) return events.onError(new Error('wrong echo'));
    received = end % MESSAGE.length;
    if (received === 0) events.onAnswer();
  };
  const socket = openConnection(port, onChunk, events.onError);
  return { call: () => void socket.write(MESSAGE), close: () => socket.destroy() };
}

/** A load of streams to the application. Its value is the Gbit/s that arrive there, and its costs are those of one MiB. */
export function streamLoad(port: number, streams: number, application: TcpApplication, program: Metered): Load {
  return async (durationMs) => {
    const endMs = performance.now() + durationMs;
    const bytesBefore = application.receivedBytes;
    const stop = startMeter(program);
    const sockets = Array.from({ length: streams }, () => connect(port, '127.0.0.1'));
    const sendUntilEnd = async (socket: Socket): Promise<void> => {
      do {
        if (!socket.write(STREAM_CHUNK)) await once(socket, 'drain');
      } while (performance.now() < endMs);
      await once(socket.end().resume(), 'close');
    };
    try {
      // The connections close when the application has read their last byte, so nothing of this load is left for the next one.
      await Promise.all(sockets.map(sendUntilEnd));
    } finally {
      for (const socket of sockets) socket.destroy();
    }
    const bytes = application.receivedBytes - bytesBefore;
    const sample = stop(bytes / MIB);
    const sentBytes = sockets.reduce((sum, socket) => sum + socket.bytesWritten, 0);
    if (bytes !== sentBytes) throw new Error(`${bytes} of ${sentBytes} bytes arrived`);
    return { ...sample, value: (sample.value * MIB * 8) / 1e9 };
  };
}
