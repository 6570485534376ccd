import { describeDiskFault } from '@lictor/protocol/internal';
import { countOf, type CheckRun, listOf, shellWord } from '../check-run.ts';
import type { Facts, ServerFact } from '../facts.ts';

const SEE_DISKS = 'The check `disks` has the remedy.';
const RECOVER = 'If a majority is lost for good, stop the others and run `lictor operator recover`.';

export function checkQuorum(facts: Facts, checkRun: CheckRun): string {
  if ('missing' in facts.leader) {
    const problem = `No server answers ${facts.node}: ${facts.leader.missing}.${describeGossip(facts)}`;
    const remedy = facts.leader.missing.includes('cannot write its Raft log')
      ? 'Give the disks of the servers room, or repair them. The servers then return by themselves.'
      : "Start the servers. If they run, check this agent's `retry_join`, TLS files and way to their RPC port.";
    checkRun.add('critical', 'cluster', problem, remedy);
    return '';
  }
  const servers = checkRun.read(facts.servers);
  if (facts.leader.value === '') explainNoLeader(facts, servers, checkRun);
  else if (servers !== undefined) return checkMargin(servers, logFaultsOf(facts), checkRun);
  return '';
}

function explainNoLeader(facts: Facts, servers: readonly ServerFact[] | undefined, checkRun: CheckRun): void {
  const add = (cause: string, remedy: string): void =>
    checkRun.add('critical', 'cluster', `There is no leader, so writes and default reads fail.${cause}`, remedy);
  const faults = [...logFaultsOf(facts)].map(([name, fault]) => ` ${name} cannot write its Raft log: ${describeDiskFault(fault)}.`);
  if (faults.length > 0) return add(`${faults.join('')}${describeGossip(facts)}`, SEE_DISKS);
  if (servers === undefined) return add(describeGossip(facts), `Start the servers that are down. ${RECOVER}`);
  const voters = servers.filter(isVoter);
  if (voters.length === 0) {
    return add(
      ' The cluster has not formed yet.',
      'Start and join as many servers as `bootstrap_expect` says, with the same value on each.',
    );
  }
  const down = voters.filter(({ NodeStatus }) => NodeStatus !== 'alive').map(({ Name }) => Name);
  const running = voters.length - down.length;
  const cause = ` ${running} of ${countOf(voters.length, 'voter')} can be reached, and an election needs ${quorumOf(voters)}.`;
  if (running < quorumOf(voters)) return add(cause, `Start ${listOf(down)}, or repair the network. ${RECOVER}`);
  add(
    cause,
    'An election takes seconds. If this lasts, read the logs of the servers, and check their TLS files and the ways between their RPC ports.',
  );
}

function checkMargin(servers: readonly ServerFact[], faults: ReadonlyMap<string, string>, checkRun: CheckRun): string {
  for (const { Name, Address, Healthy, NodeStatus } of servers) {
    if (Healthy) continue;
    const fault = faults.get(Name);
    if (fault !== undefined) {
      checkRun.add('warning', Name, `The server cannot write its Raft log: ${describeDiskFault(fault)}.`, SEE_DISKS);
    } else if (NodeStatus === 'alive') {
      const problem = 'The server is unhealthy: it lags behind the leader, or has no contact with it.';
      checkRun.add('warning', Name, problem, 'Check its disk, load and network. `lictor operator autopilot state` shows how far it lags.');
    } else {
      const remedy = `Start it. If it does not return, run \`lictor operator raft remove-peer -address ${shellWord(Address)}\`.`;
      checkRun.add('warning', Name, 'The server is down, or cannot be reached.', remedy);
    }
  }
  // An operator who runs a single server has chosen to tolerate no failure.
  if (servers.length === 1) return 'the only server leads, and cannot fail without an outage';
  const voters = servers.filter(isVoter);
  const healthy = voters.filter(({ Healthy }) => Healthy).length;
  const state = `${healthy} of ${countOf(voters.length, 'voter')} ${healthy === 1 ? 'is' : 'are'} healthy`;
  const margin = healthy - quorumOf(voters);
  if (margin <= 0) {
    const problem = `${state}, and the quorum is ${quorumOf(voters)}: the next failure stops all writes.`;
    checkRun.add('warning', 'cluster', problem, 'Repair or add servers until three or five are healthy voters. Restart none before that.');
  }
  return `${state}, and ${margin} can fail`;
}

/** The codes of the errors that keep servers from writing their logs, by node. */
function logFaultsOf({ survey }: Facts): ReadonlyMap<string, string> {
  const answers = 'value' in survey ? survey.value.answers : [];
  return new Map(answers.flatMap(({ node, vitals }) => (vitals.server?.logFault ? [[node, vitals.server.logFault]] : [])));
}

/** Gossip still knows the servers when they cannot tell about themselves. */
function describeGossip({ members }: Facts): string {
  if ('missing' in members) return '';
  const servers = members.value.filter(({ isServer, status }) => isServer && status !== 'left');
  if (servers.length === 0) return ' Gossip knows no server.';
  return ` Gossip sees ${servers.filter(({ status }) => status === 'alive').length} of ${countOf(servers.length, 'server')} alive.`;
}

export function isVoter({ Status }: ServerFact): boolean {
  return Status === 'leader' || Status === 'voter';
}

function quorumOf(voters: readonly ServerFact[]): number {
  return Math.floor(voters.length / 2) + 1;
}
