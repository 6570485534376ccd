import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { aclFlag, MANAGEMENT_TOKEN, until } from '@lictor/test-kit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TestAgent } from '../support/agent.ts';
import { ConsulAgent, findConsul } from '../support/consul.ts';

type Fields = Readonly<Record<string, unknown>>;
type Call = readonly [path: string, body: unknown];

const CONSUL = findConsul() ?? '';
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

async function put(
  [path, body]: Call,
  token = MANAGEMENT_TOKEN,
  { address }: { readonly address: string } = agent,
): Promise<{ readonly isAccepted: boolean; readonly text: string }> {
  const init = { method: 'PUT', body: JSON.stringify(body), headers: { 'x-consul-token': token } };
  const response = await fetch(`http://${address}/v1/${path}`, init);
  return { isAccepted: response.ok, text: await response.text() };
}

function get<T = Fields[]>(path: string, from = agent): Promise<T> {
  return from.json<T>(`/v1/${path}`, { headers: { 'x-consul-token': MANAGEMENT_TOKEN } });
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

async function readRows(node = NODE, from = agent): Promise<readonly Fields[]> {
  const { Services } = await get<{ Services: Fields[] }>(`catalog/node-services/${node}`, from);
  const rows = [...Services, ...(await get(`health/node/${node}`, from))];
  return rows.map(({ CreateIndex: _created, ModifyIndex: _modified, ...row }) => row);
}

async function resultOf(call: Call): Promise<readonly Fields[] | 'refused'> {
  await resetNode();
  return (await put(call)).isAccepted ? readRows() : 'refused';
}

/** Replaces the services in the agent's files, and reloads them. */
function reloadWith(services: readonly Fields[]): ReturnType<typeof put> {
  writeFileSync(join(agent.folder, 'services.json'), JSON.stringify({ services }));
  return put(['agent/reload', null]);
}

beforeAll(async () => {
  agent = await (await TestAgent.create()).start('-dev', '-node=own', '-config-dir=.', aclFlag('default_policy = "deny"'));
  await until(() => get('acl/token/self'), 'ACLs are ready', { retryErrors: true });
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

  const essentials = ({ ID, Service, Tags, Address, Port = 0, CheckID, ServiceID, Status }: Fields) => ({
    ID,
    Service,
    Tags,
    Address,
    Port,
    CheckID,
    ServiceID,
    Status,
  });

  it.each([
    ['API', (service: Fields) => put(['agent/service/register', service]), (id: string) => put([`agent/service/deregister/${id}`, null])],
    ['files', (service: Fields) => reloadWith([service]), () => reloadWith([])],
  ])("has the same result in the agent's %s", async (_where, add, remove) => {
    onTestFinished(async () => void (await reloadWith([])));
    for (const { Service: Name, ...fields } of services.filter(({ PeerName }) => !PeerName)) {
      const rows = await resultOf(viaCatalog({ Service: { Service: Name, ...fields } }));
      const { isAccepted, text } = await add({ Name, ...fields });
      expect(isAccepted, JSON.stringify({ Name, fields, text })).toBe(rows !== 'refused');
      if (rows === 'refused') continue;
      const [local = {}] = Object.values(await get<Record<string, Fields>>('agent/services'));
      expect(rows.map(essentials)).toContainEqual(essentials(local));
      await remove(String(local['ID']));
    }
  });

  it.skipIf(CONSUL === '')('has the same result when it is registered in Consul and imported', async () => {
    const [consul, importer] = await Promise.all([ConsulAgent.start(CONSUL), (await TestAgent.create()).start('-dev')]);
    onTestFinished(async () => void (await Promise.all([consul.stop(), importer.stop()])));
    const bodies = [
      // Consul 1.8 has no named ports.
      ...services.map((service) => ({ Service: { ...service, Ports: undefined } })),
      ...checks.map((Check) => ({ Service: { ID: 'web0', Service: 'web' }, Check })),
    ];
    const nodes: string[] = [];
    for (const [at, body] of bodies.entries()) {
      const call: Call = ['catalog/register', { Node: `n${at}`, Address: '127.0.0.9', ...body }];
      if (!(await put(call)).isAccepted) continue;
      expect(await put(call, '', consul), JSON.stringify(call)).toMatchObject({ isAccepted: true });
      nodes.push(`n${at}`);
    }
    const archive = await (await fetch(`http://${consul.address}/v1/snapshot`)).arrayBuffer();
    await importer.json('/v1/snapshot', { method: 'PUT', body: archive });
    expect(nodes.length).toBeGreaterThan(bodies.length / 2);
    for (const node of nodes) expect.soft((await readRows(node, importer)).map(essentials)).toEqual((await readRows(node)).map(essentials));
  });

  it("lets a service's token change nothing on the node of an agent, once that has synced", async () => {
    const onOwnNode = (call: Call) => JSON.parse(JSON.stringify(call).replaceAll(`"${NODE}"`, '"own"')) as Call;
    const sync = async (): Promise<void> => {
      // Only a full sync removes this instance, which the agent does not have. A new agent token starts one.
      await put(onOwnNode(viaCatalog({ Service: { Service: 'stray' } })));
      const { text } = await put(['acl/token', { Policies: [{ Name: 'global-management' }] }]);
      await put(['agent/token/agent', { Token: (JSON.parse(text) as { SecretID: string }).SecretID }]);
      await expect.poll(() => get('catalog/service/stray')).toEqual([]);
    };
    const readAll = async () => [...(await readRows('own')), ...(await get('session/node/own'))];
    const passing = { TTL: '1h', Status: 'passing' };
    await put(['agent/check/register', { Name: 'disk', ...passing }]);
    await put(['agent/service/register', { ID: 'db1', Name: 'db', Check: { CheckID: 'replica', ...passing } }]);
    await put(['agent/service/register', { ID: 'web0', Name: 'web' }]);
    // Syncs do not overlap, so the first has ended when the second shows.
    await sync();
    await sync();
    // The session ends if one of its checks fails or is removed, however briefly.
    const session: Call = ['session/create', { NodeChecks: ['serfHealth', 'disk'], ServiceChecks: [{ ID: 'replica' }] }];
    const { text } = await until(async () => put(session).then((reply) => reply.isAccepted && reply));
    onTestFinished(async () => void (await put([`session/destroy/${(JSON.parse(text) as { ID: string }).ID}`, null])));
    const before = await readAll();
    for (const entryPoint of [0, 1, 2] as const) {
      for (const calls of writes) await put(onOwnNode(calls[entryPoint]), webToken);
      await sync();
      await expect.poll(readAll).toEqual(before);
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
