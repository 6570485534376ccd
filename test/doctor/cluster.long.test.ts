import { randomUUID } from 'node:crypto';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '@lictor/base/system';
import { run } from '@lictor/cli/internal/testing';
import { until } from '@lictor/test-kit';
import type { LocalCluster, TestAgent } from '@lictor/testing/cluster';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Checks, Doctor, type Machine, ROOMY, startPatient } from './support.ts';

const SERVICES = Array.from({ length: 40 }, (_, number) => `service-${number}`);
/** A busy machine must not look like a failing server or member. Failed servers stay, so that the margin is that of three. */
const PATIENT = `
  autopilot { cleanup_dead_servers = false server_stabilization_time = "0s" last_contact_threshold = "2s" }
  gossip_lan { probe_interval = "400ms" probe_timeout = "150ms" }
  performance { rpc_hold_timeout = "1s" }`;

const isWell = (checks: Checks): boolean => checks.with('passed').length === checks.all.length;

/** The cases share one cluster. Each repairs what it has broken, except the last ones, which stop its members one after the other. */
describe('lictor doctor', { timeout: 240_000 }, () => {
  let cluster: LocalCluster;
  let folder: string;
  let machineOf: (agent: TestAgent) => Machine;
  let near: TestAgent;
  let far: TestAgent;
  let doctor: Doctor;

  async function lictor(agent: TestAgent, commandLine: string): Promise<void> {
    const { exitCode, stderr } = await run(commandLine, { agent: agent.httpAddress, env: { CONSUL_HTTP_TOKEN: cluster.managementToken } });
    expect(exitCode, stderr).toBe(0);
  }

  /** Runs the command in the remedy of a finding. */
  const follow = (finding = '', agent = near): Promise<void> => lictor(agent, /`lictor ([^`]+)`/.exec(finding)?.[1] ?? '');

  const passes = (id: string) => doctor.until((checks) => checks.get(id)?.Status === 'passed');
  const isSeenFailed = ({ name }: TestAgent) =>
    until(async () => (await near.client.agent.members()).some(({ Name, Status }) => Name === name && Status === 4));

  async function tokenWith(Rules: string): Promise<string> {
    const [SecretID, Name] = [randomUUID(), randomUUID()];
    await near.client.http.write('PUT', '/v1/acl/policy', { Name, Rules });
    await near.client.http.write('PUT', '/v1/acl/token', { SecretID, Policies: [{ Name }] });
    return SecretID;
  }

  beforeAll(async () => {
    const schedule = (root: string): string => `snapshots { interval = "1h" local_storage { path = "${join(root, 'backups')}" } }`;
    ({ cluster, folder, machineOf } = await startPatient((name, root) => `${PATIENT}\n${name.startsWith('server') ? schedule(root) : ''}`));
    [near = expect.unreachable(), far = expect.unreachable()] = cluster.clients;
    doctor = new Doctor(near.httpAddress, cluster.managementToken);
  }, 240_000);
  afterAll(() => cluster?.stop(), 240_000);

  it('finds nothing in a healthy cluster of 40 services', async () => {
    await Promise.all(
      SERVICES.map(async (name, at) => {
        const upstreams = SERVICES.slice(at + 1, at + 2);
        await (at % 2 === 0 ? near : far).addService({ name, port: 9, protocol: 'http', upstreams });
        for (const DestinationName of upstreams) await lictor(near, `intention create ${name} ${DestinationName}`);
      }),
    );
    const { exitCode, checks } = await doctor.until(isWell, '-fail-on=info');
    expect(exitCode).toBe(0);
    expect(checks.get('quorum')?.Summary).toBe('3 of 3 voters are healthy, and 1 can fail');
    expect(checks.get('disks')?.Summary).toBe('there is room on 5 disks');
    expect(checks.get('snapshots')?.Summary).toContain(join(folder, 'backups'));
  });

  it('says which checks a token may not make, and refuses an unknown token', async () => {
    const partial = await tokenWith('operator = "read" node_prefix "" { policy = "read" } service "service-1" { policy = "read" }');
    const limited = new Doctor(near.httpAddress, partial);
    const { exitCode, checks } = await limited.until((each) => each.with('passed').length === 9);
    expect([exitCode, checks.with('incomplete')]).toEqual([3, ['sidecars', 'upstreams', 'entries']]);
    expect(checks.get('upstreams')?.Unchecked).toEqual([expect.stringContaining("lacks permission 'service:read'")]);
    expect((await limited.until((each) => isWell(each), '-skip=sidecars', '-skip=upstreams', '-skip=entries')).exitCode).toBe(0);

    const anonymous = await new Doctor(near.httpAddress).run();
    expect(anonymous.exitCode).toBe(3);
    expect(anonymous.stdout).toContain('No findings. 12 of 12 checks could not be completed.');
    expect(anonymous.stdout).not.toMatch(/server-|client-2|service-/);
    expect(await new Doctor(near.httpAddress, randomUUID()).run()).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('ACL not found'),
    });
  });

  it('finds wrong clocks, also that of the agent that it asks', async () => {
    onTestFinished(() => void (machineOf(near).aheadMs = machineOf(far).aheadMs = 0));
    [machineOf(near).aheadMs, machineOf(far).aheadMs] = [-120_000, 20_000];
    await doctor.finds('clocks', /^critical client-1: .* behind that of server-.*chrony/, /^warning client-2: .* ahead of/);
  });

  it('finds full disks, and fails from the severity that it is given', async () => {
    const [server = expect.unreachable()] = cluster.servers;
    onTestFinished(() => void (machineOf(server).disk = machineOf(far).disk = ROOMY));
    machineOf(server).disk = { ...ROOMY, freeBytes: 5 * 2 ** 30 };
    const short = /^warning server-1: Only 5.0 GiB of 100.0 GiB .* cannot write its log/;
    const isOnlyFault = (checks: Checks): boolean => checks.with('passed').length === 11 && checks.get('disks')?.Unchecked.length === 0;
    expect((await doctor.until(isOnlyFault)).exitCode).toBe(2);
    expect((await doctor.until(isOnlyFault, '-fail-on=critical')).exitCode).toBe(0);
    machineOf(far).disk = { ...ROOMY, freeInodes: 0 };
    await doctor.finds('disks', /^critical client-2: Only 0 of 2000000 inodes/, short);
  });

  it('finds a slow disk', async () => {
    const [server = expect.unreachable()] = cluster.servers;
    const writeSome = async (): Promise<void> => {
      for (let count = 0; count < 20; count++) await server.client.kv.put('slow', String(count));
    };
    onTestFinished(() => {
      machineOf(server).syncMs = 0;
      return writeSome();
    });
    machineOf(server).syncMs = 60;
    const isFound = (checks: Checks): boolean =>
      checks.findings('disks').some((each) => each.startsWith('warning server-1: Its disk is slow'));
    await expect.poll(() => writeSome().then(async () => isFound((await doctor.until(() => true)).checks)), { timeout: 30_000 }).toBe(true);
  });

  it('finds an agent that cannot sync', async () => {
    const Token = await tokenWith('');
    await far.client.agent.registerService({ Name: 'denied', Token });
    const counted = /^warning client-2: ACLs deny \d+ writes? of the agent.*set-agent-token/;
    await doctor.finds('sync', counted);
    // Only the agent itself names the service, and only for a token that may read its log.
    await new Doctor(far.httpAddress, cluster.managementToken).finds('sync', counted, /update service "denied".*service:write/);
    await new Doctor(far.httpAddress, await tokenWith('operator = "read" node_prefix "" { policy = "read" }')).finds('sync', counted);
    await far.client.agent.deregisterService('denied');
    await far.client.agent.setToken('agent', randomUUID());
    await doctor.finds('sync', /^warning client-2: Its last sync failed \(permission-denied\)/);
    await far.client.agent.setToken('agent', cluster.managementToken);
    await passes('sync');
  });

  it('finds proxies that are registered and do not run', async () => {
    await far.client.agent.registerService({ Name: 'idle', Port: 9, Connect: { SidecarService: { Port: await freePort() } } });
    await far.client.agent.registerService({ Kind: 'mesh-gateway', Name: 'unchecked', Port: await freePort() });
    const [idle] = await doctor.finds(
      'sidecars',
      /^warning client-2\/idle-sidecar-proxy: .*"Connect Sidecar Listening"/,
      /^warning client-2: .*no check.*: 1\./,
    );
    await follow(idle, far);
    await far.client.agent.deregisterService('unchecked');
    await passes('sidecars');
  });

  it('finds an upstream that intentions deny', async () => {
    await lictor(near, 'intention create -replace -deny service-3 service-4');
    const [denied] = await doctor.finds('upstreams', /^warning service-3 => service-4: .*Matched L4 intention/);
    await follow(denied);
    await passes('upstreams');
  });

  it('finds an entry that nothing uses, which fails only a strict run', async () => {
    await near.client.config.set({ Kind: 'service-defaults', Name: 'srevice-1', Protocol: 'http' });
    const isOnlyFault = (checks: Checks): boolean => checks.with('passed').length === 11 && checks.get('entries')?.Status === 'findings';
    const { exitCode, checks } = await doctor.until(isOnlyFault);
    expect([exitCode, (await doctor.until(isOnlyFault, '-fail-on=info')).exitCode]).toEqual([0, 2]);
    expect((await doctor.run()).stdout).toMatch(/^entries +INFO\n {4}\[info\] service-defaults\/srevice-1: No service .*\n {8}Remedy: /m);
    await follow(checks.findings('entries')[0]);
    await passes('entries');
  });

  it('finds a schedule of snapshots that fails, and the age of the last one', async () => {
    const backups = join(folder, 'backups');
    renameSync(backups, `${backups}.away`);
    writeFileSync(backups, 'not a folder');
    for (const agent of [...cluster.servers, ...cluster.clients]) machineOf(agent).aheadMs = 3 * 3_600_000;
    // A new leader looks at the time, and so finds that a snapshot is due.
    const changeLeader = () => until(() => near.client.operator.transferLeader(), 'another server leads', { retryErrors: true });
    await changeLeader();
    await doctor.finds(
      'snapshots',
      /^critical cluster: The last verified snapshot is 3h.* old, and one is due every 1h/,
      /^warning cluster: .* in a row: server-\d: .*backups/,
    );
    rmSync(backups);
    await changeLeader();
    await passes('snapshots');
  });

  it('finds a member whose datagrams do not arrive, and one that has failed', async () => {
    cluster.faults.cut(near, far);
    const { checks } = await doctor.until((each) => each.has('gossip', /^warning client-2: .* reach client-1\. -> Open the gossip ports/));
    expect(checks.get('disks')).toMatchObject({ Status: 'incomplete', Unchecked: [expect.stringMatching(/^no answer from client-2/)] });
    cluster.faults.heal();

    await far.stop();
    await isSeenFailed(far);
    const [failed] = await doctor.finds('gossip', /^warning client-2: Gossip has declared .* failed/);
    await follow(failed);
    await passes('gossip');
  });

  it('finds the loss of the margin, of the leader and of all servers, with a token that the agent has never seen', async () => {
    const reader = await tokenWith('operator = "read" node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }');
    const leader = await cluster.leader();
    const [first = leader, second = leader] = cluster.servers.filter((server) => server !== leader);
    const kill = (server: TestAgent) => server.kill().then(() => isSeenFailed(server));
    await kill(first);
    await doctor.finds(
      'quorum',
      new RegExp(`^warning ${first.name}: .*is down.*remove-peer`),
      /2 of 3 .* the next failure stops all writes/,
    );

    await kill(second);
    const noLeader = /^critical cluster: There is no leader.* 1 of 3 voters .*needs 2\. -> Start server-\d, server-\d.*operator recover/;
    const stillMade = ['clocks', 'disks', 'certificates', 'upstreams', 'entries'];
    await new Doctor(near.httpAddress, reader).until(
      (checks) => checks.has('quorum', noLeader) && stillMade.every((id) => checks.get(id)?.Status === 'passed'),
    );

    await kill(leader);
    await doctor.finds('quorum', /^critical cluster: No server answers client-1: .*Gossip sees 0 of 3 servers alive/);
  });
});
