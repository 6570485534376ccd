import { connect } from 'node:net';
import type { Writable } from 'node:stream';
import { type Clock, errorCodeOf, messageOf } from '@lictor/base';
import type { LogWriter } from '@lictor/telemetry';
import { LineQueue, type LossListener } from './line-queue.ts';
import { openUnixDatagrams } from './unix-datagrams.ts';

export interface SyslogOptions {
  /** The number of the facility (RFC 5424 section 6.2.1). */
  readonly facility: number;
  /** The paths at which the daemon may listen, in the order of preference. */
  readonly sockets: readonly string[];
}

/** The program's name in each message is Consul's, so that the daemon's rules for it go on matching. */
const TAG = 'consul';
/** Consul's severities by level. It sends `info` as notice, and `debug` as informational. */
const SEVERITIES: Readonly<Record<string, number>> = { error: 3, warn: 4, info: 5, debug: 6, trace: 7 };
const NOTICE = 5;
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
/** With three bytes for each character, a message still fits the kernel's default limit of a datagram. */
const MAX_TEXT_LENGTH = 65_536;
const TEXT_HEAD = /^\S+ \[(\w+)\] +/;
const JSON_LEVEL = /^\{"@level":"(\w+)"/;

/** Creates the writer for this machine's syslog daemon. It connects when it has a line, so the daemon may start later or restart. */
export function createSyslogWriter({ facility, sockets }: SyslogOptions, clock: Clock, listener: LossListener): LogWriter {
  let stream: Writable | undefined;
  const send = async (message: string): Promise<void> => {
    // A daemon that has restarted has a new socket, so a message that fails on the old one gets a second attempt.
    if (stream !== undefined && (await write(stream, message)) === undefined) return;
    stream?.destroy();
    stream = openFirst(sockets, clock).on('error', () => undefined);
    const error = await write(stream, message);
    if (error !== undefined) throw error;
  };
  const queue = new LineQueue(async (messages) => {
    // The listener logs, which must not happen within the call that has logged these lines.
    await Promise.resolve();
    for (const message of messages) await send(message);
  }, listener);
  return {
    write: (line) => queue.write(formatSyslogMessage(line, facility, clock.now(), process.pid)),
    flush: () => queue.flush(),
  };
}

/** Formats a line of the log as syslog(3) does. A line of text loses its time and level, which the header has; JSON stays whole. */
export function formatSyslogMessage(line: string, facility: number, timeMs: number, pid: number): string {
  const [head = '', level = JSON_LEVEL.exec(line)?.[1] ?? ''] = line.startsWith('{') ? [] : (TEXT_HEAD.exec(line) ?? []);
  const priority = facility * 8 + (SEVERITIES[level.toLowerCase()] ?? NOTICE);
  const time = new Date(timeMs);
  const stamp = `${MONTHS[time.getMonth()]} ${String(time.getDate()).padStart(2)} ${time.toTimeString().slice(0, 8)}`;
  return `<${priority}>${stamp} ${TAG}[${pid}]: ${line.slice(head.length, head.length + MAX_TEXT_LENGTH).trimEnd()}\n`;
}

/** @throws Error with the reason for each path */
function openFirst(paths: readonly string[], clock: Clock): Writable {
  const reasons: string[] = [];
  for (const path of paths) {
    try {
      return openUnixDatagrams(path, clock);
    } catch (error) {
      // Some daemons listen on a stream socket, where the line end separates messages.
      if (errorCodeOf(error) === 'EPROTOTYPE') return connect(path).resume().unref();
      reasons.push(`${path}: ${messageOf(error)}`);
    }
  }
  throw new Error(reasons.join('; '));
}

function write(stream: Writable, message: string): Promise<Error | undefined> {
  return new Promise((resolve) => stream.write(message, (error) => resolve(error ?? undefined)));
}
