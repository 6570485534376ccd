import {
  aclPolicy,
  aclToken,
  decode,
  deregisterRequest,
  intentionRequest,
  peeringEstablishRequest,
  peeringTokenRequest,
} from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { aclCaller, TEST_ACL_CONFIG } from '../../testing/acl.ts';
import { CANARY_QUERY } from '../../testing/canary-state.ts';
import { TestDatacenters } from '../../testing/datacenters.ts';
import { CANARY_METHOD, createGuardedServer, type GuardedServer } from '../../testing/guarded-server.ts';
import { createTestServer } from '../../testing/server.ts';

const ID = '1a9047ed-0000-4000-8000-000000000001';
const WEB = { Kind: 'service-defaults', Name: 'web' };
const ORIGIN = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1, Adjustment: 0, Height: 0 };
const EXPLAIN = { id: ID, resource: 'operator', segment: '' } as const;

describe('an invalid request', () => {
  let server: GuardedServer;
  const { call, createToken, updateToken } = aclCaller({ port: { call: (...args) => server.port.call(...args) } });
  const generateToken = (fields: object) => call('Peering.GenerateToken', decode(peeringTokenRequest, { PeerName: 'east', ...fields }));
  const importToken = (fields: object) =>
    call('ACL.Import', { Token: decode(aclToken, { AccessorID: ID, SecretID: 'secret', ...fields }) });

  beforeEach(async () => {
    server = await createGuardedServer();
  });
  afterEach(() => server.stop());

  it.each<[string, () => Promise<unknown>]>([
    ['missing the node name', () => createToken({ NodeIdentities: [{ Datacenter: 'dc1' }] })],
    ['Node identity has an invalid name', () => createToken({ NodeIdentities: [{ NodeName: 'a" {}', Datacenter: 'dc1' }] })],
    ['missing the template name', () => createToken({ TemplatedPolicies: [{}] })],
    ['AccessorID is not a valid UUID', () => updateToken({ AccessorID: 'x' })],
    ['CreateTime must be a time', () => importToken({ CreateTime: 'yesterday' })],
    ['Accessor ID is missing or an invalid UUID', () => call('ACL.TokenDelete', { id: 'x' })],
    ['No token has this AccessorID', () => call('ACL.Explain', EXPLAIN)],
    ['No token has this AccessorID', () => call('ACL.LearnSet', { id: ID, operation: 'start' })],
    ['Cannot find auth method to delete', () => call('ACL.AuthMethodDelete', { name: 'x' })],
    ['Cannot find binding rule to delete', () => call('ACL.BindingRuleDelete', { id: ID })],
    ['Cannot find role to delete', () => call('ACL.RoleDelete', { id: ID })],
    ['it is not a signed JWT', () => call('AutoConfig.InitialConfiguration', { node: 'n', datacenter: 'dc1', jwt: 'a.b.c' })],
    ['ServerExternalAddresses must be', () => generateToken({ ServerExternalAddresses: ['no port'] })],
    ['TLS for gRPC must be enabled', () => generateToken({})],
    ['Partitions are a Consul Enterprise feature', () => generateToken({ Partition: 'other' })],
    ['meta tags failed validation', () => generateToken({ Meta: { 'a b': '' } })],
    [
      'it is not a peering token',
      () => call('Peering.Establish', decode(peeringEstablishRequest, { PeerName: 'east', PeeringToken: btoa('[') })),
    ],
    ['Must provide node', () => call('Catalog.NodeServices', { node: '' })],
    ['Must provide node', () => call('Health.NodeChecks', { node: '' })],
    ['Must provide service name', () => call('Health.ServiceChecks', { service: '' })],
    ['Must provide ID', () => call('Session.Destroy', { id: '' })],
    ['No path to datacenter', () => call('Catalog.Deregister', decode(deregisterRequest, { Node: 'server', Datacenter: 'dc2' }))],
    ['No path to datacenter', () => server.direct.call('Status.Leader', {}, { datacenter: 'dc2' })],
    ["Unknown check ID 'x'", () => server.port.call('Catalog.Deregister', decode(deregisterRequest, { Node: 'server', CheckID: 'x' }))],
    ['at most 1000 entries', () => call('ConfigEntry.ApplyBatch', { entries: Array.from({ length: 1001 }, () => WEB), isPlan: false })],
    [
      'entry 2: service-defaults/WEB is in the batch twice',
      () => call('ConfigEntry.ApplyBatch', { entries: [WEB, { ...WEB, Name: 'WEB' }], isPlan: false }),
    ],
    ['control characters', () => call('ConfigEntry.Apply', { entry: { ...WEB, Name: 'a\0b' } })],
    ['control characters', () => call('Coordinate.Update', { Node: 'server', Segment: '\0', Partition: '', Coord: ORIGIN })],
    [
      'control characters',
      () => call('Intention.Create', decode(intentionRequest, { SourceName: 'a', DestinationName: 'a\0b', Action: 'allow' })),
    ],
    ['unsupported SourceType', () => call('Intention.Check', { source: 'a', destination: 'b', sourceType: 'other' })],
    ['not a prepared query', () => call('PreparedQuery.ExecuteRemote', { query: { ...CANARY_QUERY, ID }, limit: 0.5, connect: false })],
  ])('is refused with "%s", and changes no table', async (message, send) => {
    const indexes = () => Array.from(server.store.snapshot().tables.values(), ({ index }) => index).filter((index) => index > 0);
    const before = indexes();
    await expect(send()).rejects.toThrow(message);
    expect(indexes()).toEqual(before);
  });

  it('cannot clone the token of a login, which would outlive its auth method', async () => {
    await call('ACL.AuthMethodSet', CANARY_METHOD);
    await importToken({ AuthMethod: CANARY_METHOD.Name, CreateTime: '2026-01-01T00:00:00Z' });
    await expect(call('ACL.TokenClone', { id: ID, description: '' })).rejects.toThrow('Cannot clone a token created from an auth method');
  });
});

describe('a request for what the cluster cannot do', () => {
  it('is refused while ACLs are disabled', async () => {
    const server = await createTestServer();
    onTestFinished(() => server.stop());
    await expect(server.port.call('ACL.Bootstrap', { secret: '' })).rejects.toMatchObject({ code: 'acl-disabled' });
  });

  it('is refused until all servers have the feature', async () => {
    const server = await createTestServer({ featureLevel: 1, acl: { ...TEST_ACL_CONFIG, defaultPolicy: 'allow' } });
    onTestFinished(() => server.stop());
    await expect(server.port.call('ACL.Bootstrap', { secret: '' })).rejects.toThrow('ACLs can be written once all servers');
    await expect(server.port.call('ConfigEntry.ApplyBatch', { entries: [WEB], isPlan: false })).rejects.toThrow(
      'Batches can be written once',
    );
  });

  it('is refused in a secondary datacenter when only the primary has the rows', async () => {
    const datacenters = new TestDatacenters();
    onTestFinished(() => datacenters.stopAll());
    await datacenters.start('dc1');
    await datacenters.start('dc2');
    const { call } = aclCaller(datacenters.server('dc2'));
    await expect(call('ACL.Explain', EXPLAIN)).rejects.toThrow('does not replicate tokens: ask dc1');
    await expect(call('ACL.Import', { Policy: decode(aclPolicy, { ID, Name: 'p' }) })).rejects.toThrow(
      'imported in the primary datacenter',
    );
  });
});
