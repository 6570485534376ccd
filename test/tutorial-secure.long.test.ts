import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { AclOperator } from './cluster/support/acl.ts';
import { STEADY_TIMING, TestCluster } from './cluster/support/cluster.ts';
import type { ClusterServer } from './cluster/support/server.ts';
import { lookUp, startProxy } from './cluster/support/services.ts';
import { freePorts, LICTOR, missingPrograms, run, TestProcess } from './support/process.ts';

/** The mesh steps of the README and the tutorial, on three servers and two client agents. Agents and services have only their identity. */
const PATIENCE = { timeout: 60_000, interval: 250 };

describe.skipIf(missingPrograms('socat').length > 0)('the tutorial with default deny, TLS and a gossip key', () => {
  let cluster: TestCluster;
  let operator: AclOperator;

  beforeAll(async () => {
    cluster = await TestCluster.create({ clients: 2, args: ['-retry-interval=1s', STEADY_TIMING, '-config-dir=.'] });
    const agents = [...cluster.servers, ...cluster.clients];
    const encrypt = (await run(LICTOR, ['keygen'])).stdout.trim();
    for (const command of ['ca create', 'cert create -server', 'cert create -client'])
      await run(LICTOR, ['tls', ...command.split(' ')], { cwd: cluster.folder });
    for (const agent of agents) {
      const own = join(cluster.folder, `dc1-${cluster.servers.includes(agent) ? 'server' : 'client'}-consul-0`);
      const tls = {
        defaults: { ca_file: join(cluster.folder, 'consul-agent-ca.pem'), cert_file: `${own}.pem`, key_file: `${own}-key.pem` },
        internal_rpc: { verify_incoming: true, verify_outgoing: true, verify_server_hostname: true },
      };
      writeFileSync(
        join(agent.folder, 'agent.json'),
        JSON.stringify({ encrypt, tls, ports: { grpc_tls: -1 }, acl: { enabled: true, default_policy: 'deny' } }),
      );
    }
    await cluster.start();
    await Promise.all(cluster.clients.map((client) => client.start()));
    operator = await AclOperator.bootstrap(await cluster.agreed());
    await Promise.all(agents.map((agent) => operator.setAgentTokens(agent)));
  }, 300_000);
  afterAll(async () => cluster.stop());

  /** Defines a service in a file and starts its sidecar. @returns the token of both */
  async function deploy(agent: ClusterServer, name: string, port: number, sidecar: object): Promise<string> {
    const token = await operator.createToken(agent, `-service-identity=${name}`);
    writeFileSync(
      join(agent.folder, `${name}.json`),
      JSON.stringify({ service: { name, port, token, connect: { sidecar_service: sidecar } } }),
    );
    await operator.run(agent, 'reload');
    await startProxy(agent, token, `-sidecar-for=${name}`);
    return token;
  }

  it('connects web to socat only while an intention allows it', async () => {
    const [one, other] = cluster.clients;
    if (one === undefined || other === undefined) throw new Error('two clients');
    const [echoPort = 0, upstreamPort = 0, socatSidecar, webSidecar] = await freePorts(4);
    const echo = new TestProcess('socat', [`tcp-listen:${echoPort},bind=127.0.0.1,fork,reuseaddr`, 'exec:cat']);
    onTestFinished(async () => void (await echo.stop()));
    const hello = async (): Promise<string> =>
      (await run('socat', ['-t5', '-', `tcp:127.0.0.1:${upstreamPort}`], { input: 'hello\n' })).stdout;
    await deploy(one, 'socat', echoPort, { port: socatSidecar });
    const web = await deploy(other, 'web', 0, {
      port: webSidecar,
      proxy: { upstreams: [{ destination_name: 'socat', local_bind_port: upstreamPort }] },
    });

    expect((await other.lictor('intention', 'check', `-token=${web}`, 'web', 'socat')).stdout).toBe('Denied\n');
    expect((await other.lictor('intention', 'create', `-token=${web}`, 'web', 'socat')).stderr).toContain('Permission denied');
    await operator.run(one, 'intention create', 'web', 'socat');
    await expect.poll(hello, PATIENCE).toBe('hello\n');

    await operator.run(one, 'intention delete', 'web', 'socat');
    await expect.poll(hello, PATIENCE).toBe('');
    expect((await other.lictor('intention', 'explain', `-token=${web}`, 'web', 'socat')).stdout).toMatch(/Verdict:\s+deny/);

    expect(await lookUp(other, 'socat')).toEqual(['127.0.0.1']);
    expect((await other.lictor('catalog', 'services', `-token=${web}`)).stdout).toContain('socat-sidecar-proxy');
    expect(await other.json('/v1/catalog/services')).toEqual({});
    expect(await operator.run(other, 'info')).toContain('encrypted = true');
  });
});
