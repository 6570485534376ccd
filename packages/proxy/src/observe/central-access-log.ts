import { type Clock, type Logger, messageOf } from '@lictor/base';
import { DEFAULT_ACCESS_LOG_FIELDS } from '@lictor/mesh/internal';
import type { ConfigEntry, ConnectProxyConfig } from '@lictor/protocol/internal';
import type { VariableContext } from '@lictor/traffic/internal';
import { type AccessFormat, compileJsonFormat, compileTextFormat } from './access-format.ts';
import type { AccessRecord } from './access-log.ts';
import { LogFile } from './log-file.ts';
import type { ObservedExchange } from './observed-exchange.ts';

type Settings = Partial<NonNullable<ConnectProxyConfig['AccessLogs']>>;

/** Writers for standard output and standard error. Each takes a line without its line break, and must not block. */
export type StandardStreams = Readonly<Record<'stdout' | 'stderr', (line: string) => void>>;

export interface CentralAccessLogDeps extends VariableContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly standardStreams?: StandardStreams;
}

/**
 * The access log that `AccessLogs` in proxy-defaults configures. The same field in a registration is ignored, because it would let anyone
 * who can register the service write any text to any file of the proxy's user.
 */
export class CentralAccessLog {
  readonly #deps: CentralAccessLogDeps;
  #format: AccessFormat | undefined;
  #writeLine: ((line: string) => void) | undefined;
  #file: LogFile | undefined;

  constructor(deps: CentralAccessLogDeps) {
    this.#deps = deps;
  }

  get isEnabled(): boolean {
    return this.#format !== undefined;
  }

  /** Applies the settings of proxy-defaults. Unusable settings cause a warning and leave the previous ones in force. */
  configure(proxyDefaults: ConfigEntry | null, warn: (problem: string) => void): void {
    const { Enabled, Type, Path = '', JSONFormat, TextFormat } = (proxyDefaults?.AccessLogs ?? {}) as Settings;
    if (!Enabled) return void this.close();
    try {
      const fields: unknown = JSONFormat ? JSON.parse(JSONFormat) : DEFAULT_ACCESS_LOG_FIELDS;
      const context = { ...this.#deps, warn };
      const format = TextFormat ? compileTextFormat(TextFormat, context) : compileJsonFormat(fields, context);
      const file = Type === 'file' ? this.#fileAt(Path) : undefined;
      if (file !== this.#file) void this.#file?.close();
      this.#file = file;
      this.#format = format;
      this.#writeLine = file?.writeLine ?? this.#deps.standardStreams?.[Type === 'stderr' ? 'stderr' : 'stdout'];
    } catch (error) {
      warn(`AccessLogs has no effect: ${messageOf(error)}`);
    }
  }

  write(record: AccessRecord, exchange?: ObservedExchange): void {
    if (this.#format !== undefined) this.#writeLine?.(this.#format(record, exchange));
  }

  async close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    this.#format = undefined;
    await file?.close();
  }

  #fileAt(path: string): LogFile {
    return this.#file?.path === path ? this.#file : new LogFile(path, this.#deps.clock, this.#deps.logger);
  }
}
