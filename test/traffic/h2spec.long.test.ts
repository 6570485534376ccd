import { join } from 'node:path';
import { IS_DEEP } from '@lictor/test-kit';
import type { HttpHandler } from '@lictor/traffic/internal';
import { serveForTest } from '@lictor/traffic/internal/testing';
import { describe, expect, it } from 'vitest';
import { missingPrograms, run } from '../support/process.ts';

/** These cases expect an error for a frame on a closed stream. The codec discards it, as section 5.1 of RFC 9113 allows. */
const CLOSED_STREAM_CASES = [
  'closed: Sends a DATA frame after sending RST_STREAM frame',
  'closed: Sends a HEADERS frame after sending RST_STREAM frame',
  'closed: Sends a DATA frame',
];

/** These cases need a half-closed stream, which an answer may close before their frame arrives. They are judged without answers. */
const HALF_CLOSED_CASES = {
  'http2/5.1/5': 'half closed (remote): Sends a DATA frame',
  'http2/5.1/6': 'half closed (remote): Sends a HEADERS frame',
  'http2/6.1/2': 'Sends a DATA frame on the stream that is not in "open" or "half-closed (local)" state',
};

const DISCARD = { write: () => true, end: () => undefined, resume: () => undefined, abort: () => undefined };

const answerAtEnd: HttpHandler = (request, response) => {
  const end = (): void => {
    response.head(200, [], true);
    response.write(Buffer.from('Hello, h2spec'));
    response.end();
  };
  if (!request.hasBody) end();
  return { ...DISCARD, end };
};

/**
 * The server's clock stands still. With a real one, the codec widens its windows by a second SETTINGS frame after a slow round trip,
 * and h2spec mistakes that frame for the acknowledgement that it awaits.
 */
async function h2spec(handler: HttpHandler, cases: readonly string[] = []): Promise<string> {
  const { port } = await serveForTest(handler);
  const flags = ['--strict', '--host=127.0.0.1', `--port=${port}`, '--timeout=5'];
  const { stdout, stderr } = await run('go', ['tool', 'h2spec', ...flags, ...cases], { cwd: join(import.meta.dirname, 'h2spec') });
  return stdout + stderr;
}

describe.runIf(IS_DEEP && missingPrograms('go').length === 0)("the sidecar's HTTP/2 codec", () => {
  it('passes h2spec, apart from frames on closed streams', async () => {
    const output = await h2spec(answerAtEnd);
    expect(output).toMatch(/146 tests, \d+ passed, 0 skipped/);
    const [, failures = ''] = output.split('Failures:');
    const failed = failures.match(/(?<=× \d+: ).+/g)?.filter((title) => !Object.values(HALF_CLOSED_CASES).includes(title));
    expect(failed, failures).toEqual(CLOSED_STREAM_CASES);
  });

  it('passes its cases for half-closed streams', async () => {
    expect(await h2spec(() => DISCARD, Object.keys(HALF_CLOSED_CASES))).toContain('3 tests, 3 passed');
  });
});
