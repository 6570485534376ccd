import type { Authorizer } from '@lictor/mesh/internal';
import { decode, type IntentionRequest, intentionRequest, LictorError } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it } from 'vitest';
import { INTENTION_APPLY } from '../../fsm/commands/intention.ts';
import { StateStore } from '../../state/store.ts';
import { configEntryWrites, createEndpointHarness, type EndpointHarness } from '../../testing/endpoints.ts';
import { configEntryReads } from './config-entry.ts';
import { createIntentionReads, intentionWrites } from './intention.ts';

const UNKNOWN_ID = '00000000-0000-0000-0000-000000000000';
const reads = createIntentionReads('allow');
let server: EndpointHarness;

beforeEach(() => {
  server = createEndpointHarness();
});

type Body = Readonly<Record<string, unknown>>;
const request = (body: Body): IntentionRequest => decode(intentionRequest, body);
const create = (body: Body, authorizer?: Authorizer): Promise<string> =>
  server.call('Intention.Create', intentionWrites['Intention.Create'], request(body), authorizer);
const update = (id: string, body: Body): Promise<void> =>
  server.call('Intention.Update', intentionWrites['Intention.Update'], { id, intention: request(body) });
const remove = (id: string): Promise<void> => server.call('Intention.Delete', intentionWrites['Intention.Delete'], { id });
const upsert = (source: string, destination: string, body: Body, authorizer?: Authorizer): Promise<void> => {
  const exact = { source, destination, intention: request(body) };
  return server.call('Intention.UpsertExact', intentionWrites['Intention.UpsertExact'], exact, authorizer);
};
const deleteExact = (source: string, destination: string, authorizer?: Authorizer): Promise<void> =>
  server.call('Intention.DeleteExact', intentionWrites['Intention.DeleteExact'], { source, destination }, authorizer);
const get = (id: string) => server.read('Intention.Get', reads['Intention.Get'], { id });
const getExact = (source: string, destination: string) =>
  server.read('Intention.GetExact', reads['Intention.GetExact'], { source, destination });
const list = (filter?: string, authorizer?: Authorizer) =>
  server.read('Intention.List', reads['Intention.List'], filter === undefined ? {} : { filter }, authorizer);
const match = (by: 'source' | 'destination', ...names: string[]) => server.read('Intention.Match', reads['Intention.Match'], { by, names });
const check = (source: string, destination: string, policy: 'allow' | 'deny' = 'allow'): boolean => {
  const endpoint = createIntentionReads(policy)['Intention.Check'];
  return server.read('Intention.Check', endpoint, { source, destination }).value.allowed;
};
const pairs = (intentions: readonly { readonly SourceName: string; readonly DestinationName: string }[]): string[] =>
  intentions.map(({ SourceName, DestinationName }) => `${SourceName}=>${DestinationName}`);

it('a write needs the permission for the stored destination, too, when that is in another case', async () => {
  await upsert('web', 'billing', { Action: 'deny' });
  const allows = (_resource: string, name: string): boolean => name === 'Billing';
  const onlyBilling: Authorizer = { accessorId: 'a', allows, allowsPrefix: allows, allowsAny: () => true };
  const lacks = `lacks permission 'intention:write' on "billing"`;
  await expect(upsert('web', 'Billing', { Action: 'allow' }, onlyBilling)).rejects.toThrow(lacks);
  await expect(deleteExact('web', 'Billing', onlyBilling)).rejects.toThrow(lacks);
  await expect(create({ SourceName: 'db', DestinationName: 'Billing', Action: 'allow' }, onlyBilling)).rejects.toThrow();
  expect(check('web', 'billing')).toBe(false);
});

it('an exact read tells the source in a peer from the local one', async () => {
  await upsert('web', 'db', { Action: 'deny' });
  await upsert('web', 'db', { Action: 'allow', SourcePeer: 'east' });
  const actions = ['web', 'peer:east/web', 'peer:west/web'].map((source) => getExact(source, 'db').value?.Action);
  expect(actions).toEqual(['deny', 'allow', undefined]);
});

