import { aclFlag, MANAGEMENT_TOKEN } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAgent } from '../support/agent.ts';

type Fields = Readonly<Record<string, unknown>>;
type Call = readonly [path: string, body: unknown];

const NODE = 'store';
const SERVICE = { ID: 'web1', Service: 'web', Tags: ['a'], Address: '127.0.0.2', Ports: [{ Name: 'http', Port: 80, Default: true }] };
const CHECK = { CheckID: 'alive', Name: 'lives', ServiceID: 'web0', ServiceName: 'web', Status: 'passing', Definition: { TTL: '1h' } };
/** Values that belong to the node or to another service. */
const FOREIGN: Readonly<Record<string, readonly string[]>> = {
  ID: ['db1', 'DB1', 'a\u0000b'],
  Service: ['db'],
  CheckID: ['disk', 'DISK', 'replica', 'serfHealth', 'SERFHEALTH'],
  Name: ['disk'],
  ServiceID: ['db1', 'DB1'],
  PeerName: ['east'],
};

let agent: TestAgent;
let webToken = '';

/** Returns the row with one field omitted, emptied, in upper case or foreign, each also without the row's ID. */
function variantsOf(row: Fields, idField: string): readonly Fields[] {
  const changed = [...Object.keys(row), 'PeerName'].flatMap((field) => {
    const texts = typeof row[field] === 'string' ? ['', row[field].toUpperCase()] : [];
    return [undefined, ...texts, ...(FOREIGN[field] ?? [])].map((value) => ({ ...row, [field]: value }));
  });
  const all = changed.flatMap((variant) => [variant, { ...variant, [idField]: undefined }]);
  return [...new Map(all.map((variant) => [JSON.stringify(variant), variant])).values()];
}

const viaCatalog = (parts: Fields): Call => ['catalog/register', { Node: NODE, SkipNodeUpdate: true, ...parts }];
const serviceTxn = (Verb: string, Service: Fields): Call => ['txn', [{ Service: { Verb, Node: NODE, Service } }]];
const checkTxn = (Verb: string, check: Fields): Call => ['txn', [{ Check: { Verb, Check: { Node: NODE, ...check } } }]];

async function put([path, body]: Call, token = MANAGEMENT_TOKEN): Promise<{ readonly isAccepted: boolean; readonly text: string }> {
  const init = { method: 'PUT', body: JSON.stringify(body), headers: { 'x-consul-token': token } };
  const response = await fetch(`http://${agent.address}/v1/${path}`, init);
  return { isAccepted: response.ok, text: await response.text() };
}

function get<T = Fields[]>(path: string): Promise<T> {
  return agent.json<T>(`/v1/${path}`, { headers: { 'x-consul-token': MANAGEMENT_TOKEN } });
}

/** Registers the node anew, with a check and a session of its own, and instances of `db` and `web`. Returns the session's ID. */
async function resetNode(): Promise<string> {
  const Checks = [
    { Name: 'disk', Status: 'passing' },
    { Name: 'replica', ServiceID: 'db1' },
  ];
  await put(['catalog/deregister', { Node: NODE }]);
  await put(['catalog/register', { Node: NODE, Address: '127.0.0.9', Service: { ID: 'db1', Service: 'db' }, Checks }]);
  await put(viaCatalog({ Service: { ID: 'web0', Service: 'web' } }));
  return (JSON.parse((await put(['session/create', { Node: NODE, NodeChecks: ['disk'] }])).text) as { ID: string }).ID;
}

async function readRows(): Promise<readonly Fields[]> {
  const { Services } = await get<{ Services: Fields[] }>(`catalog/node-services/${NODE}`);
  const rows = [...Services, ...(await get(`health/node/${NODE}`))];
  return rows.map(({ CreateIndex: _created, ModifyIndex: _modified, ...row }) => row);
}

async function resultOf(call: Call): Promise<readonly Fields[] | 'refused'> {
  await resetNode();
  return (await put(call)).isAccepted ? readRows() : 'refused';
}

beforeAll(async () => {
  agent = await (await TestAgent.create()).start('-dev', aclFlag('default_policy = "deny"'));
  const { text } = await put(['acl/token', { ServiceIdentities: [{ ServiceName: 'web' }] }]);
  webToken = (JSON.parse(text) as { SecretID: string }).SecretID;
});
afterAll(() => agent.stop());

