import { randomBytes, randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedAgent } from '@lictor/agent/internal';
import { systemClock, systemRandom } from '@lictor/base/system';
import { freePorts } from '@lictor/base/testing';
import { run } from '@lictor/cli/internal/testing';
import { PRODUCTION_RULES } from '@lictor/config/internal';
import { startServer, until } from '@lictor/test-kit';
import { createAgentTlsIssuer } from '@lictor/testing';
import { agentConfig } from '@lictor/testing/internal/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { blocksOf } from '../support/paste.ts';
import { ROOT } from '../support/process.ts';
import { Doctor, Machine } from './support.ts';

const SERVERS = ['s1', 's2', 's3'];
/** The agents of a test keep their data in a temporary folder. */
const SKIP_FOLDER = '-skip=data-dir';
const FLAGS = ['-production', '-skip=snapshot-schedule', SKIP_FOLDER];

const folder = mkdtempSync(join(tmpdir(), 'lictor-production-'));
const [management, agentToken] = [randomUUID(), randomUUID()];
const SECURE = `
  encrypt = "${randomBytes(32).toString('base64')}"
  acl { enabled = true default_policy = "deny" tokens { initial_management = "${management}" agent = "${agentToken}" } }
  tls { internal_rpc {
    ca_file = "${folder}/caPem" cert_file = "${folder}/certPem" key_file = "${folder}/keyPem"
    verify_incoming = true verify_server_hostname = true
  } }
  autopilot { min_quorum = 3 last_contact_threshold = "10s" }
  performance { raft_multiplier = 2 }`;

const agents: Awaited<ReturnType<typeof startEmbeddedAgent>>[] = [];
let joins: readonly number[];

const address = (): string => agents[0]?.httpAddress ?? '';
const lictor = (line: string | readonly string[]) => run(line, { agent: address(), env: { CONSUL_HTTP_TOKEN: management } });

async function start(name: string, more = ''): Promise<void> {
  const [http = 0, server = 0, serf = 0] = await freePorts(3);
  const [dataDir, ports] = [join(folder, name), { http, server, serf: joins[SERVERS.indexOf(name)] ?? serf }];
  const hcl = agentConfig({ name, dataDir, ports, expect: SERVERS.includes(name) ? 3 : 0, joins }, SECURE);
  mkdirSync(`${dataDir}.d`);
  writeFileSync(`${dataDir}.d/agent.hcl`, hcl);
  agents.push(await startEmbeddedAgent({ hcl: [hcl, more], machine: new Machine().adapters }));
}

beforeAll(async () => {
  const issuer = await createAgentTlsIssuer({ clock: systemClock, random: systemRandom });
  for (const [name, pem] of Object.entries(await issuer.server())) writeFileSync(join(folder, name), pem as string);
  joins = await freePorts(3);
  await Promise.all(SERVERS.map((name) => start(name)));
  const identities = [...SERVERS, 'c1'].map((name) => `-node-identity=${name}:dc1`).join(' ');
  const createToken = `acl token create -secret=${agentToken} ${identities}`;
  await until(async () => (await lictor(createToken)).exitCode === 0, 'the token of the agents', { timeoutMs: 60_000 });
  // Setting the token makes an agent repeat at once the sync that has failed without it.
  for (const { httpAddress } of agents) await lictor(`acl set-agent-token -http-addr=${httpAddress} agent ${agentToken}`);
}, 120_000);

afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
});

