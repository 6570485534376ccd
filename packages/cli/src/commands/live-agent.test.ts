import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { startServer, until } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type LiveAgent, startLiveAgent } from '../testing/live-agent.ts';
import { type RunOptions, type RunResult, run } from '../testing/run.ts';
import { formatBytes } from './snapshot/inspect.ts';

let agent: LiveAgent;
const folder = mkdtempSync(join(tmpdir(), 'lictor-live-'));
beforeAll(async () => {
  agent = await startLiveAgent();
});
afterAll(async () => {
  await agent.stop();
  rmSync(folder, { recursive: true });
});

function lictor(commandLine: string | readonly string[], options: RunOptions = {}): Promise<RunResult> {
  return run(commandLine, { agent: agent.address, cwd: folder, ...options });
}

/** Simulates a process that is asked to stop, with its abort signal and its signal listeners. */
function stoppable(): { readonly options: RunOptions; stop(): void } {
  const controller = new AbortController();
  return { options: { signal: controller.signal }, stop: () => controller.abort() };
}

const exists = (name: string): boolean => statSync(join(folder, name), { throwIfNoEntry: false }) !== undefined;
const keyIs = async (key: string, value: string): Promise<boolean> => (await lictor(['kv', 'get', key])).stdout === `${value}\n`;

