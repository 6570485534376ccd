import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeClock } from '@lictor/base/testing';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type LogFileOptions, RotatingLogFile } from './log-file.ts';

const HOUR_MS = 3_600_000;

let folder: string;
let clock: FakeClock;
let told: string[];
const files: RotatingLogFile[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lictor-log-'));
  clock = new FakeClock(Date.now());
  told = [];
});
afterEach(async () => {
  await Promise.all(files.splice(0).map((file) => file.close()));
  rmSync(folder, { recursive: true, force: true });
});

function createFile(path: string, options: Partial<LogFileOptions> = {}): RotatingLogFile {
  const listener = { onFailed: () => told.push('failed'), onRecovered: (lines: number) => told.push(`recovered, ${lines} lost`) };
  const onRotationFailed = (): void => void told.push('not renamed');
  const file = new RotatingLogFile({
    path,
    rotateBytes: 0,
    rotateDurationMs: 0,
    maxFiles: 0,
    clock,
    listener,
    onRotationFailed,
    ...options,
  });
  files.push(file);
  return file;
}

async function writeLines(file: RotatingLogFile, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    file.write(`${line}\n`);
    await file.flush();
    await clock.advance(10);
  }
}

const text = (name: string): string => readFileSync(join(folder, name), 'utf8');
const archives = (): string[] =>
  readdirSync(folder)
    .filter((name) => /-\d{19}\./.test(name))
    .sort();

/** https://developer.hashicorp.com/consul/docs/agent/config/cli-flags#_log_file */
describe('the log file', () => {
  it('is written although an old archive cannot be deleted', async () => {
    mkdirSync(join(folder, 'agent-1000000000000000000.log'));
    await writeLines(createFile(join(folder, 'agent.log'), { maxFiles: -1, rotateBytes: 1 }), 'a', 'b');
    expect(text('agent.log')).toBe('b\n');
    expect(told).toHaveLength(1);
  });

  it('is opened again after another program has moved, replaced or deleted it', async () => {
    const path = join(folder, 'agent.log');
    const file = createFile(path);
    await writeLines(file, 'a');
    renameSync(path, `${path}.2`);
    await writeLines(file, 'b');
    renameSync(path, `${path}.1`);
    writeFileSync(path, '');
    await writeLines(file, 'c');
    expect(['agent.log.2', 'agent.log.1', 'agent.log'].map(text)).toEqual(['a\n', 'b\n', 'c\n']);
    rmSync(path);
    await writeLines(file, 'd');
    expect([text('agent.log'), told]).toEqual(['d\n', []]);
  });

  it.each([
    ['agent.log', 'agent.log', /^agent-\d{19}\.log$/],
    ['agent', 'agent', /^agent-\d{19}\.log$/],
    ['lictor.1.txt', 'lictor.1.txt', /^lictor\.1-\d{19}\.txt$/],
    ['', 'consul.log', /^consul-\d{19}\.log$/],
    ['new/', 'new/consul.log', /^new$/],
  ])('for log_file = %j is written as %s, and old files have their time in the name', async (path, current, archive) => {
    const file = createFile(`${folder}/${path}`, { rotateBytes: 5 });
    await writeLines(file, 'first line', 'second line');
    expect(text(current)).toBe('second line\n');
    const [old = ''] = readdirSync(folder).filter((name) => name !== current);
    expect(old).toMatch(archive);
    expect(statSync(join(folder, current)).mode & 0o777).toBe(0o640);
  });

  it('may be in a folder that is named without a slash', async () => {
    await writeLines(createFile(folder), 'line');
    expect(text('consul.log')).toBe('line\n');
  });

  it('is appended after a restart, and its old content counts towards its size', async () => {
    writeFileSync(join(folder, 'agent.log'), 'earlier\n');
    await writeLines(createFile(`${folder}/agent.log`), 'later');
    expect(text('agent.log')).toBe('earlier\nlater\n');
    await writeLines(createFile(`${folder}/agent.log`, { rotateBytes: 10 }), 'next');
    expect([text('agent.log'), text(archives()[0] ?? '')]).toEqual(['next\n', 'earlier\nlater\n']);
  });

  it('is rotated after log_rotate_duration, a day by default', async () => {
    const daily = createFile(`${folder}/daily.log`);
    const hourly = createFile(`${folder}/hourly.log`, { rotateDurationMs: HOUR_MS });
    await Promise.all([writeLines(daily, 'a'), writeLines(hourly, 'a')]);
    await clock.advance(HOUR_MS);
    await Promise.all([writeLines(daily, 'b'), writeLines(hourly, 'b')]);
    expect([text('daily.log'), text('hourly.log')]).toEqual(['a\nb\n', 'b\n']);
    await clock.advance(24 * HOUR_MS);
    await writeLines(daily, 'c');
    expect(text('daily.log')).toBe('c\n');
  });

  it.each([
    [0, 3],
    [2, 2],
    [-1, 0],
  ])('with log_rotate_max_files = %i keeps %i of three old files', async (maxFiles, kept) => {
    writeFileSync(join(folder, 'agent-notes.log'), 'of another program');
    await writeLines(createFile(`${folder}/agent.log`, { rotateBytes: 1, maxFiles }), '1', '2', '3', '4');
    expect(archives().map(text)).toEqual(['1\n', '2\n', '3\n'].slice(3 - kept));
    expect([text('agent.log'), text('agent-notes.log')]).toEqual(['4\n', 'of another program']);
  });

  it('is rotated at the same lines when many are written at once', async () => {
    const file = createFile(`${folder}/agent.log`, { rotateBytes: 4 });
    for (const line of ['ab\n', 'cd\n', 'ef\n', 'gh\n', 'ij\n']) file.write(line);
    await file.flush();
    expect([...archives().map(text), text('agent.log')]).toEqual(['ab\ncd\n', 'ef\ngh\n', 'ij\n']);
  });

  it('is reported once when it cannot be written, and is written again as soon as possible', async () => {
    const path = join(folder, 'agent.log');
    mkdirSync(join(path, 'in-the-way'), { recursive: true });
    const file = createFile(`${path}/in-the-way/consul.log/`);
    writeFileSync(`${path}/in-the-way/consul.log`, '');
    await writeLines(file, 'lost', 'lost too');
    expect(told).toEqual(['failed']);
    rmSync(`${path}/in-the-way/consul.log`);
    await clock.advance(1_000);
    await writeLines(file, 'back');
    expect(told).toEqual(['failed', 'recovered, 2 lost']);
  });

  it.skipIf(process.getuid?.() === 0)('continues to grow when it cannot be renamed', async () => {
    writeFileSync(join(folder, 'agent.log'), '');
    chmodSync(folder, 0o555);
    await writeLines(createFile(`${folder}/agent.log`, { rotateBytes: 1 }), '1', '2', '3');
    chmodSync(folder, 0o755);
    expect([text('agent.log'), told]).toEqual(['1\n2\n3\n', ['not renamed']]);
  });
});
