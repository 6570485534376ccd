import { systemClock } from '@lictor/base/system';
import { diagnose, factOf, memberFactOf, readAuthorities } from '@lictor/mesh/internal';
import { parseCertificate } from '@lictor/pki/internal';
import type { DoctorReport } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';

const STALE = { consistency: 'stale' } as const;
const LACKING = { missing: 'this agent runs an earlier version: ask a newer one with -http-addr' };

/** Runs the checks in this process, on the facts that an agent without the endpoint can give: the quorum, failed members and the mesh's CA. */
export async function diagnoseEarlierAgent(client: LictorClient): Promise<DoctorReport> {
  const readRoots = async () => (await client.connect.caRoots(STALE)).value;
  const [self, leader, servers, members, authorities] = await Promise.all([
    client.agent.self().catch(() => undefined),
    factOf(client.status.leader()),
    factOf(client.operator.autopilotState(STALE).then(({ Servers }) => Object.values(Servers))),
    factOf(client.agent.members().then((all) => all.map(memberFactOf))),
    factOf(readAuthorities(readRoots(), parseCertificate)),
  ]);
  return diagnose({
    datacenter: self?.Config.Datacenter ?? '',
    node: self?.Config.NodeName ?? 'the agent',
    nowMs: systemClock.now(),
    leader,
    servers,
    // An agent is always a member itself, so an empty list is one that ACLs have filtered.
    members: 'value' in members && members.value.length === 0 ? { missing: 'the token lacks node:read' } : members,
    authorities,
    survey: LACKING,
    stoppedProxies: LACKING,
    deniedUpstreams: LACKING,
    unusedEntries: LACKING,
    schedule: LACKING,
  });
}
