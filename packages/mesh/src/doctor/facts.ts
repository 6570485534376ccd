import type {
  AgentSurvey,
  AutopilotServer,
  CertificateLife,
  DeniedUpstream,
  Excerpt,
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
  readonly schedule: Fact<ScheduleStatus>;
}
