import { countOf, type CheckRun, listOf, periodOf, shellWord, sizeOf } from '../check-run.ts';
import type { Facts } from '../facts.ts';
import { findRefusedWrites } from './refused-writes.ts';
import { findUnknownTokens } from './unknown-tokens.ts';

const SYNC_LOG_HINT = 'Its log has the error after "failed to sync remote state".';
const TOKEN_REMEDY =
  'Give it a token with `node:write` for its node by `lictor acl set-agent-token agent`, and its services tokens with `service:write`.';

/** The releases that answer no survey all have this number. */
const FIRST_VERSION = '0.1.0';

const MEMORY_LIMITS = {
  heap: { name: 'heap', remedy: 'Raise `--max-old-space-size` in `NODE_OPTIONS`' },
  process: { name: 'memory', remedy: 'Raise the memory limit of its container or service, or use a larger machine' },
} as const;

/** Any working time service stays far below this. */
const WARNING_SKEW_MS = 5000;
/** Vault dates certificates back by 30 s, and the built-in CA by a minute. Beyond that, peers refuse new ones as not yet valid. */
const CRITICAL_SKEW_MS = 30_000;

export function checkGossip(facts: Facts, checkRun: CheckRun): string {
  const members = checkRun.read(facts.members) ?? [];
  const { answers = [], earlier = [], silent = [], unknown = [] } = checkRun.read(facts.survey) ?? {};
  const silentNames = new Set(silent);
  for (const { name, address, status } of members) {
    if (status === 'failed') {
      const remedy = `Start its agent, or open that port for UDP and TCP. If the node is gone, run \`lictor force-leave -prune ${shellWord(name)}\`.`;
      checkRun.add('warning', name, `Gossip has declared the member at ${address} failed, so its services get no traffic.`, remedy);
    } else if (status === 'alive' && silentNames.has(name)) {
      const problem = `The member at ${address} counts as alive, but none of its datagrams reach ${facts.node}.`;
      checkRun.add(
        'warning',
        name,
        problem,
        'Open the gossip ports of both nodes for UDP in both directions, and check their `advertise_addr`.',
      );
    }
  }
  if (unknown.length > 0) checkRun.leaveUnchecked(`no answer from ${listOf(unknown)}`);
  return `${facts.node} reaches ${countOf(answers.length + earlier.length, 'member')}, and none has failed`;
}

/** Compares with the median of the servers, which issue the certificates, and not with the asking agent, whose own clock may be the wrong one. */
export function checkClocks(facts: Facts, checkRun: CheckRun): string {
  const answers = checkRun.readAnswers(facts.survey);
  const servers = answers.filter(({ isServer }) => isServer);
  const sorted = (servers.length > 0 ? servers : answers).toSorted((one, other) => one.minOffsetMs - other.minOffsetMs);
  const reference = sorted[Math.floor((sorted.length - 1) / 2)];
  if (reference === undefined) return '';
  for (const { node, minOffsetMs, maxOffsetMs } of answers) {
    // Only the difference that a slow network cannot explain counts.
    const certainMs = Math.max(minOffsetMs - reference.maxOffsetMs, reference.minOffsetMs - maxOffsetMs);
    if (certainMs < WARNING_SKEW_MS) continue;
    const offsetMs = minOffsetMs - reference.minOffsetMs;
    checkRun.add(
      certainMs < CRITICAL_SKEW_MS ? 'warning' : 'critical',
      node,
      `Its clock is ${periodOf(offsetMs)} ${offsetMs > 0 ? 'ahead of' : 'behind'} that of ${reference.node}. Certificates and tokens depend on the time.`,
      'Synchronise the clocks of all nodes, for example with chrony or systemd-timesyncd.',
    );
  }
  return `the clocks agree within ${periodOf(WARNING_SKEW_MS)}`;
}

