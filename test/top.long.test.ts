import { startServer, until } from '@lictor/test-kit';
import { type LocalCluster, startCluster } from '@lictor/testing/cluster';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { LICTOR, missingPrograms, run, TerminalProcess } from './support/process.ts';

const ALLOWED = /web +api +http +\S+ +([\d.]+)% +\S+s +\S+s +-/;
const DENIED = /cron +api +http .* 2 +cron => api/;
const RED = '\x1b[31m';
const RESTORED = '\x1b[?7h\x1b[?25h\x1b[?1049l';
let cluster: LocalCluster;
/** It is 50 unless a repeated request has reached the destination, which counts it. */
let errorPercent: number;

const top = (...flags: string[]): string[] => ['top', `-http-addr=${cluster.agent.httpAddress}`, '-window=15m', ...flags];

beforeAll(async () => {
  cluster = await startCluster({ clients: 1 });
  const { agent } = cluster;
  const app = await startServer(({ url }, response) => response.writeHead(Number(url.slice(1))).end());
  await agent.client.config.set({ Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
  await agent.client.config.set({ Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'cron', Action: 'deny' }] });
  await agent.addService({ name: 'api', port: Number(app.address.split(':')[1]) });
  for (const [name, statuses] of Object.entries({ web: [200, 500], cron: [403, 403] })) {
    const port = (await agent.addService({ name, port: 9, upstreams: ['api'] })).upstreamPort('api');
    for (const status of statuses) await until(async () => (await fetch(`http://127.0.0.1:${port}/${status}`)).status === status);
  }
  // One proxy reports all calls in their order, so those of web are complete when the denials have arrived.
  const edges = async () => (await agent.client.connect.traffic()).value.Edges;
  await until(async () => (await edges()).some(({ Denied }) => Denied === 2));
  const { Allowed, Errors } = (await edges()).find(({ Source }) => Source === 'web')!;
  errorPercent = (100 * Errors) / Allowed;
  return () => Promise.all([cluster.stop(), app.close()]);
});

function openTerminal(env: NodeJS.ProcessEnv = {}, ...flags: string[]): TerminalProcess {
  const terminal = new TerminalProcess(LICTOR, top(...flags), { env: { TERM: 'xterm', NO_COLOR: '', ...env } });
  onTestFinished(async () => void (await terminal.stop()));
  return terminal;
}

it('top prints the real calls of one service once, without a terminal', async () => {
  const { stdout } = await run(LICTOR, top('-service=web'));
  expect(stdout).toMatch(/^Leader: server\S+ +Healthy servers: 1 of 1/);
  expect(stdout).toMatch(ALLOWED);
  expect(Math.abs(Number(ALLOWED.exec(stdout)?.[1]) - errorPercent)).toBeLessThanOrEqual(0.5);
  expect(stdout).not.toContain('cron');
  expect(stdout).not.toContain('\x1b');
});

describe.skipIf(missingPrograms('python3').length > 0)('top in a terminal', () => {
  it('prints plain text with -once', async () => {
    const terminal = openTerminal({}, '-once');
    await terminal.waitFor(DENIED);
    expect(await terminal.exited).toBe(0);
    expect(terminal.output).not.toContain('\x1b');
  });

  it.each(['SIGTERM', 'SIGQUIT'])('obeys NO_COLOR, and restores the terminal after %s', async (signal) => {
    const terminal = openTerminal({ NO_COLOR: '1' });
    await terminal.waitFor(/q quit/);
    process.kill(await terminal.commandPid(), signal);
    expect(await terminal.exited).toBe(0);
    await expect.poll(() => terminal.output).toContain(RESTORED);
    expect(terminal.output).not.toContain(RED);
  });

  it('ends when the terminal is closed', async () => {
    const terminal = openTerminal();
    await terminal.waitFor(/q quit/);
    terminal.endInput();
    expect(await terminal.exited).toBe(0);
  });

  it.runIf(process.platform === 'linux')('follows keys, the size of the terminal and a restart of the agent', async () => {
    const terminal = openTerminal();
    await terminal.waitFor(/q quit/);
    expect(terminal.output).toContain(`${RED}cron`);
    terminal.write('/cron\r');
    await terminal.waitFor(/Edges: 1 of 2.*Filter: cron/);
    await run('stty', ['-F', `/proc/${await terminal.commandPid()}/fd/0`, 'rows', '40', 'columns', '160']);
    await terminal.waitFor(/\[40H.{0,10}q quit/);

    await cluster.agent.kill();
    await terminal.waitFor(/Out of date, trying again: .*q quit/);
    const seen = terminal.output.length;
    await cluster.agent.start();
    await terminal.waitFor(/Leader: server/, seen);
    terminal.write('q');
    expect(await terminal.exited).toBe(0);
    await expect.poll(() => terminal.output.endsWith(RESTORED)).toBe(true);
  });
});
