import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { freePorts, LICTOR, ROOT, TestProcess } from '../support/process.ts';

interface Server {
  readonly dataDir: string;
  readonly http: string;
  readonly raft: string;
  readonly args: readonly string[];
  process?: TestProcess;
}

const PATIENT = { timeout: 60_000, interval: 250 };
const text = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const manifest = parseAllDocuments(text('deploy/kubernetes/server.yaml'));
const fieldOf = (kind: string, ...path: readonly (string | number)[]): unknown =>
  manifest.find((document) => document.get('kind') === kind)?.getIn(path);
const SETTINGS = String(fieldOf('ConfigMap', 'data', 'server.hcl'));
const COMMAND = fieldOf('StatefulSet', 'spec', 'template', 'spec', 'containers', 0, 'readinessProbe', 'exec', 'command');
const [, ...PROBE] = JSON.parse(JSON.stringify(COMMAND).replace('/opt/lictor', join(ROOT, 'docker'))) as string[];

const folder = mkdtempSync(join(tmpdir(), 'lictor-restart-'));
const servers: Server[] = [];
let voters: readonly Server[];

beforeAll(async () => {
  const gossipPorts = await freePorts(4);
  for (const [at, gossip] of gossipPorts.entries()) {
    const [http, raft] = await freePorts(2);
    const dataDir = join(folder, String(at));
    const ports = `ports { http = ${http} server = ${raft} serf_lan = ${gossip} serf_wan = -1 dns = -1 grpc_tls = -1 }`;
    const timing = 'performance { raft_multiplier = 1 leave_drain_time = "1ms" } retry_interval = "1s"';
    const joins = gossipPorts.slice(0, 3).map((port) => `-retry-join=127.0.0.1:${port}`);
    const hcl = [SETTINGS, ports, timing].map((fragment) => `-hcl=${fragment}`);
    const args = ['agent', `-node=server-${at}`, '-bind=127.0.0.1', `-data-dir=${dataDir}`, ...joins, ...hcl];
    servers.push({ dataDir, http: `127.0.0.1:${http}`, raft: `127.0.0.1:${raft}`, args });
  }
  voters = servers.slice(0, 3);
});

afterAll(async () => {
  await Promise.all(servers.map(stop));
  rmSync(folder, { recursive: true });
});

function start(server: Server, ...flags: readonly string[]): TestProcess {
  server.process = new TestProcess(LICTOR, [...server.args, ...flags]);
  return server.process;
}

async function stop(server: Server): Promise<void> {
  await server.process?.stop();
}

/** Runs the manifest's readiness probe, and returns `ready` or its complaint. */
function probe({ http, raft }: Server): string {
  const env = { CONSUL_HTTP_ADDR: http, LICTOR_RAFT_ADDRESS: raft };
  const { status, stderr } = spawnSync(process.execPath, PROBE, { env, encoding: 'utf8' });
  return status === 0 ? 'ready' : stderr;
}

async function untilReady(...some: readonly Server[]): Promise<void> {
  for (const server of some) await expect.poll(() => probe(server), PATIENT).toBe('ready');
}

async function call({ http }: Server, path: string, init?: RequestInit): Promise<string> {
  return (await fetch(`http://${http}/v1/${path}`, init)).text();
}

describe('servers with the settings of deploy/kubernetes', { timeout: 240_000 }, () => {
  it('become ready at their first start', async () => {
    for (const server of voters) start(server);
    await untilReady(...voters);
    await expect.poll(() => voters.map(probe), PATIENT).toEqual(['ready', 'ready', 'ready']);
  });

  it('accept writes throughout a rolling restart in which each is seen as failed', async () => {
    for (const server of voters) {
      const other = voters.find((each) => each !== server) ?? expect.unreachable();
      await stop(server);
      await expect.poll(() => call(other, 'health/state/critical'), PATIENT).toContain(`server-${voters.indexOf(server)}`);
      await expect.poll(() => call(other, 'kv/color', { method: 'PUT', body: 'blue' }), PATIENT).toBe('true');
      start(server);
      await untilReady(server);
    }
  });

  it('are not ready without a vote', async () => {
    const added = servers[3] ?? expect.unreachable();
    const voter = voters[0] ?? expect.unreachable();
    const probeNewServer = async (): Promise<string> => {
      rmSync(added.dataDir, { recursive: true, force: true });
      start(added);
      await expect.poll(() => call(added, 'status/peers').catch(String), PATIENT).toContain(added.raft);
      const verdict = probe(added);
      await call(added, 'agent/leave', { method: 'PUT' });
      await expect.poll(() => call(voter, 'status/peers'), PATIENT).not.toContain(added.raft);
      await stop(added);
      return verdict;
    };
    // Autopilot promotes a new server in its next round, which may come before the probe. The server then joins again as a new one.
    await expect.poll(probeNewServer, { timeout: 200_000 }).toBe(`${added.raft} is not a voter\n`);
  });

  it.each(['a plain process', 'compose'])('start after a month with the command for %s that their error gives', async (kind) => {
    await Promise.all(voters.map(stop));
    for (const server of voters) {
      writeFileSync(join(server.dataDir, 'server_metadata.json'), JSON.stringify({ last_seen_unix: Date.now() / 1000 - 30 * 86_400 }));
      const [, flag = '', variable = '', value = ''] = await start(server).waitFor(/with (-\S+) added.* (\w+)=(\w+) docker compose up -d/);
      await stop(server);
      start(server, kind === 'compose' ? `-hcl=${localConfigOf(variable, value)}` : flag);
    }
    await untilReady(...voters);
    expect(await call(voters[0] ?? expect.unreachable(), 'kv/color?raw')).toBe('blue');
  });
});

/** The configuration that compose gives a server while a variable is set. */
function localConfigOf(variable: string, value: string): string {
  const { services } = parse(text('deploy/compose/docker-compose.yml'), { merge: true }) as {
    services: Readonly<Record<string, { readonly environment: Readonly<Record<string, string>> }>>;
  };
  return services['server-1']?.environment['LICTOR_LOCAL_CONFIG']?.replace(new RegExp(`\\$\\{${variable}:-\\w+\\}`), value) ?? '';
}
