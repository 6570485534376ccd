import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { canUseNamespaces } from '../../cluster/support/namespaces.ts';
import { LICTOR, missingPrograms, run, TestProcess, until } from '../../support/process.ts';
import { ENVOY } from '../../traffic/support/mesh.ts';

/** The address of the agent, and of the servers that stand for the world outside the mesh. */
export const HUB = '10.77.0.1';
/** Proxies run as root, whose connections the firewall lets pass, so clients need another user. */
const AS_CLIENT = ['setpriv', '--reuid=65534'];
/** The pods' resolv.conf gives up after a second, which an agent on a busy machine can exceed. */
const WITH_PATIENT_DNS = ['env', 'RES_OPTIONS=timeout:2 attempts:5'];

export function canRunPods(): boolean {
  return (
    ENVOY !== undefined &&
    missingPrograms('nft', 'nsenter', 'setpriv', 'curl', 'socat').length === 0 &&
    requires('root, for network namespaces', canUseNamespaces())
  );
}

/** A network and mount namespace that ends with its processes. Its ports are its own, so they can be fixed. */
export class Pod {
  readonly address: string;
  readonly #options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv };
  readonly #holder: TestProcess;
  readonly #started: TestProcess[] = [];

  constructor(address: string, cwd: string, env: NodeJS.ProcessEnv) {
    this.address = address;
    this.#options = { cwd, env };
    const script = 'for file in hosts resolv.conf; do mount --bind $file /etc/$file; done; ip link set lo up; echo ready; exec cat';
    this.#holder = new TestProcess('unshare', ['-nm', 'sh', '-ec', script], { cwd });
  }

  /** Waits for the namespaces, because before that the process is still in the machine's own. */
  async pid(): Promise<number> {
    await this.#holder.waitFor(/^ready$/m);
    return this.#holder.pid;
  }

