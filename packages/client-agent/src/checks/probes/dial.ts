import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { parseHostPort } from '@lictor/base';
import { lookupWith } from '@lictor/base/system';
import type { Probe } from '../runner.ts';
import { type ProbeContext, probeTlsOptions, startDeadline, timeoutMs } from './context.ts';
import { dialErrorText, timeoutText } from './go-errors.ts';
import { explainLinkLocal, resolverOf } from './lookup.ts';

/** A failed connection, with Go's text. */
export class DialError extends Error {
  override readonly name = 'DialError';
}

export interface DialOptions {
  readonly useTls: boolean;
  readonly alpnProtocols?: readonly string[];
  readonly timeoutMs: number;
}

/** Connects to `target` (`host:port`). The caller destroys the socket, which already has an error handler. @throws DialError */
export async function dial(context: ProbeContext, target: string, options: DialOptions, signal: AbortSignal): Promise<Socket> {
  const address = parseHostPort(target);
  if (address === undefined) throw new DialError(`dial tcp: address ${target}: missing port in address`);
  const host = address.host === '' ? '127.0.0.1' : address.host;
  const refusal = context.refuseLinkLocal ? explainLinkLocal(host) : undefined;
  if (refusal !== undefined) throw new DialError(refusal);
  const tls = options.useTls ? await probeTlsOptions(context, host) : undefined;
  using deadline = startDeadline(context.clock, options.timeoutMs, signal);
  const base = { host, port: address.port, lookup: lookupWith(resolverOf(context)) };
  const alpn = options.alpnProtocols && { ALPNProtocols: [...options.alpnProtocols] };
  const socket = tls === undefined ? connect(base) : connectTls({ ...base, ...tls, ...alpn });
  try {
    await connected(socket, options.useTls ? 'secureConnect' : 'connect', deadline.signal);
    return socket;
  } catch (error) {
    socket.destroy();
    throw new DialError(deadline.isOver() ? timeoutText('tcp', target) : dialErrorText('tcp', target, error));
  }
}

function connected(socket: Socket, event: 'connect' | 'secureConnect', signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    // The listener stays for the socket's life: an error without a listener would end the process.
    socket.on('error', reject);
    socket.once(event, () => resolve());
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    if (signal.aborted) reject(signal.reason as Error);
  });
}

/** Passes when a connection opens. */
export function createTcpProbe(context: ProbeContext): Probe {
  const { TCP: target, TCPUseTLS: useTls } = context.definition;
  const kind = useTls ? 'TCP+TLS' : 'TCP';
  return async (signal) => {
    try {
      const socket = await dial(context, target, { useTls, timeoutMs: timeoutMs(context.definition) }, signal);
      socket.destroy();
      return { status: 'passing', output: `${kind} connect ${target}: Success` };
    } catch (error) {
      if (!(error instanceof DialError)) throw error;
      return { status: 'critical', output: error.message };
    }
  };
}
