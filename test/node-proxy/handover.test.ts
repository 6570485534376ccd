import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { Agent, createServer, request } from 'node:http';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { freePorts, isRunning, LICTOR, type TestProcess, until } from '../support/process.ts';
import { ACL_FLAG, ask, call, Machine, MANAGEMENT, open, type Service, untilAnswer } from './support.ts';

/** Callers that each make one call after another, and note every answer but the expected one. */
class Load {
  readonly failures: string[] = [];
  readonly #counts: number[] = [];
  readonly #loops: Promise<void>[] = [];
  #isStopped = false;

  add(expected: string, makeCall: () => Promise<string>): void {
    const position = this.#counts.push(0) - 1;
    const loop = async (): Promise<void> => {
      while (!this.#isStopped) {
        const answer = await makeCall().catch(String);
        if (answer !== expected) this.failures.push(`${answer} instead of ${expected}`);
        this.#counts[position] = (this.#counts[position] ?? 0) + 1;
      }
    };
    this.#loops.push(loop());
  }

  /** Resolves when every caller has made some further calls. */
  async progress(): Promise<void> {
    const before = [...this.#counts];
    await until(() => this.#counts.every((count, position) => count > (before[position] ?? 0) + 5), 'further calls');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }
}

/** A POST, which no proxy may repeat. */
function post({ upstreamPort }: Service, agent: Agent | false): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port: upstreamPort, method: 'POST', agent };
    request(options, (response) => response.on('end', () => resolve(String(response.statusCode))).resume())
      .on('error', reject)
      .end('hi');
  });
}

