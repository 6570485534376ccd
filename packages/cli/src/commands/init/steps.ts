import { shellWord } from '@lictor/mesh/internal';
import { type Cluster, type ClusterNode, isFirstServer, OPERATOR, serversOf } from './cluster.ts';

/** How the user has named the program and the cluster's folder. */
export interface CommandNames {
  readonly program: string;
  readonly dir: string;
}

/** A step without commands is left out. */
type Step = readonly [text: string, commands: readonly string[]];

export interface StartPlan {
  /** The nodes to install for the first time. */
  readonly nodes: readonly ClusterNode[];
  /** The other nodes whose files have changed. */
  readonly changed: readonly ClusterNode[];
  readonly hasTokens: boolean;
  /** Whether an existing cluster gets more servers. */
  readonly addsServers: boolean;
}

export const DEFAULT_DIR = 'lictor-cluster';

const HOW_TO_INSTALL = `Each machine needs Lictor's package. install.sh copies its folder through ssh, and runs systemctl there.
Without an argument it installs on the machine where it runs.`;

/** Returns the way from the folders of `nodes` to a checked cluster. */
export function renderStartSteps(cluster: Cluster, { nodes, changed, hasTokens, addsServers }: StartPlan, names: CommandNames): string {
  const { program, dir } = names;
  const first = nodes.filter((node) => isFirstServer(cluster, node));
  const joining = nodes.filter((node) => !first.includes(node));
  const raiseQuorum = `${program} operator autopilot set-config -min-quorum=${serversOf(cluster).length}`;
  return renderSteps([
    ['Install and start the servers', installCommands(first, dir)],
    ['Create the tokens. This waits for a leader', hasTokens ? [] : [initCommand('tokens', names)]],
    ['Install and start the nodes that join the cluster', installCommands(joining, dir)],
    ['Update the other nodes, which needs no restart', installCommands(changed, dir)],
    ['Act as the operator in this shell', [`. ${pathWord(dir, `${OPERATOR}/env`)}`]],
    ['Let every server keep its vote while it restarts', addsServers ? [raiseQuorum] : []],
    ['Check the cluster', [`${program} doctor -production`]],
  ]);
}

export function renderRenewalSteps(cluster: Cluster, { program, dir }: CommandNames): string {
  return renderSteps([
    ['Install the certificates. The servers reload them without a restart', installCommands(serversOf(cluster), dir)],
    ['Check the cluster', [`. ${pathWord(dir, `${OPERATOR}/env`)}`, `${program} doctor`]],
  ]);
}

export function renderServiceSteps(
  nodes: readonly ClusterNode[],
  calls: readonly (readonly [source: string, destination: string])[],
  hasTokens: boolean,
  names: CommandNames,
): string {
  const { program, dir } = names;
  const intentions = calls.map(([source, destination]) => `${program} intention create ${source} ${destination}`);
  return renderSteps([
    ['Create the tokens. This waits for a leader', hasTokens ? [] : [initCommand('tokens', names)]],
    ['Install the service. The agents load it without a restart', installCommands(nodes, dir)],
    ['Allow its calls, unless intentions do already', calls.length > 0 ? [`. ${pathWord(dir, `${OPERATOR}/env`)}`, ...intentions] : []],
  ]);
}

/** @param rotation the arguments with which `init rotate` continues afterwards */
export function renderUpdateSteps(nodes: readonly ClusterNode[], names: CommandNames, rotation?: readonly string[]): string {
  return renderSteps([
    ['Install the new files. The agents load them without a restart', installCommands(nodes, names.dir)],
    ['Continue the rotation', rotation === undefined ? [] : [[initCommand('rotate', names), ...rotation].join(' ')]],
  ]);
}

function initCommand(subcommand: string, { program, dir }: CommandNames): string {
  return `${program} init ${subcommand}${dir === DEFAULT_DIR ? '' : ` -dir=${shellWord(dir)}`}`;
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
