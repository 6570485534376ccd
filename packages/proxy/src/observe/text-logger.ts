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
  return new TextLogger(options, {});
}

class TextLogger implements Logger {
  readonly #options: TextLoggerOptions;
  readonly #fields: LogFields;
  readonly #threshold: number;

  constructor(options: TextLoggerOptions, fields: LogFields) {
    this.#options = options;
    this.#fields = fields;
    this.#threshold = LOG_LEVELS.indexOf(options.level);
  }

  trace(message: string, fields?: LogFields): void {
    this.#write('trace', message, fields);
  }
  debug(message: string, fields?: LogFields): void {
    this.#write('debug', message, fields);
  }
  info(message: string, fields?: LogFields): void {
    this.#write('info', message, fields);
  }
  warn(message: string, fields?: LogFields): void {
    this.#write('warn', message, fields);
  }
  error(message: string, fields?: LogFields): void {
    this.#write('error', message, fields);
  }
  named(name: string): Logger {
    return new TextLogger({ ...this.#options, name: `${this.#options.name}.${name}` }, this.#fields);
  }
  with(fields: LogFields): Logger {
    return new TextLogger(this.#options, { ...this.#fields, ...fields });
  }

  #write(level: LogLevel, message: string, fields: LogFields = {}): void {
    if (LOG_LEVELS.indexOf(level) < this.#threshold) return;
    const { json, name, clock, writeLine } = this.#options;
    const record = { timeMs: clock.now(), level, module: name, message, fields: { ...this.#fields, ...fields } };
    writeLine(json ? formatLogJson(record) : formatLogText(record));
  }
}
