import { joinHostPort, messageOf } from '@lictor/base';
import type {
  AgentSurvey,
  AutopilotServer,
  CaRoots,
  CertificateLife,
  ConfigReplicationStatus,
  DeniedUpstream,
  Excerpt,
  InvalidRow,
  MemberStatus,
  ScheduleStatus,
  StoppedProxy,
  UnusedEntry,
} from '@lictor/protocol/internal';

/** Something that was found out, or the reason why it could not be. */
export type Fact<Value> = { readonly value: Value } | { readonly missing: string };

/** A server as autopilot sees it. */
export interface ServerFact extends Pick<AutopilotServer, 'Name' | 'Address' | 'Healthy'> {
  readonly Status: string;
  readonly NodeStatus: string;
}

export interface MemberFact {
  readonly name: string;
  readonly address: string;
  readonly isServer: boolean;
  readonly status: MemberStatus;
}

/** The active root of the mesh, and the intermediate that signs leaves unless the root does. */
export interface Authorities {
  readonly root: CertificateLife;
  readonly intermediate: CertificateLife | undefined;
  /** Why the CA would refuse the root as a new one, apart from its period of validity. */
  readonly rootFault: string | undefined;
}

/** How the leader copies one kind of data from the primary datacenter. */
export interface ReplicationFact extends ConfigReplicationStatus {
  readonly subject: 'ACLs' | 'config entries';
}

/** All that the checks look at. */
export interface Facts {
  readonly datacenter: string;
  /** The agent that has gathered the facts, and the time on its clock. */
  readonly node: string;
  readonly nowMs: number;
  /** The leader's address, which is empty when there is none. The fact is missing when no server answers. */
  readonly leader: Fact<string>;
  readonly servers: Fact<readonly ServerFact[]>;
  readonly members: Fact<readonly MemberFact[]>;
  readonly survey: Fact<AgentSurvey>;
  /** Null when the mesh is disabled. */
  readonly authorities: Fact<Authorities | null>;
  readonly stoppedProxies: Fact<Excerpt<StoppedProxy>>;
  readonly deniedUpstreams: Fact<Excerpt<DeniedUpstream>>;
  readonly unusedEntries: Fact<Excerpt<UnusedEntry>>;
  readonly invalidRows: Fact<Excerpt<InvalidRow>>;
  readonly replications: Fact<readonly ReplicationFact[]>;
  readonly schedule: Fact<ScheduleStatus>;
}

interface ApiMember {
  readonly Name: string;
  readonly Addr: string;
  readonly Port: number;
  readonly Tags: Readonly<Record<string, string>>;
  readonly Status: number;
}

type ParseCertificate = (pem: string) => CertificateLife & { readonly spki: Uint8Array };

const MEMBER_STATUSES: Readonly<Record<number, MemberStatus>> = { 1: 'alive', 2: 'leaving', 3: 'left', 4: 'failed' };
const MESH_DISABLED = 'Connect must be enabled';

// These functions turn the answers of the API into facts, for the agent and for a command whose agent cannot gather them.

export function factOf<Value>(reading: Promise<Value>): Promise<Fact<Value>> {
  return reading.then(
    (value) => ({ value }),
    (error: unknown) => ({ missing: messageOf(error) }),
  );
}

export function memberFactOf({ Name, Addr, Port, Tags, Status }: ApiMember): MemberFact {
  return { name: Name, address: joinHostPort(Addr, Port), isServer: Tags['role'] === 'consul', status: MEMBER_STATUSES[Status] ?? 'left' };
}

/** @returns null when the mesh is disabled */
export async function readAuthorities(
  reading: Promise<CaRoots>,
  parse: ParseCertificate,
  findFault: (pem: string, trustDomain: string) => string | undefined,
): Promise<Authorities | null> {
  const roots = await reading.catch((error: unknown) => (messageOf(error).includes(MESH_DISABLED) ? null : Promise.reject(error)));
  if (roots === null) return null;
  const active = roots.Roots.find(({ Active }) => Active);
  if (active === undefined) throw new Error('the CA has no active root');
  const root = parse(active.RootCert);
  // The other certificates of the chain are cross-signed copies of the root, which have its key.
  const intermediate = active.IntermediateCerts?.map((pem) => parse(pem)).findLast(({ spki }) => Buffer.compare(spki, root.spki) !== 0);
  return { root, intermediate, rootFault: findFault(active.RootCert, roots.TrustDomain) };
}
