import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { exchange } from '@lictor/cloud/internal/testing';
import { Trust } from '@lictor/pki/internal';
import { Secret } from '@lictor/protocol/internal';
import { freePorts, missingPrograms, ROOT, run, TestProcess, until } from './process.ts';

export const BIN = join(process.env['LICTOR_PROGRAMS'] ?? join(ROOT, 'node_modules/.cache/programs'), 'bin');
const NEW_KEY = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30';
const SIGNED = `${NEW_KEY} -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE`;
/** Each look costs the starting server two handshakes. */
const READY_POLL_MS = 200;
const READY_TIMEOUT_MS = 110_000;

export function hasKubernetes(): boolean {
  return missingPrograms(join(BIN, 'etcd'), join(BIN, 'kube-apiserver'), 'openssl').length === 0;
}

/** A real API server with its etcd, on loopback. It has no nodes and no controllers, so a test sets the status of its pods. */
export class ControlPlane {
  /** It has `ca.pem`, and the kubeconfig `admin.conf`. */
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-kubernetes-'));
  url = '';
  readonly #processes: TestProcess[] = [];
  #admin = new Trust({ caPems: [] });

  async start(): Promise<void> {
    const [port, ...etcdPorts] = await freePorts(3);
    const [clients, peers] = etcdPorts.map((each) => `http://127.0.0.1:${each}`);
    this.url = `https://127.0.0.1:${port}`;
    this.#spawn(
      'etcd',
      `--data-dir=etcd --unsafe-no-fsync --listen-client-urls=${clients} --advertise-client-urls=${clients} --listen-peer-urls=${peers}
       --initial-advertise-peer-urls=${peers} --initial-cluster=default=${peers}`,
    );
    await this.#createCertificates();
    const server = this.#spawn(
      'kube-apiserver',
      `--etcd-servers=${clients} --bind-address=127.0.0.1 --secure-port=${port} --advertise-address=127.0.0.1 --endpoint-reconciler-type=none
       --tls-cert-file=api.pem --tls-private-key-file=api.key --client-ca-file=ca.pem --authorization-mode=RBAC
       --service-account-key-file=api.pem --service-account-signing-key-file=api.key --service-account-issuer=${this.url}
       --service-cluster-ip-range=10.96.0.0/16 --disable-admission-plugins=ServiceAccount --allow-privileged`,
    );
    const isReady = async (): Promise<boolean> => {
      if (!server.running) throw new Error(`the API server has ended:\n${server.output.slice(-3000)}`);
      const answers = await Promise.allSettled(['/readyz', '/api/v1/namespaces/default'].map((path) => this.#send('GET', path)));
      return answers.every(({ status }) => status === 'fulfilled') || setTimeout(READY_POLL_MS, false);
    };
    await until(isReady, () => `the API server is ready:\n${server.output.slice(-3000)}`, { timeoutMs: READY_TIMEOUT_MS });
  }

  /** Creates an object as the administrator, or merges fields into one. */
  async write<Answer>(method: 'POST' | 'PATCH', path: string, body: object): Promise<Answer> {
    return JSON.parse(await this.#send(method, path, JSON.stringify(body))) as Answer;
  }

  /** Writes a kubeconfig for a user, and returns its path. */
  kubeconfig(name: string, user: object): string {
    const path = join(this.folder, `${name}.conf`);
    const cluster = { server: this.url, 'certificate-authority': 'ca.pem' };
    const contexts = [{ name, context: { cluster: name, user: name } }];
    writeFileSync(path, JSON.stringify({ 'current-context': name, contexts, clusters: [{ name, cluster }], users: [{ name, user }] }));
    return path;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.stop('SIGKILL')));
    rmSync(this.folder, { recursive: true, force: true });
  }

  #spawn(program: string, flags: string): TestProcess {
    const started = new TestProcess(join(BIN, program), flags.split(/\s+/), { cwd: this.folder });
    this.#processes.push(started);
    return started;
  }

  async #createCertificates(): Promise<void> {
    const commands = {
      ca: `${NEW_KEY} -subj /CN=test`,
      api: `${SIGNED} -subj /CN=api -addext subjectAltName=IP:127.0.0.1`,
      admin: `${SIGNED} -subj /O=system:masters/CN=admin`,
    };
    for (const [name, command] of Object.entries(commands)) {
      const { code, stderr } = await run('openssl', `${command} -keyout ${name}.key -out ${name}.pem`.split(' '), { cwd: this.folder });
      if (code !== 0) throw new Error(stderr);
    }
    const read = (name: string): string => readFileSync(join(this.folder, name), 'utf8');
    this.#admin = new Trust({ caPems: [read('ca.pem')], certPem: read('admin.pem'), keyPem: new Secret(read('admin.key')) });
    this.kubeconfig('admin', { 'client-certificate': 'admin.pem', 'client-key': 'admin.key' });
  }

  async #send(method: string, path: string, body?: string): Promise<string> {
    const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
    const { status, text } = await exchange({ url: new URL(path, this.url), method, headers, body, trust: this.#admin });
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${text}`);
    return text;
  }
}
