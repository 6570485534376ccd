import { LOG_LEVELS } from '@lictor/base';
import { formatLogJson, formatLogTime, type LogRecord } from '@lictor/base/telemetry';
import { FakeClock } from '@lictor/base/testing';
import { Secret } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LogHub } from './log-hub.ts';

const START_MS = Date.UTC(2026, 10, 21, 5, 49, 10, 123);

function record(message: string, fields: Record<string, unknown> = {}): LogRecord {
  return { timeMs: START_MS, level: 'info', module: 'agent.http', message, fields };
}

function logThroughHub({ timeMs, level, module, message, fields }: LogRecord, json: boolean): string {
  let written = '';
  const writers = [{ write: (line: string) => void (written += line), flush: () => undefined }];
  new LogHub({ level: 'trace', json, writers, clock: { now: () => timeMs } }).write(level, module, message, fields);
  return written;
}

const formatText = (logged: LogRecord): string => logThroughHub(logged, false);
const formatJson = (logged: LogRecord): string => logThroughHub(logged, true);

describe("pino's JSON lines", () => {
  it("equal those of base's formatter when they are parsed, and are one line each", () => {
    const text = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('%s %d %%', 'err', 'error', 'msg', 'level', 'time'));
    const special = fc.constantFrom(new Error('no route'), new Secret('canary'), { message: 'like an error' }, undefined, 2n, Number.NaN);
    const fields = fc.dictionary(text, fc.oneof(fc.jsonValue({ maxDepth: 2 }), special), { maxKeys: 4 });
    fc.assert(
      fc.property(fc.constantFrom(...LOG_LEVELS), text, fields, (level, message, given) => {
        const logged = { ...record(message, given), level };
        const line = formatJson(logged);
        expect(JSON.parse(line)).toEqual(JSON.parse(formatLogJson(logged)));
        expect(line).toMatch(/^[^\p{Cc}\u2028\u2029]+\n$/u);
      }),
    );
  });
});

describe("hclog's text form", () => {
  it('is time, padded level, module, message, fields', () => {
    expect(formatText(record('Request finished', { method: 'GET', latency: '1.2ms' }))).toBe(
      `${formatLogTime(START_MS)} [INFO]  agent.http: Request finished: method=GET latency=1.2ms\n`,
    );
    expect(formatText({ ...record('m'), level: 'error', module: '' })).toMatch(/ \[ERROR\] m\n$/);
  });

  it('has RFC 3339 times with milliseconds', () => {
    expect(formatLogTime(START_MS)).toMatch(/^2026-11-\d\dT\d\d:\d\d:10\.123(Z|[+-]\d\d:\d\d)$/);
    expect(Date.parse(formatLogTime(START_MS))).toBe(START_MS);
  });

  it('quotes values with spaces, hides secrets and shows the message of an error', () => {
    const line = formatText(
      record('m', { listener: 'public listener', token: new Secret('canary'), error: new Error('no route'), list: ['a', 1], n: 3 }),
    );
    expect(line).toContain('m: listener="public listener" token=<hidden> error="no route" list=[a, 1] n=3\n');
    expect(formatText(record('m', { nested: { token: new Secret('canary') } }))).not.toContain('canary');
  });

  it('is always one line without control characters (CVE-2024-45808)', () => {
    const anything = fc.string({ unit: 'binary' });
    fc.assert(
      fc.property(anything, anything, anything, (message, key, value) => {
        const line = formatText(record(message, { [key]: value }));
        expect(line.slice(0, -1)).not.toMatch(/[\p{Cc}\u2028\u2029]/u);
        expect(JSON.parse(formatJson(record(message, { [key]: value })))).toMatchObject({ '@message': message });
      }),
    );
  });

  it('has a JSON form', () => {
    expect(JSON.parse(formatJson(record('m', { token: new Secret('canary'), count: 2n })))).toEqual({
      '@level': 'info',
      '@message': 'm',
      '@module': 'agent.http',
      '@timestamp': expect.stringMatching(/\.123000/),
      token: '<hidden>',
      count: '2',
    });
  });
});

describe('the log hub', () => {
  const lines: string[] = [];
  const create = (): LogHub => {
    lines.length = 0;
    return new LogHub({
      level: 'info',
      json: false,
      writers: [{ write: (line) => lines.push(line), flush: () => undefined }],
      clock: new FakeClock(),
    });
  };

  it('writes at its level and above, and follows a reload', () => {
    const hub = create();
    const logger = hub.logger('agent').named('server').with({ id: 1 });
    logger.debug('no');
    logger.info('yes', { more: 2 });
    hub.setLevel('debug');
    logger.debug('now');
    expect(lines.map((line) => line.slice(line.indexOf('['), -1))).toEqual([
      '[INFO]  agent.server: yes: id=1 more=2',
      '[DEBUG] agent.server: now: id=1',
    ]);
  });

  it('has a level and format for each subscriber, until it unsubscribes', async () => {
    const hub = create();
    const seen: string[] = [];
    const leave = hub.subscribe({ level: 'trace', json: true }, (line) => seen.push(line));
    hub.logger('agent').trace('deep');
    await Promise.resolve();
    leave();
    hub.logger('agent').error('late');
    await Promise.resolve();
    expect(seen.map((line) => (JSON.parse(line) as Record<string, unknown>)['@message'])).toEqual(['deep']);
    expect(hub.isEnabled('trace')).toBe(false);
  });

  it('drops lines of a slow subscriber, and works with a listener that logs', async () => {
    const hub = create();
    const seen: string[] = [];
    hub.subscribe({ level: 'info', json: false }, (line) => {
      if (seen.length < 600) hub.logger('agent').info('again');
      seen.push(line);
    });
    for (let count = 0; count < 10_000; count++) hub.logger('agent').info('flood');
    await Promise.resolve();
    expect(seen.filter((line) => line.includes('flood'))).toHaveLength(512);
  });
});
