import {
  type Intention,
  type IntentionRequest,
  intentionRequest,
  type MatchedIntention,
  type ObservedTraffic,
  type TapOrder,
  type TapPage,
  type TapQuery,
  tapQuery,
  type TrafficQuery,
  trafficQuery,
  type TrafficReport,
  trafficReport,
} from '../../api/index.ts';
import type { AllowedUpstream } from '../../api/sidecar-snapshot.ts';
import { boolean, guard, list, object, oneOf, optional, string } from '../../schema/index.ts';
import { accessTo, checked, filtered, open, required } from '../acl-rule.ts';
import { byId, IDEMPOTENT, type MethodTable, nothing, READ, WRITE } from '../method-rules.ts';
import type { Idempotent, Read, Write } from '../reply.ts';

export interface IntentionCheckReply {
  readonly allowed: boolean;
  /** True when the connection passes only because of audit mode. */
  readonly audited?: true;
}

/** The RPC methods of intentions, and of the traffic that is observed under them. */
export interface IntentionContract {
  /** The deprecated API by id. Returns the id of the new intention. */
  'Intention.Create': Write<IntentionRequest, string>;
  'Intention.Update': Write<{ readonly id: string; readonly intention: IntentionRequest }, void>;
  'Intention.Delete': Write<{ readonly id: string }, void>;
  'Intention.UpsertExact': Write<{ readonly source: string; readonly destination: string; readonly intention: IntentionRequest }, void>;
  'Intention.DeleteExact': Write<{ readonly source: string; readonly destination: string }, void>;
  'Intention.List': Read<{ readonly filter?: string }, readonly Intention[]>;
  'Intention.Get': Read<{ readonly id: string }, Intention | null>;
  'Intention.GetExact': Read<{ readonly source: string; readonly destination: string }, Intention | null>;
  /**
   * One list per name, highest precedence first. With `withDefault`, a destination's list ends with a rule of precedence 0, which has the servers'
   * default policy and the audit mode. Servers of earlier versions add none.
   */
  'Intention.Match': Read<
    { readonly by: 'source' | 'destination'; readonly names: readonly string[]; readonly withDefault?: boolean },
    readonly (readonly MatchedIntention[])[]
  >;
  'Intention.Upstreams': Read<{ readonly service: string }, readonly AllowedUpstream[]>;
  'Intention.Check': Read<{ readonly source: string; readonly destination: string; readonly sourceType?: string }, IntentionCheckReply>;

  /** A report that is repeated counts twice, which does less harm than a missing edge. */
  'Traffic.Report': Idempotent<TrafficReport, null>;
  /** Returns the observed traffic. This read does not block. */
  'Traffic.List': Read<TrafficQuery, ObservedTraffic>;

  /** Returns the new records of a tap, which it begins or keeps alive. This read does not block. */
  'Tap.Read': Read<TapQuery, TapPage>;
  /** Returns a hash of the name of each tapped service. This read and the next block while their index, a hash, equals `minIndex`. */
  'Tap.Marks': Read<object, readonly number[]>;
  'Tap.Orders': Read<{ readonly destination: string }, readonly TapOrder[]>;
}

const intentionPair = { source: string(), destination: string() };
const writesDestination = required(({ destination }: { readonly destination: string }) => accessTo('service', 'write', destination));

export const INTENTION_METHODS: MethodTable<IntentionContract> = {
  'Intention.Create': {
    ...WRITE,
    isRequest: guard(intentionRequest),
    acl: required(({ DestinationName: name }) => accessTo('intention', 'write', name)),
  },
  'Intention.Update': {
    ...WRITE,
    isRequest: guard(object({ id: string(), intention: intentionRequest })),
    acl: checked('intention:write for the destination that the intention has'),
  },
  'Intention.Delete': { ...WRITE, isRequest: byId, acl: checked('intention:write for the destination that the intention has') },
  'Intention.UpsertExact': {
    ...WRITE,
    isRequest: guard(object({ ...intentionPair, intention: intentionRequest })),
    acl: checked('intention:write for the destination, once its name is parsed'),
  },
  'Intention.DeleteExact': {
    ...WRITE,
    isRequest: guard(object(intentionPair)),
    acl: checked('intention:write for the destination, once its name is parsed'),
  },
  'Intention.List': {
    ...READ,
    isRequest: guard(object({ filter: optional(string()) })),
    acl: checked('intentions without intention:read for their source or destination are left out'),
  },
  'Intention.Get': { ...READ, isRequest: byId, acl: checked('intention:read for the source or destination') },
  'Intention.GetExact': {
    ...READ,
    isRequest: guard(object(intentionPair)),
    acl: checked('intention:read for the source or destination'),
  },
  'Intention.Match': {
    ...READ,
    isRequest: guard(object({ by: oneOf('source', 'destination'), names: list(string()), withDefault: optional(boolean()) })),
    acl: checked('intention:read for each name, once it is parsed'),
  },
  'Intention.Upstreams': {
    ...READ,
    isRequest: guard(object({ service: string() })),
    // The upstreams are filtered by service:read, too.
    acl: required(({ service }) => accessTo('service', 'read', service)),
  },
  'Intention.Check': {
    ...READ,
    isRequest: guard(object({ ...intentionPair, sourceType: optional(string()) })),
    acl: checked('service:read for the destination, once its name is parsed'),
  },

  'Traffic.Report': {
    ...IDEMPOTENT,
    isRequest: guard(trafficReport),
    acl: checked('service:write for the destination of each edge and tap, or for the source of an edge with only denials'),
  },
  'Traffic.List': { ...READ, isRequest: guard(trafficQuery), acl: filtered('service:read') },

  'Tap.Read': { ...READ, isRequest: guard(tapQuery), acl: writesDestination },
  'Tap.Marks': { ...READ, isRequest: nothing, acl: open },
  'Tap.Orders': { ...READ, isRequest: guard(object({ destination: string() })), acl: writesDestination },
};
