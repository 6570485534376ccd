import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { createNamespaces } from '../../cluster/support/namespaces.ts';
import { Machine } from './machine.ts';

/** Each attempt starts processes, so conditions are checked less often than usual. */
export const SLOWLY = { interval: 1000 };

/** These settings only shorten waits. */
const SHORT_WAITS = `retry_interval = "1s"
autopilot { server_stabilization_time = "1s" }
performance { rpc_hold_timeout = "3s" leave_drain_time = "100ms" }
connect { test_ca_leaf_root_change_spread = "1s" }`;

const UPSTREAMS = [{ DestinationName: 'echo', LocalBindPort: 9191 }];
const SERVICES = [
  { Name: 'echo', Port: 8181, Connect: { SidecarService: {} } },
  { Name: 'web', Connect: { SidecarService: { Proxy: { Upstreams: UPSTREAMS } } } },
];

/** Three servers and a client from `lictor init`. On the client, `web` calls `echo` through the node proxy. */
export class InstalledCluster {
  readonly #network = createNamespaces(4);
  readonly #folder = mkdtempSync(join(tmpdir(), 'lictor-installed-'));
  readonly servers = [this.#boot('s1', 0), this.#boot('s2', 1), this.#boot('s3', 2)] as const;
  readonly client = this.#boot('c1', 3);
  readonly machines = [...this.servers, this.client] as const;

  async start(): Promise<void> {
    const { servers, client } = this;
    const [first] = servers;
    chmodSync(this.#folder, 0o1777);
    await first.run(`lictor init ${servers.map(({ name, host }) => `-server ${name}=${host}`).join(' ')} -client c1=${client.host}`);
    const token = await first.run('cat lictor-cluster/operator/management.token');
    for (const machine of this.machines) machine.token = token.trim();
    await Promise.all(servers.map(install));
    await first.run('lictor init tokens');
    await install(client);

    for (const service of SERVICES) await client.apiUntilOk('agent/service/register', `-X PUT -d '${JSON.stringify(service)}'`);
    await client.apiUntilOk('connect/intentions/exact?source=web&destination=echo', `-X PUT -d '{"Action": "allow"}'`);
    await client.run(`socat tcp-listen:8181,bind=127.0.0.1,fork pipe &>/dev/null &
      lictor connect proxy -all &>/run/proxy.log &`);
  }

  /** Waits until there are three healthy voters. */
  async healthy(): Promise<void> {
    const health = async (): Promise<unknown> => JSON.parse(await this.servers[0].api('operator/autopilot/health'));
    await expect.poll(health, SLOWLY).toMatchObject({ Healthy: true, FailureTolerance: 1 });
  }

  /** Ends the connections between the agents, which would outlast their certificates. */
  async restartServers(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.run('systemctl restart lictor')));
  }

  async callWorks(): Promise<boolean> {
    return (await this.client.attempt('echo hello | socat -t5 - tcp:127.0.0.1:9191')).stdout === 'hello\n';
  }

  async stop(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.powerOff()));
    this.#network.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #boot(name: string, place: number): Machine {
    return new Machine(name, this.#network.placeOf(place), this.#folder);
  }
}

async function install(machine: Machine): Promise<void> {
  await machine.run(`(umask 022; echo '${SHORT_WAITS}' >/etc/lictor.d/waits.hcl); lictor-cluster/${machine.name}/install.sh`);
}
