import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const load = (hcl: string) => loadTexts({ '/a.hcl': `audit { ${hcl} }` });

describe('the block audit', () => {
  it('has the same sinks in HCL and in JSON', () => {
    const fixed = 'type = "file" format = "json" delivery_guarantee = "best-effort"';
    const hcl = load(
      `enabled = true sink "a b" { ${fixed} path = "/a.json" mode = "0640" rotate_duration = "1h" } sink "c" { path = "/c" }`,
    );
    const sink = { 'a b': { path: '/a.json', mode: '0640', rotate_duration: '1h' }, c: { path: '/c' } };
    expect(hcl.auditSinks).toEqual([
      { name: 'a b', path: '/a.json', mode: 0o640, rotateBytes: 0, rotateDurationMs: 3_600_000, maxFiles: 0 },
      { name: 'c', path: '/c', mode: 0o600, rotateBytes: 0, rotateDurationMs: 0, maxFiles: 0 },
    ]);
    expect(hcl.warnings).toEqual([]);
    expect(loadTexts({ '/a.json': JSON.stringify({ audit: { enabled: true, sink } }) }).auditSinks).toEqual(hcl.auditSinks);
  });

  it('has no effect unless it is enabled', () => {
    expect(load('sink "a" { path = "/a" }').auditSinks).toBeUndefined();
  });

  it.each([
    ['', 'has no sink'],
    ['sink "a" { mode = "0600" }', 'needs the path of a file'],
    ['sink "a" { path = "/a" mode = "rw" }', 'must be octal'],
    ['sink "a" { path = "/a" type = "socket" }', 'type'],
    ['sink "a" { path = "/a" rotate_byte = 1 }', 'rotate_byte'],
  ])('is dropped with a warning for: %s', (hcl, reason) => {
    const { auditSinks, warnings } = load(`enabled = true ${hcl}`);
    expect([auditSinks, warnings]).toEqual([undefined, [expect.stringMatching(new RegExp(`^the audit log is off: .*${reason}`))]]);
  });
});