describe('the deprecated intention API by id', () => {
  it('creates, reads, updates and deletes intentions', async () => {
    const id = await create({ SourceName: 'a', DestinationName: 'b', Action: 'allow', Description: 'd', Meta: { k: 'v' } });
    expect(get(id).value).toMatchObject({
      ID: id,
      SourceName: 'a',
      DestinationName: 'b',
      Action: 'allow',
      Precedence: 9,
      Meta: { k: 'v' },
    });
    const { CreatedAt } = get(id).value ?? { CreatedAt: '' };
    await update(id, { SourceName: 'a', DestinationName: 'b', Action: 'deny' });
    expect(get(id).value).toMatchObject({ ID: id, Action: 'deny', CreatedAt, CreateIndex: 1, ModifyIndex: 2 });
    await remove(id);
    expect(get(id).value).toBeNull();
    expect(server.read('ConfigEntry.List', configEntryReads['ConfigEntry.List'], { kind: '' }).value).toEqual([]);
  });

  it('takes times and ids from the command, not from the server that applies it', async () => {
    const id = await create({ SourceName: 'a', DestinationName: 'b', Action: 'allow' });
    expect(get(id).value?.CreatedAt).toBe('2026-01-01T00:00:00.000Z');
  });

  const refusals: readonly (readonly [string, Body, string])[] = [
    ['no action', { SourceName: 'a', DestinationName: 'c' }, "1 error occurred:\n\t* Action must be set to 'allow' or 'deny'\n\n"],
    ['no source', { DestinationName: 'c', Action: 'allow' }, '1 error occurred:\n\t* SourceName must be set\n\n'],
    [
      'a partial wildcard',
      { SourceName: 'a*', DestinationName: 'c', Action: 'allow' },
      "1 error occurred:\n\t* SourceName: wildcard character '*' cannot be used with partial values\n\n",
    ],
    ['an id', { ID: UNKNOWN_ID, SourceName: 'a', DestinationName: 'c', Action: 'allow' }, 'ID must be empty when creating a new intention'],
  ];
  for (const [what, body, message] of refusals) {
    it(`rejects ${what} without a log entry`, async () => {
      await expect(create(body)).rejects.toThrow(new LictorError('rejected', message));
      expect(server.store.appliedIndex).toBe(0);
    });
  }

  it('rejects a second intention for the same pair', async () => {
    await create({ SourceName: 'a', DestinationName: 'b', Action: 'allow' });
    await expect(create({ SourceName: 'a', DestinationName: 'b', Action: 'deny' })).rejects.toThrow(
      'Sources[1] defines "a" more than once',
    );
  });

  it('rejects unknown and malformed ids', async () => {
    expect(get(UNKNOWN_ID).value).toBeNull();
    expect(() => get('nope')).toThrow(
      new LictorError('invalid-argument', 'failed config entry lookup: index error: UUID must be 36 characters'),
    );
    await expect(remove(UNKNOWN_ID)).rejects.toThrow(`Cannot delete non-existent intention: '${UNKNOWN_ID}'`);
    await expect(update(UNKNOWN_ID, {})).rejects.toThrow(`Cannot modify non-existent intention: '${UNKNOWN_ID}'`);
  });

  it('cannot change the destination of an intention', async () => {
    const id = await create({ SourceName: 'a', DestinationName: 'b', Action: 'allow' });
    await expect(update(id, { SourceName: 'a', DestinationName: 'zz', Action: 'deny' })).rejects.toThrow(
      'Cannot modify Destination partition/namespace/name for an intention once it exists.',
    );
  });
});

describe('the intention API by exact names', () => {
  it('creates, updates and idempotently deletes intentions', async () => {
    await upsert('web', 'socat', { Action: 'deny', Description: 'x' });
    await upsert('web', 'default/socat', { Action: 'allow' });
    await upsert('*', 'socat', { Action: 'deny' });
    expect(getExact('web', 'socat').value).toMatchObject({ Action: 'allow', Precedence: 9, CreateIndex: 1, ModifyIndex: 3 });
    expect(getExact('none', 'socat').value).toBeNull();
    await deleteExact('web', 'socat');
    const { appliedIndex } = server.store;
    await deleteExact('web', 'socat');
    expect(server.store.appliedIndex).toBe(appliedIndex);
    expect(pairs(list().value)).toEqual(['*=>socat']);
  });

  it('returns Consul’s errors', async () => {
    await expect(upsert('web', 'socat', { Action: 'nope' })).rejects.toThrow("Sources[0].Action must be set to 'allow' or 'deny'");
    const Permissions = [{ Action: 'deny', HTTP: { PathExact: '/admin' } }];
    await expect(upsert('x', 'socat', { Permissions })).rejects.toThrow(
      'service "socat" has protocol "tcp", which is incompatible with L7 intentions permissions',
    );
    await expect(upsert('x', 'web', { Action: 'allow', Permissions })).rejects.toThrow(
      'Sources[0].Action must be omitted if Permissions are specified',
    );
    expect(() => getExact('a/b/c', 'd')).toThrow('Invalid SourceNS "b": Namespaces is a Consul Enterprise feature');
  });

  it('keeps all of many concurrent changes to one destination', async () => {
    const names = Array.from({ length: 50 }, (_, position) => `s${position}`);
    await Promise.all(names.map((name) => upsert(name, 'db', { Action: 'allow' })));
    expect(list().value).toHaveLength(names.length);
    await Promise.all(names.slice(1).map((name) => deleteExact(name, 'db')));
    expect(pairs(list().value)).toEqual(['s0=>db']);
  });

  it('requires intentions:write for the destination', async () => {
    const limited: Authorizer = {
      accessorId: 'a',
      allows: (resource, segment) => resource === 'intention' && segment === 'api',
      allowsPrefix: () => false,
      allowsAny: () => false,
    };
    const body = { SourceName: 'web', DestinationName: 'db', Action: 'allow' };
    await expect(create(body, limited)).rejects.toThrow(`lacks permission 'intention:write' on "db"`);
    await create(body);
    await create({ ...body, DestinationName: 'api' });
    expect(list(undefined, limited)).toMatchObject({ value: [{ DestinationName: 'api' }], isFiltered: true });
  });
});

