import { ACL_RESOURCES } from '@lictor/protocol/internal';
import { MAX_WATCHED_PATHS } from '../events.ts';
import { enumOf, integer, type JsonSchema, listOf, text } from './json-schema.ts';
import type { SCHEMAS } from './schemas.ts';

export interface Operation {
  /** The method and the path. A path without a leading slash is below that of the UI. */
  readonly route: string;
  readonly summary: string;
  readonly parameters?: readonly object[];
  readonly body?: JsonSchema;
  /** Absent for an empty answer. For a stream it describes one item. */
  readonly answer?: JsonSchema;
  readonly streamType?: string;
}

const named = (name: keyof typeof SCHEMAS): JsonSchema => ({ $ref: `#/components/schemas/${name}` });
const query = (name: string, description: string, schema: JsonSchema = text) => ({ name, in: 'query', description, schema });
const required = (...parts: Parameters<typeof query>) => ({ ...query(...parts), required: true });
const segment = (...parts: Parameters<typeof query>) => ({ ...required(...parts), in: 'path' });

const TRUE = { type: 'boolean', const: true };
const dc = query('dc', "The datacenter; by default the agent's own.");
const accessor = segment('accessor', 'The accessor ID of a token.');
const period = query('window', 'How far to look back, such as 15m.');
const blocking = [query('index', 'Wait until X-Consul-Index is higher.', integer), query('wait', 'The longest wait, such as 5m.')];

/** Lictor's own endpoints by their operation IDs. A test compares them with docs/reference/http.md. */
export const OPERATIONS: Readonly<Record<string, Operation>> = {
  getSettings: { route: 'GET api/settings', summary: 'Show what the web UI needs to know before a login', answer: named('UiSettings') },
  watchPaths: {
    route: 'GET api/events',
    summary: 'Stream the answers of reads, at once and whenever they change',
    parameters: [required('watch', 'Paths of the API with their queries.', { ...listOf(text), minItems: 1, maxItems: MAX_WATCHED_PATHS })],
    answer: named('UiEvent'),
    streamType: 'text/event-stream',
  },
  explainAccess: {
    route: 'GET /v1/acl/explain',
    summary: 'Explain what a token may do with an object',
    parameters: [
      required('resource', 'The kind of the object.', enumOf(...ACL_RESOURCES)),
      query('name', 'The name of the object.'),
      query('accessor', "The token to explain; by default the request's own."),
      dc,
    ],
    answer: named('AclExplanation'),
  },
  listLearnings: {
    route: 'GET /v1/acl/learn',
    summary: 'List the permissions that tokens were asked for',
    parameters: [...blocking, dc],
    answer: listOf(named('AclLearning')),
  },
  getLearning: {
    route: 'GET /v1/acl/learn/{accessor}',
    summary: "Show a token's record and the least policy that allows it",
    parameters: [accessor, ...blocking, dc],
    answer: named('AclLearning'),
  },
  setLearning: {
    route: 'PUT /v1/acl/learn/{accessor}/{action}',
    summary: "Start or stop a token's learning mode",
    parameters: [accessor, segment('action', 'A start empties the record.', enumOf('start', 'stop')), dc],
    answer: TRUE,
  },
  deleteLearning: {
    route: 'DELETE /v1/acl/learn/{accessor}',
    summary: "End a token's learning mode and drop its record",
    parameters: [accessor, dc],
    answer: TRUE,
  },
  reportProxyReady: {
    route: 'PUT /v1/agent/lictor/proxy-ready/{id}',
    summary: 'Run the checks of a sidecar whose listeners have opened',
    parameters: [segment('id', 'The service ID of the sidecar.')],
  },
  checkCluster: { route: 'GET /v1/agent/lictor/doctor', summary: "Check the agent's datacenter", answer: named('DoctorReport') },
  listProxies: {
    route: 'GET /v1/agent/lictor/proxies',
    summary: "Show the state of the agent's proxies",
    answer: listOf(named('ProxyReport')),
  },
  followProxySnapshot: {
    route: 'POST /v1/agent/lictor/proxy-snapshot',
    summary: 'Stream the configuration of a registered proxy, or of a service with its upstreams',
    body: named('ProxySnapshotRequest'),
    answer: named('ProxySnapshotChange'),
    streamType: 'application/x-ndjson',
  },
  reportTraffic: { route: 'POST /v1/agent/lictor/traffic', summary: 'Report the calls to a service', body: named('TrafficReport') },
  applyConfigEntries: {
    route: 'PUT /v1/config-batch',
    summary: 'Write all of the config entries, or none',
    parameters: [query('plan', 'Only show the changes.', TRUE), dc],
    body: listOf(named('ConfigEntry')),
    answer: listOf(named('ConfigEntryChange')),
  },
  getConfigReplication: {
    route: 'GET /v1/config-replication',
    summary: 'Show how far the config entries of the primary datacenter have been copied',
    parameters: [dc],
    answer: named('ConfigReplicationStatus'),
  },
  getReadiness: {
    route: 'GET /v1/status/lictor/ready',
    summary: 'Succeed when this server knows a leader, has a vote and is current',
    answer: TRUE,
  },
  explainIntention: {
    route: 'GET /v1/connect/intentions/explain',
    summary: 'Explain whether one service may connect to another',
    parameters: [
      required('source', 'The calling service.'),
      required('destination', 'The called service.'),
      query('method', 'The method of a request to explain.'),
      query('path', 'Its path.'),
      query('header', 'Its headers, each as `name: value`.', listOf(text)),
      dc,
    ],
    answer: named('Decision'),
  },
  lookUpInstance: {
    route: 'GET /v1/connect/instance',
    summary: 'Find the services that need mutual TLS at the address of an instance',
    parameters: [required('address', 'The IP and port that a caller dials.'), dc],
    answer: listOf(named('StrictService')),
  },
  suggestIntentions: {
    route: 'GET /v1/connect/intentions/suggest',
    summary: 'Propose intentions for the calls that were observed',
    parameters: [query('destination', 'Only calls to this service.'), period, dc],
    answer: named('IntentionSuggestions'),
  },
  tapService: {
    route: 'GET /v1/connect/tap/{service}',
    summary: 'Show the calls that a service has received since the last read',
    parameters: [
      segment('service', 'The name of the called service.'),
      query('index', 'The X-Consul-Index of the last read. Without it the answer has no records.', integer),
      query('source', 'Only calls from this service.'),
      query('method', 'Only requests with this method.'),
      query('path', 'Only requests whose path begins with this.'),
      query('status', 'Only requests with this status, such as 404 or 5xx.'),
      query('outcome', 'Only calls with this outcome.', enumOf('allowed', 'denied', 'audited', 'failed', 'trouble')),
      dc,
    ],
    answer: named('TapPage'),
  },
  getTraffic: {
    route: 'GET /v1/connect/traffic',
    summary: 'Show the observed calls between services',
    parameters: [
      query('service', 'Only calls from or to this service.'),
      query('source', 'Only calls from this service.'),
      query('destination', 'Only calls to this service.'),
      query('series', 'Add the counts of each minute.', TRUE),
      query('instances', 'Add the calls to each instance of the destination.', TRUE),
      period,
      dc,
    ],
    answer: named('ObservedTraffic'),
  },
};
