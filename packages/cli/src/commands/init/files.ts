import { joinHostPort, randomUuid } from '@lictor/base';
import { shellWord } from '@lictor/mesh/internal';
import { generatePrivateKey, parseCertificate, type Signer } from '@lictor/pki/internal';
import { createGossipKey } from '../keygen.ts';
import { renderAgentConfig } from './agent-config.ts';
import { createCa, createCertificate, type IssueDeps } from './certificates.ts';
import { type Cluster, type ClusterNode, formatNode, HTTPS_PORT, serversOf } from './cluster.ts';
import { nodeGrantsOf } from './grants.ts';
import { renderInstallScript } from './install-script.ts';

/** The texts of a folder's files, by name. */
export type Files = Readonly<Record<string, string>>;

/** The parts of the operator's folder from which those of nodes are made. */
export interface SharedSecrets {
  readonly signer: Signer;
  readonly caPem: string;
  readonly gossipKey: string;
}

export async function createOperatorFiles(cluster: Cluster, deps: IssueDeps): Promise<Files> {
  const { datacenter } = cluster;
  const key = await generatePrivateKey();
  const caPem = createCa(datacenter, key, deps);
  return {
    'cluster.json': renderClusterFile(cluster),
    'ca.pem': caPem,
    'ca-key.pem': key.pem.reveal(),
    'gossip.key': `${createGossipKey(deps.random)}\n`,
    'management.token': `${randomUuid(deps.random)}\n`,
    ...(await createKeyPair(datacenter, 'operator', { certificate: parseCertificate(caPem), key }, deps)),
  };
}

export async function createNodeFiles(cluster: Cluster, node: ClusterNode, shared: SharedSecrets, deps: IssueDeps): Promise<Files> {
  return {
    'node.txt': `${formatNode(node)}\n`,
    'agent.hcl': renderAgentConfig(cluster, node),
    'install.sh': renderInstallScript(cluster, node),
    'ca.pem': shared.caPem,
    'gossip.key': shared.gossipKey,
    ...Object.fromEntries(nodeGrantsOf(cluster, node).map(({ file }) => [file, `${randomUuid(deps.random)}\n`])),
    ...(node.role === 'server' && (await createKeyPair(cluster.datacenter, node, shared.signer, deps))),
  };
}

export function renderClusterFile({ datacenter, firstServers }: Cluster): string {
  return `${JSON.stringify({ datacenter, firstServers })}\n`;
}

/** Returns the shell commands that make later commands act as the operator. @param folder the absolute path of the operator's folder */
export function renderEnvironment(cluster: Cluster, folder: string): string {
  const [first = '', ...others] = serverUrlsOf(cluster).map(shellWord);
  return [
    '# Load this file into a shell with ".". Each run of `lictor init` writes it again.',
    `export CONSUL_HTTP_ADDR=${first}`,
    ...others.map((url) => `# export CONSUL_HTTP_ADDR=${url}`),
    `export CONSUL_CACERT=${shellWord(`${folder}/ca.pem`)}`,
    `export CONSUL_CLIENT_CERT=${shellWord(`${folder}/cert.pem`)}`,
    `export CONSUL_CLIENT_KEY=${shellWord(`${folder}/key.pem`)}`,
    `export CONSUL_HTTP_TOKEN_FILE=${shellWord(`${folder}/management.token`)}`,
    '',
  ].join('\n');
}

/** Returns the addresses of the servers' API. Those of later servers come last, because they may not run yet. */
export function serverUrlsOf(cluster: Cluster): string[] {
  const { firstServers } = cluster;
  const rank = ({ name }: ClusterNode): number => (firstServers.includes(name) ? firstServers.indexOf(name) : firstServers.length);
  return serversOf(cluster)
    .sort((a, b) => rank(a) - rank(b))
    .map(({ address }) => `https://${joinHostPort(address, HTTPS_PORT)}`);
}

export async function createKeyPair(datacenter: string, holder: ClusterNode | 'operator', signer: Signer, deps: IssueDeps): Promise<Files> {
  const key = await generatePrivateKey();
  return { 'cert.pem': createCertificate({ datacenter, holder, key }, signer, deps), 'key.pem': key.pem.reveal() };
}
