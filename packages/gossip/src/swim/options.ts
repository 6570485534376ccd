import type { Random } from '@lictor/base';
import type { Address, AliveMessage, MemberRecord, Message, Versions } from './message.ts';

/** The current protocol version, and the range of versions that this code understands. */
export const PROTOCOL_VERSION = 1;
export const PROTOCOL_VERSIONS: Versions = { min: 1, max: PROTOCOL_VERSION, current: PROTOCOL_VERSION };

/** The timing of SWIM and Lifeguard. */
export interface SwimTiming {
  /** One member is probed per interval. The interval grows with poor local health. */
  readonly probeIntervalMs: number;
  /** After this time without an ack, other members are asked to probe. */
  readonly probeTimeoutMs: number;
  /** The number of members that are asked to ping a silent one. */
  readonly indirectProbes: number;
  /** Also ping a silent member over a stream, since a firewall may block only datagrams. */
  readonly streamPings: boolean;
  /** A suspect has at least `suspicionMult` x log10(n) x probe interval to refute. */
  readonly suspicionMult: number;
  /** A suspect with a single accuser has this many times longer to refute (Lifeguard IV-B). 1 turns this off. */
  readonly suspicionMaxMult: number;
  /** The number of local health scores, from 0 for healthy (Lifeguard IV-A). 1 turns local health off. */
  readonly awarenessMax: number;
  /** Tell a suspect about the suspicion when it is pinged (Lifeguard IV-C). */
  readonly buddy: boolean;
  /** A broadcast is transmitted this many times log10(n+1). */
  readonly retransmitMult: number;
  /** The interval in ms at which waiting broadcasts are sent to random members. */
  readonly gossipIntervalMs: number;
  /** The number of members that get the broadcasts in each interval. */
  readonly gossipNodes: number;
  /** How long dead members still receive gossip, so that a member that was declared dead by mistake can refute. */
  readonly gossipToDeadMs: number;
  /**
   * The interval in ms at which the whole member table is exchanged with one member. It grows logarithmically for pools of more than 32
   * members.
   */
  readonly pushPullIntervalMs: number;
  /** How long a member must be dead before another address may take its name. */
  readonly deadReclaimMs: number;
  /** The timeout of a push/pull, or of a ping over a stream. */
  readonly streamTimeoutMs: number;
}

export interface SwimLimits {
  /** The maximum size of the messages in a datagram, without the driver's envelope. */
  readonly packetBytes: number;
  /** The maximum number of members in the table. */
  readonly maxMembers: number;
  /** The maximum number of waiting broadcasts. The one that was sent most often is dropped first. */
  readonly maxQueued: number;
}

export interface SwimOptions extends SwimTiming, SwimLimits {
  readonly name: string;
  readonly id: string;
  /** The address at which other members reach this one. */
  readonly address: Address;
  readonly tags: Readonly<Record<string, string>>;
  readonly versions: Versions;
}

/** What the core needs from its driver. */
export interface SwimDeps {
  readonly random: Random;
  /** Returns the size of a message in a datagram, including its length prefix. */
  readonly sizeOf: (message: Message) => number;
  /** Returns a reason to refuse this member, or undefined to accept it. */
  readonly accepts?: (alive: Omit<AliveMessage, 'type'>) => string | undefined;
  /** Returns a reason to refuse a join, which is sent to the joining member, or undefined to accept it. */
  readonly refusesMerge?: (members: readonly MemberRecord[]) => string | undefined;
  /** Returns the upper layer's part of a push/pull. */
  readonly appState?: (join: boolean) => Uint8Array;
  /** Returns the upper layer's part of an ack. */
  readonly ackPayload?: () => Uint8Array;
}

export const DEFAULT_SWIM_LIMITS: SwimLimits = { packetBytes: 1340, maxMembers: 65_536, maxQueued: 4096 };
