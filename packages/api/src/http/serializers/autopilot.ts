import { autopilotConfiguration, type AutopilotServer, type AutopilotState, formatDuration, schema } from '@lictor/protocol/internal';

export const autopilotConfigurationJson = schema.encoder(autopilotConfiguration);

/** /v1/operator/autopilot/health: the older form of the state, with times in whole seconds. */
export function autopilotHealthJson({ Healthy, FailureTolerance, Servers }: AutopilotState): object {
  return {
    Healthy,
    FailureTolerance,
    Servers: sorted(Servers).map((server) => ({
      ID: server.ID,
      Name: server.Name,
      Address: server.Address,
      SerfStatus: server.NodeStatus === 'unknown' ? 'none' : server.NodeStatus,
      Version: server.Version,
      Leader: server.Status === 'leader',
      LastContact: lastContact(server),
      LastTerm: server.LastTerm,
      LastIndex: server.LastIndex,
      Healthy: server.Healthy,
      Voter: server.Status === 'leader' || server.Status === 'voter',
      StableSince: rfc3339(Math.round(server.StableSince / 1000) * 1000),
    })),
  };
}

export function autopilotStateJson({
  Healthy,
  FailureTolerance,
  OptimisticFailureTolerance,
  Servers,
  Leader,
  Voters,
}: AutopilotState): object {
  const servers = sorted(Servers).map((server) => [server.ID, serverJson(server)] as const);
  return { Healthy, FailureTolerance, OptimisticFailureTolerance, Servers: Object.fromEntries(servers), Leader, Voters };
}

function serverJson(server: AutopilotServer): object {
  return {
    ID: server.ID,
    Name: server.Name,
    Address: server.Address,
    NodeStatus: server.NodeStatus,
    Version: server.Version,
    LastContact: lastContact(server),
    LastTerm: server.LastTerm,
    LastIndex: server.LastIndex,
    Healthy: server.Healthy,
    StableSince: rfc3339(server.StableSince),
    ReadReplica: server.ReadReplica === true,
    Status: server.Status,
    Meta: server.Meta,
    NodeType: server.ReadReplica === true ? 'read-replica' : 'voter',
  };
}

function sorted(servers: AutopilotState['Servers']): readonly AutopilotServer[] {
  return Object.values(servers).sort((left, right) => (left.ID < right.ID ? -1 : 1));
}

/** The time since the last contact; -1 when there was none, as in Go. */
function lastContact({ LastContact }: AutopilotServer): string {
  return LastContact < 0 ? '-1ns' : formatDuration(LastContact);
}

/** A time in RFC 3339 without a fraction of zero, as Go writes it. */
function rfc3339(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/\.?0*Z$/, 'Z');
}
