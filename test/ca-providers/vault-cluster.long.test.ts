import { once } from 'node:events';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { type EmbeddedAgent, startEmbeddedAgent } from '@lictor/agent/internal';
import { SteadyClock } from '@lictor/base/testing';
import { parseCertificate } from '@lictor/pki/internal';
import { TEST_CLUSTER_ID } from '@lictor/pki/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ConsulAgent, findConsul } from '../support/consul.ts';
import { freePorts, until } from '../support/process.ts';
import { ask } from '../traffic/support/apps.ts';
import { PROXIES, TestMesh } from '../traffic/support/mesh.ts';
import { CaApi } from './support/api.ts';
import { blockWith } from './support/page.ts';
import { startProvider } from './support/provider.ts';
import { CREATING_POLICY, HAS_VAULT, type Mounts, TestVault } from './support/vault.ts';

const CONSUL = findConsul();

function hclOf({ Address, Token, RootPKIPath, IntermediatePKIPath }: Mounts & { Address: string; Token: string }, more = ''): string {
  const paths = `root_pki_path = "${RootPKIPath}" intermediate_pki_path = "${IntermediatePKIPath}"`;
  return `connect { enabled = true ca_provider = "vault" ca_config { address = "${Address}" token = "${Token}" ${paths} ${more} } }`;
}

/** The ID of the key that has signed the certificate of a sidecar. With TLS 1.3 a client sees it before it is refused. */
async function signingKeyIdAt(port: number): Promise<string | undefined> {
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, minVersion: 'TLSv1.3' });
  await once(socket, 'secureConnect');
  const certificate = socket.getPeerX509Certificate();
  socket.on('error', () => undefined).destroy();
  return certificate && parseCertificate(certificate.raw).authorityKeyId?.toString('hex');
}

