import { FakeClock } from '@lictor/base/testing';
import type { TapPage, TapRecord } from '@lictor/protocol/internal';
import { type Answer, ApiError } from '@lictor/sdk';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../../testing/fake-agent.ts';
import { run } from '../../testing/run.ts';
import { followTap, type TapClient } from './follow.ts';
import { formatRecord } from './index.ts';

const RECORD: TapRecord = {
  Time: '2026-03-02T09:14:00.120Z',
  Node: 'n1',
  Instance: 'api-1',
  Kind: 'request',
  Source: 'web',
  SourcePeer: '',
  Method: 'GET',
  Path: '/orders',
  Status: 200,
  GrpcStatus: '',
  DurationMs: 2.44,
  Outcome: 'allowed',
  Failed: false,
  Rule: 'api/web',
};
const PAGE: TapPage = { Since: 'first', Records: [], Total: 0, Skipped: 0, Instances: 1, Tapped: 1, Silent: [] };
const TAPPING = 'Tapping 1 instance of api.';
const NO_LEADER = new ApiError(500, 'No cluster leader');

/** Follows a tap for a minute. Its reads get the answers in order, and then the last one again. */
async function follow(...answers: (Partial<TapPage> | Error)[]) {
  const clock = new FakeClock();
  const ended = new AbortController();
  const output: string[] = [];
  const indexes: unknown[] = [];
  const tap: TapClient['connect']['tap'] = async (_service, options) => {
    const answer = answers[Math.min(indexes.push(options?.index), answers.length) - 1];
    if (answer instanceof Error) throw answer;
    return { value: { ...PAGE, ...answer }, meta: { index: 100 - indexes.length } } as Answer<TapPage>;
  };
  const wanted = { destination: 'api', filter: {}, notify: (message: string) => void output.push(message) };
  const following = (async () => {
    for await (const { Path } of followTap({ clock, connect: { tap } }, wanted, ended.signal)) output.push(Path);
  })().catch((error: Error) => void output.push(`ended: ${error.message}`));
  await clock.advance(60_000);
  ended.abort();
  await following;
  return { output, indexes };
}

describe('lictor tap', () => {
  it.each<[Partial<TapRecord>, string]>([
    [{}, 'allowed  200    2.4ms  web -> api-1@n1  GET /orders  by web => api'],
    [
      { Failed: true, GrpcStatus: '14', DurationMs: 1250 },
      'failed   200     1.3s  web -> api-1@n1  GET /orders  grpc-status=14  by web => api',
    ],
    [{ Status: 0, SourcePeer: 'eu', Node: '' }, 'allowed  ---    2.4ms  peer:eu/web -> api-1  GET /orders  by web => api'],
    [{ Kind: 'open', Outcome: 'denied', Rule: '' }, 'denied   tcp           web -> api-1@n1  open  by default policy'],
  ])('formats %j', (fields, line) => {
    expect(formatRecord({ ...RECORD, ...fields })).toBe(`${RECORD.Time}  ${line}`);
  });

  it('sends its filters, stops after the count, and prints no control character in either format', async () => {
    const hostile = { ...RECORD, Path: '/\x1b[2J\x9b\u202e', Instance: '\x07' };
    const page = { ...PAGE, Records: [hostile, RECORD], Total: 2 };
    const agent = await startFakeAgent({
      'GET /v1/connect/tap/api': { body: page },
    });
    onTestFinished(() => agent.close());
    const tap = (format: string) => run(`tap -format=${format} -count=1 -status=5xx -path=/a web api`, { agent: agent.address });
    const [text, json] = [await tap('pretty'), await tap('json')];
    expect(text).toMatchObject({ exitCode: 0, stderr: `${TAPPING}\n` });
    for (const { stdout } of [text, json]) expect(stdout).toMatch(/^[ -~]+\n$/);
    expect(JSON.parse(json.stdout)).toEqual(hostile);
    expect(agent.requests[0]).toBe('GET /v1/connect/tap/api?method=&outcome=&path=%2Fa&source=web&status=5xx');
  });

  it.each([
    ['tap', 'Expected a destination'],
    ['tap a b c', 'Expected a destination'],
    ['tap -count=-1 api', '-count cannot be negative'],
  ])('refuses `%s`', async (line, message) => {
    expect(await run(line)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(message) as string });
  });

  it('goes on through an election, and says what it may have missed', async () => {
    const again = { Since: 'second', Total: 1 };
    const { output, indexes } = await follow({}, NO_LEADER, NO_LEADER, { ...again, Records: [RECORD] }, again);
    expect(output).toEqual([
      TAPPING,
      expect.stringMatching(/^The tap is interrupted, and is tried again: .*No cluster leader/),
      'The tap has begun again, so calls may be missing.',
      TAPPING,
      '/orders',
    ]);
    expect(indexes.slice(0, 5)).toEqual([0, 99, 99, 99, 96]);
  });

  it('ends when the first read fails, when the token is refused, and after a long outage', async () => {
    const ended = (text: string) => expect.stringMatching(`^ended: .*${text}`) as string;
    expect((await follow(NO_LEADER, {})).output).toEqual([ended('No cluster leader')]);
    expect((await follow({}, new ApiError(403, 'Permission denied'), {})).output).toEqual([TAPPING, ended('Permission denied')]);
    expect((await follow({}, NO_LEADER)).output.at(-1)).toEqual(ended('No cluster leader'));
  });

  it('adds up skipped calls, and names what cannot be tapped', async () => {
    const { output } = await follow({}, { Skipped: 1 }, { Skipped: 5 }, { Skipped: 7, Total: 3 });
    expect(output.map((line) => line.split('.')[0])).toEqual(['Tapping 1 instance of api', '1 call was skipped', '9 calls were skipped']);
    const starting = { Instances: 2, Tapped: 1 };
    expect(
      (await follow({ Instances: 0, Tapped: 0 }, starting, { ...starting, Silent: [{ Node: 'n2', Instance: 'api-2' }] })).output,
    ).toEqual([
      'api has no instance in the mesh. Waiting for one.',
      expect.stringContaining('Tapping 1 of 2 instances of api. No answer from api-2 on n2'),
    ]);
  });
});
