import { parseConfigEntry } from '@lictor/mesh/internal';
import { aclPolicy, aclRole, aclToken, decode, intentionRequest, LictorError, preparedQueryDefinition } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkMsgpack } from '../../msgpack/measure.ts';
import { resolveQuery } from '../../queries/prepared-query.ts';
import { toHealthChecks, toNodeService } from '../../rpc/endpoints/catalog-register.ts';
import { catalogReads } from '../../rpc/endpoints/catalog.ts';
import { configEntryReads } from '../../rpc/endpoints/config-entry.ts';
import { coordinateReads } from '../../rpc/endpoints/coordinate.ts';
import { healthReads } from '../../rpc/endpoints/health.ts';
import { createIntentionReads } from '../../rpc/endpoints/intention.ts';
import { preparedQueryReads } from '../../rpc/endpoints/prepared-query.ts';
import { createEndpointHarness, type EndpointHarness, registration } from '../../testing/endpoints.ts';
import { decodeSnapshotNow } from '../../testing/store.ts';
import { encodeCommand } from '../codec.ts';
import { encodeSnapshot } from '../snapshot/encode.ts';
import { CommandFailure, type CommandHandler } from '../command.ts';
import { aclCommands } from './acl.ts';
import { catalogCommands } from './catalog.ts';
import { configEntryCommands } from './config-entry.ts';
import { intentionCommands } from './intention.ts';
import { preparedQueryCommands } from './prepared-query.ts';

const HANDLERS: Readonly<Record<string, unknown>> = {
  ...aclCommands,
  ...catalogCommands,
  ...configEntryCommands,
  ...intentionCommands,
  ...preparedQueryCommands,
};
const request = registration({
  Node: 'n1',
  Service: { Service: 'web', Kind: 'connect-proxy', Port: 1, Tags: ['t'], Meta: { k: 'v' }, Proxy: { DestinationServiceName: 'db' } },
  Checks: [{ CheckID: 'c', ServiceID: 'web', Status: 'passing', Definition: { TTL: '10s' } }],
});
const intention = decode(intentionRequest, { SourceName: 'a', DestinationName: 'b', Action: 'allow' });
const preparedQuery = {
  ...decode(preparedQueryDefinition, {
    Name: 'geo-',
    Template: { Type: 'name_prefix_match', Regexp: '^geo-(.*)$', RemoveEmptyTags: true },
    Service: {
      Service: '${match(1)}',
      Failover: { Datacenters: ['dc2'] },
      Tags: ['t', '!u'],
      IgnoreCheckIDs: ['c'],
      NodeMeta: { a: 'b' },
      ServiceMeta: { k: '${name.full}' },
    },
    DNS: { TTL: '1s' },
  }),
  ID: '00000000-0000-0000-0000-00000000000A',
};
const policy = decode(aclPolicy, { ID: 'p', Name: 'web' });
const role = decode(aclRole, { ID: 'r', Name: 'web', Policies: [{ ID: 'p' }], TemplatedPolicies: [{ TemplateVariables: { name: 'a' } }] });
const token = decode(aclToken, { AccessorID: 't', SecretID: 's', ExpirationTime: '2030-01-01T00:00:00Z' });
/** One command of each type, as its endpoint proposes it. */
const VALID: readonly (readonly [string, unknown])[] = [
  ['acl.policy.set', { row: policy, isUpdate: false }],
  ['acl.role.set', { row: role, isUpdate: false }],
  ['acl.bootstrap', { row: token, resetIndex: 0 }],
  ['acl.token.set', { row: token, isUpdate: true }],
  ['acl.token.reap', { ids: ['t'] }],
  ['acl.token.delete', { id: 't' }],
  ['acl.role.delete', { id: 'r' }],
  ['acl.policy.delete', { id: 'p' }],
  ['acl.replicate', { changes: [{ deleted: { kind: 'token', id: 't' } }, { policy }, { role }, { token }] }],
  [
    'catalog.register',
    {
      node: { ID: '', Node: 'n1', Address: '10.0.0.1', Datacenter: 'dc1', TaggedAddresses: null, Meta: { a: 'b' } },
      skipNodeUpdate: false,
      service: request.Service && toNodeService(request.Service),
      checks: toHealthChecks(request),
    },
  ],
  ['catalog.deregister', { node: 'n1', serviceId: '', checkId: '' }],
  ['coordinate.batch-update', { updates: [{ Node: 'n1', Segment: '', Coord: { Vec: [0], Error: 0, Adjustment: 0, Height: 0 } }] }],
  ['config-entry.apply', { entry: parseConfigEntry({ Kind: 'service-defaults', Name: 'web', Protocol: 'http' }), cas: 0 }],
  [
    'config-entry.apply',
    { entry: parseConfigEntry({ Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'web', Action: 'allow' }] }) },
  ],
  ['config-entry.delete', { kind: 'service-defaults', name: 'web' }],
  ['intention.apply', { operation: 'create', id: '00000000-0000-0000-0000-000000000001', intention }],
  ['intention.apply', { operation: 'update', id: '00000000-0000-0000-0000-000000000001', intention }],
  ['intention.apply', { operation: 'delete', id: '00000000-0000-0000-0000-000000000001' }],
  ['intention.apply', { operation: 'upsert', intention: { ...intention, DestinationName: 'c' } }],
  ['intention.apply', { operation: 'delete-exact', source: 'a', peer: '', destination: 'c' }],
  ['prepared-query.set', { query: preparedQuery, isUpdate: false }],
  ['prepared-query.set', { query: { ...preparedQuery, Name: '' }, isUpdate: true }],
  ['prepared-query.delete', { id: preparedQuery.ID }],
  ['virtual-ip.assign-manual', { service: 'web', addresses: ['10.0.0.1', '10.0.0.2'] }],
];

