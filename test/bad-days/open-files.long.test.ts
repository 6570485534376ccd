import { Agent, get, type IncomingMessage } from 'node:http';
import { json, text } from 'node:stream/consumers';
import { seededRandom } from '@lictor/base';
import { checkHistory, explainFailure } from '@lictor/conformance';
import { expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../cluster/support/cluster.ts';
import { HistoryLoad } from '../cluster/support/load.ts';
import { createLoopback } from '../cluster/support/loopback.ts';
import { freePorts, missingPrograms, run } from '../support/process.ts';

const SETTINGS = `enable_script_checks = true auto_reload_config = true
  telemetry { prometheus_retention_time = "1m" enable_host_metrics = true disable_hostname = true }`;

it.runIf(missingPrograms('prlimit').length === 0)(
  'a leader without a free descriptor stays up, and its background tasks recover',
  async () => {
    const loopback = await createLoopback(3);
    const pids = new Map<number, number>();
    const placeOf = (number: number) => ({ ...loopback.placeOf(number), onStart: (pid: number) => void pids.set(number, pid) });
    const cluster = await TestCluster.create({ network: { ...loopback, placeOf }, args: [`-hcl=${SETTINGS}`, '-config-dir=.'] });
    onTestFinished(() => cluster.stop());
    const leader = await (await cluster.start()).agreed();
    const limitTo = (files: number) => run('prlimit', [`--pid=${pids.get(leader.number)}`, `--nofile=${files}:`]);
    // The leader accepts no connection during the fault, so this one stays open.
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const ask = (path: string) =>
      new Promise<IncomingMessage>((resolve, reject) => get(`http://${leader.httpAddress}${path}`, { agent }, resolve).on('error', reject));
    const checks = async () => json(await ask('/v1/agent/checks'));
    const cpuGauge = async () =>
      /^consul_runtime_cpu_percentage.*/m.exec(await text(await ask('/v1/agent/metrics?format=prometheus')))?.[0];
    const [port] = await freePorts(1);
    for (const check of [
      { Name: 'script', Args: ['true'] },
      { Name: 'http', HTTP: `http://${leader.httpAddress}/v1/status/leader` },
      { Name: 'udp', UDP: `127.0.0.1:${port}` },
    ]) {
      await leader.fetch('/v1/agent/check/register', { method: 'PUT', body: JSON.stringify({ ...check, Interval: '1s' }) });
    }
    const passing = { script: { Status: 'passing' }, http: { Status: 'passing' } };
    await expect.poll(checks).toMatchObject(passing);
    const load = new HistoryLoad({ servers: cluster.servers, clients: 3, prefix: 'files', keys: 4, random: seededRandom(1) });
    onTestFinished(() => load.stop());
    const answered = (): number => load.operations.filter(({ outcome }) => outcome.status === 'ok').length;
    await expect.poll(answered).toBeGreaterThan(30);

    expect((await limitTo(0)).code).toBe(0);
    const [gaugeBefore, answeredBefore] = [await cpuGauge(), answered()];
    const failing = { Status: 'critical', Output: expect.stringMatching(/EMFILE|too many open files/) as unknown };
    await expect.poll(checks).toMatchObject({ script: failing, http: failing, udp: failing });
    await expect.poll(cpuGauge).not.toBe(gaugeBefore);
    await expect.poll(() => leader.output).toMatch(/error loading config.*EMFILE/);
    expect(answered()).toBeGreaterThan(answeredBefore);

    await limitTo(1024);
    await expect.poll(checks).toMatchObject(passing);
    await load.stop();
    await load.readAll();
    expect(checkHistory(load.operations).failures.map(explainFailure)).toEqual([]);
    expect(load.operations.slice(-12).map(({ outcome }) => outcome.status)).toEqual(Array(12).fill('ok'));
    expect(leader.output).not.toContain('A background task has failed');
  },
);
