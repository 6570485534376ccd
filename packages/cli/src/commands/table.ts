import { defineGroup, type Subcommand } from '../framework/command.ts';
import type { CommandTable, TableEntry } from '../framework/table.ts';
import type { GroupName } from './group-help.ts';

type CommandExport<Exports> = keyof Exports & ('command' | `${string}Command`);

const aclAuthMethod = sharedFile(() => import('./acl/auth-method.ts'));
const aclBindingRule = sharedFile(() => import('./acl/binding-rule.ts'));
const aclLearn = sharedFile(() => import('./acl/learn.ts'));
const aclPolicy = sharedFile(() => import('./acl/policy.ts'));
const aclRole = sharedFile(() => import('./acl/role.ts'));
const aclTemplatedPolicy = sharedFile(() => import('./acl/templated-policy.ts'));
const aclToken = sharedFile(() => import('./acl/token/index.ts'));
const catalog = sharedFile(() => import('./catalog.ts'));
const config = sharedFile(() => import('./config/index.ts'));
const connectCa = sharedFile(() => import('./connect/ca.ts'));
const init = sharedFile(() => import('./init/index.ts'));
const intention = sharedFile(() => import('./intention/index.ts'));
const kubernetesRelease = sharedFile(() => import('./kubernetes/release.ts'));
const kubernetesRemote = sharedFile(() => import('./kubernetes/remote.ts'));
const kv = sharedFile(() => import('./kv/index.ts'));
const localAgent = sharedFile(() => import('./local-agent.ts'));
const membership = sharedFile(() => import('./membership.ts'));
const operatorAutopilot = sharedFile(() => import('./operator/autopilot.ts'));
const operatorRaft = sharedFile(() => import('./operator/raft.ts'));
const peering = sharedFile(() => import('./peering/index.ts'));
const services = sharedFile(() => import('./services/index.ts'));
const snapshotInspect = sharedFile(() => import('./snapshot/inspect.ts'));
const tls = sharedFile(() => import('./tls/index.ts'));
const troubleshoot = sharedFile(() => import('./troubleshoot/index.ts'));

