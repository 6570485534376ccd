import { FakeClock } from '@lictor/base/testing';
import type { AccessRecord } from '@lictor/proxy/internal';
import { describe, expect, it } from 'vitest';
import { LineSplitter, MAX_LINE_LENGTH } from './lines.ts';
import { MergedLog, wantsColor } from './merged-log.ts';
import { MeshEvents } from './mesh-events.ts';

function createLog(hasColor: boolean): { readonly log: MergedLog; readonly lines: () => string[] } {
  let text = '';
  const log = new MergedLog({ write: (chunk) => void (text += String(chunk)) }, hasColor);
  log.addNames(['web', 'payments']);
  return { log, lines: () => text.split('\n').slice(0, -1) };
}

describe("a program's output", () => {
  it('is cut into whole lines, wherever its chunks end', () => {
    const splitter = new LineSplitter();
    const lines = [...Buffer.from('größer\r\n\n10%\r99%\nlast')].flatMap((byte) => splitter.push(Uint8Array.of(byte)));
    expect([...lines, ...splitter.end()]).toEqual(['größer', '', '99%', 'last']);
  });

  it('has lines of a bounded length', () => {
    const splitter = new LineSplitter();
    splitter.push(Buffer.alloc(MAX_LINE_LENGTH + 100, 'x'));
    expect(splitter.push(Buffer.from('xx\nnext\n'))).toEqual([`${'x'.repeat(MAX_LINE_LENGTH)}… (102 more characters)`, 'next']);
  });

  it('stands behind aligned names, and has no escape sequences without color', () => {
    const { log, lines } = createLog(false);
    log.print('web', ['\x1b[2J\x1b[31mred\ttext\x07']);
    log.notice('payments', 'one\ntwo', 'trouble');
    expect(lines()).toEqual(['web      | red\ttext ', 'payments > one', 'payments > two']);
  });

  it('has color only in a terminal, and not with NO_COLOR', () => {
    const terminal = {};
    const cases = [{ terminal, env: {} }, { terminal, env: { NO_COLOR: '1' } }, { terminal, env: { TERM: 'dumb' } }, { env: {} }];
    expect(cases.map(wantsColor)).toEqual([true, false, false, false]);
  });

  it('keeps its colors within its line, but cannot clear the screen', () => {
    const { log, lines } = createLog(true);
    log.print('web', ['\x1b[2J\x1b[31mred']);
    log.print('payments', ['plain']);
    expect(lines()).toEqual(['\x1b[36mweb      |\x1b[0m \x1b[31mred\x1b[0m', '\x1b[35mpayments |\x1b[0m plain']);
  });
});

describe('the events of the mesh', () => {
  const DENIAL = {
    proxy: 'api-proxy',
    direction: 'inbound',
    peer: 'spiffe://11111111-2222-3333-4444-555555555555.consul/ns/default/dc/dc1/svc/web',
    outcome: 'denied',
    reason: 'the rule',
  } as AccessRecord;

  function createEvents(): { readonly events: MeshEvents; readonly clock: FakeClock; readonly told: string[] } {
    const told: string[] = [];
    const clock = new FakeClock();
    const log = { notice: (_name: string, text: string) => void told.push(text) };
    const serviceOf = (id: string): string => id.replace('-proxy', '');
    return { events: new MeshEvents({ log, clock, serviceOf, isExplained: (check) => check === 'explained' }), clock, told };
  }

  it('name a denial with its rule once a minute, and count the rest', async () => {
    const { events, clock, told } = createEvents();
    for (let calls = 0; calls < 3; calls++) events.onCall(DENIAL);
    await clock.advance(60_000);
    events.onCall(DENIAL);
    expect(told).toEqual(['denied web => api: the rule', 'denied web => api: the rule (and 2 more since the last line)']);
  });

  it('leave out routine lines, and what is reported by other means', () => {
    const { events, told } = createEvents();
    events.onCall({ ...DENIAL, outcome: 'closed' });
    events.onCall({ ...DENIAL, direction: 'upstream' });
    events.onLog('info', 'Synced service', {});
    events.onLog('error', 'authz call denied', {});
    events.onLog('warn', 'Check is now critical', { check: 'explained', status: 'critical' });
    events.onLog('warn', 'Check is now critical', { check: 'health:api', status: 'critical' });
    events.onLog('error', 'failed to dial', { proxy: 'web-proxy', upstream: 'db', error: 'no healthy instance' });
    events.onLog('error', 'failed to dial', {
      proxy: 'web-proxy',
      upstream: 'db',
      error: 'refused by db: Matched L4 intention',
      denied: true,
    });
    events.onLog('error', 'failed to start upstream', { error: new Error('in use') });
    expect(told).toEqual([
      'the check health:api is critical',
      'web cannot reach db: no healthy instance',
      'failed to start upstream: error="in use"',
    ]);
  });
});
