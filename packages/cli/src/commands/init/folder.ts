import { hash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { writeFileAtomic } from '@lictor/base/system';
import { readCertificates } from '@lictor/pki/tls';
import { parseInputJson, schema } from '@lictor/protocol/internal';
import { CommandFailure } from '../../framework/command.ts';
import { decodeInput } from '../../framework/decode-input.ts';
import type { Io } from '../../framework/io.ts';
import { parseSigner, readSignerFiles } from '../tls/signer.ts';
import { updateAgentConfig } from './agent-config.ts';
import { type Cluster, type ClusterNode, OPERATOR, parseNode, planCluster } from './cluster.ts';
import { type Files, renderClusterFile, renderEnvironment, type SharedSecrets } from './files.ts';
import { type Grant, SERVICES } from './grants.ts';
import { REPLACED_FILE, renderInstallScript } from './install-script.ts';

const { list, object, string } = schema;
const clusterFile = object({ datacenter: string(), firstServers: list(string()) });
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;

/**
 * The folder that `init` writes, with a subfolder for each holder of secrets: the operator and the nodes. There is no other list of nodes,
 * and a subfolder appears whole or not at all, so an interrupted run can be repeated.
 */
export class ClusterFolder {
  readonly #io: Io;
  readonly #root: string;
  readonly #changed = new Set<string>();

  constructor(io: Io, dir: string) {
    this.#io = io;
    this.#root = resolve(io.cwd, dir);
  }

  pathOf(holder: string, file = ''): string {
    return join(this.#root, holder, file);
  }

  /** Returns undefined for a missing or empty folder. @throws CommandFailure for a folder with other contents */
  readCluster(): Cluster | undefined {
    const names = existsSync(this.#root) ? readdirSync(this.#root).filter((name) => !name.startsWith('.')) : [];
    if (names.length === 0) return undefined;
    const file = this.pathOf(OPERATOR, 'cluster.json');
    if (!existsSync(file)) throw new CommandFailure(`${this.#root} is not empty, and has no ${OPERATOR}/cluster.json`);
    const nodes = names.filter((name) => existsSync(this.pathOf(name, 'node.txt'))).map((name) => this.#readNode(name));
    return { ...decodeInput(clusterFile, parseInputJson(readFileSync(file, 'utf8'), file), this.#io), nodes };
  }

  mustReadCluster(): Cluster {
    const cluster = this.readCluster();
    if (cluster === undefined) throw new CommandFailure(`${this.#root} has no cluster. Name the folder that init has written with -dir.`);
    return planCluster(cluster, '', []);
  }

  async readSharedSecrets(nowMs: number): Promise<SharedSecrets> {
    const files = await readSignerFiles(this.#io, this.pathOf(OPERATOR, 'ca.pem'), this.pathOf(OPERATOR, 'ca-key.pem'));
    const end = readCertificates(files.ca, files.caFile)[0]?.validToDate;
    if (end !== undefined && end.getTime() < nowMs) {
      const remedy = `Replace it with "${this.#io.program} init rotate -force ca".`;
      throw new CommandFailure(`the CA in ${files.caFile} expired on ${end.toISOString().slice(0, 10)}. ${remedy}`);
    }
    return { signer: parseSigner(files, nowMs), caPem: this.read(OPERATOR, 'ca.pem'), gossipKey: this.read(OPERATOR, 'gossip.key') };
  }

  /** @throws CommandFailure unless the file has a UUID: for an empty secret the servers would choose one, which no file would have */
  readToken({ holder, file }: Grant): string {
    const secret = this.read(holder, file).trim();
    if (!UUID.test(secret)) throw new CommandFailure(`${this.pathOf(holder, file)} must contain the secret of a token, which is a UUID`);
    return secret;
  }

  /** Returns the names of the services that `init service` has added to the node. */
  servicesOf({ name }: ClusterNode): string[] {
    const files = this.has(name, SERVICES) ? readdirSync(this.pathOf(name, SERVICES)) : [];
    return files.flatMap((file) => /^([\w-]+)\.token$/.exec(file)?.[1] ?? []);
  }

  has(holder: string, file: string): boolean {
    return existsSync(this.pathOf(holder, file));
  }

  read(holder: string, file: string): string {
    return readFileSync(this.pathOf(holder, file), 'utf8');
  }

  /** Creates a subfolder. Even a concurrent run cannot overwrite it, because rename(2) replaces no folder that has files. */
  create(holder: string, files: Files): void {
    if (existsSync(this.pathOf(holder))) throw new CommandFailure(`${this.pathOf(holder)} already exists`);
    mkdirSync(this.#root, { recursive: true, mode: 0o700 });
    const unfinished = mkdtempSync(join(this.#root, `.${holder}-`));
    try {
      for (const [file, text] of Object.entries({ '.gitignore': '*\n', ...files })) {
        writeFileAtomic(join(unfinished, file), text, modeOf(file));
      }
      renameSync(unfinished, this.pathOf(holder));
    } finally {
      rmSync(unfinished, { recursive: true, force: true });
    }
  }

  write(holder: string, file: string, text: string): void {
    if (!this.has(holder, file) || this.read(holder, file) !== text) writeFileAtomic(this.pathOf(holder, file), text, modeOf(file));
  }

  /** Writes a file, and notes its former contents as outdated, which lets install.sh replace them on the node. */
  replace(holder: string, file: string, text: string): void {
    const former = this.has(holder, file) ? this.read(holder, file) : '';
    if (former === text) return;
    if (holder !== OPERATOR) {
      const noted = this.has(holder, REPLACED_FILE) ? this.read(holder, REPLACED_FILE) : '';
      this.write(holder, REPLACED_FILE, `${noted}${hash('sha256', former)} ${file}\n`);
    }
    this.write(holder, file, text);
    this.#changed.add(holder);
  }

  remove(holder: string, file: string): void {
    rmSync(this.pathOf(holder, file));
  }

  /** Returns the nodes in whose folders this run has replaced a file. */
  changedNodes({ nodes }: Cluster): ClusterNode[] {
    return nodes.filter(({ name }) => this.#changed.has(name));
  }

  /** Updates everything that is derived from the list of servers. */
  writeServers(cluster: Cluster): void {
    this.write(OPERATOR, 'cluster.json', renderClusterFile(cluster));
    this.write(OPERATOR, 'env', renderEnvironment(cluster, this.pathOf(OPERATOR)));
    this.writeInstallScripts(cluster);
    for (const node of cluster.nodes.filter(({ name }) => this.has(name, 'agent.hcl'))) {
      this.replace(node.name, 'agent.hcl', updateAgentConfig(this.read(node.name, 'agent.hcl'), cluster, node));
    }
  }

  /** The scripts of earlier versions install neither services nor replaced files. */
  writeInstallScripts(cluster: Cluster): void {
    for (const node of cluster.nodes) this.write(node.name, 'install.sh', renderInstallScript(cluster, node));
  }

  #readNode(name: string): ClusterNode {
    const file = this.pathOf(name, 'node.txt');
    const [role, text = ''] = this.read(name, 'node.txt').trim().split(' ');
    if ((role === 'server' || role === 'client') && text.startsWith(`${name}=`)) return parseNode(role, text, file);
    throw new CommandFailure(`${file}:1: expected "server ${name}=ADDRESS" or "client ${name}=ADDRESS"`);
  }
}

function modeOf(file: string): number {
  return file.endsWith('.sh') ? 0o700 : 0o600;
}