describe.skipIf(!HAS_VAULT)('a cluster with real Vault', () => {
  let vault: TestVault;
  beforeAll(async () => {
    vault = await TestVault.start();
  });
  afterAll(() => vault.stop());

  async function startServers(count: number, hcl: string, log: string[] = []): Promise<readonly EmbeddedAgent[]> {
    const ports = await freePorts(3 * count);
    const clock = new SteadyClock();
    const started = Array.from({ length: count }, async (_, at) => {
      const [http, serf, server] = ports.slice(3 * at);
      const own = `server = true bootstrap_expect = ${count} node_name = "s${at}" data_dir = "${join(vault.folder, `agent-${http}`)}"
        bind_addr = "127.0.0.1" retry_join = ["127.0.0.1:${ports[1]}"] retry_interval = "100ms" performance { raft_multiplier = 1 leave_drain_time = "1ms" }
        ports { http = ${http} serf_lan = ${serf} serf_wan = -1 server = ${server} dns = -1 grpc_tls = -1 } log_level = "debug"`;
      return startEmbeddedAgent({ hcl: [own, hcl], machine: { clock }, onLog: (line) => log.push(line) });
    });
    const agents = await Promise.all(started);
    onTestFinished(async () => void (await Promise.all(agents.map((agent) => agent.stop()))));
    return agents;
  }

  const apiOf = (agent: EmbeddedAgent | undefined): CaApi => new CaApi(agent?.httpAddress.replace('http://', '') ?? '');

  it('keeps its proxies working through rotations, and while Vault is sealed, restarted and frozen', async () => {
    const mesh = await TestMesh.start('-hcl=connect { test_ca_leaf_root_change_spread = "1ms" }');
    onTestFinished(() => mesh.stop());
    const api = new CaApi(mesh.agent.address);
    for (const kind of PROXIES) await mesh.service(`api-${kind.toLowerCase()}`, { kind });
    const ports = Object.values(await mesh.caller(...PROXIES.map((kind) => `api-${kind.toLowerCase()}`)));
    const call = async (): Promise<void> => {
      for (const port of ports) expect((await ask(port)).status).toBe(200);
    };
    await until(() => call().then(() => true), 'the first calls', { retryErrors: true });

    /** Calls go on until every sidecar presents a leaf of the new root. */
    const rotate = async (provider: string, config: object): Promise<void> => {
      const old = await api.activeRoot();
      await api.configure(provider, config);
      const next = await api.activeRoot();
      expect(next.ID).not.toBe(old.ID);
      await api.expectLeafFor(old, next);
      for (const service of ['web', ...PROXIES.map((kind) => `api-${kind.toLowerCase()}`)]) {
        const { Port } = await api.send<{ Port: number }>(`agent/service/${service}-sidecar-proxy`);
        await until(async () => {
          await call();
          return (await signingKeyIdAt(Port)) === next.SigningKeyID.replaceAll(':', '');
        });
      }
      await call();
    };

    const first = await vault.config();
    await rotate('vault', first);

    await vault.put('sys/seal');
    await expect(api.newLeaf()).rejects.toThrow(/PUT \S+\/sign\/lictor-leaf: status 503: Vault is sealed/);
    await call();
    await vault.kill();
    await expect(api.newLeaf()).rejects.toThrow(/PUT \S+\/sign\/lictor-leaf: connect ECONNREFUSED/);
    await call();
    await vault.run();
    await vault.unseal();
    vault.signal('SIGSTOP');
    const slowLeaf = api.newLeaf();
    await call().finally(() => vault.signal('SIGCONT'));
    await slowLeaf;

    await expect(api.configure('vault', { ...first, PrivateKeyType: 'rsa', PrivateKeyBits: 2048 })).rejects.toThrow(
      'cannot change PrivateKeyType: the root keeps its ec key of 256 bits; choose a new RootPKIPath too',
    );
    await rotate('vault', { ...(await vault.config()), PrivateKeyType: 'rsa', PrivateKeyBits: 2048 });
    expect(Object.keys((await vault.get('sys/mounts')).data)).not.toContain(`${first.IntermediatePKIPath}/`);
    const { mounts, companyPem } = await vault.externalRoot();
    const external = await vault.config(mounts);
    await expect(api.configure('vault', external)).rejects.toThrow('Vault cross-signs only a self-signed root');
    await rotate('consul', {});
    await rotate('vault', external);
    expect((await api.activeRoot()).RootCert).toContain(companyPem);
    await rotate('consul', {});
    expect(mesh.agent.process.output).not.toContain('hvs.');
  });

  it('starts from the configuration of the manual, and goes on under a new leader with the same intermediate', async () => {
    const policy = await vault.policy(CREATING_POLICY, { RootPKIPath: 'connect-root', IntermediatePKIPath: 'connect-intermediate' });
    await vault.put('sys/auth/approle', { type: 'approle' });
    await vault.put('auth/approle/role/ca', { token_policies: [policy], role_id: 'role-canary' });
    await vault.put('auth/approle/role/ca/custom-secret-id', { secret_id: 'secret-canary' });
    vault.write('role-id', 'role-canary');
    vault.write('secret-id', 'secret-canary');
    const hcl = blockWith('auth_method {').replace('https://vault.example.com:8200', vault.address).replaceAll('/etc/lictor', vault.folder);
    const log: string[] = [];
    const agents = await startServers(3, hcl, log);
    const root = await apiOf(agents[0]).activeRoot();
    expect(root.Name).toBe('Vault CA Primary Cert');

    const { Servers } = await until(async () => {
      const raft = await apiOf(agents[0]).send<{ Servers: { Node: string; Leader: boolean; Voter: boolean }[] }>(
        'operator/raft/configuration',
      );
      return raft.Servers.filter(({ Voter }) => Voter).length === 3 && raft;
    });
    const leader = agents.find(({ nodeName }) => Servers.some(({ Node, Leader }) => Leader && Node === nodeName));
    await leader?.stop();
    const api = apiOf(agents.find((agent) => agent !== leader));
    await api.expectLeafFor(root);
    expect(await api.activeRoot()).toMatchObject({
      ID: root.ID,
      SigningKeyID: root.SigningKeyID,
      IntermediateCerts: root.IntermediateCerts,
    });

    const otherFile = { Type: 'approle', Params: { role_id_file_path: vault.write('other', 'canary') } };
    await expect(api.configure('vault', { ...(await api.config()).Config, AuthMethod: otherFile })).rejects.toThrow('may not read');

    // The API hides only the credentials of a login, and takes back what it has shown.
    const AuthMethod = { Type: 'approle', Params: { role_id: 'role-canary', secret_id: 'secret-canary' } };
    await api.configure('vault', { ...(await api.config()).Config, AuthMethod });
    const shown = (await api.config()).Config;
    expect(shown['AuthMethod']).toEqual({ Type: 'approle', Params: { role_id: '<hidden>', secret_id: '<hidden>' } });
    await api.configure('vault', { ...shown, LeafCertTTL: '24h' });
    await api.expectLeafFor(root);
    expect(JSON.stringify([log, await api.send('agent/self')])).not.toMatch(/canary|hvs\./);
  });

  it('waits for a sealed Vault at its start, and keeps its CA when a rotation lacks a rule', async () => {
    const config = await vault.config(vault.newMounts(), CREATING_POLICY.replace(/.*sign-self-issued.*/, ''));
    const log: string[] = [];
    await vault.put('sys/seal');
    const api = apiOf((await startServers(1, hclOf(config), log))[0]);
    await until(() => log.some((line) => line.includes('GET auth/token/lookup-self: status 503: Vault is sealed')));
    await vault.unseal();
    const root = await api.activeRoot();
    await expect(api.configure('consul', {})).rejects.toThrow(
      `needs path "${config.RootPKIPath}/root/sign-self-issued" { capabilities = ["update", "sudo"] }`,
    );
    await api.expectLeafFor(root);
    expect((await api.config()).Config).toMatchObject({ Token: '<hidden>', RootPKIPath: config.RootPKIPath });
  });

  it('renews an intermediate that is past half of its lifetime, under the same root', async () => {
    const config = await vault.config();
    // Vault dates a certificate back by 30 seconds, so this one is due at once.
    const { provider, rootPem } = await startProvider({ ...config, IntermediateCertTTL: '28s', SkipValidate: true });
    const due = parseCertificate(await provider.activeLeafSigningCert());
    const api = apiOf((await startServers(1, hclOf(config, `cluster_id = "${TEST_CLUSTER_ID}"`)))[0]);
    await until(
      async () => parseCertificate((await api.activeRoot()).IntermediateCerts?.at(-1) ?? '').notAfterMs > due.notAfterMs + 3600_000,
    );
    expect((await api.roots()).Roots.map(({ RootCert }) => RootCert)).toEqual([rootPem]);
    await api.expectLeafFor(await api.activeRoot());
    expect(await vault.keys(config.IntermediatePKIPath)).toHaveLength(1);
  });

  it.skipIf(CONSUL === undefined)('takes over the mounts of real Consul without a rotation, and Consul goes on signing', async () => {
    const everything = ['sys/mounts', 'sys/mounts/*', 'connect-root/*', 'connect-intermediate/*'];
    const rules = everything.map((path) => `path "${path}" { capabilities = ["create", "read", "update", "delete", "list"] }\n`).join('');
    const config = await vault.config(vault.newMounts(), rules);
    const consul = await ConsulAgent.start(CONSUL ?? '', `-hcl=${hclOf(config)}`);
    onTestFinished(() => consul.stop());
    const theirs = new CaApi(consul.address);
    const root = await theirs.activeRoot();
    const signer = parseCertificate((await theirs.newLeaf()).CertPEM).issuer;

    const api = apiOf((await startServers(1, hclOf(config, `cluster_id = "${root.ExternalTrustDomain}"`)))[0]);
    await api.expectLeafFor(root);
    expect((await api.roots()).Roots.map(({ ID }) => ID)).toEqual([root.ID]);
    expect(parseCertificate((await api.newLeaf()).CertPEM).issuer).toEqual(signer);
    await theirs.expectLeafFor(await api.activeRoot());

    // A restore brings the same CA, with its settings, to a cluster that began with the built-in one.
    const [restored] = await startServers(1, '');
    await apiOf(restored).activeRoot();
    const body = await (await fetch(`http://${consul.address}/v1/snapshot`)).arrayBuffer();
    expect((await fetch(`${restored?.httpAddress}/v1/snapshot`, { method: 'PUT', body })).status).toBe(200);
    await expect.poll(async () => (await apiOf(restored).roots()).Roots.map(({ ID }) => ID)).toEqual([root.ID]);
    await expect.poll(async () => parseCertificate((await apiOf(restored).newLeaf()).CertPEM).issuer).toEqual(signer);
    await apiOf(restored).expectLeafFor(root);
  });
});