/** Every subcommand. Its file is loaded on demand, so that `kv put` does not load the agent. */
export const commandTable: CommandTable = {
  acl: group('acl', 'Manage tokens and their permissions'),
  'acl auth-method': group('acl auth-method', 'Manage auth methods'),
  'acl auth-method create': aclAuthMethod('createCommand', 'Create an auth method'),
  'acl auth-method delete': aclAuthMethod('deleteCommand', 'Delete an auth method'),
  'acl auth-method list': aclAuthMethod('listCommand', 'List the auth methods'),
  'acl auth-method read': aclAuthMethod('readCommand', 'Show an auth method'),
  'acl auth-method update': aclAuthMethod('updateCommand', 'Change an auth method'),
  'acl binding-rule': group('acl binding-rule', 'Manage binding rules'),
  'acl binding-rule create': aclBindingRule('createCommand', 'Create a binding rule'),
  'acl binding-rule delete': aclBindingRule('deleteCommand', 'Delete a binding rule'),
  'acl binding-rule list': aclBindingRule('listCommand', 'List the binding rules'),
  'acl binding-rule read': aclBindingRule('readCommand', 'Show a binding rule'),
  'acl binding-rule update': aclBindingRule('updateCommand', 'Change a binding rule'),
  'acl bootstrap': ownFile('Create the first management token', () => import('./acl/bootstrap.ts')),
  'acl explain': ownFile('Show the rule that decides an access', () => import('./acl/explain.ts')),
  'acl learn': group('acl learn', 'Find the least policy that a token needs'),
  'acl learn clear': aclLearn('clearCommand', 'Delete what was recorded of a token'),
  'acl learn list': aclLearn('listCommand', 'List the recorded tokens and the rules that they lack'),
  'acl learn show': aclLearn('showCommand', 'Print the least policy for a token'),
  'acl learn start': aclLearn('startCommand', 'Start recording what a token needs'),
  'acl learn stop': aclLearn('stopCommand', 'Stop recording what a token needs'),
  'acl policy': group('acl policy', 'Manage policies'),
  'acl policy create': aclPolicy('createCommand', 'Create a policy'),
  'acl policy delete': aclPolicy('deleteCommand', 'Delete a policy'),
  'acl policy list': aclPolicy('listCommand', 'List the policies'),
  'acl policy read': aclPolicy('readCommand', 'Show a policy'),
  'acl policy update': aclPolicy('updateCommand', 'Change a policy'),
  'acl role': group('acl role', 'Manage roles'),
  'acl role create': aclRole('createCommand', 'Create a role'),
  'acl role delete': aclRole('deleteCommand', 'Delete a role'),
  'acl role list': aclRole('listCommand', 'List the roles'),
  'acl role read': aclRole('readCommand', 'Show a role'),
  'acl role update': aclRole('updateCommand', 'Change a role'),
  'acl set-agent-token': ownFile('Give the agent a token for its own requests', () => import('./acl/set-agent-token.ts')),
  'acl templated-policy': group('acl templated-policy', 'Show the built-in policy templates'),
  'acl templated-policy list': aclTemplatedPolicy('listCommand', 'List the policy templates'),
  'acl templated-policy preview': aclTemplatedPolicy('previewCommand', 'Show the rules that a template gives'),
  'acl templated-policy read': aclTemplatedPolicy('readCommand', 'Show a policy template'),
  'acl token': group('acl token', 'Manage tokens'),
  'acl token clone': aclToken('cloneCommand', 'Copy a token with a new secret'),
  'acl token create': aclToken('createCommand', 'Create a token'),
  'acl token delete': aclToken('deleteCommand', 'Delete a token'),
  'acl token list': aclToken('listCommand', 'List the tokens'),
  'acl token read': aclToken('readCommand', 'Show a token'),
  'acl token update': aclToken('updateCommand', 'Change a token'),
  'acl translate-rules': ownFile('Convert rules from the syntax before Consul 1.4', () => import('./acl/translate-rules.ts')),
  agent: ownFile('Run an agent', () => import('./agent/index.ts')),
  catalog: group('catalog', 'Look up nodes and services'),
  'catalog datacenters': catalog('datacentersCommand', 'List the datacenters'),
  'catalog nodes': catalog('nodesCommand', 'List the nodes of a datacenter'),
  'catalog services': catalog('servicesCommand', 'List the services of a datacenter'),
  completion: ownFile('Print a script for shell completion', () => import('./completion.ts')),
  config: group('config', 'Read and change config entries'),
  'config apply': ownFile('Store several config entries in one step', () => import('./config/apply.ts')),
  'config delete': config('deleteCommand', 'Delete a config entry'),
  'config list': config('listCommand', 'List the config entries of one kind'),
  'config read': config('readCommand', 'Print a config entry'),
  'config write': config('writeCommand', 'Store a config entry from a file'),
  connect: group('connect', 'Run a sidecar, or manage the CA of the mesh'),
  'connect ca': group('connect ca', "Show or change the settings of the mesh's CA"),
  'connect ca get-config': connectCa('getConfigCommand', 'Show the settings of the CA'),
  'connect ca set-config': connectCa('setConfigCommand', 'Change the settings of the CA'),
  'connect envoy': ownFile('Run Envoy as a sidecar or gateway', () => import('./connect/envoy/index.ts')),
  'connect envoy pipe-bootstrap': ownFile(
    'Hand a bootstrap to Envoy through a named pipe',
    () => import('./connect/envoy/pipe-bootstrap.ts'),
  ),
  'connect expose': ownFile('Expose a service through an ingress gateway', () => import('./connect/expose.ts')),
  'connect proxy': ownFile('Run a sidecar proxy', () => import('./connect/proxy.ts')),
  'connect redirect-traffic': ownFile(
    'Send all TCP traffic through a transparent proxy',
    () => import('./connect/redirect-traffic/index.ts'),
  ),
  dataplane: ownFile('Run a proxy without a client agent', () => import('./dataplane/index.ts')),
  debug: ownFile('Record the state, log and profiles of an agent in an archive', () => import('./debug/index.ts')),
  dev: ownFile('Run a project in a mesh on this machine', () => import('./dev/index.ts')),
  doctor: ownFile('Check the cluster, and say how to repair it', () => import('./doctor/index.ts')),
  event: ownFile('Send a user event to the agents', () => import('./event.ts')),
  exec: ownFile('Run a command on the nodes of the cluster', () => import('./exec/index.ts')),
  'force-leave': membership('forceLeaveCommand', 'Make a failed member count as left'),
  info: localAgent('infoCommand', 'Show internal figures of the agent'),
  init: init('command', 'Write the files of a secure cluster, or add a node'),
  'init renew': init('renewCommand', 'Renew the certificates of the servers and the operator'),
  'init rotate': init('rotateCommand', 'Replace a key, token or CA without downtime'),
  'init service': init('serviceCommand', 'Add a service with its own token'),
  'init tokens': init('tokensCommand', 'Create the tokens of the nodes in the running cluster'),
  intention: group('intention', 'Allow or deny connections between services'),
  'intention audit': ownFile('Report denials without enforcing them', () => import('./intention/audit.ts')),
  'intention check': intention('checkCommand', 'Tell whether one service may connect to another'),
  'intention create': ownFile('Allow or deny connections from one service to another', () => import('./intention/create.ts')),
  'intention delete': intention('deleteCommand', 'Delete an intention'),
  'intention explain': ownFile('Explain why a connection or request is allowed or denied', () => import('./intention/explain.ts')),
  'intention get': intention('getCommand', 'Show an intention'),
  'intention list': intention('listCommand', 'List intentions'),
  'intention match': intention('matchCommand', 'List the intentions that apply to a service'),
  'intention suggest': ownFile('Propose intentions for the calls that were observed', () => import('./intention/suggest.ts')),
  join: membership('joinCommand', 'Join the agent to a cluster'),
  keygen: ownFile('Print a new gossip key', () => import('./keygen.ts')),
  keyring: ownFile('List, add, change and remove gossip keys', () => import('./keyring.ts')),
  kubernetes: group('kubernetes', 'Examine a release of the Helm chart, and run its parts'),
  'kubernetes cleanup': kubernetesRelease('cleanupCommand', 'Remove what a release has created at run time'),
  'kubernetes controller': kubernetesRelease('controllerCommand', 'Inject sidecars, and keep the mesh current from Kubernetes'),
  'kubernetes doctor': kubernetesRemote('doctorCommand', 'Check the release in a cluster, and say how to repair it'),
  'kubernetes explain': kubernetesRemote('explainCommand', 'Explain why a workload can or cannot call a Service'),
  'kubernetes setup': kubernetesRelease('setupCommand', 'Create the Secrets of a release that do not exist'),
  'kubernetes ui': kubernetesRemote('uiCommand', 'Open the web UI of the release in a cluster'),
  kv: group('kv', 'Read and change keys'),
  'kv delete': kv('deleteCommand', 'Delete a key, or all keys with a prefix'),
  'kv export': kv('exportCommand', 'Print all keys with a prefix as JSON'),
  'kv get': kv('getCommand', 'Print the value of a key, or list keys'),
  'kv import': ownFile('Store keys from the JSON of an export', () => import('./kv/import.ts')),
  'kv put': kv('putCommand', 'Store a value under a key'),
  leave: membership('leaveCommand', 'Leave the cluster and stop the agent'),
  lock: ownFile('Run a program while holding a lock', () => import('./lock.ts')),
  login: ownFile('Exchange a credential of another system for a token', () => import('./login/index.ts')),
  logout: ownFile('Delete a token that a login has created', () => import('./logout.ts')),
  maint: localAgent('maintCommand', 'Switch maintenance of a node or service on or off'),
  members: membership('membersCommand', 'List the members of the cluster'),
  migrate: group('migrate', 'Move from Consul, node by node'),
  'migrate finish': ownFile('Remove what a sync has left in both clusters', () => import('./migrate/finish.ts')),
  'migrate plan': ownFile('Report what carries over from a Consul', () => import('./migrate/plan.ts')),
  'migrate sync': ownFile('Keep Lictor current from a Consul while nodes move', () => import('./migrate/sync.ts')),
  monitor: localAgent('monitorCommand', 'Print the log of an agent as it is written'),
  operator: group('operator', 'Manage the servers of the cluster'),
  'operator autopilot': group('operator autopilot', 'Manage Autopilot, which looks after the servers'),
  'operator autopilot get-config': operatorAutopilot('getConfigCommand', "Display autopilot's configuration"),
  'operator autopilot health': operatorAutopilot('healthCommand', 'Check whether all servers are healthy'),
  'operator autopilot set-config': operatorAutopilot('setConfigCommand', "Modify autopilot's configuration"),
  'operator autopilot state': operatorAutopilot('stateCommand', 'Display the role and health of each server'),
  'operator raft': group('operator raft', "Provides tools for the servers' Raft group"),
  'operator raft list-peers': operatorRaft('listPeersCommand', 'Display the servers of the Raft group'),
  'operator raft remove-peer': operatorRaft('removePeerCommand', 'Remove a server from the Raft group'),
  'operator raft transfer-leader': operatorRaft('transferLeaderCommand', 'Transfer Raft leadership to another server'),
  'operator recover': ownFile('Recover a cluster that has lost its quorum', () => import('./operator/recover.ts')),
  'operator usage': group('operator usage', 'Count what the cluster contains'),
  'operator usage instances': ownFile('Count the services, instances and nodes', () => import('./operator/usage/instances.ts')),
  peering: group('peering', 'Connect this cluster with other clusters'),
  'peering delete': peering('deleteCommand', 'End a peering'),
  'peering establish': peering('establishCommand', 'Dial a cluster with its token'),
  'peering exported-services': peering('exportedServicesCommand', 'List the services that a peer gets'),
  'peering generate-token': peering('generateTokenCommand', 'Make a token with which a cluster can dial this one'),
  'peering list': peering('listCommand', 'List the peerings'),
  'peering read': peering('readCommand', 'Show a peering'),
  proxy: group('proxy', 'Run a program with its sidecar, or inspect a sidecar'),
  'proxy run': ownFile('Run a program together with its sidecar', () => import('./proxy/run.ts')),
  'proxy status': ownFile('Show the state of running proxies', () => import('./proxy/status.ts')),
  reload: localAgent('reloadCommand', 'Make the agent read its configuration again'),
  rtt: ownFile('Estimate the round-trip time between two nodes', () => import('./rtt.ts')),
  services: group('services', 'Register and deregister services'),
  'services deregister': services('deregisterCommand', 'Remove services from the agent'),
  'services export': services('exportCommand', 'Export a service to peers'),
  'services exported-services': services('exportedServicesCommand', 'List the exported services'),
  'services register': services('registerCommand', 'Add services to the agent'),
  snapshot: group('snapshot', "Saves, restores and inspects snapshots of the servers' state"),
  'snapshot decode': snapshotInspect('decodeCommand', 'Print the records of a backup as JSON'),
  'snapshot inspect': snapshotInspect('inspectCommand', 'Show what a backup contains'),
  'snapshot restore': ownFile("Restores a snapshot of the servers' state", () => import('./snapshot/restore.ts')),
  'snapshot save': ownFile("Saves a snapshot of the servers' state", () => import('./snapshot/save.ts')),
  tap: ownFile('Print the requests to a service as they happen', () => import('./tap/index.ts')),
  tls: group('tls', 'Create a CA and certificates for agents'),
  'tls ca': group('tls ca', 'Create a CA for agents'),
  'tls ca create': tls('caCreateCommand', 'Create a CA with its key'),
  'tls cert': group('tls cert', 'Create certificates for agents'),
  'tls cert create': tls('certCreateCommand', 'Create a certificate and its key'),
  top: ownFile('Show the calls between services as they happen', () => import('./top/index.ts')),
  troubleshoot: group('troubleshoot', 'Find out why a proxy or a port cannot be reached'),
  'troubleshoot ports': ownFile('Show which TCP ports of an agent can be reached', () => import('./troubleshoot/ports.ts')),
  'troubleshoot proxy': troubleshoot('proxyCommand', 'Find out why a proxy does not reach an upstream'),
  'troubleshoot upstreams': troubleshoot('upstreamsCommand', 'List the upstreams of a running proxy'),
  validate: ownFile('Check configuration files', () => import('./validate.ts')),
  version: ownFile('Print the version', () => import('./version.ts')),
  watch: ownFile('Watch for changes', () => import('./watch.ts')),
};

/** Returns the entry of a command that has a file of its own. */
function ownFile(synopsis: string, load: () => Promise<{ readonly command: Subcommand }>): TableEntry {
  return sharedFile(load)('command', synopsis);
}

/** Returns a function that makes the entry for one of the commands that a file exports. */
function sharedFile<Exports extends Record<CommandExport<Exports>, Subcommand>>(
  load: () => Promise<Exports>,
): (name: CommandExport<Exports>, synopsis: string) => TableEntry {
  return (name, synopsis) => ({ synopsis, load: async () => ({ command: { synopsis, ...(await load())[name] } }) });
}

/** Returns the entry of a command that only has subcommands. */
function group(name: GroupName, synopsis: string): TableEntry {
  const load: TableEntry['load'] = async () => {
    const { GROUP_HELP } = await import('./group-help.ts');
    return { command: defineGroup(synopsis, GROUP_HELP[name]) };
  };
  return { synopsis, load };
}
