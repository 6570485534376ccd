import type { Logger } from '@lictor/base';
import { type InboundSnapshot, parseDuration } from '@lictor/protocol/internal';

/** The largest value of a setting. It is the longest delay of Node's timers, about 24 days in milliseconds. */
const MAX_VALUE = 2 ** 31 - 1;

/** Reads a key from the proxy's `config`, or else from the Meta of its service-defaults. An unusable value is logged once and ignored. */
export class InboundSettings {
  readonly #logger: Logger;
  readonly #reported = new Map<string, string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Returns a numeric setting, or 0 when the key is not set. */
  number(inbound: InboundSnapshot, key: string): number {
    return this.#read(inbound, key, `a number from 0 to ${MAX_VALUE}`, Number);
  }

  /** Returns a duration in milliseconds, or 0 when the key is not set. */
  durationMs(inbound: InboundSnapshot, key: string): number {
    return this.#read(inbound, key, 'a duration such as "30m", of at most 24 days', parseDuration);
  }

  #read(inbound: InboundSnapshot, key: string, expected: string, parse: (text: string) => number | undefined): number {
    const metaKey = `lictor-${key.replaceAll('_', '-')}`;
    for (const [setting, given] of [
      [key, inbound.Config[key]],
      [metaKey, inbound.ServiceDefaults?.Meta?.[metaKey]],
    ] as const) {
      if (given === undefined) continue;
      const value = typeof given === 'string' ? given : JSON.stringify(given);
      const parsed = parse(value);
      if (parsed !== undefined && parsed >= 0 && parsed <= MAX_VALUE) return parsed;
      if (this.#reported.get(setting) !== value) this.#logger.warn('ignoring an unusable setting', { setting, value, expected });
      this.#reported.set(setting, value);
    }
    return 0;
  }
}
