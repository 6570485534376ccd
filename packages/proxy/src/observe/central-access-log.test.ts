import { execFileSync } from 'node:child_process';
import { constants, mkdirSync, mkdtempSync, openSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { logged } from '../testing/logs.ts';
import { TestTelemetry } from '../testing/telemetry.ts';
import { LogFile, MAX_WAITING_BYTES, REOPEN_DELAY_MS } from './log-file.ts';

const logging = (settings: object = {}): TestTelemetry => new TestTelemetry().configure({}, { Enabled: true, ...settings });

function temporary(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-access-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return join(folder, name);
}

describe('the access log of proxy-defaults', () => {
  it("has Consul's default fields for requests and TCP streams, until it is turned off", () => {
    const web = logging();
    web.send({ target: '/a?access_token=eyJhbGc.e30.c2ln&b=1', headers: ['user-agent', 'curl', 'x-envoy-original-path', '/other'] });
    for (const { http: _, ...stream } of web.records.splice(0)) web.telemetry.accessLog({ ...stream, outcome: 'denied', reason: 'rule' });
    web.configure({}).send();
    expect(web.stdout.map((line) => JSON.parse(line))).toMatchObject([
      { method: 'GET', path: '/a?access_token=redacted&b=1', response_code: 200, bytes_sent: 5, user_agent: 'curl', request_id: null },
      { method: null, response_code: 0, connection_termination_details: 'rule', upstream_host: '192.0.2.1:21000' },
    ]);
    expect(web.logger.lines).toEqual([]);
  });

  it('follows a JSON format', () => {
    const web = logging({ Type: 'stderr', JSONFormat: '{"a":{"b":["%RESPONSE_CODE%",1]},"c":"%RESP(X?SERVER):2% %REQ(X)% 5%%"}' });
    web.send();
    expect(web.stderr).toEqual(['{"a":{"b":[200,1]},"c":"ap - 5%"}']);
  });

  it("keeps a client's text inside its field (Envoy CVE-2024-45808)", () => {
    const web = logging({ TextFormat: '"%REQ(USER-AGENT)%" %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%\n' });
    web.send({ headers: ['user-agent', '\\" \n\u009b%DURATION%'] });
    expect(web.stdout).toEqual([String.raw`"\\\" \u000a\u009b%DURATION%" 127.0.0.1`]);
  });

  it('warns of an unknown operator, and keeps its settings when new ones are unusable', () => {
    const web = logging({ TextFormat: '%FILTER_STATE(a)% %PROTOCOL%' });
    web.configure({}, { Enabled: true, JSONFormat: '{' }).send();
    expect(web.stdout).toEqual(['- HTTP/1.1']);
    expect(web.logger.lines.map(({ message }) => message).join()).toMatch(/no value for %FILTER_STATE\(a\)%.*AccessLogs has no effect/);
  });

  it('opens a file again that has failed, and writes its last lines at the end', async () => {
    const Path = temporary('later/access.log');
    const web = logging({ Type: 'file', Path, TextFormat: '%REQ(:PATH)%' });
    await logged(web.logger, 'access log failed', 'ENOENT');
    web.send({ target: '/lost' });
    mkdirSync(dirname(Path));
    await web.clock.advance(REOPEN_DELAY_MS);
    web.send({ target: '/kept' });
    await web.telemetry.stop();
    expect(readFileSync(Path, 'utf8')).toBe('/kept\n');
  });

  it('writes to a new file after log rotation has moved the old one', async () => {
    const Path = temporary('access.log');
    const web = logging({ Type: 'file', Path, TextFormat: '%REQ(:PATH)%' });
    web.send({ target: '/old' });
    await expect.poll(() => readFileSync(Path, 'utf8')).toBe('/old\n');
    renameSync(Path, `${Path}.1`);
    web.send({ target: '/new' });
    await web.telemetry.stop();
    expect(readFileSync(Path, 'utf8')).toBe('/new\n');
  });

  it('leaves the thread pool free while the logs of many proxies wait for a named pipe', async () => {
    const { clock, logger } = new TestTelemetry();
    const path = temporary('pipe');
    execFileSync('mkfifo', [path]);
    const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const files = Array.from({ length: 8 }, () => new LogFile(path, clock, logger));
    for (const file of files) file.writeLine('x'.repeat(99_999));
    for (let turn = 0; turn < 50; turn++) await stat(path);
    const [read] = await Promise.all([text(new Socket({ fd, writable: false })), ...files.map((file) => file.close())]);
    expect(read.length).toBe(800_000);
  });

  it('survives an invalid file path', async () => {
    const web = logging({ Type: 'file', Path: temporary('a\0b') });
    web.send();
    await expect.poll(() => JSON.stringify(web.logger.lines)).toContain('null bytes');
    await web.telemetry.stop();
  });

  it('drops lines that come faster than the disk takes them', async () => {
    const { clock, logger } = new TestTelemetry();
    const file = new LogFile(temporary('access.log'), clock, logger);
    for (let at = 0; at < 11; at++) file.writeLine('x'.repeat(MAX_WAITING_BYTES / 8 - 1));
    await file.close();
    expect(statSync(file.path).size).toBe(MAX_WAITING_BYTES);
    expect(logger.lines).toMatchObject([{ message: 'access log lost lines', fields: { lines: 3 } }]);
  });
});
