import { Console } from 'node:console';
import { PassThrough } from 'node:stream';
import { silentLogger } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { adaptLogger, type AnyLogger } from './logger.ts';

function linesOf(create: (output: PassThrough) => AnyLogger): string[] {
  const output = new PassThrough({ encoding: 'utf8' });
  const logger = adaptLogger(create(output)).named('upstream').named('db').with({ port: 1 });
  logger.trace('traced');
  logger.debug('dialing');
  logger.warn('failed', { error: new Error('reset'), token: new Secret('hunter2') });
  return String(output.read()).trim().split('\n');
}

describe('the logger of a program', () => {
  it('can be pino, whose level applies', () => {
    const lines = linesOf((output) => pino({ level: 'debug', base: null, timestamp: false }, output));
    expect(lines.map((line): unknown => JSON.parse(line))).toEqual([
      { level: 20, module: 'upstream.db', port: 1, msg: 'dialing' },
      { level: 40, module: 'upstream.db', port: 1, error: 'reset', token: '<hidden>', msg: 'failed' },
    ]);
  });

  it('can be the console, which gets nothing below info', () => {
    const lines = linesOf((stdout) => new Console({ stdout, inspectOptions: { breakLength: Infinity } }));
    expect(lines).toEqual(["failed { module: 'upstream.db', port: 1, error: 'reset', token: <hidden> }"]);
  });

  it("can be one of Lictor's own", () => {
    expect(adaptLogger(silentLogger)).toBe(silentLogger);
  });
});
