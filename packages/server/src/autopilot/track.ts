import type { AutopilotServer, AutopilotState, RaftConfiguration } from '@lictor/protocol/internal';
import type { ServerMember } from '../cluster/directory.ts';
import type { Observation, ServerSample, TrackedServer } from './types.ts';

/** A status older than three probes is ignored. */
export const SAMPLE_MAX_AGE_MS = 6000;

/** Updates the tracked servers: those in Raft, and living ones that are to be added. Others are forgotten. */
export function trackServers(previous: readonly TrackedServer[], observation: Observation): readonly TrackedServer[] {
  const before = new Map(previous.map((server) => [server.id, server]));
  const members = new Map(observation.members.map((member) => [member.id, member]));
  const raft = new Map(observation.raft.map((server) => [server.ID, server]));
  const coming = observation.members.filter(({ id, status }) => status === 'alive' && !raft.has(id)).map(({ id }) => id);
  return [...raft.keys(), ...coming].sort().map((id) => trackOne(id, before.get(id), members.get(id), raft.get(id), observation));
}

function trackOne(
  id: string,
  before: TrackedServer | undefined,
  member: ServerMember | undefined,
  inRaft: RaftConfiguration['Servers'][number] | undefined,
  observation: Observation,
): TrackedServer {
  const { nowMs, wallMs } = observation;
  const name = member?.name ?? inRaft?.Node ?? id;
  const role = inRaft === undefined ? 'none' : inRaft.Leader ? 'leader' : inRaft.Voter ? 'voter' : 'non-voter';
  const nodeStatus = member?.status ?? 'unknown';
  const sample = freshSample(observation.samples.get(id), nowMs);
  const isForeign = member !== undefined && isOfAnotherCluster(member, observation);
  // The leader counts as healthy even when the directory lists it as failed, because a majority of the voters follows it.
  const isHealthy = role === 'leader' || (nodeStatus === 'alive' && !isForeign && meetsThresholds(sample, observation));
  const isUnchanged = before !== undefined && before.isHealthy === isHealthy;
  return {
    id,
    name,
    address: member?.rpcAddress ?? inRaft?.Address ?? '',
    version: member?.version ?? '',
    nodeStatus,
    role,
    stats: sample?.stats,
    isHealthy,
    stableSinceMs: isUnchanged ? before.stableSinceMs : nowMs,
    stableSinceWallMs: isUnchanged ? before.stableSinceWallMs : wallMs,
    unknownSinceMs: member === undefined ? (before?.unknownSinceMs ?? nowMs) : undefined,
    isForeign,
    meta: observation.metaOf(name),
  };
}

/** Whether the server holds the log of another cluster. A server without a log does not, and can join this cluster. */
export function isOfAnotherCluster({ clusterId }: ServerMember, { members, selfId }: Observation): boolean {
  const own = members.find(({ id }) => id === selfId)?.clusterId ?? '';
  return clusterId !== '' && clusterId !== own;
}

function freshSample(sample: ServerSample | undefined, nowMs: number): ServerSample | undefined {
  return sample !== undefined && nowMs - sample.takenMs <= SAMPLE_MAX_AGE_MS ? sample : undefined;
}

/**
 * Consul's three conditions of health: recent contact with the leader, the leader's term, and a log near the end of the leader's. The log is
 * compared with the leader's at the time of the probe, because it keeps growing. The threshold for contact is at least two heartbeats: with
 * the default `raft_multiplier` of 5, heartbeats are further apart than the default threshold.
 */
function meetsThresholds(sample: ServerSample | undefined, { config, heartbeatMs }: Observation): boolean {
  if (sample?.leaderEnd === undefined || sample.stats.logFault !== undefined) return false;
  const { stats, leaderEnd } = sample;
  const thresholdMs = Math.max(config.LastContactThreshold, 2 * heartbeatMs);
  const hasContact = stats.lastContactMs !== undefined && stats.lastContactMs <= thresholdMs;
  return hasContact && stats.lastLogTerm === leaderEnd.term && stats.lastLogIndex + config.MaxTrailingLogs >= leaderEnd.index;
}

/** Converts the tracked servers to the answer of /v1/operator/autopilot/state. */
export function toState(tracked: readonly TrackedServer[]): AutopilotState {
  const voters = tracked.filter(isVoter);
  const tolerance = Math.max(0, voters.filter(({ isHealthy }) => isHealthy).length - quorumOf(voters.length));
  const servers: Record<string, AutopilotServer> = Object.create(null) as Record<string, AutopilotServer>;
  for (const server of tracked) servers[server.id] = toServer(server);
  return {
    Healthy: tracked.length > 0 && tracked.every(({ isHealthy }) => isHealthy),
    FailureTolerance: tolerance,
    OptimisticFailureTolerance: tolerance,
    Servers: servers,
    Leader: tracked.find(({ role }) => role === 'leader')?.id ?? '',
    Voters: voters.map(({ id }) => id),
  };
}

export function isVoter({ role }: TrackedServer): boolean {
  return role === 'leader' || role === 'voter';
}

/** How many of `voters` are a majority. */
function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

function toServer(server: TrackedServer): AutopilotServer {
  return {
    ID: server.id,
    Name: server.name,
    Address: server.address,
    NodeStatus: server.nodeStatus,
    Version: server.version,
    LastContact: server.role === 'leader' ? 0 : (server.stats?.lastContactMs ?? -1),
    LastTerm: server.stats?.lastLogTerm ?? 0,
    LastIndex: server.stats?.lastLogIndex ?? 0,
    Healthy: server.isHealthy,
    StableSince: server.stableSinceWallMs,
    Status: server.role,
    Meta: server.meta,
    ...(server.stats?.isReadReplica === true && !isVoter(server) && { ReadReplica: true }),
  };
}