describe('intentions for names that differ only by case (hashicorp/consul#16244)', () => {
  it('deny in every spelling of source and destination', async () => {
    await upsert('web', 'billing', { Action: 'deny' });
    expect([check('web', 'Billing'), check('WEB', 'BILLING'), check('web', 'billings')]).toEqual([false, false, true]);
    expect(match('destination', 'Billing').value.map(pairs)).toEqual([['web=>billing']]);
    expect(match('source', 'Web').value.map(pairs)).toEqual([['web=>billing']]);
  });

  it('are one intention with the latest spelling, which any spelling reads, replaces and deletes', async () => {
    await upsert('web', 'billing', { Action: 'deny' });
    await upsert('api', 'billing', { Action: 'deny' });
    await upsert('Web', 'BILLING', { Action: 'allow' });
    expect(list().value.map(({ SourceName, Action }) => [SourceName, Action])).toEqual([
      ['Web', 'allow'],
      ['api', 'deny'],
    ]);
    expect(getExact('wEB', 'Billing').value).toMatchObject({ SourceName: 'Web', DestinationName: 'billing' });
    await deleteExact('WEB', 'Billing');
    expect(pairs(list().value)).toEqual(['api=>billing']);
  });

  it('cannot be created twice through the API by id', async () => {
    const id = await create({ SourceName: 'web', DestinationName: 'billing', Action: 'deny' });
    const other = await create({ SourceName: 'api', DestinationName: 'Billing', Action: 'allow' });
    const repeated = 'defines "Web" more than once';
    await expect(create({ SourceName: 'Web', DestinationName: 'Billing', Action: 'allow' })).rejects.toThrow(repeated);
    await expect(update(other, { SourceName: 'Web', DestinationName: 'billing', Action: 'allow' })).rejects.toThrow(repeated);
    await update(id, { SourceName: 'WEB', DestinationName: 'BILLING', Action: 'deny' });
    expect(pairs(list().value)).toEqual(['WEB=>billing', 'api=>billing']);
  });
});

