import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, LICTOR, type TestProcess, until } from '../support/process.ts';
import { CONSUL, lictor, Machine, restoreSnapshot } from './machine.ts';

// This test follows docs/guides/migration.md. Each client runs `web` and `api` with their sidecars. An intention allows web to call api, and
// the default denies the calls of api to web.

const SERVICES = ['web', 'api'] as const;
const CALL_INTERVAL_MS = 25;

/** Sends a line, and returns what arrives until the connection ends. */
async function call(port: number): Promise<string> {
  const socket = connect(port, '127.0.0.1', () => socket.write('hello\n'));
  let answer = '';
  socket.on('data', (chunk) => (answer += chunk.toString())).on('error', () => undefined);
  await new Promise((closed) => socket.once('close', closed));
  return answer;
}

/** A client's machine with its two applications, their sidecars, and the calls that they make while the sidecars run. */
class Client {
  readonly machine: Machine;
  /** The answer to each allowed call: the name of the machine that has served it, or nothing. */
  readonly answers: string[] = [];
  /** The logs at each allowed call that has failed. They are taken at once, because a later move replaces the processes. */
  readonly failures: string[] = [];
  deniedCalls = 0;
  /** The calls whose bytes have reached `web`, which no service may call. Consul's proxy connects to it before it decides. */
  intrusions = 0;
  readonly #ports: Record<(typeof SERVICES)[number], number>;
  readonly #tokens: Readonly<Record<string, string>>;
  #sidecars: TestProcess[] = [];
  #calling: Promise<void> | undefined;
  #isCalling = false;