export function checkMemory(facts: Facts, checkRun: CheckRun): string {
  let servers = 0;
  for (const { node, isServer, vitals } of checkRun.readAnswers(facts.survey)) {
    if (isServer && vitals.server === undefined) checkRun.leaveUnchecked('servers of an earlier version do not report their memory');
    const memory = vitals.server?.memory ?? null;
    if (memory === null) continue;
    servers++;
    if (memory.level === 'enough') continue;
    const { name, remedy } = MEMORY_LIMITS[memory.kind];
    const harm = memory.level === 'full' ? 'Writes that add data are refused.' : 'Near the limit, writes that add data will be refused.';
    const problem = `It has little memory left: it uses ${sizeOf(memory.usedBytes)} of ${sizeOf(memory.limitBytes)} of ${name}. ${harm}`;
    checkRun.add(
      memory.level === 'full' ? 'critical' : 'warning',
      node,
      problem,
      `${remedy}, or delete keys and services that nothing needs.`,
    );
  }
  return `there is enough on ${countOf(servers, 'server')}`;
}

export function checkVersions(facts: Facts, checkRun: CheckRun): string {
  const survey = checkRun.read(facts.survey);
  if (survey === undefined) return '';
  const unanswered = [...survey.silent, ...survey.unknown];
  if (unanswered.length > 0) checkRun.leaveUnchecked(`no answer from ${listOf(unanswered)}`);
  const agents = [
    ...survey.answers.map(({ node, vitals: { version } }) => ({ node, version })),
    ...survey.earlier.map((node) => ({ node, version: FIRST_VERSION })),
  ];
  const byVersion = Map.groupBy(agents, ({ version }) => version);
  const [newest, ...older] = [...byVersion.keys()].sort((one, other) => other.localeCompare(one, 'en', { numeric: true }));
  for (const version of older) {
    const nodes = (byVersion.get(version) ?? []).map(({ node }) => node);
    const problem = `Version ${version} runs on ${listOf(nodes)}, and ${newest} elsewhere. New replicated features wait for the oldest server.`;
    checkRun.add('warning', 'cluster', problem, 'Finish the upgrade: first the servers, one at a time, and then the client agents.');
  }
  return `all agents run ${newest}`;
}

export function checkSync(facts: Facts, checkRun: CheckRun): string {
  const answers = checkRun.readAnswers(facts.survey);
  const hasLeader = 'value' in facts.leader && facts.leader.value !== '';
  for (const { node, vitals } of answers) {
    const { syncError, deniedWrites } = vitals;
    if (deniedWrites > 0) {
      const problem = `ACLs deny ${countOf(deniedWrites, 'write')} of the agent, so the catalog differs from what is registered with it.`;
      checkRun.add('warning', node, problem, `${TOKEN_REMEDY} Its log names each write as "blocked by ACLs".`);
    }
    // Without a leader every agent fails, and the check of the quorum has the one cause.
    if (syncError === '' || !hasLeader) continue;
    const remedy =
      syncError === 'permission-denied'
        ? TOKEN_REMEDY
        : 'Check that it reaches the RPC port of the servers, and that its node name is unique.';
    checkRun.add(
      'warning',
      node,
      `Its last sync failed (${syncError}), so the catalog misses changes of its services and checks.`,
      `${remedy} ${SYNC_LOG_HINT}`,
    );
  }
  findRefusedWrites(facts, checkRun);
  findFailedReplications(facts, checkRun);
  findUnknownTokens(facts, checkRun);
  if (!hasLeader) checkRun.leaveUnchecked('no agent can sync without a leader');
  return `the last sync of ${countOf(answers.length, 'agent')} has succeeded`;
}

function findFailedReplications(facts: Facts, checkRun: CheckRun): void {
  for (const { subject, SourceDatacenter, LastSuccess, LastError, LastErrorMessage } of checkRun.read(facts.replications) ?? []) {
    if (Date.parse(LastError) <= Date.parse(LastSuccess)) continue;
    const problem = `The replication of ${subject} from ${SourceDatacenter} is incomplete: ${LastErrorMessage}`;
    const remedy = `Correct what the error names. Otherwise check the servers' replication token, and that they reach ${SourceDatacenter}.`;
    checkRun.add('warning', 'cluster', problem, remedy);
  }
}
