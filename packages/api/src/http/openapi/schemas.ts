import type { Decision, ExplainedDecision } from '@lictor/mesh/internal';
import type * as api from '@lictor/protocol/internal';
import {
  ACL_ACCESSES,
  ACL_RESOURCES,
  type ConfigReplicationStatus,
  type StrictService,
  type TappedCall,
  type TapReport,
} from '@lictor/protocol/internal';
import { boolean, enumOf, integer, listOf, number, objectOf, orNull, text, time } from './json-schema.ts';

const texts = listOf(text);
const integers = listOf(integer);
const verdict = enumOf('allow', 'deny');
const Resource = enumOf(...ACL_RESOURCES);
const Access = enumOf(...ACL_ACCESSES);
const period = { Since: time, Until: time, Truncated: boolean };
const hidden = { Hidden: enumOf('some', 'all') };
const seenPair = { Source: text, Destination: text, FirstSeen: time, LastSeen: time };
const ConfigEntry = {
  type: 'object',
  description: 'A config entry as in /v1/config. Its other fields depend on the kind.',
  required: ['Kind'],
  properties: { Kind: text, Name: text },
  additionalProperties: true,
};

const calls = {
  Protocol: enumOf('tcp', 'http'),
  Allowed: integer,
  Denied: integer,
  Audited: integer,
  Errors: integer,
  LastOutcome: enumOf('allowed', 'denied', 'audited'),
};

const edgeReport = objectOf<Pick<api.EdgeReport, 'Source' | 'Destination'> & Partial<api.EdgeReport>>(
  { Source: text, Destination: text },
  {
    ...calls,
    SourcePeer: text,
    Latency: integers,
    LastDenial: objectOf<NonNullable<api.EdgeReport['LastDenial']>>({ Rule: text, Reason: text }),
    Instance: objectOf<NonNullable<api.EdgeReport['Instance']>>({ Node: text, ID: text }),
  },
);

const LatencyMs = objectOf<Required<api.TrafficEdge>['LatencyMs']>({ P50: number, P99: number });

const trafficEdge = objectOf<api.TrafficEdge>(
  { ...seenPair, ...calls },
  {
    SourcePeer: text,
    LatencyMs,
    LastDenial: objectOf<Required<api.TrafficEdge>['LastDenial']>({ At: time, Reason: text }, { Rule: text }),
    Series: objectOf<Required<api.TrafficEdge>['Series']>({ Calls: integers, Errors: integers, Denied: integers }),
  },
);

const byInstance = {
  Instances: listOf(
    objectOf<api.InstanceTraffic>({ Calls: integer, Errors: integer, Latency: integers }, { Node: text, ID: text, LatencyMs }),
  ),
  InstancesPeriod: objectOf<Required<api.ObservedTraffic>['InstancesPeriod']>({ Since: time, Truncated: boolean }),
};

const tapInstance = { Node: text, Instance: text };
const tappedCall = {
  Kind: enumOf('request', 'open', 'close'),
  Source: text,
  SourcePeer: text,
  Method: text,
  Path: text,
  Status: integer,
  GrpcStatus: text,
  DurationMs: number,
  Outcome: calls.LastOutcome,
  Failed: boolean,
  Rule: text,
};
const tapReport = objectOf<TapReport>({
  ...tapInstance,
  ID: text,
  Destination: text,
  Calls: listOf(objectOf<TappedCall>({ ...tappedCall, AtMs: integer })),
  Skipped: integer,
});

const pairsWithReasons = listOf(objectOf<api.UnsettledPair>({ ...seenPair, Calls: integer, Reason: text }, { SourcePeer: text }));
const suggestion = objectOf<api.IntentionSuggestion>(
  { ...seenPair, Calls: integer, PassesBy: enumOf('default', 'wildcard', 'audit'), BreaksUnderDefaultDeny: boolean },
  { SourcePeer: text },
);

