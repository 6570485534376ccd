import type { LogFields, Logger, LogLevel } from '@lictor/base';

type PinoMethod = (fields: object, message: string) => void;

/**
 * pino, and so `fastify.log`, which takes the fields before the message. Its other levels are left out here: with two signatures for one of
 * them, the compiler would no longer infer the parameters of a `Logger` that is written in place.
 */
interface PinoLogger {
  readonly fatal: PinoMethod;
  child(fields: LogFields): unknown;
}

/** A logger that takes the message before the fields, such as `console`. It gets no lines below `info`, because it may have no levels. */
type ConsoleLogger = Pick<Logger, 'info' | 'warn' | 'error'>;

/** What `join` accepts as its logger: pino, `console`, or a `Logger` of Lictor. */
export type AnyLogger = Logger | PinoLogger | ConsoleLogger;

type Write = (level: LogLevel, message: string, fields: LogFields) => void;

export function adaptLogger(given: AnyLogger): Logger {
  if ('named' in given) return given;
  if ('child' in given && 'fatal' in given) {
    const pino = given as PinoLogger & Record<LogLevel, PinoMethod>;
    return loggerOf((level, message, fields) => pino[level](fields, message), {});
  }
  return loggerOf((level, message, fields) => level === 'trace' || level === 'debug' || given[level](message, fields), {});
}

function loggerOf(write: Write, bound: LogFields & { readonly module?: string }): Logger {
  const at = (level: LogLevel) => (message: string, fields?: LogFields) => write(level, message, withErrorsAsText({ ...bound, ...fields }));
  return {
    trace: at('trace'),
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    named: (name) => loggerOf(write, { ...bound, module: bound.module === undefined ? name : `${bound.module}.${name}` }),
    with: (fields) => loggerOf(write, { ...bound, ...fields }),
  };
}

/** pino writes an error without its message, unless the field is named `err`. */
function withErrorsAsText(fields: LogFields): LogFields {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, value instanceof Error ? value.message : value]));
}
