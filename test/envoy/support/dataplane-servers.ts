import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProxyReport } from '@lictor/protocol/internal';
import { Program } from '@lictor/test-kit';
import { freePorts, LICTOR, run, until } from '../../support/process.ts';

/** A dataplane knows one port for all servers, so they differ in their addresses. Only Linux has these without configuration. */
export const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];

/** Three servers with ACLs, TLS for gRPC, and the auth method `pods`, whose bearer tokens name a service. */
export class DataplaneServers {
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-dataplane-'));
  readonly caFile = join(this.folder, 'consul-agent-ca.pem');
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  /** Their names are their addresses. */
  servers: readonly Program[] = [];
  ports = { http: 0, grpc: 0, grpcTls: 0 };

  async start(): Promise<void> {
    const { folder } = this;
    const [http = 0, grpc = 0, grpcTls = 0, rpc, serf] = await freePorts(5);
    this.ports = { http, grpc, grpcTls };
    await run(LICTOR, ['tls', 'ca', 'create'], { cwd: folder });
    await run(LICTOR, ['tls', 'cert', 'create', '-server'], { cwd: folder });
    this.servers = HOSTS.map((name, at) => {
      const hcl = `server = true bootstrap_expect = 3 node_name = "server-${at}" data_dir = "${folder}/${at}"
        bind_addr = "${name}" client_addr = "${name}" retry_join = ${JSON.stringify(HOSTS.map((host) => `${host}:${serf}`))} retry_interval = "1s"
        performance { raft_multiplier = 1 rpc_hold_timeout = "2s" } autopilot { cleanup_dead_servers = false }
        ports { http = ${http} grpc = ${grpc} grpc_tls = ${grpcTls} server = ${rpc} serf_lan = ${serf} serf_wan = -1 dns = -1 }
        tls { grpc { cert_file = "${folder}/dc1-server-consul-0.pem" key_file = "${folder}/dc1-server-consul-0-key.pem" } }
        acl { enabled = true default_policy = "deny" tokens { initial_management = "root" agent = "root" } }`;
      return new Program({ name, folder, command: LICTOR, args: ['agent', `-hcl=${hcl}`] });
    });
    for (const server of this.servers) server.start();
    const Config = { JWTValidationPubKeys: [this.#keys.publicKey.export({ type: 'spki', format: 'pem' })], ClaimMappings: { sub: 'name' } };
    await this.api('PUT', '/v1/acl/auth-method', { Name: 'pods', Type: 'jwt', Config });
    await this.api('PUT', '/v1/acl/binding-rule', { AuthMethod: 'pods', BindType: 'service', BindName: '${value.name}' });
  }

  /** Repeats the request until it succeeds, because there may be no leader. */
  api<T>(method: string, path: string, body?: object, server = this.servers.find(({ isRunning }) => isRunning)!): Promise<T> {
    const attempt = async (): Promise<T> => {
      const response = await fetch(`http://${server.name}:${this.ports.http}${path}`, {
        method,
        headers: { 'x-consul-token': 'root' },
        body: JSON.stringify(body),
      });
      if (!response.ok) throw new Error(await response.text());
      return (await response.json()) as T;
    };
    return until(attempt, `${method} ${path}`, { retryErrors: true });
  }

  /** Waits until a server reports the proxy as current. */
  serverOf(id: string): Promise<{ readonly server: Program; readonly report: ProxyReport }> {
    return until(async () => {
      for (const server of this.servers.filter(({ isRunning }) => isRunning)) {
        const report = (await this.api<ProxyReport[]>('GET', '/v1/agent/lictor/proxies', undefined, server)).find(
          ({ ProxyID }) => ProxyID === id,
        );
        if (report?.State === 'current') return { server, report };
      }
      return undefined;
    }, `${id} is current`);
  }

  bearerFor(sub: string): string {
    const iat = Math.floor(Date.now() / 1_000);
    const parts = [{ alg: 'ES256' }, { sub, iat, exp: iat + 3_600 }];
    const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${text}.${sign('sha256', Buffer.from(text), { key: this.#keys.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
  }

  async stop(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