describe('lock', () => {
  it('runs the program while it holds the lock, and removes its keys', async () => {
    const { exitCode, stdout } = await lictor(['lock', '-verbose', 'jobs/a', 'echo held=$CONSUL_LOCK_HELD']);
    expect(exitCode).toBe(0);
    expect(stdout).toBe(
      [
        'Setting up lock at path: jobs/a/.lock',
        'Attempting lock acquisition',
        'Starting handler',
        'held=true',
        'Child terminated, releasing lock',
        'Cleanup succeeded',
        '',
      ].join('\n'),
    );
    expect((await lictor('kv get -keys jobs/a')).stdout).toBe('');
  });

  it('reports how the program failed', async () => {
    expect(await lictor(['lock', 'jobs/b', 'exit 3'])).toEqual({
      exitCode: 0,
      stdout: '',
      stderr: 'Error running handler: exit status 3\n',
    });
    expect((await lictor(['lock', '-child-exit-code', 'jobs/b', 'exit 3'])).exitCode).toBe(2);
    expect((await lictor('lock -shell=false jobs/b /no/such/program')).stderr).toContain(
      'Error starting handler: exec: "/no/such/program"',
    );
  });

  it('lets one holder in at a time', async () => {
    const hold = `echo first in >> order; while [ ! -e go ]; do sleep 0.02; done; echo first out >> order`;
    const first = lictor(['lock', 'jobs/c', hold]);
    await until(async () => exists('order'));
    const second = lictor(['lock', 'jobs/c', 'echo second in >> order']);
    await until(async () => ((await (await fetch(`http://${agent.address}/v1/session/list`)).json()) as unknown[]).length === 2);
    writeFileSync(join(folder, 'go'), '');
    await Promise.all([first, second]);
    expect(readFileSync(join(folder, 'order'), 'utf8')).toBe('first in\nfirst out\nsecond in\n');
  });

  it('fails after -timeout', async () => {
    const holder = stoppable();
    const holding = lictor(['lock', 'jobs/d', `touch holding; exec sleep 60`], holder.options);
    await until(async () => exists('holding'));
    expect(await lictor('lock -timeout=50ms jobs/d true')).toMatchObject({
      exitCode: 1,
      stderr: 'Shutdown triggered or timeout during lock acquisition\n',
    });
    holder.stop();
    expect((await holding).exitCode).toBe(0);
  });

  it('stops at a hangup while it waits, and releases the lock at one that comes as the program starts', async () => {
    const hangups = new Set<(signal: NodeJS.Signals) => void>();
    const onSignal: RunOptions['onSignal'] = (listener, signals = []) => {
      if (signals.includes('SIGHUP')) hangups.add(listener);
      return () => void hangups.delete(listener);
    };
    const holder = stoppable();
    const holding = lictor(['lock', 'jobs/h', 'touch held; exec sleep 600'], holder.options);
    await until(async () => exists('held'));
    const waiting = lictor(['lock', 'jobs/h', 'true'], { onSignal });
    await until(async () => hangups.size === 1);
    for (const hangUp of hangups) hangUp('SIGHUP');
    expect(await waiting).toMatchObject({ exitCode: 1, stderr: 'Shutdown triggered or timeout during lock acquisition\n' });
    holder.stop();
    await holding;

    const starting = lictor(['lock', '-verbose', 'jobs/h', 'exec sleep 600'], {
      onSignal,
      // The hangup arrives while the program is starting, before signals are forwarded to it.
      onStdout: (text) => {
        if (text.endsWith('Starting handler\n')) for (const hangUp of hangups) hangUp('SIGHUP');
      },
    });
    expect((await starting).stdout).toContain('Cleanup succeeded\n');
  });

  it('ends the program with SIGTERM when the lock is lost', async () => {
    const running = lictor(['lock', '-verbose', 'jobs/e', `trap "echo got TERM; exit 0" TERM; touch lost; while :; do sleep 0.05; done`]);
    await until(async () => exists('lost'));
    await lictor('kv delete jobs/e/.lock');
    const { stdout } = await running;
    expect(stdout).toContain('Lock lost, killing child\n');
    expect(stdout).toContain('got TERM\n');
  });

  it.runIf(process.platform === 'linux')('also ends a program that its shell leaves behind', async () => {
    writeFileSync(join(folder, 'job.sh'), 'trap "echo got TERM; exit" TERM; touch nested; while [ -e nested ]; do sleep 0.05; done');
    const running = lictor(['lock', 'jobs/g', 'sh job.sh; echo done']);
    await until(async () => exists('nested'));
    await lictor('kv delete jobs/g/.lock');
    expect((await running).stdout).toBe('got TERM\n');
  });

  it.runIf(process.platform === 'linux')('ends a program whose shell has died of a forwarded signal', async () => {
    const listeners = new Set<(signal: NodeJS.Signals) => void>();
    const onSignal: RunOptions['onSignal'] = (listener) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    };
    writeFileSync(join(folder, 'left.sh'), 'trap "rm left; exit" TERM; touch left; while [ -e left ]; do sleep 0.05; done');
    const running = lictor(['lock', 'jobs/left', 'exec >/dev/null 2>&1; sh left.sh; true'], { onSignal });
    await until(async () => exists('left'));
    for (const listener of listeners) listener('SIGHUP');
    await running;
    expect(exists('left')).toBe(false);
  });

  it('neither stops nor ends its program at a hangup under nohup', async () => {
    const onSignal: RunOptions['onSignal'] = (listener, signals) => {
      if (signals?.includes('SIGHUP')) listener('SIGHUP');
      return () => undefined;
    };
    const result = await lictor(['lock', 'jobs/n', 'kill -HUP $$; echo survived'], { env: { LICTOR_IGNORES_HANGUP: '1' }, onSignal });
    expect(result).toEqual({ exitCode: 0, stdout: 'survived\n', stderr: '' });
  });

  it('lets -n holders in', async () => {
    const running = [1, 2].map((n) => lictor(['lock', '-n=2', 'jobs/f', `touch in${n}; while [ ! -e in${3 - n} ]; do sleep 0.02; done`]));
    expect((await Promise.all(running)).map(({ exitCode }) => exitCode)).toEqual([0, 0]);
  });
});

describe('watch', () => {
  it.each(['key -key=/app/color', 'keyprefix -prefix=/app/', 'keyprefix -prefix=/'])('drops the leading slash of %s', async (flags) => {
    await lictor('kv put app/color blue');
    expect((await lictor(`watch -type=${flags}`)).stdout).toContain('"Key": "app/color"');
  });

  it('runs its program after every change until it is stopped', async () => {
    const out = join(folder, 'seen');
    const watcher = stoppable();
    const watching = lictor(['watch', '-type=key', '-key=watched', `cat >> ${out}`], watcher.options);
    const lines = (): string[] => (exists('seen') ? readFileSync(out, 'utf8').split('\n').slice(0, -1) : []);
    await until(async () => lines().length === 1);
    await lictor('kv put watched one');
    await until(async () => lines().length === 2);
    await lictor('kv put other x');
    await lictor('kv put watched two');
    await until(async () => lines().length === 3);
    watcher.stop();
    expect((await watching).exitCode).toBe(0);
    const values = lines().map((line) => (JSON.parse(line) as { readonly Value: string } | null)?.Value ?? null);
    expect(values).toEqual([null, Buffer.from('one').toString('base64'), Buffer.from('two').toString('base64')]);
  });
});