describe('SIGUSR2', { timeout: 90_000 }, () => {
  let machine: Machine;
  let load: Load;
  let tcp: Service;
  let http: Service;
  const successors = new Set<number>();
  const pathOf = (name: string): string => join(machine.agent.folder, name);
  const servingPid = (): number => Number(readFileSync(pathOf('pid'), 'utf8'));

  const start = (...flags: readonly string[]): TestProcess => {
    rmSync(pathOf('lictor'), { force: true });
    symlinkSync(LICTOR, pathOf('lictor'));
    load = new Load();
    return machine.proxy(
      [`-pid-file=${pathOf('pid')}`, ...flags],
      { CONSUL_HTTP_TOKEN: MANAGEMENT, NODE_OPTIONS: `--import=${join(import.meta.dirname, 'planted-fault.mjs')}` },
      pathOf('lictor'),
    );
  };
  /** Signals the process that serves, and returns the log's line with the outcome. Successors write to the first process's output. */
  const handOver = async (first: TestProcess): Promise<string> => {
    const from = first.output.length;
    const find = (pattern: RegExp) =>
      until(
        () => pattern.exec(first.output.slice(from)) ?? undefined,
        () => `${pattern}:\n${first.output}`,
      );
    process.kill(servingPid(), 'SIGUSR2');
    successors.add(Number((await find(/starting a successor: pid=(\d+)/))[1]));
    return (await find(/(?:handover failed|the successor serves).*/))[0];
  };
  const untilEnded = (pid: number): Promise<unknown> => until(() => !isRunning(pid), `the end of ${pid}`);

  beforeAll(async () => {
    machine = await Machine.create();
    await machine.agent.start('-dev', '-log-level=info', ACL_FLAG);
    await until(() => machine.setIntention('*', '*', 'allow').then(() => true), 'the ACL system', { retryErrors: true });
    await machine.client.http.write('PUT', '/v1/config', { Kind: 'service-defaults', Name: 'http', Protocol: 'http' });
    for (const name of ['tokens', 'sockets']) mkdirSync(pathOf(name));
    tcp = await machine.add('tcp');
    http = await machine.add('http', {
      application: createServer((incoming, response) => incoming.on('end', () => response.end()).resume()),
    });
    await machine.add('unix', { calls: 'tcp', socketPath: pathOf('sockets/tcp') });
  }, 90_000);
  afterEach(async () => {
    await load.stop();
    for (const pid of successors) if (isRunning(pid)) process.kill(pid, 'SIGKILL');
    successors.clear();
  });
  afterAll(() => machine.stop());

  it('replaces a node proxy twice while every call succeeds, and open connections drain', async () => {
    const first = start('-all');
    for (const name of ['tcp', 'http', 'unix']) await machine.untilProxy(name);
    await untilAnswer(tcp, 'tcp:hi');
    await until(async () => (await post(http, false)) === '200', 'the HTTP service');
    const keepAlive = new Agent({ keepAlive: true });
    load.add('tcp:hi', () => call(tcp));
    load.add('tcp:hi', () => call(tcp));
    load.add('tcp:hi', () => call(pathOf('sockets/tcp')));
    load.add('200', () => post(http, false));
    load.add('200', () => post(http, keepAlive));
    load.add('ready\n', async () => (await machine.admin('/ready')).text());
    const kept = open(tcp);
    expect(await ask(kept)).toBe('tcp:hi');

    expect(await handOver(first)).toContain('the successor serves');
    const second = servingPid();
    await load.progress();
    expect([await ask(kept), first.running]).toEqual(['tcp:hi', true]);
    kept.end();
    expect(await first.exited).toBe(0);
    expect(await handOver(first)).toContain('the successor serves');
    await untilEnded(second);
    await load.progress();
    await load.stop();
    keepAlive.destroy();
    expect(load.failures).toEqual([]);

    expect([readdirSync(pathOf('sockets')), statSync(pathOf('sockets/tcp')).mode & 0o777]).toEqual([['tcp'], 0o600]);
    const faulty = open(tcp);
    expect([await ask(faulty), await ask(faulty, 'boom')]).toEqual(['tcp:hi', 'closed']);
    await machine.untilProxy('tcp', ({ State, Failures }) => State === 'ready' && Failures > 0);
    const third = servingPid();
    process.kill(third, 'SIGTERM');
    await untilEnded(third);
    expect([readdirSync(pathOf('sockets')), existsSync(pathOf('pid'))]).toEqual([[], false]);
  });

  it('leaves the proxy serving when its successor ends, or cannot serve one of the services', async () => {
    const first = start('-all', `-token-dir=${pathOf('tokens')}`, '-handover-timeout=3s');
    for (const name of ['tcp', 'http', 'unix']) await machine.untilProxy(name);
    load.add('tcp:hi', () => call(tcp));
    load.add('tcp:hi', () => call(pathOf('sockets/tcp')));

    writeFileSync(pathOf('tokens/http.token'), '');
    expect(await handOver(first)).toMatch(/handover failed.*not ready within 3s/);
    await Promise.all(successors.values().map(untilEnded));
    rmSync(pathOf('lictor'));
    writeFileSync(pathOf('lictor'), '#!/bin/sh\nexit 3\n', { mode: 0o755 });
    expect(await handOver(first)).toMatch(/handover failed.*exit status 3/);

    await load.progress();
    await load.stop();
    expect([load.failures, servingPid()]).toEqual([[], first.pid]);
    expect(await first.stop('SIGTERM')).toBe(0);
  });

  it('replaces a single proxy, which stays registered', async () => {
    const [publicPort = 0, upstreamPort = 0] = await freePorts(2);
    const application = `127.0.0.1:${(tcp.application.address() as { port: number }).port}`;
    const first = start(
      '-service=one',
      `-listen=127.0.0.1:${publicPort}`,
      `-service-addr=${application}`,
      '-register',
      `-upstream=one:${upstreamPort}`,
    );
    await untilAnswer({ upstreamPort }, 'tcp:hi');
    load.add('tcp:hi', () => call({ upstreamPort }));
    load.add('ready\n', async () => (await machine.admin('/ready')).text());
    expect(await handOver(first)).toContain('the successor serves');
    expect(await first.exited).toBe(0);
    await load.progress();
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(await machine.client.agent.services()).toHaveProperty('one-proxy');
  });
});
