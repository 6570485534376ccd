import type { Clock, Logger, MetricLabels, Metrics, Random } from '@lictor/base';
import type { Member, Secret } from '@lictor/protocol/internal';
import { GossipError } from '../errors.ts';
import { LAN_TIMING, LOCAL_TIMING, WAN_TIMING } from '../profiles.ts';
import { SERF_LIMITS, SERF_TIMING, type SerfLimits, type SerfTiming } from '../serf/index.ts';
import { DEFAULT_SWIM_LIMITS, type SwimLimits, type SwimTiming } from '../swim/index.ts';
import { MAX_ID_BYTES, MAX_NAME_BYTES, MAX_TAGS, MAX_TAGS_BYTES } from '../wire/index.ts';
import type { Transport } from './ports.ts';

/** A datagram of this size, without its IP and UDP headers, passes all common networks. */
const PACKET_BYTES = 1400;

/**
 * The settings that all members of a pool must share. Start from `LAN_PROFILE`, `WAN_PROFILE` or `LOCAL_PROFILE`, and replace single
 * values.
 */
export interface PoolProfile extends SwimTiming, SerfTiming, SwimLimits, SerfLimits {
  /** The maximum size of a whole datagram in bytes; 1400 in all profiles. */
  readonly packetBytes: number;
  /** The datagrams per second that are accepted from one IP address; 5000 in all profiles. */
  readonly packetsPerSecond: number;
  /** The datagrams that one IP address may send at once; 10,000 in all profiles. */
  readonly packetsBurst: number;
  /** Whether streams are compressed. */
  readonly compress: boolean;
}

const COMMON = {
  ...SERF_TIMING,
  ...SERF_LIMITS,
  ...DEFAULT_SWIM_LIMITS,
  packetBytes: PACKET_BYTES,
  packetsPerSecond: 5000,
  packetsBurst: 10_000,
  compress: true,
};

/** For all members of one datacenter. */
export const LAN_PROFILE: PoolProfile = Object.freeze({ ...COMMON, ...LAN_TIMING });
/** For the servers of all datacenters. */
export const WAN_PROFILE: PoolProfile = Object.freeze({ ...COMMON, ...WAN_TIMING });
/** For pools on one machine: development and tests. */
export const LOCAL_PROFILE: PoolProfile = Object.freeze({ ...COMMON, ...LOCAL_TIMING, leavePropagateMs: 200, compress: false });

/** A member that wants to join. */
export type Candidate = Omit<Member, 'status'>;

export interface PoolOptions {
  /** The timing and limits of the pool. */
  readonly profile: PoolProfile;
  /** This member's name, which must be unique in the pool and have 1 to 128 bytes. */
  readonly name: string;
  /** A UUID, or empty for none. */
  readonly id: string;
  /** This member's tags, which all members see. Names and values together may have 512 bytes. Default: none. */
  readonly tags?: Readonly<Record<string, string>>;
  /**
   * The `ip:port` at which others reach this member. Defaults to the local address, and is required when the member listens on all
   * addresses.
   */
  readonly advertise?: string;
  /** The port for addresses without one in `join`. Default: 8301. */
  readonly defaultPort?: number;
  /** Identifies the pool: messages with another label are ignored. Default: empty. */
  readonly label?: string;
  /** Base64 encryption keys of 16, 24 or 32 bytes, the primary one first. Default: none, so nothing is encrypted. */
  readonly keys?: readonly Secret[];
  /** Whether plain text is refused while there are keys. Default: true. */
  readonly verifyIncoming?: boolean;
  /** Whether outgoing messages are encrypted while there are keys. Default: true. */
  readonly verifyOutgoing?: boolean;
  /** CIDR blocks that contain the addresses of all members. Default: every address is allowed. */
  readonly allowedNetworks?: readonly string[] | undefined;
  /** Whether user events from before this member joined are dropped. Default: false. */
  readonly ignoresOldEvents?: boolean;
  /** Whether the pool is asked who keeps this member's name when another member claims it. Default: false. */
  readonly resolvesNameConflicts?: boolean;
  /**
   * Returns undefined to accept a member, or the reason for a refusal, which the joining member sees. It runs on data from peers. Default:
   * every member is accepted.
   */
  readonly admits?: (candidate: Candidate) => string | undefined;
  /**
   * Returns whether a tag's value matches a query's pattern. It runs on text from peers, so it must take linear time. Default: the pattern
   * must equal the value.
   */
  readonly matchesPattern?: (pattern: string, value: string) => boolean;
  /**
   * Called after each change of the keys, the primary one first, so that they can be stored. The operator who changes the keys sees a
   * thrown error.
   */
  readonly onKeysChanged?: (keys: readonly Secret[]) => void;
  /** Labels that are added to every metric of the pool. Default: none. */
  readonly metricLabels?: MetricLabels;
}

export interface PoolDeps {
  /** Carries datagrams and streams; `NodeTransport` uses UDP and TCP. */
  readonly transport: Transport;
  /** The source of time and timers; `systemClock` in production. */
  readonly clock: Clock;
  /** The source of nonces and of the choice of members; `systemRandom` in production. */
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const CONTROL = /\p{Cc}/u;

/** @throws GossipError `invalid`, naming the mistake */
export function validateName(name: string, id: string): void {
  const length = Buffer.byteLength(name);
  if (length === 0 || length > MAX_NAME_BYTES || CONTROL.test(name))
    throw new GossipError('invalid', `Node name must have 1 to ${MAX_NAME_BYTES} bytes, and no control characters`);
  if (Buffer.byteLength(id) > MAX_ID_BYTES || CONTROL.test(id)) throw new GossipError('invalid', `node id exceeds ${MAX_ID_BYTES} bytes`);
}

/** @throws GossipError `invalid` */
export function validateTags(tags: Readonly<Record<string, string>>): void {
  const entries = Object.entries(tags);
  const bytes = entries.reduce((sum, [name, value]) => sum + Buffer.byteLength(name) + Buffer.byteLength(value), 0);
  if (bytes > MAX_TAGS_BYTES || entries.length > MAX_TAGS)
    throw new GossipError('invalid', `Encoded length of tags exceeds limit of ${MAX_TAGS_BYTES} bytes`);
  if (entries.some(([name, value]) => CONTROL.test(name) || CONTROL.test(value)))
    throw new GossipError('invalid', 'tags must not contain control characters');
}
