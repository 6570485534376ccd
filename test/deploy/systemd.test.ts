import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run as runCli } from '@lictor/cli/internal/testing';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../support/process.ts';

const FOLDER = join(ROOT, 'deploy/systemd');
const units = readdirSync(FOLDER).filter((name) => name.endsWith('.service'));
const valueOf = (unit: string, key: string): string =>
  new RegExp(`^${key}=(.*)$`, 'm').exec(readFileSync(join(FOLDER, unit), 'utf8'))?.[1] ?? '';

describe('deploy/systemd', () => {
  it.each(units)('starts an existing command with valid flags in %s', async (unit) => {
    const [program, ...words] = valueOf(unit, 'ExecStart').split(' ');
    expect(program).toBe('/usr/local/bin/lictor');
    const command = words.filter((word) => !word.startsWith('-'));
    const { stdout } = await runCli([...command, '-help']);
    for (const flag of words.filter((word) => word.startsWith('-'))) expect(stdout).toContain(`  ${flag.split('=')[0]}`);
  });

  it('waits without a limit until the agent has joined', () => {
    expect(valueOf('lictor.service', 'Type')).toBe('notify');
    expect(valueOf('lictor.service', 'TimeoutStartSec')).toBe('infinity');
    expect(valueOf('lictor.service', 'NotifyAccess')).toBe('all');
  });

  it("lets the agent read the machine's addresses", () => {
    expect(valueOf('lictor.service', 'RestrictAddressFamilies').split(' ')).toContain('AF_NETLINK');
  });

  it.each(['lictor-node-proxy.service', 'lictor-sidecar@.service'])(
    'reloads %s by a handover, and accepts the new main process',
    (unit) => {
      expect([valueOf(unit, 'ExecReload'), valueOf(unit, 'NotifyAccess')]).toEqual(['/bin/kill --signal USR2 $MAINPID', 'all']);
    },
  );

  it('has stop timeouts that exceed the time of a leave and of a drain', () => {
    expect(units).toEqual(['lictor-node-proxy.service', 'lictor-sidecar@.service', 'lictor.service']);
    expect(Number(valueOf('lictor.service', 'TimeoutStopSec'))).toBeGreaterThan(15);
    const page = readFileSync(join(ROOT, 'docs/reference/proxy.md'), 'utf8');
    const [, drainS = ''] = /`-drain-timeout`\s\((\d+) s\)/.exec(page) ?? [];
    expect(Number(valueOf('lictor-sidecar@.service', 'TimeoutStopSec'))).toBeGreaterThan(Number.parseInt(drainS, 10));
  });
});