describe('lictor doctor -production', { timeout: 120_000 }, () => {
  it('passes a sound cluster, and runs the commands of docs/production.md', async () => {
    const [validate = '', production = '', plain = '', ...others] = blocksOf('docs/production.md').map(({ commands }) =>
      commands.trim().replace('lictor ', ''),
    );
    expect(others).toEqual([]);
    const files = await lictor(validate.replace('/etc/lictor.d', `${SKIP_FOLDER} ${folder}/s1.d`));
    expect(files.exitCode).toBe(2);
    expect(readFileSync(join(ROOT, 'docs/production.md'), 'utf8')).toContain(`\`\`\`text\n${files.stdout}\`\`\``);

    // The time of a write to the log depends on the machine that runs the test.
    const flags = [...production.split(' ').slice(1), SKIP_FOLDER, '-skip=disks'];
    const { exitCode, checks } = await new Doctor(address(), management).until(
      (each) => each.with('passed').length === each.all.length,
      ...flags,
    );
    expect([exitCode, checks.get('production')?.Summary]).toEqual([0, expect.stringContaining('the settings of 3 agents pass')]);
    expect(await lictor(`${plain} -skip=disks`)).toMatchObject({ exitCode: 0, stdout: expect.not.stringContaining('production') });
  });

  it('needs agent:read for the settings of agents, and service:read for config entries', async () => {
    const token = randomUUID();
    await lictor(['acl', 'policy', 'create', '-name=operator', '-rules=operator = "read" node_prefix "" { policy = "read" }']);
    await lictor(`acl token create -secret=${token} -policy-name=operator`);
    const { checks } = await new Doctor(address(), token).until((each) => each.get('gossip')?.Status === 'passed', '-production');
    expect(checks.get('production')).toMatchObject({
      Status: 'incomplete',
      Unchecked: [expect.stringContaining('agent:read'), expect.stringContaining('service:read')],
    });
  });

  it('finds the setting of another agent, and one that the cluster has stored', async () => {
    await start('c1', 'enable_script_checks = true');
    await lictor('operator autopilot set-config -min-quorum=0');
    const findings = [
      /^warning remote-scripts: .* This concerns c1\. -> .*enable_local_script_checks/,
      /^warning min-quorum: .*set-config/,
    ];
    const { exitCode } = await new Doctor(address(), management).until((each) => each.has('production', ...findings), ...FLAGS);
    expect(exitCode).toBe(2);
  });

  it('finds the tokens and config entries that the security model rules out', async () => {
    const broad = randomUUID();
    writeFileSync(join(folder, 'mesh.hcl'), 'Kind = "mesh" AllowEnablingPermissiveMutualTLS = true');
    for (const command of [
      ['acl', 'policy', 'create', '-name=services', '-rules=service_prefix "" { policy = "write" }'],
      `acl token create -secret=${broad} -policy-name=services`,
      `acl set-agent-token -http-addr=${agents[1]?.httpAddress} default ${broad}`,
      'services register -name=with-management-token',
      'acl token update -accessor-id=anonymous -service-identity=web',
      'intention create * *',
      'intention create -deny -audit web db',
      `config write ${folder}/mesh.hcl`,
    ]) {
      expect(await lictor(command)).toMatchObject({ exitCode: 0 });
    }
    const rules = PRODUCTION_RULES.filter((rule) => rule.isBrokenByTokens ?? rule.isBrokenByAccess);
    const isFound = ({ name }: { name: string }, findings: readonly { Subject: string }[] = []) =>
      findings.some(({ Subject }) => Subject === name);
    await new Doctor(address(), management).until(
      (each) => rules.every((rule) => isFound(rule, each.get('production')?.Findings)),
      ...FLAGS,
    );
  });

  it('reports a service whose token was deleted, before a write fails', async () => {
    const [accessor, secret] = [randomUUID(), randomUUID()];
    await lictor(`acl token create -accessor=${accessor} -secret=${secret} -service-identity=ledger`);
    await lictor(`services register -token=${secret} -name=ledger`);
    await until(async () => (await lictor('catalog services')).stdout.includes('ledger'), 'the service is in the catalog');
    await lictor(`acl token delete -accessor-id=${accessor}`);
    await until(async () => (await lictor('doctor')).stdout.includes('The token of service "ledger" does not exist'), 'its agent names it');
    const elsewhere = `doctor -http-addr=${agents[1]?.httpAddress}`;
    await until(async () => (await lictor(elsewhere)).stdout.includes('holds 1 token that the servers do not know'), 'others count it');
  });

  it('refuses to skip a rule that does not exist', async () => {
    expect(await lictor('doctor -production -skip=acls')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('Unknown check: acls'),
    });
  });

  it('is incomplete through an agent that ignores the parameter', async () => {
    const report = JSON.stringify({ Datacenter: 'dc1', Node: 'old', Checks: [] });
    const earlier = await startServer(({ url }, response) => void response.end(url.includes('/doctor') ? report : '[]'));
    onTestFinished(() => earlier.close());
    expect(await new Doctor(earlier.address).run('-production')).toMatchObject({
      exitCode: 3,
      stdout: expect.stringContaining('ask a newer one'),
    });
  });
});
