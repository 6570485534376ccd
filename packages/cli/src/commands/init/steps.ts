import { shellWord } from '@lictor/mesh/internal';
import { type Cluster, type ClusterNode, isFirstServer, OPERATOR, serversOf } from './cluster.ts';

/** How the user has named the program and the cluster's folder. */
export interface CommandNames {
  readonly program: string;
  readonly dir: string;
}

/** A step without commands is left out. */
type Step = readonly [text: string, commands: readonly string[]];

export const DEFAULT_DIR = 'lictor-cluster';

const HOW_TO_INSTALL = `Each machine needs Lictor's package. install.sh copies its folder through ssh, and runs systemctl there.
Without an argument it installs on the machine where it runs.`;

/** Returns the way from the folders of `nodes` to a checked cluster. */
export function renderStartSteps(cluster: Cluster, nodes: readonly ClusterNode[], hasTokens: boolean, names: CommandNames): string {
  const { program, dir } = names;
  const first = nodes.filter((node) => isFirstServer(cluster, node));
  const joining = nodes.filter((node) => !first.includes(node));
  const createTokens = `${program} init tokens${dir === DEFAULT_DIR ? '' : ` -dir=${shellWord(dir)}`}`;
  const raiseQuorum = `${program} operator autopilot set-config -min-quorum=${serversOf(cluster).length}`;
  return renderSteps([
    ['Install and start the servers', installCommands(first, dir)],
    ['Create the tokens. This waits for a leader', hasTokens ? [] : [createTokens]],
    ['Install and start the nodes that join the cluster', installCommands(joining, dir)],
    ['Act as the operator in this shell', [`. ${pathWord(dir, `${OPERATOR}/env`)}`]],
    ['Let every server keep its vote while it restarts', serversOf({ nodes: joining }).length > 0 ? [raiseQuorum] : []],
    ['Check the cluster', [`${program} doctor -production`]],
  ]);
}

export function renderRenewalSteps(cluster: Cluster, { program, dir }: CommandNames): string {
  return renderSteps([
    ['Install the certificates. The servers reload them without a restart', installCommands(serversOf(cluster), dir)],
    ['Check the cluster', [`. ${pathWord(dir, `${OPERATOR}/env`)}`, `${program} doctor`]],
  ]);
}

function renderSteps(steps: readonly Step[]): string {
  const paragraphs = steps
    .filter(([, commands]) => commands.length > 0)
    .map(([text, commands], position) => [`${position + 1}. ${text}:`, ...commands].join('\n     '));
  return ['', ...paragraphs, '', HOW_TO_INSTALL].join('\n');
}

function installCommands(nodes: readonly ClusterNode[], dir: string): string[] {
  return nodes.map(({ name, address }) => `${pathWord(dir, `${name}/install.sh`)} root@${address}`);
}

/** A relative path begins with a dot, so that no program takes it for an option. */
function pathWord(dir: string, file: string): string {
  return shellWord(`${/^[./]/.test(dir) ? '' : './'}${dir.replace(/\/$/, '')}/${file}`);
}
