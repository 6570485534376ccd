/** The operator's walk upgrades to the same code with another number. Here the files differ, because the old package has the last release. */
import { join } from 'node:path';
import { IS_DEEP } from '@lictor/test-kit';
import { expect, it, onTestFinished } from 'vitest';
import { blocksOf } from '../support/paste.ts';
import { RELEASES } from '../surface/lists.ts';
import { earlierProgram, hasHistory } from '../upgrade/support/earlier-program.ts';
import { packDeb, VERSION } from './support/debs.ts';
import { canRunMachines, Machines } from './support/machines.ts';

const SERVERS = ['s1', 's2', 's3'];
const CONFIG = JSON.stringify({
  server: true,
  data_dir: '/var/lib/lictor',
  bootstrap_expect: 3,
  retry_join: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
  performance: { raft_multiplier: 1 },
  autopilot: { min_quorum: 3 },
  ui_config: { enabled: true },
});
const MAIN_PID = 'systemctl show --property=MainPID lictor';

it.runIf(IS_DEEP && canRunMachines() && hasHistory())('the package upgrades running servers of the last release', async () => {
  const machines = new Machines();
  onTestFinished(() => machines.close());
  packDeb(join(machines.artifacts, 'old'), join(await earlierProgram(RELEASES.at(-1) ?? ''), '../../../..'));
  packDeb(join(machines.artifacts, 'new'));
  await Promise.all(
    SERVERS.map(async (name, position) => {
      await machines.boot(name, `10.0.0.${position + 1}`);
      await machines.run(name, `apt install /artifacts/old/*.deb; echo '${CONFIG}' >/etc/lictor.d/agent.json; systemctl start lictor`);
    }),
  );
  await expect.poll(() => machines.run('s1', 'lictor kv put color blue')).toContain('Success');

  for (const name of SERVERS) {
    const pid = await machines.run(name, MAIN_PID);
    await machines.run(name, 'cp /artifacts/new/*.deb .; apt install -y ./lictor_*.deb');
    expect(await machines.run(name, MAIN_PID)).toBe(pid);
    // The old process loads its code for the web UI only now.
    expect(await machines.run(name, 'curl -fsS http://127.0.0.1:8500/ui/')).toContain('<script');

    await machines.run(name, blocksOf('docs/upgrading.md', '2. Upgrade the servers')[0]?.commands ?? '');
    expect(await machines.run(name, MAIN_PID)).not.toBe(pid);
    expect(await machines.run(name, 'lictor kv get color')).toBe('blue\n');
  }
  await expect.poll(() => machines.run('s1', 'lictor doctor')).toMatch(new RegExp(`^versions .*${VERSION}`, 'm'));
});
