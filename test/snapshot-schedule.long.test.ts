import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '@lictor/cli/internal/testing';
import { requires, until } from '@lictor/test-kit';
import { type ClusterOptions, startCluster, type TestAgent } from '@lictor/testing/cluster';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { missingPrograms } from './support/process.ts';
import { S3_KEYS, startSeaweedFs, WEED } from './support/seaweedfs.ts';

const HOUR_MS = 3_600_000;

async function startScheduled(options: ClusterOptions) {
  const log: string[] = [];
  const cluster = await startCluster({ ...options, onLog: (agent, line) => log.push(`${agent} ${line}`) });
  onTestFinished(() => cluster.stop());
  const saved = (): string[] => log.flatMap((line) => /saved and verified a snapshot: location=(\S+)/.exec(line)?.[1] ?? []);
  return { cluster, log, saved };
}

function scratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-snapshots-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function lictor({ httpAddress }: TestAgent, ...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await run(words, { agent: httpAddress });
  expect(exitCode, stderr).toBe(0);
  return stdout.trim();
}

/** Restores the file into a new cluster, and returns the key `color` of that. */
async function colorIn(...args: string[]): Promise<string> {
  await using fresh = await startCluster();
  await lictor(fresh.agent, 'snapshot', 'restore', ...args);
  return await lictor(fresh.agent, 'kv', 'get', 'color');
}

