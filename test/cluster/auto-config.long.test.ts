import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseCertificate } from '@lictor/pki/internal';
import { JwtSigner } from '@lictor/server/internal/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LICTOR, run, until } from '../support/process.ts';
import { TestCluster } from './support/cluster.ts';
import { createLoopback } from './support/loopback.ts';
import { ClusterServer } from './support/server.ts';

// Two servers with TLS, ACLs and encrypted gossip, and clients that have only the CA's certificate and a JWT.

const ADMIN = '5ec2e700-0000-4000-8000-000000000023';
const AS_ADMIN = { headers: { 'x-consul-token': ADMIN } };
const WAIT = { timeoutMs: 120_000 };
const newKey = (): string => randomBytes(32).toString('base64');
const GOSSIP_KEY = newKey();
const signer = new JwtSigner();

interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
  readonly Description: string;
}

let cluster: TestCluster;
let client: ClusterServer;
let other: ClusterServer;
let server: ClusterServer;
const file = (name: string): string => join(cluster.folder, name);

function jwtFor(node: string, lifeSeconds = 3600): string {
  const nowSeconds = Math.floor(Date.now() / 1000);
  return signer.sign({ iss: 'issuer', aud: 'cluster', sub: node, iat: nowSeconds - 7200, exp: nowSeconds + lifeSeconds });
}

async function startServers(...more: readonly string[]): Promise<void> {
  await Promise.all(cluster.servers.map((each) => each.start(`-config-file=${file('server.hcl')}`, ...more)));
  await until(() => server.json('/v1/acl/token/self', AS_ADMIN).catch(() => undefined), 'ACLs are ready', WAIT);
}

function startClient(agent: ClusterServer, addresses: readonly string[], ...more: readonly string[]): Promise<void> {
  return agent.start(
    `-hcl=tls { defaults { ca_file = "${file('consul-agent-ca.pem')}" verify_outgoing = true verify_server_hostname = true } }`,
    `-hcl=auto_config { enabled = true server_addresses = ${JSON.stringify(addresses)} }`,
    '-hcl=connect { test_ca_leaf_root_change_spread = "1s" }',
    '-retry-interval=1s',
    ...more,
  );
}

function restartClient(...more: readonly string[]): Promise<void> {
  const settings = `intro_token_file = "${file('jwt')}" dns_sans = ["agent.example.com"] ip_sans = ["192.0.2.7"]`;
  return client.kill().then(() => startClient(client, [server.rpcAddress], `-hcl=auto_config { ${settings} }`, ...more));
}

const stored = (name: string): string => readFileSync(join(client.dataDir, name), 'utf8');
const storedCertificate = () => parseCertificate((JSON.parse(stored('fetched-certificate.json')) as { certPem: string }).certPem);

async function issuedTokens(): Promise<readonly Token[]> {
  return (await server.json<Token[]>('/v1/acl/tokens', AS_ADMIN)).filter(({ Description }) => Description.startsWith('Auto Config'));
}

/** The node's metadata reaches the catalog only through gossip, a certificate that the servers accept, and a token for the node. */
function untilSynced(agent: ClusterServer, step: string): Promise<boolean> {
  const read = () => server.json<{ Node: { Meta: { step?: string } } } | null>(`/v1/catalog/node/${agent.name}`, AS_ADMIN);
  return until(async () => (await read().catch(() => null))?.Node.Meta.step === step, `${agent.name} has synced`, WAIT);
}