describe('reading intentions', () => {
  beforeEach(async () => {
    await upsert('*', '*', { Action: 'deny' });
    await upsert('*', 'api', { Action: 'deny' });
    await upsert('web', 'api', { Action: 'allow' });
    await upsert('web', 'socat', { Action: 'allow' });
    await upsert('web', '*', { Action: 'allow' });
  });

  it('lists by precedence, then by names', () => {
    expect(pairs(list().value)).toEqual(['web=>api', 'web=>socat', '*=>api', 'web=>*', '*=>*']);
    expect(pairs(list('Action == deny').value)).toEqual(['*=>api', '*=>*']);
  });

  it('matches by source or destination, highest precedence first', () => {
    const [api, other] = match('destination', 'api', 'other').value;
    expect([pairs(api ?? []), pairs(other ?? [])]).toEqual([
      ['web=>api', '*=>api', 'web=>*', '*=>*'],
      ['web=>*', '*=>*'],
    ]);
    expect(pairs(match('source', 'web').value[0] ?? [])).toEqual(['web=>api', 'web=>socat', '*=>api', 'web=>*', '*=>*']);
    expect(pairs(match('source', 'nobody').value[0] ?? [])).toEqual(['*=>api', '*=>*']);
  });

  it('wakes a blocking match only for changes of its destination and the wildcard', async () => {
    const before = match('destination', 'socat').index;
    await upsert('x', 'api', { Action: 'allow' });
    expect(match('destination', 'socat').index).toBe(before);
    await upsert('x', '*', { Action: 'allow' });
    expect(match('destination', 'socat').index).toBe(server.store.appliedIndex);
  });

  it('checks a pair by the intention of highest precedence, else by the default policy', async () => {
    expect([check('web', 'api'), check('q', 'api'), check('q', 'none'), check('web', 'none')]).toEqual([true, false, false, true]);
    await deleteExact('*', '*');
    expect([check('q', 'none', 'allow'), check('q', 'none', 'deny')]).toEqual([true, false]);
  });

  it('reports L7 permissions as denied', async () => {
    const entry = { Kind: 'service-defaults', Name: 'l7', Protocol: 'http' };
    await server.call('ConfigEntry.Apply', configEntryWrites['ConfigEntry.Apply'], { entry });
    await upsert('web', 'l7', { Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/' } }] });
    expect(check('web', 'l7')).toBe(false);
  });
});

describe('the upstreams that intentions imply', () => {
  const Destination = { Addresses: ['shop.test'], Port: 80 };
  const write = (entry: Body) => server.call('ConfigEntry.Apply', configEntryWrites['ConfigEntry.Apply'], { entry });
  const upstreams = (policy: 'allow' | 'deny', authorizer?: Authorizer) =>
    server.read('Intention.Upstreams', createIntentionReads(policy)['Intention.Upstreams'], { service: 'web' }, authorizer).value;

  beforeEach(async () => {
    for (const Name of ['web', 'api', 'db']) await write({ Kind: 'service-defaults', Name, Protocol: 'http' });
    await write({ Kind: 'service-defaults', Name: 'shop', Destination });
  });

  it('follow the default, with the service itself and without those that the token may not read', () => {
    const allows = (_resource: string, name: string): boolean => name !== 'db';
    expect(upstreams('deny')).toEqual([]);
    expect(upstreams('allow', { accessorId: 'a', allows, allowsPrefix: allows, allowsAny: () => true })).toEqual([
      { Name: 'api' },
      { Name: 'shop', Destination },
      { Name: 'web' },
    ]);
  });

  it('include the services that audit mode lets a caller reach', async () => {
    await upsert('web', 'api', { Action: 'deny', Audit: true });
    await write({ Kind: 'service-intentions', Name: 'db', Audit: true });
    expect(upstreams('deny')).toEqual([{ Name: 'db' }]);
    expect(upstreams('allow')).toHaveLength(4);
  });

  it("follow the strongest intention, count permissions as allowing, and ignore a peer's service of the same name", async () => {
    await upsert('*', '*', { Action: 'allow' });
    await upsert('web', '*', { Action: 'deny' });
    await upsert('*', 'api', { Action: 'deny' });
    await upsert('Web', 'api', { Permissions: [{ Action: 'allow', HTTP: { PathExact: '/' } }] });
    await upsert('*', 'db', { Action: 'allow' });
    await write({ Kind: 'service-intentions', Name: 'shop', Sources: [{ Name: 'web', Peer: 'east', Action: 'allow' }] });
    expect(upstreams('allow')).toEqual([{ Name: 'api' }, { Name: 'db' }]);
  });
});

describe('audit mode', () => {
  const AUDITED = { SourceName: 'web', DestinationName: 'db', Action: 'deny', Audit: true };
  const MESH = { Kind: 'mesh', AuditIntentions: true };
  const DB = { Kind: 'service-intentions', Name: 'db', Audit: true };
  const write = (entry: Body, authorizer?: Authorizer) =>
    server.call('ConfigEntry.Apply', configEntryWrites['ConfigEntry.Apply'], { entry }, authorizer);

  it('of a destination outlasts the writes and deletions of its intentions', async () => {
    await write(DB);
    await remove(await create(AUDITED));
    await upsert('web', 'db', { Action: 'deny' });
    expect(check('web', 'db')).toBe(true);
    await deleteExact('web', 'db');
    expect([check('web', 'DB', 'deny'), check('web', 'api', 'deny')]).toEqual([true, false]);
    expect(match('destination', 'db').value).toEqual([[]]);
  });

  it.each(['mesh', 'intention'])('of the mesh cannot be turned on without %s:write', async (lacking) => {
    const allows = (resource: string): boolean => resource !== lacking;
    await expect(write(MESH, { accessorId: 'a', allows, allowsPrefix: allows, allowsAny: allows })).rejects.toThrow(`${lacking}:write`);
  });

  it('is refused until all servers know it, and ignored in the command of an older leader', async () => {
    server = createEndpointHarness(new StateStore());
    const bySource = { ...DB, Audit: false, Sources: [{ Name: 'web', Action: 'deny', Audit: true }] };
    for (const entry of [MESH, DB, bySource]) await expect(write(entry)).rejects.toThrow('once all servers');
    await expect(upsert('web', 'db', AUDITED)).rejects.toThrow('once all servers');
    server.apply(INTENTION_APPLY, { operation: 'upsert', intention: request(AUDITED) });
    expect(check('web', 'db')).toBe(false);
  });
});