describe('scheduled snapshots', { timeout: 180_000 }, () => {
  it('keep their schedule over changes of leader and restarts, with a folder on each server', async () => {
    const root = scratchFolder();
    const hclOf = (name: string): string => `
      snapshots { interval = "1h" local_storage { path = "${join(root, name)}" } }
      telemetry { prometheus_retention_time = "1m" disable_hostname = true }`;
    const { cluster, saved } = await startScheduled({ servers: 3, clock: 'manual', hclOf });
    const ageOn = async ({ httpAddress }: TestAgent): Promise<number> => {
      const text = await (await fetch(`${httpAddress}/v1/agent/metrics?format=prometheus`)).text();
      return Number(/^consul_snapshot_scheduled_age (\S+)$/m.exec(text)?.[1]);
    };
    const changeLeader = async (): Promise<void> => {
      await until(async () => (await cluster.leader()).client.operator.transferLeader(), 'another server leads', { retryErrors: true });
      await lictor(await cluster.leader(), 'kv', 'put', 'color', 'blue');
    };
    await until(async () => (await lictor(cluster.agent, 'operator', 'raft', 'list-peers')).match(/ true /g)?.length === 3);
    await until(() => saved().length > 0);
    // A snapshot that has preceded the cluster's feature level is recorded within this time.
    await cluster.clock.advance(10_000);
    const first = saved().length;

    cluster.clock.jumpWallClock(HOUR_MS / 2);
    await changeLeader();
    await Promise.all(cluster.servers.map((server) => server.kill()));
    await Promise.all(cluster.servers.map((server) => server.start()));
    await lictor(await cluster.leader(), 'kv', 'put', 'color', 'blue');
    await cluster.clock.advance(10_000);
    for (const server of cluster.servers) await until(async () => (await ageOn(server)) > 1800, `${server.name} knows the age`);
    expect(saved()).toHaveLength(first);

    cluster.clock.jumpWallClock(HOUR_MS / 2);
    await changeLeader();
    const file = await until(() => saved()[first]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(await colorIn(file)).toBe('blue');
  });

  it('recover when their folder does, and delete only their own files', async () => {
    const folder = join(scratchFolder(), 'backup');
    writeFileSync(folder, 'not a folder');
    const { log, saved } = await startScheduled({ hcl: `snapshots { interval = "1s" retain = 1 local_storage { path = "${folder}" } }` });
    await until(() => log.some((line) => line.includes('a scheduled snapshot failed') && line.includes(folder)));
    rmSync(folder);
    const first = await until(() => saved()[0]);
    writeFileSync(`${first}.keep`, 'mine');
    await until(() => !readdirSync(folder).some((name) => join(folder, name) === first));
    expect(statSync(`${first}.keep`).size).toBe(4);
  });

  it.skipIf(missingPrograms(WEED).length > 0)('go to S3, where retention applies, and can be restored from there', async () => {
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { endpoint, folder } = await startSeaweedFs('backups');
    const hclWith = (secret: string): string => `snapshots {
      interval = "1s"
      retain = 2
      aws_storage {
        s3_bucket = "backups" s3_key_prefix = "dc1" s3_region = "us-east-1" s3_endpoint = "${endpoint}" s3_force_path_style = true
        access_key_id = "${S3_KEYS.accessKey}" secret_access_key = "${secret}"
      }
    }`;
    const urlOf = (location: string): string => location.replace('s3://backups', folder);
    const { cluster, saved } = await startScheduled({ hcl: hclWith(S3_KEYS.secretKey) });
    const refused = await startScheduled({ hcl: hclWith('a-wrong-secret') });
    await lictor(cluster.agent, 'kv', 'put', 'color', 'green');
    const before = saved().length;
    const first = await until(() => saved()[0]);
    expect((await fetch(`${urlOf(first)}.keep`, { method: 'PUT', body: 'mine' })).ok).toBe(true);

    // The snapshot that was under way during the write may lack it.
    await until(async () => saved().length > before + 1 && (await fetch(urlOf(first))).status === 404);
    await cluster.agent.kill();
    expect(await (await fetch(`${urlOf(first)}.keep`)).text()).toBe('mine');
    const file = join(scratchFolder(), 'downloaded.snap');
    writeFileSync(file, await (await fetch(urlOf(saved().at(-1) ?? ''))).bytes());
    expect(await colorIn(file)).toBe('green');

    const failure = await until(() => refused.log.find((line) => line.includes('a scheduled snapshot failed')));
    expect(failure).toMatch(/cannot write s3:\/\/backups\/dc1\/lictor-dc1-.*SignatureDoesNotMatch/);
    expect(refused.log.join('')).not.toContain('a-wrong-secret');
  });
});

describe.runIf(requires('age (.ci/install-packages)', spawnSync('age', ['--version']).status === 0))('encrypted snapshots', () => {
  function newKey() {
    const file = join(scratchFolder(), 'backup.key');
    execFileSync('age-keygen', ['-o', file], { stdio: 'ignore' });
    return { file, recipient: execFileSync('age-keygen', ['-y', file], { encoding: 'utf8' }).trim() };
  }

  async function saveEncrypted() {
    const [key, file] = [newKey(), join(scratchFolder(), 'backup.snap.age')];
    const { agent } = (await startScheduled({})).cluster;
    await lictor(agent, 'kv', 'put', 'color', 'red');
    await lictor(agent, 'kv', 'put', 'several-chunks', randomBytes(200_000).toString('hex'));
    await lictor(agent, 'snapshot', 'save', `-encrypt-to=${key.recipient}`, file);
    return { agent, key, file };
  }

  it('are scheduled for each of their keys, and expire', async () => {
    const [folder, keys] = [scratchFolder(), [newKey(), newKey()]];
    const recipients = JSON.stringify(keys.map(({ recipient }) => recipient));
    const { cluster, saved } = await startScheduled({
      hcl: `snapshots { interval = "1s" retain = 1 encrypt_to = ${recipients} local_storage { path = "${folder}" } }`,
    });
    await lictor(cluster.agent, 'kv', 'put', 'color', 'pink');
    const before = saved().length;
    await until(() => saved().length > before + 1 && !readdirSync(folder).some((name) => join(folder, name) === saved()[0]));
    await cluster.agent.kill();
    const file = saved().at(-1)!;
    expect(file).toMatch(/\.snap\.age$/);
    expect(readFileSync(file, 'latin1').match(/^-> X25519 /gm)).toHaveLength(2);
    for (const key of keys) expect(await colorIn(`-identity=${key.file}`, file)).toBe('pink');
  });

  it('can be exchanged with the age command, also with a key file from Windows', async () => {
    const { agent, key, file } = await saveEncrypted();
    execFileSync('age', ['--decrypt', '-i', key.file, '-o', `${file}.plain`, file]);
    expect(await colorIn(`${file}.plain`)).toBe('red');
    execFileSync('age', ['-r', key.recipient, '-o', file, `${file}.plain`]);
    writeFileSync(key.file, `\uFEFF${readFileSync(key.file, 'utf8').replaceAll('\n', '\r\n')}`, 'utf16le');
    for (const command of ['inspect', 'decode']) {
      expect(await lictor(agent, 'snapshot', command, `-identity=${key.file}`, file)).toBe(
        await lictor(agent, 'snapshot', command, `${file}.plain`),
      );
    }
  });

  it('change nothing and print no secret when the key or the file is wrong', async () => {
    const { agent, key, file } = await saveEncrypted();
    await lictor(agent, 'kv', 'put', 'color', 'newer');
    const secret = readFileSync(key.file, 'utf8').trim().split('\n').at(-1)!;
    writeFileSync(`${key.file}.cut`, `# comment\n${secret.slice(0, -3)}`);
    copyFileSync(file, `${file}.cut`);
    truncateSync(`${file}.cut`, statSync(file).size - 1000);
    for (const [cause, ...args] of [
      ['is encrypted; pass the file with its age private key as -identity', 'restore', file],
      ['cannot be decrypted with this key', 'restore', `-identity=${newKey().file}`, file],
      ['backup.key.cut:2', 'restore', `-identity=${key.file}.cut`, file],
      ['is damaged or incomplete', 'restore', `-identity=${key.file}`, `${file}.cut`],
      ['recipient 1 is not a valid age public key', 'save', `-encrypt-to=${secret}`, file],
      ['recipient 1 is not a valid age public key', 'save', '-encrypt-to=', file],
    ]) {
      const { exitCode, stderr } = await run(['snapshot', ...args], { agent: agent.httpAddress });
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining(cause!)]);
      expect(stderr.toUpperCase()).not.toContain(secret.slice(20, 40));
    }
    expect(await lictor(agent, 'kv', 'get', 'color')).toBe('newer');
  });
});