beforeAll(async () => {
  const network = await createLoopback(4);
  cluster = await TestCluster.create({ network, servers: 2, args: ['-retry-interval=1s'] });
  server = cluster.servers[0] ?? expect.unreachable();
  // The cluster's own clients would be told whom to join.
  client = new ClusterServer(2, network.placeOf(2), file('client'), []);
  other = new ClusterServer(3, network.placeOf(3), file('other'), [], { CONSUL_INTRO_TOKEN: jwtFor('s4') });
  for (const what of ['ca create', 'cert create -server']) {
    expect(await run(LICTOR, ['tls', ...what.split(' ')], { cwd: cluster.folder })).toMatchObject({ code: 0 });
  }
  writeFileSync(
    file('server.hcl'),
    `encrypt = "${GOSSIP_KEY}"
    default_intention_policy = "deny"
    acl { enabled = true default_policy = "deny" down_policy = "deny" tokens { initial_management = "${ADMIN}" agent = "${ADMIN}" } }
    tls { defaults {
      ca_file = "${file('consul-agent-ca.pem')}" cert_file = "${file('dc1-server-consul-0.pem')}" key_file = "${file('dc1-server-consul-0-key.pem')}"
      verify_incoming = true verify_outgoing = true verify_server_hostname = true
    } }
    auto_config { authorization { enabled = true static {
      jwt_validation_pub_keys = [${JSON.stringify(signer.pem)}]
      bound_issuer = "issuer"
      bound_audiences = ["cluster"]
      claim_mappings { sub = "node_name" }
      claim_assertions = ["value.node_name == \\"\${node}\\""]
    } } }`,
  );
  await startServers();
});
afterAll(async () => {
  await Promise.all([client.kill(), other.kill()]);
  await cluster.stop();
});

