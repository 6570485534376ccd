import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import { freePorts } from '@lictor/base/testing';
import { Program, until } from '@lictor/test-kit';
import { agentConfig } from '@lictor/testing/internal/testing';
import { expect, onTestFinished } from 'vitest';
import { Doctor, Machine } from '../../doctor/support.ts';

/** Runs `lictor doctor` in a cluster whose server runs an earlier program: through a client agent of today, and through that server. */
export async function expectDoctorCopesWith(program: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-doctor-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [http = 0, server = 0, serf = 0, ...more] = await freePorts(6);
  const calm = 'gossip_lan { probe_interval = "5s" probe_timeout = "3s" }';
  const oldHcl = agentConfig({ name: 'old', dataDir: join(folder, 'old'), ports: { http, server, serf }, expect: 1, joins: [] });
  const old = new Program({ name: 'old', command: program, args: ['agent', '-hcl', oldHcl, '-hcl', calm], folder });
  old.start();
  onTestFinished(() => old.kill());
  await until(
    async () => (await fetch(`http://127.0.0.1:${http}/v1/connect/ca/roots`)).ok,
    () => old.log(),
    { retryErrors: true },
  );
  const ports = { http: more[0] ?? 0, server: more[1] ?? 0, serf: more[2] ?? 0 };
  const hcl = [agentConfig({ name: 'new', dataDir: join(folder, 'new'), ports, expect: 0, joins: [serf] }), calm];
  const client = await startEmbeddedAgent({ hcl, machine: new Machine().adapters });
  onTestFinished(() => client.stop());

  const mixed = /^warning cluster: Version 0.1.0 runs on old, .* Finish the upgrade/;
  const doctor = new Doctor(client.httpAddress);
  const { checks } = await doctor.until((each) => each.has('versions', mixed) && each.with('passed').join() === 'quorum,gossip');
  expect(checks.get('disks')?.Unchecked).toEqual(['agents of an earlier version report nothing about themselves: old']);
  expect(checks.get('upstreams')?.Unchecked).toEqual([expect.stringContaining('runs an earlier version')]);
  const isNamed = (reason: string): boolean => reason.endsWith('report nothing about themselves: old');
  await doctor.until((each) => each.get('production')?.Unchecked.some(isNamed) === true, '-production');

  const direct = await new Doctor(`127.0.0.1:${http}`).until((each) => each.with('passed').join() === 'quorum');
  expect([direct.exitCode, direct.checks.get('certificates')?.Unchecked]).toEqual([3, [expect.stringContaining('ask a newer one')]]);
}
