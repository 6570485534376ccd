import type { Clock, LogFields, Logger, LogLevel } from '@lictor/base';
import { escapeControls, formatLogText, formatLogTime, jsonFields, type LogRecord } from '@lictor/base/telemetry';
import { pino } from 'pino';

/** A destination of formatted lines, such as standard output or a file. */
export interface LogWriter {
  write(line: string): void;
  /** Waits until all lines so far are written or lost. */
  flush(): void | Promise<void>;
}

/** A logger that can tell whether a line at a level would be written. */
export interface AgentLogger extends Logger {
  isEnabled(level: LogLevel): boolean;
}

export interface LogHubOptions {
  /** The least severe level that the writers get. */
  readonly level: LogLevel;
  /** Whether the writers get JSON lines instead of text. */
  readonly json: boolean;
  /** The destinations of the log. With none, only subscribers get lines. */
  readonly writers: readonly LogWriter[];
  /** The source of the lines' timestamps. */
  readonly clock: Pick<Clock, 'now'>;
}

/** The most lines that are queued for a subscriber, as in Consul's monitor. Further lines are dropped. */
const QUEUE_LINES = 512;
const SEVERITY: Readonly<Record<LogLevel, number>> = { trace: 0, debug: 1, info: 2, warn: 3, error: 4 };

/** The log of a process. Its writers share one level, which a reload can change; each live subscriber has its own level and format. */
export class LogHub {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #writers: readonly LogWriter[];
  readonly #json: boolean;
  readonly #subscribers = new Set<Subscriber>();
  #level: LogLevel;
  /** The least severe level of all writers and subscribers. */
  #lowest: number;

  constructor(options: LogHubOptions) {
    this.#clock = options.clock;
    this.#writers = options.writers;
    this.#json = options.json;
    this.#level = options.level;
    this.#lowest = SEVERITY[options.level];
  }

  get level(): LogLevel {
    return this.#level;
  }

  setLevel(level: LogLevel): void {
    this.#level = level;
    this.#updateLowest();
  }

  logger(name: string): AgentLogger {
    return createLogger(this, name, {});
  }

  isEnabled(level: LogLevel): boolean {
    return SEVERITY[level] >= this.#lowest;
  }

  write(level: LogLevel, module: string, message: string, fields: LogFields): void {
    if (!this.isEnabled(level)) return;
    const record: LogRecord = { timeMs: this.#clock.now(), level, module, message, fields };
    if (SEVERITY[level] >= SEVERITY[this.#level]) {
      const line = formatLine(record, this.#json);
      for (const writer of this.#writers) writer.write(line);
    }
    for (const subscriber of this.#subscribers) subscriber.offer(record);
  }

  async flush(): Promise<void> {
    await Promise.all(this.#writers.map(async (writer) => writer.flush()));
  }

  subscribe(options: { readonly level: LogLevel; readonly json: boolean }, listener: (line: string) => void): () => void {
    const subscriber = new Subscriber(options.level, options.json, listener);
    this.#subscribers.add(subscriber);
    this.#updateLowest();
    return () => {
      this.#subscribers.delete(subscriber);
      subscriber.close();
      this.#updateLowest();
    };
  }

  #updateLowest(): void {
    this.#lowest = Math.min(SEVERITY[this.#level], ...[...this.#subscribers].map((subscriber) => SEVERITY[subscriber.level]));
  }
}

/** Delivers lines outside of the call that logged them, so that a listener that logs cannot recurse. */
class Subscriber {
  readonly level: LogLevel;
  readonly #json: boolean;
  readonly #listener: (line: string) => void;
  #queue: LogRecord[] = [];
  #closed = false;

  constructor(level: LogLevel, json: boolean, listener: (line: string) => void) {
    this.level = level;
    this.#json = json;
    this.#listener = listener;
  }

  offer(record: LogRecord): void {
    if (SEVERITY[record.level] < SEVERITY[this.level] || this.#queue.length >= QUEUE_LINES) return;
    this.#queue.push(record);
    if (this.#queue.length === 1) queueMicrotask(() => this.#deliver());
  }

  close(): void {
    this.#closed = true;
  }

  #deliver(): void {
    const records = this.#queue;
    this.#queue = [];
    for (const record of records) {
      if (this.#closed) return;
      this.#listener(formatLine(record, this.#json));
    }
  }
}

function createLogger(hub: LogHub, module: string, fields: LogFields): AgentLogger {
  const at =
    (level: LogLevel) =>
    (message: string, extra?: LogFields): void =>
      hub.write(level, module, message, extra === undefined ? fields : { ...fields, ...extra });
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    named: (name) => createLogger(hub, module === '' ? name : `${module}.${name}`, fields),
    with: (more) => createLogger(hub, module, { ...fields, ...more }),
    isEnabled: (level) => hub.isEnabled(level),
  };
}

/** Created on first use, because most agents write text. */
let formatJson: ((record: LogRecord) => string) | undefined;

function formatLine(record: LogRecord, isJson: boolean): string {
  return `${isJson ? ((formatJson ??= createJsonFormatter()))(record) : formatLogText(record)}\n`;
}

/** Has pino write hclog's JSON form. The time comes from the record, and the line is returned, because the hub has several destinations. */
function createJsonFormatter(): (record: LogRecord) => string {
  let timeMs = 0;
  let line = '';
  const logger = pino(
    {
      base: null,
      level: 'trace',
      messageKey: '@message',
      // The fields are plain JSON already. Pino's own serializer would add a type and a stack to a field named `err`.
      serializers: { err: (value: unknown) => value },
      formatters: { level: (label) => ({ '@level': label }) },
      timestamp: () => `,"@timestamp":"${formatLogTime(timeMs, 6)}"`,
    },
    { write: (text) => void (line = text) },
  );
  return (record) => {
    timeMs = record.timeMs;
    logger[record.level]({ '@module': record.module, ...jsonFields(record.fields) }, record.message);
    return escapeControls(line.trimEnd());
  };
}