describe('auto_config', () => {
  let started: Promise<void>;

  it("gives nothing for another node's JWT", async () => {
    writeFileSync(file('jwt'), jwtFor('s4'));
    started = restartClient('-node-meta=step:first');
    await until(async () => client.output.includes('Failed JWT claim assertion'), 'the client logs the refusal', WAIT);
    expect([await issuedTokens(), existsSync(join(client.dataDir, 'fetched-settings.json'))]).toEqual([[], false]);
  });

  it('gives a client its gossip key, certificate, ACL settings and token, once the file has its own JWT', async () => {
    writeFileSync(file('jwt'), `${jwtFor(client.name)}\n`);
    await started;
    await untilSynced(client, 'first');
    expect(JSON.parse(stored('serf/local.keyring'))).toEqual([GOSSIP_KEY]);
    expect(storedCertificate()).toMatchObject({ dnsNames: ['localhost', 'agent.example.com'], ips: ['127.0.0.1', '::1', '192.0.2.7'] });
    expect((await client.fetch('/v1/agent/self')).status).toBe(403);
    expect(await client.json('/v1/agent/self', AS_ADMIN)).toMatchObject({ DebugConfig: { DefaultIntentionPolicy: 'deny' } });
    const tokens = await issuedTokens();
    expect(tokens).toMatchObject([{ NodeIdentities: [{ NodeName: client.name }] }]);
    for (const name of ['fetched-settings.json', 'fetched-certificate.json'])
      expect(statSync(join(client.dataDir, name)).mode & 0o77).toBe(0);
    for (const secret of [GOSSIP_KEY, tokens[0]?.SecretID, 'PRIVATE KEY', readFileSync(file('jwt'), 'utf8').trim()]) {
      expect(client.output + cluster.output).not.toContain(secret);
    }
  });

  it("takes the JWT from the environment, finds any server by a discovery entry, and prefers the client's own settings", async () => {
    const own = '-hcl=acl { down_policy = "async-cache" }';
    await startClient(other, [`exec=echo ${cluster.servers[1]?.rpcAddress}`], own, '-node-meta=step:first');
    await untilSynced(other, 'first');
    const downPolicyOf = async (agent: ClusterServer): Promise<unknown> =>
      /"ACLDownPolicy": ?"(.*?)"/.exec(await (await agent.fetch('/v1/agent/self', AS_ADMIN)).text())?.[1];
    expect([await downPolicyOf(client), await downPolicyOf(other)]).toEqual(['deny', 'async-cache']);
    await other.end('SIGTERM');
  });

  it('replaces a deleted token while the JWT is valid', async () => {
    const [{ AccessorID, SecretID } = expect.unreachable()] = (await issuedTokens()).filter(({ Description }) =>
      Description.includes('s3'),
    );
    await server.json(`/v1/acl/token/${AccessorID}`, { ...AS_ADMIN, method: 'DELETE' });
    await until(async () => !stored('fetched-settings.json').includes(SecretID), 'the client has another token', WAIT);
    const body = JSON.stringify({ Name: 'disk', TTL: '1h' });
    expect((await client.fetch('/v1/agent/check/register', { ...AS_ADMIN, method: 'PUT', body })).status).toBe(200);
    const hasCheck = async () => (await (await server.fetch(`/v1/health/node/${client.name}`, AS_ADMIN)).text()).includes('"disk"');
    await until(hasCheck, 'the check is in the catalog', WAIT);
    // An agent deregisters with its own token.
    await client.fetch('/v1/agent/check/deregister/disk', { ...AS_ADMIN, method: 'PUT' });
    await until(async () => !(await hasCheck()), 'the check has left the catalog', WAIT);
  });

  it('replaces a gossip key that was rotated while the client was away, when it next needs a certificate', async () => {
    await client.end('SIGTERM');
    const key = newKey();
    for (const [method, Key] of [
      ['POST', key],
      ['PUT', key],
      ['DELETE', GOSSIP_KEY],
    ] as const) {
      const change = () => server.fetch('/v1/operator/keyring', { ...AS_ADMIN, method, body: JSON.stringify({ Key }) });
      await until(async () => (await change()).ok, `${method} of a gossip key`, WAIT);
    }
    writeFileSync(join(client.dataDir, 'fetched-certificate.json'), '{"vers');
    await restartClient('-node-meta=step:rotated');
    await untilSynced(client, 'rotated');
    expect([JSON.parse(stored('serf/local.keyring')), stored('fetched-certificate.json.damaged')]).toEqual([[key], '{"vers']);
  });

  it('starts again with an expired JWT while the servers are away, and stores their new settings when they are back', async () => {
    writeFileSync(file('jwt'), jwtFor(client.name, -3600));
    await Promise.all(cluster.servers.map((each) => each.kill()));
    await restartClient('-node-meta=step:alone');
    await startServers('-hcl=acl { token_ttl = "7s" }');
    await untilSynced(client, 'alone');
    await until(async () => stored('fetched-settings.json').includes('"acl.token_ttl":"7s"'), 'the new settings are stored', WAIT);
  });

  it('renews and stores the certificate after a rotation of the CA, with an expired JWT', async () => {
    const before = storedCertificate();
    const body = JSON.stringify({ Provider: 'consul', Config: { PrivateKeyBits: 384 } });
    expect((await server.fetch('/v1/connect/ca/configuration', { ...AS_ADMIN, method: 'PUT', body })).status).toBe(200);
    await until(async () => !storedCertificate().issuer.equals(before.issuer), 'the certificate is of the new root', WAIT);
    await restartClient('-node-meta=step:renewed');
    await untilSynced(client, 'renewed');
  });

  it('presents the JWT that a reload has read for intro_token', async () => {
    writeFileSync(file('jwt'), jwtFor(client.name, -3600));
    await client.kill();
    await startClient(client, [server.rpcAddress], `-hcl=auto_config { intro_token = { file = "${file('jwt')}" } }`);
    writeFileSync(file('jwt'), jwtFor(client.name));
    await until(async () => (await client.fetch('/v1/agent/reload', { ...AS_ADMIN, method: 'PUT' })).ok, 'the client has reloaded', WAIT);
    const token = (await issuedTokens()).find(({ SecretID }) => stored('fetched-settings.json').includes(SecretID)) ?? expect.unreachable();
    await server.json(`/v1/acl/token/${token.AccessorID}`, { ...AS_ADMIN, method: 'DELETE' });
    await until(async () => !stored('fetched-settings.json').includes(token.SecretID), 'the client has another token', WAIT);
  });
});
