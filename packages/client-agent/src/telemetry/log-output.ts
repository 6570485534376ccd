import { fstatSync, write } from 'node:fs';
import { type Clock, messageOf } from '@lictor/base';
import { standardOutput, writeFully } from '@lictor/base/system';
import type { RuntimeConfig } from '@lictor/config/internal';
import { LogHub, type LogWriter } from '@lictor/telemetry';
import { LineQueue, type LossListener, MAX_WAITING_BYTES } from './line-queue.ts';
import { RotatingLogFile } from './log-file.ts';
import { createSyslogWriter } from './syslog.ts';

const NO_LISTENER: LossListener = { onFailed: () => undefined, onRecovered: () => undefined };

/**
 * Writes to standard output (1) or standard error (2) without waiting for the reader: a terminal that Ctrl-S has stopped, or a pipe that is
 * not read, delays neither the process nor its exit. Lines are dropped after the reader has closed.
 */
export function createStreamWriter(fileDescriptor: 1 | 2, listener: LossListener = NO_LISTENER): LogWriter {
  if (isFile(fileDescriptor)) return new LineQueue((lines) => writeAll(fileDescriptor, lines.join('')), listener);
  return createBoundedWriter(standardOutput(fileDescriptor), listener);
}

/** The part of a Node stream that a writer uses. */
export interface OutputStream {
  readonly writableLength: number;
  write(line: string): unknown;
  on(event: 'error', listener: () => void): unknown;
}

/** Creates a writer that drops lines while the stream has `MAX_WAITING_BYTES` of unwritten text. */
export function createBoundedWriter(stream: OutputStream, { onRecovered }: LossListener): LogWriter {
  let isOpen = true;
  let lostLines = 0;
  // Neither a pipe after EPIPE nor a terminal after EIO works again.
  stream.on('error', () => {
    isOpen = false;
  });
  return {
    write: (line) => {
      if (!isOpen) return;
      if (stream.writableLength + line.length > MAX_WAITING_BYTES) {
        lostLines += 1;
        return;
      }
      stream.write(line);
      // The listener may log and so call this function again; the count is reset first.
      const lost = lostLines;
      lostLines = 0;
      if (lost > 0) onRecovered(lost);
    },
    flush: () => undefined,
  };
}

function isFile(fileDescriptor: number): boolean {
  try {
    return fstatSync(fileDescriptor).isFile();
  } catch {
    return false;
  }
}

function writeAll(fileDescriptor: number, text: string): Promise<void> {
  return writeFully(Buffer.from(text), (rest) => writeOnce(fileDescriptor, rest));
}

function writeOnce(fileDescriptor: number, bytes: Uint8Array): Promise<number> {
  return new Promise((resolve, reject) => {
    write(fileDescriptor, bytes, (error, count) => (error === null ? resolve(count) : reject(error)));
  });
}

/** Creates the configured log: standard output, and optionally a file and syslog. Each reports the failures of the others. */
export function createLogHub(config: Pick<RuntimeConfig, 'log'>, clock: Clock): LogHub {
  const { log } = config;
  const writers: LogWriter[] = [];
  const hub = new LogHub({ level: log.level, json: log.json, writers, clock });
  const logger = hub.logger('agent');
  const reportLosses = (destination: string): LossListener => ({
    onFailed: (error) =>
      logger.warn(`${destination} cannot be written; log lines are lost until it works again`, { error: messageOf(error) }),
    onRecovered: (lines) => logger.warn(`${destination} can be written again; log lines were lost`, { lines }),
  });
  writers.push(createStreamWriter(1, reportLosses('standard output')));
  if (log.file !== '') {
    const { file: path, rotateBytes, rotateDurationMs, rotateMaxFiles: maxFiles } = log;
    const onRotationFailed = (error: unknown): void =>
      logger.warn('the log file cannot be rotated and continues to grow', { file: path, error: messageOf(error) });
    const listener = reportLosses('the log file');
    writers.push(new RotatingLogFile({ path, rotateBytes, rotateDurationMs, maxFiles, clock, listener, onRotationFailed }));
  }
  if (log.syslog !== undefined) writers.push(createSyslogWriter(log.syslog, clock, reportLosses('syslog')));
  return hub;
}
