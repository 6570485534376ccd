import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCertificateChain, Program } from '@lictor/test-kit';
import { freePorts, missingPrograms, ROOT, until } from '../../support/process.ts';
import { blockWith } from './page.ts';

const VAULT = join(process.env['LICTOR_PROGRAMS'] ?? join(ROOT, 'node_modules/.cache/programs'), 'bin/vault');

export const HAS_VAULT = missingPrograms(VAULT, 'openssl').length === 0;

/** The policies of the page, for mounts that exist and for mounts that Lictor creates. */
export const USING_POLICY = blockWith('"connect-root/root/sign-self-issued"');
export const CREATING_POLICY = USING_POLICY + blockWith('"sys/mounts/connect-root"');

export interface Mounts {
  readonly RootPKIPath: string;
  readonly IntermediatePKIPath: string;
}

/** The members of Vault's answers that the tests read. */
interface Answer {
  readonly data: Record<string, string> & { readonly keys: string[] };
  readonly auth: { readonly client_token: string };
  readonly keys: readonly string[];
  readonly root_token: string;
}

/** A real Vault that keeps its data in files, so that it can be sealed and restarted. It listens with and without TLS, and on a socket. */
export class TestVault {
  readonly folder = mkdtempSync(join(tmpdir(), 'lictor-vault-'));
  readonly address: string;
  /** This listener has a certificate for `vault.test`, and demands a client certificate. Both are signed by the CA in `ca.pem`. */
  readonly tlsAddress: string;
  readonly #program: Program;
  #rootToken = '';
  #unsealKey = '';
  #names = 0;

  private constructor(port: number, tlsPort: number) {
    this.address = `http://127.0.0.1:${port}`;
    this.tlsAddress = `https://127.0.0.1:${tlsPort}`;
    const { root, server } = createCertificateChain('DNS:vault.test');
    const config = `disable_mlock = true
      disable_clustering = true
      storage "file" { path = "${this.folder}/data" }
      listener "tcp" { address = "127.0.0.1:${port}" tls_disable = true }
      listener "unix" { address = "${this.folder}/socket" }
      listener "tcp" {
        address = "127.0.0.1:${tlsPort}"
        tls_cert_file = "${this.write('cert.pem', server.cert)}"
        tls_key_file = "${this.write('key.pem', server.key)}"
        tls_client_ca_file = "${this.write('ca.pem', root)}"
        tls_require_and_verify_client_cert = true
      }`;
    this.#program = new Program({
      name: 'vault',
      command: VAULT,
      args: ['server', `-config=${this.write('vault.hcl', config)}`],
      folder: this.folder,
      environment: { HOME: this.folder, AWS_EC2_METADATA_DISABLED: 'true', NO_PROXY: '*' },
    });
  }

  static async start(): Promise<TestVault> {
    const [port = 0, tlsPort = 0] = await freePorts(2);
    const vault = new TestVault(port, tlsPort);
    await vault.run();
    const { keys, root_token } = await vault.put('sys/init', { secret_shares: 1, secret_threshold: 1 });
    vault.#rootToken = root_token;
    vault.#unsealKey = keys[0] ?? '';
    await vault.unseal();
    return vault;
  }

  /** Starts the process, which is sealed then. */
  async run(): Promise<void> {
    this.#program.start();
    await until(
      () => this.get('sys/seal-status'),
      () => `Vault listens:\n${this.#program.log()}`,
      { retryErrors: true },
    );
  }

  async unseal(): Promise<void> {
    await this.put('sys/unseal', { key: this.#unsealKey });
    await until(() => this.get('sys/mounts'), 'Vault is active', { retryErrors: true });
  }

  kill(): Promise<void> {
    return this.#program.kill();
  }

  /** Stops or continues the process. A stopped Vault accepts connections and answers none. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    process.kill(this.#program.pid, signal);
  }

  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Writes a file into Vault's folder, and returns its path. */
  write(name: string, text: string): string {
    writeFileSync(join(this.folder, name), text);
    return join(this.folder, name);
  }

  get(path: string): Promise<Answer> {
    return this.send('GET', path);
  }

  put(path: string, body: object = {}): Promise<Answer> {
    return this.send('PUT', path, body);
  }

  async send(method: string, path: string, body?: object): Promise<Answer> {
    const init = { method, headers: { 'x-vault-token': this.#rootToken }, ...(body && { body: JSON.stringify(body) }) };
    const response = await fetch(`${this.address}/v1/${path}`, init);
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text || '{}') as Answer;
  }

  /** Returns paths at which nothing is mounted yet. */
  newMounts(): Mounts {
    const name = `pki${++this.#names}`;
    return { RootPKIPath: `${name}-root`, IntermediatePKIPath: `${name}-intermediate` };
  }

  /** Stores a policy of the page for the given mounts, and returns its name. */
  async policy(rules: string, ...mounts: readonly Mounts[]): Promise<string> {
    const name = `policy${++this.#names}`;
    const texts = mounts.map((each) =>
      rules.replaceAll('connect-root', each.RootPKIPath).replaceAll('connect-intermediate', each.IntermediatePKIPath),
    );
    await this.put(`sys/policies/acl/${name}`, { policy: texts.join('') });
    return name;
  }

  /** Returns a CA configuration whose periodic token has a policy of the page. */
  async config(mounts = this.newMounts(), rules = CREATING_POLICY): Promise<Mounts & { readonly Address: string; readonly Token: string }> {
    const { auth } = await this.put('auth/token/create', { policies: [await this.policy(rules, mounts)], period: '1h' });
    return { Address: this.address, Token: auth.client_token, ...mounts };
  }

  async mount(path: string): Promise<void> {
    await this.put(`sys/mounts/${path}`, { type: 'pki', config: { max_lease_ttl: '87600h' } });
  }

  /** Creates mounts as an operator does, with a root in the first. */
  async existingMounts(rootTtl = '87600h'): Promise<Mounts> {
    const mounts = this.newMounts();
    await this.mount(mounts.RootPKIPath);
    await this.mount(mounts.IntermediatePKIPath);
    await this.put(`${mounts.RootPKIPath}/root/generate/internal`, { common_name: mounts.RootPKIPath, key_type: 'ec', ttl: rootTtl });
    return mounts;
  }

  /** Creates mounts whose root is signed by a company's CA, and returns them with that CA's certificate. */
  async externalRoot(): Promise<{ readonly mounts: Mounts; readonly companyPem: string }> {
    const company = (await this.existingMounts()).RootPKIPath;
    const mounts = this.newMounts();
    await this.mount(mounts.RootPKIPath);
    const { csr } = (await this.put(`${mounts.RootPKIPath}/intermediate/generate/internal`, { common_name: 'mesh', key_type: 'ec' })).data;
    const signed = (await this.put(`${company}/root/sign-intermediate`, { csr, ttl: '43800h', format: 'pem_bundle' })).data;
    await this.put(`${mounts.RootPKIPath}/intermediate/set-signed`, { certificate: signed['certificate'] });
    return { mounts, companyPem: `${signed['issuing_ca']}\n` };
  }

  /** The IDs of the keys in a mount. */
  async keys(path: string): Promise<readonly string[]> {
    return (await this.get(`${path}/keys?list=true`)).data.keys;
  }
}
