import { messageOf } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config';
import type { Clock } from '@lictor/protocol';
import type { LossListener } from './line-queue.ts';
import { RotatingLogFile } from './log-file.ts';
import { LogHub, type LogWriter } from './log-hub.ts';
import { createStreamWriter } from './log-output.ts';

/** Creates the configured log: standard output, and an optional file. Each reports the failures of the other. */
export function createLogHub(config: Pick<RuntimeConfig, 'log'>, clock: Clock): LogHub {
  const { log } = config;
  const writers: LogWriter[] = [];
  const hub = new LogHub({ level: log.level, json: log.json, writers, clock });
  const logger = hub.logger('agent');
  const tell = (destination: string): LossListener => ({
    onFailed: (error) =>
      logger.warn(`${destination} cannot be written; log lines are lost until it works again`, { error: messageOf(error) }),
    onRecovered: (lines) => logger.warn(`${destination} can be written again; log lines were lost`, { lines }),
  });
  writers.push(createStreamWriter(1, tell('standard output')));
  if (log.file !== '') {
    const { file: path, rotateBytes, rotateDurationMs, rotateMaxFiles: maxFiles } = log;
    const onRotationFailed = (error: unknown): void =>
      logger.warn('the log file cannot be renamed and continues to grow', { file: path, error: messageOf(error) });
    const listener = tell('the log file');
    writers.push(new RotatingLogFile({ path, rotateBytes, rotateDurationMs, maxFiles, clock, listener, onRotationFailed }));
  }
  return hub;
}