/** Changes one byte of the state, which follows the header of `state.bin`. */
function changed(tar: Buffer): Buffer {
  const at = tar.indexOf('state.bin') + 600;
  tar.writeUInt8(tar.readUInt8(at) ^ 1, at);
  return tar;
}

describe('snapshot', () => {
  it('save writes a file that restore accepts and only its owner can read', async () => {
    await lictor('kv put kept/a before');
    expect((await lictor('snapshot save s.snap')).stdout).toMatch(/^Saved and verified snapshot to index \d+\n$/);
    expect(statSync(join(folder, 's.snap')).mode & 0o777).toBe(0o600);
    const { stdout } = await lictor('snapshot inspect -kvdetails -kvdepth=1 s.snap');
    expect(stdout).toMatch(/^ ID +\S+\n Size +\d+\n Index +\d+\n Term +\d+\n Version +1\n\n Type +Count +Size\n/);
    expect(stdout).toMatch(/\n KVS +\d+ +\d+B\n/);
    expect(stdout).toMatch(/\n Key Name +Count +Size\n[^]*\n kept +1 +\d+B\n/);
    await lictor('kv put kept/a after');
    expect((await lictor('snapshot restore s.snap')).stdout).toBe('Restored snapshot\n');
    await until(() => keyIs('kept/a', 'before'));
  });

  it('save names a file that cannot be written, as other tools do', async () => {
    const { stderr } = await lictor(`snapshot save ${folder}/none/a.snap`);
    expect(stderr.replace(/\.\w{8}\.unverified/, '.ID.unverified')).toBe(
      `Error writing unverified snapshot file: open ${folder}/none/a.snap.ID.unverified: no such file or directory\n`,
    );
  });

  it('save does not write through a link beside its file', async () => {
    writeFileSync(join(folder, 'notes'), 'kept', { mode: 0o644 });
    symlinkSync('notes', join(folder, 'linked.snap.unverified'));
    await lictor('snapshot save linked.snap');
    expect(statSync(join(folder, 'linked.snap')).mode & 0o777).toBe(0o600);
    expect(readFileSync(join(folder, 'notes'), 'utf8')).toBe('kept');
  });

  it('save shares no file with a stalled run, which cleans up when it is stopped', async () => {
    const stalled = await startServer((_, response) => void response.write('the first bytes'));
    onTestFinished(() => stalled.close());
    const files = (): string[] => readdirSync(folder).filter((name) => name.startsWith('twice.snap'));
    const first = stoppable();
    const running = lictor('snapshot save twice.snap', { ...first.options, agent: stalled.address });
    await until(async () => files().length === 1);
    expect((await lictor('snapshot save twice.snap')).exitCode).toBe(0);
    expect(files()).toHaveLength(2);
    first.stop();
    expect((await running).exitCode).toBe(1);
    expect(files()).toEqual(['twice.snap']);
  });

  it('inspect shows sizes as Consul does', () => {
    expect([0, 12, 848, 1024, 2236, 7081, 5 * 1024 ** 3].map(formatBytes)).toEqual(['0', '12B', '848B', '1KB', '2.2KB', '6.9KB', '5GB']);
  });

  it('inspect names the error in a file', async () => {
    writeFileSync(join(folder, 'bad.snap'), 'not gzip at all');
    expect((await lictor('snapshot inspect bad.snap')).stderr).toBe(
      'Error reading snapshot: failed to decompress snapshot: gzip: invalid header\n',
    );
    expect((await lictor('snapshot inspect none.snap')).stderr).toBe(
      'Error opening snapshot file: open none.snap: no such file or directory\n',
    );
  });

  it.each<readonly [string, (good: Buffer) => Uint8Array, string]>([
    ['empty', () => Buffer.alloc(0), 'failed to decompress snapshot: EOF'],
    ['another file', () => Buffer.from('{"service": {"name": "web"}}'), 'failed to decompress snapshot: gzip: invalid header'],
    ['gzip of another file', () => gzipSync('hello'), 'the file inside is no tar archive: unexpected EOF'],
    ['cut in the middle', (good) => good.subarray(0, good.length / 2), 'failed reading snapshot: unexpected EOF'],
    ['without its last byte', (good) => good.subarray(0, -1), 'failed reading snapshot: unexpected EOF'],
    ['followed by another file', (good) => Buffer.concat([good, Buffer.from('more')]), 'gzip: invalid header'],
    ['with a changed state', (good) => gzipSync(changed(gunzipSync(good))), 'hash check failed for "state.bin"'],
  ])('inspect and restore report the same error for a file that is %s', async (_name, damage, reason) => {
    await lictor('snapshot save whole.snap');
    writeFileSync(join(folder, 'damaged.snap'), damage(readFileSync(join(folder, 'whole.snap'))));
    const inspected = await lictor('snapshot inspect damaged.snap');
    expect([inspected.exitCode, inspected.stderr]).toEqual([1, expect.stringMatching(/^Error reading snapshot: /)]);
    expect(inspected.stderr).toContain(reason);
    expect(await lictor('snapshot restore damaged.snap')).toEqual(inspected);
  });
});

