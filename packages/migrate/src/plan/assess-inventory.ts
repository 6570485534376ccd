import { messageOf } from '@lictor/base';
import { parseConfigEntry, parsePolicy } from '@lictor/mesh/internal';
import { InputError, foldName } from '@lictor/protocol/internal';
import { kindOf, livenessOf, servicesOf } from '../catalog/nodes.ts';
import type { AclInventory, Inventory } from './inventory.ts';
import { blocks, carries, counted, differs, listed, type PlanFinding } from './finding.ts';

/** The minor versions of Consul 1 whose snapshots, API and files Lictor reads. */
const OLDEST_MINOR = 8;
const NEWEST_MINOR = 21;

/** Assesses a running Consul. Entries and rules pass the parsers that Lictor's servers use. */
export function assessInventory(inventory: Inventory): PlanFinding[] {
  return [assessVersion, assessFederation, assessCatalog, assessKeys, assessEntries, assessCa]
    .flatMap((assess) => [...assess(inventory)])
    .concat(inventory.acl ? [...assessAcl(inventory.acl)] : []);
}

function* assessVersion({ settings: { version, datacenter, aclPolicy, intentionPolicy } }: Inventory): Generator<PlanFinding> {
  const [major, minor = 0] = version.split('.').map(Number);
  if (version.includes('+ent')) {
    yield blocks(
      'version',
      `Consul ${version} is Enterprise, whose namespaces and partitions Lictor lacks`,
      'Go back to the Community Edition first.',
    );
  } else if (major !== 1 || minor < OLDEST_MINOR || minor > NEWEST_MINOR) {
    yield blocks(
      'version',
      `Consul ${version} is not one that Lictor takes over`,
      `Run a version from 1.${OLDEST_MINOR} to 1.${NEWEST_MINOR}.`,
    );
  } else {
    const acls = aclPolicy === 'off' ? 'no ACLs' : `ACLs that ${aclPolicy} by default`;
    yield carries('version', `Consul ${version} in ${datacenter}, with ${acls} and intentions that ${intentionPolicy} by default`);
  }
}

function* assessFederation({ settings: { datacenter, primaryDatacenter }, datacenters, peers }: Inventory): Generator<PlanFinding> {
  const others = datacenters.filter((name) => name !== datacenter);
  if (primaryDatacenter !== datacenter) {
    yield blocks(
      'federation',
      `${datacenter} is a secondary of ${primaryDatacenter}: its ACLs and its CA depend on that datacenter`,
      'Make it independent first, or build it anew as a secondary of the moved primary.',
    );
  } else if (others.length > 0) {
    yield differs(
      'federation',
      `Lictor cannot federate with Consul, so nodes that have moved do not reach ${listed(others)}`,
      'Move the callers of other datacenters last, and join the datacenters again when all run Lictor.',
    );
  }
  if (peers.length > 0) {
    yield differs(
      'peering',
      `peerings do not carry over: ${listed(peers)}`,
      'Establish them again when both clusters run Lictor, and move their callers last.',
    );
  }
}

function* assessCatalog({ nodes, queryCount }: Inventory): Generator<PlanFinding> {
  const agents = nodes.filter((node) => kindOf(node) === 'agent');
  const external = nodes.filter((node) => kindOf(node) === 'external');
  const failed = agents.filter((node) => livenessOf(node) === 'critical').map(({ Node }) => Node);
  yield carries('catalog', `${counted(agents.length, 'agent')} with ${counted(agents.flatMap(servicesOf).length, 'service instance')}`);
  if (failed.length > 0)
    yield differs('catalog', `these agents have failed: ${listed(failed)}`, 'Start them, or remove them with `consul force-leave`.');
  if (external.length > 0) {
    yield differs(
      'catalog',
      `nodes without an agent are copied only from Consul to Lictor: ${listed(external.map(({ Node }) => Node))}`,
      'Move the programs that register and check them last.',
    );
  }
  const names = new Set(nodes.flatMap(servicesOf).map(({ Service }) => Service));
  for (const spellings of Map.groupBy(names, foldName).values()) {
    if (spellings.length > 1)
      yield blocks('catalog', `${spellings.join(' and ')} are one service in Lictor, also for intentions and ACLs`, 'Rename one of them.');
  }
  if (queryCount > 0) {
    yield differs(
      'queries',
      `${counted(queryCount, 'prepared query', 'prepared queries')}: the snapshot has them, and the sync does not`,
      'During the move, make each change in both clusters.',
    );
  }
}

function* assessKeys({ keys }: Inventory): Generator<PlanFinding> {
  const locked = keys.filter(({ isLocked }) => isLocked).map(({ name }) => name);
  yield carries('kv', counted(keys.length, 'key'));
  if (locked.length > 0) {
    yield differs(
      'locks',
      `a lock excludes only programs of its own cluster, and these are held: ${listed(locked)}`,
      'Stop all programs that contend for one lock, move their nodes, and start them again.',
    );
  }
}

function* assessEntries({ entries }: Inventory): Generator<PlanFinding> {
  const accepted: string[] = [];
  for (const entry of entries) {
    try {
      accepted.push(parseConfigEntry(entry).Kind);
    } catch (error) {
      yield blocks(
        'config-entries',
        `Lictor refuses ${entry.Kind}/${entry.Name ?? entry.Kind}: ${messageOf(error)}`,
        'Correct or delete it in Consul.',
      );
    }
  }
  for (const [kind, { length }] of Map.groupBy(accepted, (each) => each)) {
    yield kind === 'service-intentions'
      ? carries('intentions', `the intentions of ${counted(length, 'destination')}`)
      : carries('config-entries', counted(length, `${kind} entry`, `${kind} entries`));
  }
}

function* assessCa({ caProvider }: Inventory): Generator<PlanFinding> {
  if (caProvider === undefined) return;
  if (caProvider === 'consul') yield carries('ca', 'the built-in CA with its keys, so the proxies of both sides trust each other');
  else
    yield differs(
      'ca',
      `the CA is ${caProvider}, which both clusters use during the move`,
      "Give Lictor's servers the network access and the credentials that Consul's have.",
    );
  yield differs(
    'ca',
    'a rotation of the root in one cluster does not reach the other',
    'Do not rotate it between the snapshot and the end of the move.',
  );
}

function* assessAcl({ policies, roleCount, tokenCount, legacyTokens, authMethods }: AclInventory): Generator<PlanFinding> {
  const tokens = counted(tokenCount - legacyTokens.length, 'token');
  yield carries(
    'acl',
    `${tokens}, ${counted(policies.length, 'policy', 'policies')} and ${counted(roleCount, 'role')}, with the same IDs and secrets`,
  );
  for (const { Name, Rules } of policies) {
    try {
      for (const warning of parsePolicy(Rules).warnings)
        yield differs('acl', `policy ${Name}: ${warning}`, 'Correct or remove that part in Consul.');
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      yield blocks('acl', `Lictor refuses the policy ${Name}: ${error.detail}`, 'Correct it in Consul.');
    }
  }
  if (legacyTokens.length > 0) {
    yield differs(
      'acl',
      `the restore gives legacy tokens a policy, and the sync cannot copy their changes: ${listed(legacyTokens)}`,
      'Give each a policy with `consul acl token update -upgrade-legacy`.',
    );
  }
  if (authMethods.length > 0) {
    yield differs(
      'acl',
      `a token from a login to Lictor is unknown to Consul; the auth methods are ${listed(authMethods)}`,
      'Have programs log in again when their node moves back.',
    );
  }
}
