import { createSocket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import { errorCodeOf, parseHostPort } from '@lictor/base';
import { preferIpv4 } from '@lictor/base/system';
import type { Probe } from '../runner.ts';
import { type ProbeContext, startDeadline, timeoutMs } from './context.ts';
import { dialErrorText } from './go-errors.ts';
import { resolverOf } from './lookup.ts';

/** Sends an empty datagram. No answer is passing: only an ICMP refusal shows that nothing listens. */
export function createUdpProbe(context: ProbeContext): Probe {
  const target = context.definition.UDP;
  return async (signal) => {
    const address = parseHostPort(target);
    if (address === undefined) return { status: 'critical', output: `dial udp: address ${target}: missing port in address` };
    let host: string;
    try {
      host = preferIpv4(await resolverOf(context)(address.host || '127.0.0.1'));
    } catch (error) {
      return { status: 'critical', output: dialErrorText('udp', target, error) };
    }
    using deadline = startDeadline(context.clock, timeoutMs(context.definition), signal);
    const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
    try {
      await new Promise<void>((resolve, reject) => {
        socket.on('error', reject);
        socket.once('message', () => resolve());
        deadline.signal.addEventListener('abort', () => resolve(), { once: true });
        // A callback of `connect` would also be called after a failure, when `send` throws.
        socket.once('connect', () => socket.send(new Uint8Array(0))).connect(address.port, host);
      });
      return { status: 'passing', output: `UDP connect ${target}: Success` };
    } catch (error) {
      return { status: 'critical', output: readErrorText(target, error) };
    } finally {
      socket.close();
    }
  };
}

/** An ICMP refusal is reported by the read after the send. */
function readErrorText(target: string, error: unknown): string {
  if (errorCodeOf(error) === 'ECONNREFUSED') return `read udp ${target}: read: connection refused`;
  return dialErrorText('udp', target, error);
}