describe('an agent with the commands', () => {
  it('registers services and evaluates intentions', async () => {
    expect((await lictor('services register -name=db -port=5432')).stdout).toBe('Registered service: db\n');
    expect((await lictor('catalog services')).stdout).toContain('db\n');
    expect((await lictor('intention create -deny * db')).stdout).toBe('Created: * => db (deny)\n');
    expect((await lictor('intention check web db')).stdout).toBe('Denied\n');
    expect((await lictor('intention create web db')).exitCode).toBe(0);
    expect((await lictor('intention check web db')).stdout).toBe('Allowed\n');
    expect((await lictor('intention explain web db')).stdout).toContain('Verdict:      allow\n');
    expect((await lictor('intention create -replace -deny web db')).exitCode).toBe(0);
    expect((await lictor('intention get web db')).stdout).toMatch(/Action: +deny\n/);
  });

  it('stores and returns config entries in HCL', async () => {
    const entry = 'Kind = "service-defaults"\nName = "db"\nProtocol = "tcp"\n';
    expect((await lictor('config write -', { stdin: entry })).stdout).toBe('Config entry written: service-defaults/db\n');
    const { stdout } = await lictor('config read -kind service-defaults -name db');
    expect(JSON.parse(stdout)).toMatchObject({ Kind: 'service-defaults', Name: 'db', Protocol: 'tcp' });
    expect(stdout).not.toContain('Hash');
    expect((await lictor('config write -', { stdin: 'Kind = "service-defaults"\nNome = "db"\n' })).stderr).toContain(
      'invalid config key "Nome"',
    );
  });

  it("never takes a peer's service for the local one", async () => {
    const sources = '[{ name = "*" action = "deny" }, { name = 360 peer = "east" action = "allow" }]';
    await lictor('config write -', { stdin: `kind = "service-intentions" name = "shared" sources = ${sources}` });
    expect((await lictor('intention create peer:east/default/360 shared')).stderr).toContain('can name a peer');
    expect((await lictor('intention create other/default/360 shared')).stderr).toContain('only the partition "default"');
    expect((await lictor('intention check 360 shared')).stdout).toBe('Denied\n');
    expect((await lictor('intention list')).stdout).toMatch(/peer:east\/360 +allow +shared/);
    expect((await lictor('intention match shared')).stdout).toContain('peer:east/360 => shared (allow)');
    expect((await lictor('intention explain peer:east/360 shared')).stdout).toMatch(/decides +peer:east\/360 => shared/);
  });

  it('sends free-form settings as they are written', async () => {
    const Config = { a_b: { x: 0 }, ab: { y: false } };
    const proxy = { envoy_extensions: [{ Name: 'builtin/property-override', Arguments: Config }] };
    writeFileSync(join(folder, 'free.json'), JSON.stringify({ service: { name: 'free', kind: 'mesh-gateway', port: 1, proxy } }));
    await lictor(['services', 'register', join(folder, 'free.json')]);
    const services: unknown = await (await fetch(`http://${agent.address}/v1/agent/services`)).json();
    expect(services).toHaveProperty('free.Proxy.EnvoyExtensions.0.Arguments', Config);
    await lictor('config write -', { stdin: JSON.stringify({ Kind: 'proxy-defaults', Name: 'global', Config }) });
    expect(JSON.parse((await lictor('config read -kind proxy-defaults -name global')).stdout)).toMatchObject({ Config });
  });

  it('sends its log lines as they are written', async () => {
    const watcher = stoppable();
    const onStdout = (text: string): void => (text.includes('service=noise') ? watcher.stop() : undefined);
    const watching = lictor('monitor -log-level=debug', { ...watcher.options, onStdout });
    let isDone = false;
    void watching.then(() => {
      isDone = true;
    });
    // The log stream may open after the first registration.
    for (let port = 1; !isDone && port < 1000; port++) await lictor(`services register -name=noise -port=${port}`);
    expect((await watching).exitCode).toBe(0);
  });
});