describe('a row with a field that is omitted, empty, in another case or foreign', () => {
  const [services, checks] = [variantsOf(SERVICE, 'ID'), variantsOf(CHECK, 'CheckID')];
  const writes = [
    ...services.map((Service) => [viaCatalog({ Service }), serviceTxn('set', Service), serviceTxn('delete', Service)] as const),
    ...checks.map((Check) => [viaCatalog({ Check }), checkTxn('set', Check), checkTxn('delete', Check)] as const),
  ];

  it('has the same result in a transaction as in a registration', async () => {
    for (const [registration, txn] of writes) expect.soft(await resultOf(txn), JSON.stringify(txn)).toEqual(await resultOf(registration));
  });

  it("has the same result in the agent's API", async () => {
    const essentials = ({ ID, Service, Tags, Address, Port = 0 }: Fields) => ({ ID, Service, Tags, Address, Port });
    for (const { Service: Name, ...fields } of services.filter(({ PeerName }) => !PeerName)) {
      const rows = await resultOf(viaCatalog({ Service: { Service: Name, ...fields } }));
      const { isAccepted } = await put(['agent/service/register', { Name, ...fields }]);
      expect(isAccepted, JSON.stringify(fields)).toBe(rows !== 'refused');
      if (rows === 'refused') continue;
      const [local = {}] = Object.values(await get<Record<string, Fields>>('agent/services'));
      expect(rows.map(essentials)).toContainEqual(essentials(local));
      await put([`agent/service/deregister/${String(local['ID'])}`, null]);
    }
  });

  it("lets a service's token change nothing but that service", async () => {
    // An agent removes the whole node for a row without an ID, and the leader does so for a `serfHealth` check without a member.
    const isOwn = (row: Fields): boolean =>
      /^web$/i.test(String(row['Service'] ?? row['ServiceName'])) && !/^(serfHealth)?$/i.test(String(row['ID'] ?? row['CheckID']));
    const readOthers = async () => [...(await readRows()).filter((row) => !isOwn(row)), ...(await get(`session/node/${NODE}`))];
    for (const calls of writes) {
      await resetNode();
      const before = await readOthers();
      for (const call of calls) {
        if ((await put(call, webToken)).isAccepted) expect.soft(await readOthers(), JSON.stringify(call)).toEqual(before);
      }
    }
  });
});

describe('a session', () => {
  it('is found by its ID in upper case, at every entry point', async () => {
    const id = await resetNode();
    const Session = id.toUpperCase();
    expect(await get(`session/info/${Session}`)).toMatchObject([{ ID: id }]);
    const calls: readonly Call[] = [
      [`session/renew/${Session}`, null],
      [`kv/one?acquire=${Session}`, 1],
      ['txn', [{ KV: { Verb: 'check-session', Key: 'one', Session } }, { KV: { Verb: 'lock', Key: 'two', Session } }]],
    ];
    for (const call of calls) expect(await put(call), call[0]).toMatchObject({ isAccepted: true });
    const body = JSON.stringify({ Session, Service: { Service: 'web' } });
    await agent.json('/v1/query', { method: 'POST', body, headers: { 'x-consul-token': MANAGEMENT_TOKEN } });
    expect(await get('kv/?recurse')).toMatchObject([{ Session: id }, { Session: id }]);
    await put([`session/destroy/${Session}`, null]);
    expect([await get('session/list'), await get('query')]).toEqual([[], []]);
  });

  it('cannot be deleted in a transaction, which says so', async () => {
    const operation = { Session: { Verb: 'delete', Session: { ID: await resetNode() } } };
    expect(await put(['txn', [operation]])).toEqual({ isAccepted: false, text: expect.stringContaining('/v1/session/destroy') });
    expect(await put(['txn', [{ Session: null, KV: { Verb: 'set', Key: 'three' } }]])).toMatchObject({ isAccepted: true });
  });
});

it("keeps a service's token from leading peers to a service that is not exported", async () => {
  const exportAll = (...names: string[]) =>
    put([
      'config',
      { Kind: 'exported-services', Name: 'default', Services: names.map((Name) => ({ Name, Consumers: [{ Peer: 'east' }] })) },
    ]);
  const resolvers = [{ Redirect: { Service: 'db' } }, { Failover: { '*': { Service: 'db' } } }];
  const write = async (fields: object) => (await put(['config', { Kind: 'service-resolver', Name: 'web', ...fields }], webToken)).text;
  await exportAll('web');
  for (const fields of resolvers) expect(await write(fields)).toContain('cannot introduce new discovery chain targets');
  await exportAll('web', 'db');
  for (const fields of resolvers) expect(await write(fields)).toMatch(/^true/);
});