  constructor(machine: Machine, [web = 0, api = 0]: readonly number[], tokens: Readonly<Record<string, string>>) {
    this.machine = machine;
    this.#ports = { web, api };
    this.#tokens = tokens;
    onTestFinished(() => void (this.#isCalling = false));
  }

  /** Registers through the API, so that only `data_dir` has the services. */
  async register(): Promise<void> {
    for (const Name of SERVICES) {
      const app = createServer((socket) => {
        socket
          .on('error', () => undefined)
          .once('data', () => {
            if (Name === 'web') this.intrusions++;
            socket.end(this.machine.name);
          });
      }).listen(0, '127.0.0.1');
      onTestFinished(() => void app.close());
      await once(app, 'listening');
      const [Port = 0] = await freePorts(1);
      const Upstreams = [{ DestinationName: Name === 'web' ? 'api' : 'web', LocalBindPort: this.#ports[Name] }];
      const SidecarService = { Port, Check: { TCP: `127.0.0.1:${Port}`, Interval: '1s' }, Proxy: { Upstreams } };
      const service = { Name, Port: (app.address() as AddressInfo).port, Token: this.#tokens[Name], Connect: { SidecarService } };
      await this.machine.api.http.write('PUT', '/v1/agent/service/register', service);
    }
  }

  /** Starts the sidecars of the machine's present program. */
  async startSidecars(): Promise<void> {
    this.#sidecars = SERVICES.map((name) => this.machine.spawn('connect', 'proxy', `-sidecar-for=${name}`, `-token=${this.#tokens[name]}`));
    await Promise.all(this.#sidecars.map((sidecar) => sidecar.waitFor(/ready to serve/)));
  }

  async stopSidecars(): Promise<void> {
    await Promise.all(this.#sidecars.map((sidecar) => sidecar.stop('SIGTERM')));
  }

  /** A sidecar runs from its first answer on, because it opens the ports of its upstreams after it has said that it is ready. */
  async startCalls(): Promise<void> {
    await until(
      async () => (await call(this.#ports.web)) !== '',
      () => `the first call:\n${this.log}`,
    );
    this.#isCalling = true;
    this.#calling = (async () => {
      while (this.#isCalling) {
        const [answer] = await Promise.all([call(this.#ports.web), call(this.#ports.api)]);
        this.answers.push(answer);
        if (answer === '') this.failures.push(`${this.machine.program}\n${this.log}\n${this.machine.agent.output.slice(-2000)}`);
        this.deniedCalls++;
        await new Promise((resolve) => setTimeout(resolve, CALL_INTERVAL_MS));
      }
    })();
  }

  async stopCalls(): Promise<void> {
    this.#isCalling = false;
    await this.#calling;
  }

  /** Waits until this client's calls have been answered by the other. */
  async reaches(other: Client): Promise<void> {
    const from = this.answers.length;
    await until(
      () => this.answers.includes(other.machine.name, from),
      () => `${this.machine.name} calls ${other.machine.name}:\n${this.log}`,
    );
  }

  get log(): string {
    return this.#sidecars
      .map(({ output }) =>
        output
          .split('\n')
          .filter((line) => !/denied|authz|Default behavior/i.test(line))
          .slice(-30)
          .join('\n'),
      )
      .join('\n');
  }
}

describe.skipIf(CONSUL === '')('the move of a real Consul', () => {
  it('fails no allowed call and lets no denied one pass, also when a node moves back', async () => {
    const create = async (name: string, settings?: object): Promise<Machine> => {
      const machine = await Machine.create(name, settings);
      onTestFinished(() => machine.destroy());
      return machine;
    };
    // A server that leaves keeps its default time to drain, in which the clients learn by gossip that they must ask another one.
    const serverSettings = { server: true, performance: { raft_multiplier: 2 } };
    const servers = await Promise.all(['s1', 's2', 's3'].map((name) => create(name, serverSettings)));
    const machines = await Promise.all(['a', 'b'].map((name) => create(name)));
    const joinAll = (others: readonly Machine[]): string[] => [
      ...others.map(({ gossipAddress }) => `-retry-join=${gossipAddress}`),
      '-retry-interval=200ms',
    ];
    await Promise.all([
      ...servers.map((server) => server.start(CONSUL, '-bootstrap-expect=3', ...joinAll(servers))),
      ...machines.map((machine) => machine.start(CONSUL, ...joinAll(servers))),
    ]);

    // The first server to move is a follower, and the last one is the leader.
    const leader = (
      await machines[0]?.api.http.query<{ Servers: { Node: string; Leader: boolean }[] }>('/v1/operator/raft/configuration')
    )?.value.Servers.find(({ Leader }) => Leader)?.Node;
    const [first, second, last] = servers.toSorted((x, y) => Number(x.name === leader) - Number(y.name === leader)) as [
      Machine,
      Machine,
      Machine,
    ];
    const tokens: Record<string, string> = {};
    for (const ServiceName of SERVICES) {
      tokens[ServiceName] = (
        await last.api.http.write<{ SecretID: string }>('PUT', '/v1/acl/token', { ServiceIdentities: [{ ServiceName }] })
      ).SecretID;
    }
    await last.must('intention', 'create', 'web', 'api');
    const [a, b] = (await Promise.all(machines.map(async (machine) => new Client(machine, await freePorts(2), tokens)))) as [
      Client,
      Client,
    ];
    await Promise.all([a, b].map((client) => client.register().then(() => client.startSidecars())));
    await Promise.all([a, b].map((client) => client.startCalls()));

    // 1. The plan.
    expect(await lictor('migrate', 'plan', ...last.consulFlags, last.configDir, a.machine.configDir)).toMatchObject({ code: 0 });

    // 2. One server becomes Lictor's first, and gets Consul's state.
    await first.leave();
    const raftOfConsul = first.consulFiles();
    await first.start(LICTOR, '-bootstrap-expect=1');
    const indexFlag = await restoreSnapshot(last, first);

    // 3. The sync.
    const sync = first.spawn('migrate', 'sync', ...last.consulFlags, indexFlag);
    await sync.waitFor(/Consul and Lictor are in sync/);

    // 4. The clients, one by one.
    const move = async (client: Client, other: Client, program: string): Promise<void> => {
      const { machine } = client;
      await Promise.all([client.reaches(other), other.reaches(client)]);
      await machine.must('maint', '-enable');
      for (const { api } of [...servers, other.machine]) {
        const nodes = async (): Promise<string[]> =>
          (
            await api.http.list<{ Node: { Node: string } }>('/v1/health/connect/api', {
              consistency: 'stale',
              parameters: { passing: true },
            })
          ).value.map(({ Node }) => Node.Node.replace(/-via-.*/, ''));
        await expect.poll(nodes).toEqual([other.machine.name]);
      }
      // The other client's calls have left this machine when many in a row were answered at home.
      const from = other.answers.length;
      await until(() => other.answers.length > from + 10 && !other.answers.slice(-10).includes(machine.name), 'the drain');
      await client.stopCalls();
      await client.stopSidecars();
      await machine.leave();

      await machine.start(program, ...joinAll(program === LICTOR ? [first] : [last]));
      await client.startSidecars();
      await client.startCalls();
      await machine.must('maint', '-disable');
      await Promise.all([client.reaches(other), other.reaches(client)]);
    };
    await move(a, b, LICTOR);
    await move(a, b, CONSUL);
    await move(b, a, LICTOR);
    await move(a, b, LICTOR);

    // 5. The end of the sync, and the remaining servers.
    expect(await sync.stop('SIGTERM'), sync.output).toBe(0);
    await first.must('migrate', 'finish', ...last.consulFlags);
    await Promise.all([second, last].map(({ agent }) => agent.stop('SIGTERM')));
    await Promise.all([second, last].map((server) => server.start(LICTOR, ...joinAll([first]))));
    await expect.poll(() => first.api.operator.raftConfiguration().then(({ Servers }) => Servers.length)).toBe(3);
    await Promise.all([a.reaches(b), b.reaches(a)]);
    await Promise.all([a.stopCalls(), b.stopCalls()]);

    expect((await last.api.catalog.nodes()).value.map(({ Node }) => Node)).toEqual(['a', 'b', 's1', 's2', 's3']);
    expect(first.consulFiles()).toEqual(raftOfConsul);
    for (const client of [a, b]) {
      expect(client.failures).toEqual([]);
      expect(client.deniedCalls).toBeGreaterThan(0);
      expect(client.intrusions).toBe(0);
    }
  });
});