/** The bodies of Lictor's own endpoints, by the names of their types. */
export const SCHEMAS = {
  AclExplanation: objectOf<api.AclExplanation>({
    AccessorID: text,
    Resource,
    Segment: text,
    Decisions: listOf(objectOf<api.AclExplanation['Decisions'][number]>({ Access, Allow: boolean, Grant: text })),
    Reason: text,
    Rules: listOf(objectOf<api.AclExplanation['Rules'][number]>({ Rule: text, Origin: text, Decides: boolean })),
  }),
  AclLearning: objectOf<api.AclLearning>({
    AccessorID: text,
    Description: text,
    Learning: boolean,
    Truncated: boolean,
    Observations: listOf(objectOf<api.AclObservation>({ Resource, Access, Segment: text, Prefix: boolean, Allowed: boolean })),
    Rules: text,
    MissingRules: text,
  }),
  ConfigEntry,
  ConfigReplicationStatus: objectOf<ConfigReplicationStatus>({
    Enabled: boolean,
    SourceDatacenter: text,
    Running: boolean,
    ReplicatedIndex: integer,
    LastSuccess: time,
    LastError: time,
    LastErrorMessage: text,
  }),
  ConfigEntryChange: objectOf<api.ConfigEntryChange>({
    Action: enumOf('create', 'update', 'none'),
    Before: orNull(ConfigEntry),
    After: ConfigEntry,
  }),
  Decision: objectOf<ExplainedDecision>(
    {
      verdict,
      layer: enumOf('default', 'L4', 'L7', 'error'),
      source: objectOf<Decision['source']>({ name: text }, { peer: text }),
      destination: text,
      reason: text,
    },
    {
      ruleId: text,
      precedence: integer,
      permissionIndex: integer,
      shadowVerdict: verdict,
      defaultVerdict: verdict,
      audit: enumOf('destination', 'mesh'),
    },
  ),
  IntentionSuggestions: objectOf<api.IntentionSuggestions>(
    {
      ...period,
      Suggestions: listOf(suggestion),
      Unsettled: pairsWithReasons,
      Unobserved: texts,
    },
    { ...hidden, Denied: pairsWithReasons },
  ),
  StrictService: objectOf<StrictService>({ Name: text, IsHttp: boolean, VirtualIP: text, ManualVirtualIPs: texts }),
  SecretUsage: objectOf<api.SecretUsage>({
    Agents: listOf(objectOf<api.SecretUsage['Agents'][number]>({ Node: text, Fingerprints: texts })),
  }),
  DoctorReport: objectOf<api.DoctorReport>({
    Datacenter: text,
    Node: text,
    Checks: listOf(
      objectOf<api.DoctorCheck>({
        ID: text,
        Status: enumOf('passed', 'findings', 'incomplete'),
        Summary: text,
        Findings: listOf(
          objectOf<api.DoctorFinding>({ Severity: enumOf('critical', 'warning', 'info'), Subject: text, Problem: text, Remedy: text }),
        ),
        Omitted: integer,
        Unchecked: texts,
      }),
    ),
  }),
  ObservedTraffic: objectOf<api.ObservedTraffic>({ ...period, Edges: listOf(trafficEdge) }, { ...hidden, ...byInstance }),
  ProxyReport: objectOf<api.ProxyReport>({
    ProxyID: text,
    Node: text,
    Service: text,
    State: enumOf('current', 'pending', 'rejected', 'failed', 'disconnected'),
    Stream: orNull(
      objectOf<api.ProxyStream>({ Protocol: enumOf('delta', 'sotw', 'snapshot'), Software: text, Address: text, ConnectedAt: time }),
    ),
    ChangedAt: text,
    SyncedAt: text,
    Resources: listOf(objectOf<api.ProxyResources>({ Kind: text, Count: integer, Version: text, AcknowledgedAt: text })),
    Rejections: listOf(objectOf<api.ProxyRejection>({ Kind: text, Names: texts, Detail: text, Causes: texts })),
    Error: text,
    Warnings: texts,
  }),
  ProxySnapshotChange: {
    type: 'object',
    description: 'The fields of a ProxySnapshot of @lictor/protocol that have changed: all in the first line, and none in a heartbeat.',
  },
  ProxySnapshotRequest: objectOf<Partial<api.ProxySnapshotRequest>>(
    {},
    {
      ProxyID: text,
      Service: text,
      Upstreams: listOf(objectOf<Partial<api.UpstreamName>>({}, { Name: text, Datacenter: text, IsQuery: boolean, Peer: text })),
    },
  ),
  TapPage: objectOf<api.TapPage>({
    Since: time,
    Records: listOf(objectOf<api.TapRecord>({ Time: time, ...tapInstance, ...tappedCall })),
    Total: integer,
    Skipped: integer,
    Instances: integer,
    Tapped: integer,
    Silent: listOf(objectOf<api.TapInstance>(tapInstance)),
  }),
  TrafficReport: objectOf<Partial<api.TrafficReport>>({}, { Edges: listOf(edgeReport), Truncated: boolean, Taps: listOf(tapReport) }),
  UiEvent: objectOf<api.UiEvent>({
    Path: text,
    Status: integer,
    Filtered: boolean,
    Body: { description: 'The JSON of an answer with status 200, and otherwise the text of the error.' },
  }),
  UiSettings: objectOf<api.UiSettings>(
    {
      Datacenter: text,
      ACLsEnabled: boolean,
      DashboardURLTemplates: { type: 'object', additionalProperties: text },
    },
    { Version: text },
  ),
};
