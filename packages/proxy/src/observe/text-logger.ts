import { type Clock, LOG_LEVELS, type LogFields, type Logger, type LogLevel } from '@lictor/base';
import { formatLogJson, formatLogText } from '@lictor/base/telemetry';

export interface TextLoggerOptions {
  /** The logger's name, which each line shows, such as `proxy`. */
  readonly name: string;
  /** The least severe level that is written. */
  readonly level: LogLevel;
  /** Writes each line as a JSON object instead of text. */
  readonly json: boolean;
  /** The source of the lines' timestamps. */
  readonly clock: Clock;
  /** Receives each line, without a line break. */
  readonly writeLine: (line: string) => void;
}

/** Creates a logger that writes the text or JSON format of HashiCorp's hclog, as Consul does. */
export function createTextLogger(options: TextLoggerOptions): Logger {
  return loggerWith(options, {});
}

function loggerWith(options: TextLoggerOptions, bound: LogFields): Logger {
  const { json, name: module, clock, writeLine } = options;
  const threshold = LOG_LEVELS.indexOf(options.level);
  const at = (level: LogLevel) => (message: string, fields?: LogFields) => {
    if (LOG_LEVELS.indexOf(level) < threshold) return;
    const record = { timeMs: clock.now(), level, module, message, fields: { ...bound, ...fields } };
    writeLine(json ? formatLogJson(record) : formatLogText(record));
  };
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    named: (name) => loggerWith({ ...options, name: `${module}.${name}` }, bound),
    with: (fields) => loggerWith(options, { ...bound, ...fields }),
  };
}