/** A valid command in which one value is replaced. */
const damaged = fc
  .record({
    command: fc.constantFrom(...VALID),
    position: fc.nat(),
    value: fc.oneof(
      fc.anything(),
      fc.constantFrom<unknown>('', 'n\u0000', -1, null, [], {}, JSON.parse('{"__proto__":{"polluted":"yes"},"constructor":"x"}')),
    ),
  })
  .map(({ command: [type, body], position, value }) => ({ type, body: replaceAt(body, position, value) }));
const command = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom(...VALID).map(([type, body]) => ({ type, body })) },
  { weight: 4, arbitrary: damaged },
  { weight: 1, arbitrary: fc.record({ type: fc.constantFrom(...VALID.map(([type]) => type)), body: fc.anything() }) },
);

/** A copy with another value at the `position`-th path. */
function replaceAt(body: unknown, position: number, value: unknown): unknown {
  const copy: unknown = structuredClone(body);
  const places: (readonly [Record<string, unknown>, string])[] = [];
  const collect = (owner: unknown): void => {
    if (typeof owner !== 'object' || owner === null) return;
    for (const key of Object.keys(owner)) {
      places.push([owner as Record<string, unknown>, key]);
      collect((owner as Record<string, unknown>)[key]);
    }
  };
  collect(copy);
  const place = places[position % places.length];
  if (place !== undefined) place[0][place[1]] = value;
  return copy;
}

function isLoggable(type: string, body: unknown): boolean {
  try {
    return checkMsgpack(encodeCommand({ type, version: 1, timeMs: 0, body })) === undefined;
  } catch {
    return false;
  }
}

/** Rolls back the writes of a failed command, as the FSM does. */
function run(server: EndpointHarness, type: string, body: unknown): unknown {
  const handler = HANDLERS[type] as CommandHandler<unknown, unknown>;
  let result: unknown;
  server.store.apply(server.store.appliedIndex + 1, 0, (txn) => {
    result = handler(txn, body, 0);
    return !(result instanceof CommandFailure);
  });
  server.store.commit();
  return result instanceof CommandFailure ? `${result.code}: ${result.message}` : result;
}

/** The answers of all read endpoints. */
function readAll(server: EndpointHarness): unknown {
  const state = 'any';
  return [
    server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], {}),
    server.read('Catalog.ListServices', catalogReads['Catalog.ListServices'], {}),
    server.read('Catalog.NodeServices', catalogReads['Catalog.NodeServices'], { node: 'n1' }),
    server.read('Health.ChecksInState', healthReads['Health.ChecksInState'], { state }),
    server.read('Health.ServiceNodes', healthReads['Health.ServiceNodes'], { service: 'db', connect: true }),
    server.read('ConfigEntry.List', configEntryReads['ConfigEntry.List'], { kind: '' }),
    server.read('Intention.List', createIntentionReads('allow')['Intention.List'], {}),
    server.read('PreparedQuery.List', preparedQueryReads['PreparedQuery.List'], {}),
    resolvedOrRefused(server, 'geo-web'),
    server.read('Coordinate.ListNodes', coordinateReads['Coordinate.ListNodes'], {}),
  ];
}

/** An unknown name and a template error are valid answers, too. */
function resolvedOrRefused(server: EndpointHarness, name: string): unknown {
  try {
    return resolveQuery(server.reader(), name, '');
  } catch (error) {
    if (error instanceof LictorError && (error.code === 'not-found' || error.code === 'rejected')) return error.message;
    throw error;
  }
}

const PROTOTYPE_NAMES = Object.getOwnPropertyNames(Object.prototype).toSorted();

describe('command handlers', () => {
  it('accept the commands that endpoints propose', () => {
    const server = createEndpointHarness();
    // A failed command returns its message.
    for (const [type, body] of VALID) expect([type, run(server, type, body)]).toEqual([type, expect.not.stringMatching(/./)]);
  });

  it('never throw for any log entry, and leave a readable state', () => {
    fc.assert(
      fc.property(fc.array(command, { maxLength: 25 }), (commands) => {
        const server = createEndpointHarness();
        for (const { type, body } of commands) run(server, type, body);
        readAll(server);
      }),
      { numRuns: 300 },
    );
    // Keys of Meta and config entries are chosen by clients: they must never reach a prototype.
    expect(Object.getOwnPropertyNames(Object.prototype).toSorted()).toEqual(PROTOTYPE_NAMES);
  });

  it('store only rows that a snapshot can restore', () => {
    fc.assert(
      fc.property(fc.array(command, { maxLength: 25 }), (commands) => {
        const server = createEndpointHarness();
        for (const { type, body } of commands) if (isLoggable(type, body)) run(server, type, body);
        decodeSnapshotNow(Buffer.concat([...encodeSnapshot(server.store.snapshot())]));
      }),
      { numRuns: 200 },
    );
  });

  it('produce the same state and results on every server', () => {
    fc.assert(
      fc.property(fc.array(command, { maxLength: 25 }), (commands) => {
        const servers = [createEndpointHarness(), createEndpointHarness()] as const;
        for (const { type, body } of commands) expect(run(servers[0], type, body)).toEqual(run(servers[1], type, body));
        expect(readAll(servers[0])).toEqual(readAll(servers[1]));
      }),
      { numRuns: 100 },
    );
  });
});