  /** Returns the program's output. @throws Error when it fails */
  async run(...words: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await run('nsenter', await this.#inside(words), this.#options);
    if (code !== 0) throw new Error(`${words.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  }

  async start(ready: RegExp, ...words: readonly string[]): Promise<TestProcess> {
    const started = new TestProcess('nsenter', await this.#inside(words), this.#options);
    this.#started.push(started);
    await started.waitFor(ready);
    return started;
  }

  /** Starts an application, which uses TLS at port 443. */
  app(name: string, port: number): Promise<TestProcess> {
    const files = port === 443 ? ['dc1-server-consul-0.pem', 'dc1-server-consul-0-key.pem'] : [];
    return this.start(/listening/, process.execPath, join(import.meta.dirname, 'pod-app.mjs'), name, String(port), ...files);
  }

  /** Starts Envoy, which gets its configuration by TLS. */
  envoy(...flags: readonly string[]): Promise<TestProcess> {
    const own = ['--concurrency', '1', '--disable-hot-restart', '--drain-time-s', '1'];
    return this.start(/starting workers/, LICTOR, 'connect', 'envoy', `-envoy-binary=${ENVOY}`, ...flags, '--', ...own);
  }

  /** Starts the built-in proxy, with its admin endpoint at the port of Envoy's. */
  builtIn(threads: string, ...flags: readonly string[]): Promise<TestProcess> {
    const command = ['env', `LICTOR_THREADS=${threads}`, LICTOR, 'connect', 'proxy', '-admin-addr=127.0.0.1:19000', ...flags];
    return this.start(/public listener/, ...command);
  }

  /** Returns what an application answers, or else `{ refused }` with the proxy's answer or curl's error. */
  async call(url: string, ...flags: readonly string[]): Promise<object> {
    const curl = ['curl', '-qsSk', '--noproxy', '*', '--max-time', '20', ...flags, url];
    const answer = await this.run(...WITH_PATIENT_DNS, ...AS_CLIENT, ...curl).catch(String);
    return answer.startsWith('{') ? (JSON.parse(answer) as object) : { refused: answer };
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#started, this.#holder].map((started) => started.stop('SIGKILL')));
  }

  async #inside(words: readonly string[]): Promise<string[]> {
    return ['-t', String(await this.pid()), '-n', '-m', '-w', '--', ...words];
  }
}

/** An agent and pods on a bridge that has no link to the machine's network, so nothing in it can reach another host. */
export class PodNetwork {
  readonly hub: Pod;
  readonly #folder = mkdtempSync(join(tmpdir(), 'lictor-pods-'));
  readonly #pods: Pod[] = [];
  readonly #env: NodeJS.ProcessEnv;

  /** @param hosts names that lead to the hub */
  constructor(hosts: readonly string[], env: NodeJS.ProcessEnv = {}) {
    writeFileSync(join(this.#folder, 'hosts'), `127.0.0.1 localhost\n${HUB} ${hosts.join(' ')}\n`);
    // No pod has this address, so only redirected queries get an answer.
    writeFileSync(join(this.#folder, 'resolv.conf'), 'nameserver 10.77.0.253\noptions timeout:1 attempts:1\n');
    this.#env = {
      CONSUL_HTTP_ADDR: `${HUB}:8500`,
      CONSUL_GRPC_ADDR: `https://${HUB}:8503`,
      CONSUL_GRPC_CACERT: 'consul-agent-ca.pem',
      NO_PROXY: '*',
      no_proxy: '*',
      ...env,
    };
    this.hub = new Pod(HUB, this.#folder, this.#env);
  }

  /** @param certified the name in the certificate of applications with TLS */
  async start(certified: string): Promise<void> {
    const { hub } = this;
    await hub.run('sh', '-ec', `ip link add hub address 02:00:00:00:00:01 type bridge; ip addr add ${HUB}/24 dev hub; ip link set hub up`);
    await hub.run(LICTOR, 'tls', 'ca', 'create');
    await hub.run(LICTOR, 'tls', 'cert', 'create', '-server', `-additional-dnsname=${certified}`);
    const tls = 'tls { grpc { cert_file = "dc1-server-consul-0.pem" key_file = "dc1-server-consul-0-key.pem" } }';
    const agent = [LICTOR, 'agent', '-dev', `-bind=${HUB}`, `-client=${HUB}`, `-hcl=${tls} ports { dns = 53 }`];
    await hub.start(/agent running!/, 'env', 'NODE_EXTRA_CA_CERTS=consul-agent-ca.pem', ...agent);
    await until(async () => (await this.api('/v1/status/leader')).includes(':'), 'a leader');
  }

  async addPod(): Promise<Pod> {
    const number = this.#pods.length + 2;
    const pod = new Pod(`10.77.0.${number}`, this.#folder, this.#env);
    this.#pods.push(pod);
    await this.hub.run('sh', '-ec', `ip link add pod${number} master hub up type veth peer name eth0 netns ${await pod.pid()}`);
    await pod.run('sh', '-ec', `ip addr add ${pod.address}/24 dev eth0; ip link set eth0 up; ip route add default via ${HUB}`);
    return pod;
  }

  /** Calls the agent, by PUT when there is a body. */
  api(path: string, body?: object): Promise<string> {
    const put = body === undefined ? [] : ['-X', 'PUT', '-d', JSON.stringify(body)];
    return this.hub.run('curl', '-sS', '--fail-with-body', ...put, `http://${HUB}:8500${path}`);
  }

  async write(...entries: readonly object[]): Promise<void> {
    for (const entry of entries) await this.api('/v1/config', entry);
  }

  /** Starts the terminating gateway `exit` in a pod of its own. */
  async addGateway(...services: readonly string[]): Promise<Pod> {
    const pod = await this.addPod();
    await this.write({ Kind: 'terminating-gateway', Name: 'exit', Services: services.map((Name) => ({ Name })) });
    await this.api('/v1/agent/service/register', { Kind: 'terminating-gateway', Name: 'exit', Address: pod.address, Port: 8443 });
    await pod.envoy('-gateway=terminating');
    return pod;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#pods, this.hub].map((pod) => pod.stop()));
    rmSync(this.#folder, { recursive: true });
  }
}