describe('stray arguments', () => {
  it.each([
    ['operator autopilot set-config -cleanup-dead-servers false', 'write -cleanup-dead-servers=false'],
    ['operator autopilot set-config -cleanup-dead-servers true -min-quorum=3', '-min-quorum would be ignored'],
    ['config delete -kind service-defaults -name web now --datacenter dc2', '-datacenter would be ignored'],
    ['intention create web -deny', 'Flags must come before'],
  ])('fail "%s"', async (line, text) => {
    expect(await lictor(line)).toEqual({ exitCode: 1, stdout: '', stderr: expect.stringContaining(text) });
  });

  it('do not join the LAN pool instead of the WAN pool', async () => {
    expect(await lictor(`join ${agent.address} -wan`)).toMatchObject({ exitCode: 1, stderr: 'Flags must come before the addresses.\n' });
  });

  it('do not put the node into maintenance instead of a service', async () => {
    await lictor('services register -name=stray -id=stray-1');
    for (const line of ['maint -enable stray', 'maint -enable -reason upgrade stray'])
      expect(await lictor(line)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('-service=stray-1') });
    expect((await lictor('maint')).stdout).toBe('');
    expect((await lictor('maint -enable -reason new stray disk')).exitCode).toBe(0);
    await lictor('maint -disable');
    await lictor('services deregister -id=stray-1');
  });

  it.each(['-- web -allow', 'web -odd'])('do not include a name with a dash in "intention create %s"', async (words) => {
    expect(await lictor(`intention create ${words}`)).toMatchObject({ exitCode: 0, stderr: '' });
  });

  it.each(['members -detailed true', 'maint -disable test'])('only cause a warning in "%s"', async (line) => {
    expect(await lictor(line)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('arguments are ignored') });
  });
});

it('imports a key that begins with a slash, and ignores a slash before the prefix', async () => {
  const entries = ['/slash', 'after-slash'].map((key) => ({ key, flags: 7, value: '/wA=' }));
  await lictor('kv import -', { stdin: JSON.stringify(entries) });
  await lictor('kv import -prefix=/copy -', { stdin: JSON.stringify(entries) });
  expect(JSON.parse((await lictor('kv export')).stdout)).toEqual(
    expect.arrayContaining([...entries, { ...entries[1], key: 'copy/after-slash' }]),
  );
});

it('keeps the metadata of an intention through changes of its destination', async () => {
  for (const source of ['a', 'b']) await lictor(`intention create -meta team=${source} ${source} tagged`);
  expect((await lictor('intention audit -on tagged')).stderr).toContain('would lose their metadata');
  expect((await lictor('intention delete a tagged')).exitCode).toBe(0);
  expect((await lictor('intention get a tagged')).stderr).toContain('not found');
  expect((await lictor('intention get b tagged')).stdout).toMatch(/Meta\[team\]: +b/);
});
