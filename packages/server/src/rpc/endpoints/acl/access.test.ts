import {
  aclPolicy,
  aclRole,
  aclTokenRequest,
  ANONYMOUS_ACCESSOR_ID,
  type CallOptions,
  decode,
  type ReadMethod,
  Secret,
} from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DEFAULT_ACL_CONFIG, type ServerAclConfig } from '../../../acl/config.ts';
import { registration } from '../../../testing/endpoints.ts';
import { createTestServer } from '../../../testing/index.ts';

const root = { token: new Secret('root') };
const entry = (Key: string) => ({ Key, Value: new Uint8Array(), Flags: 0, Session: '', ModifyIndex: 0 });

async function start(acl: Partial<ServerAclConfig> = {}) {
  const server = await createTestServer({
    acl: { ...DEFAULT_ACL_CONFIG, defaultPolicy: 'deny', initialManagementToken: root.token, ...acl },
  });
  onTestFinished(() => server.stop());
  const call = server.port.call.bind(server.port);
  let count = 0;
  const policy = async (Rules: string, more = {}) =>
    (await call('ACL.PolicySet', decode(aclPolicy, { Name: `p${++count}`, Rules, ...more }), root)).value;
  return {
    server,
    call,
    policy,
    tokenWith: async (rules: string, more = {}) => {
      const own = await policy(rules);
      const { value } = await call(
        'ACL.TokenSet',
        { token: decode(aclTokenRequest, { Policies: [{ ID: own.ID }], ...more }), isCreate: true },
        root,
      );
      return {
        id: value.AccessorID,
        token: new Secret(value.SecretID),
        setRules: (Rules: string) => call('ACL.PolicySet', { ...own, Rules }, root),
      };
    },
    put: (key: string, as: CallOptions = root) => call('KVS.Apply', { operation: 'set', entry: entry(key) }, as),
    register: (body: Record<string, unknown>, as: CallOptions = root) => call('Catalog.Register', registration(body), as),
    record: async (id: string) => (await call('ACL.LearnList', { id }, root)).value[0],
  };
}

describe('a blocked query', () => {
  it('ends when its token expires', async () => {
    const { server, call, tokenWith, put } = await start();
    const { token } = await tokenWith('key "a" { policy = "read" }', { ExpirationTTL: '1m' });
    const { index } = await put('a');
    const ended = vi.fn();
    call('KVS.Get', { key: 'a' }, { token, query: { minIndex: index } }).then(ended, ended);
    await server.clock.advance(59_900);
    expect(ended).not.toHaveBeenCalled();
    await server.clock.advance(200);
    expect(ended).toHaveBeenCalledWith(expect.objectContaining({ message: 'ACL not found' }));
  });

  it('is refused when a policy of its role is deleted', async () => {
    const { call, policy, tokenWith, put } = await start();
    const { ID } = await policy('key "a" { policy = "read" }');
    await call('ACL.RoleSet', decode(aclRole, { Name: 'r', Policies: [{ ID }] }), root);
    const { token } = await tokenWith('', { Roles: [{ Name: 'r' }] });
    await put('a');
    const { meta } = await call('KVS.Get', { key: 'a' }, { token });
    const blocked = call('KVS.Get', { key: 'a' }, { token, query: { minIndex: meta.index } }).catch(String);
    await call('ACL.PolicyDelete', { id: ID }, root);
    expect(await blocked).toContain(`lacks permission 'key:read' on "a"`);
  });

  it('for keys sleeps through changes of hidden ones, and wakes at the removal of a readable one', async () => {
    const { call, tokenWith, put } = await start();
    const { token } = await tokenWith('key_prefix "pub/" { policy = "read" }');
    const blocked = call('KVS.List', { prefix: '' }, { token, query: { minIndex: (await put('pub/a')).index } });
    await put('secret');
    const { index } = await call('KVS.Apply', { operation: 'delete', entry: entry('pub/a') }, root);
    expect(await blocked).toMatchObject({ value: [], meta: { index } });
  });
});

describe('the index and the header of an answer', () => {
  it.each<[ReadMethod, object]>([
    ['KVS.List', { prefix: '' }],
    ['KVS.ListKeys', { prefix: 'sec', separator: '' }],
    ['Txn.Read', { operations: [{ KV: { ...entry('sec'), Verb: 'get-tree' } }] }],
    ['Txn.Read', { operations: [{ KV: { ...entry('secret'), Verb: 'get' } }] }],
    ['Catalog.ServiceNodes', { service: 'secret' }],
    ['Catalog.NodeServices', { node: 'secret' }],
    ['Health.ServiceNodes', { service: 'secret' }],
    ['Health.ServiceChecks', { service: 'secret' }],
    ['Health.NodeChecks', { node: 'secret' }],
  ])('of %s do not tell whether a hidden object exists', async (method, request) => {
    const { call, tokenWith, put, register } = await start();
    const as = await tokenWith('key_prefix "pub/" { policy = "read" }');
    const before = await call(method, request as never, as);
    await put('secret');
    await register({ Node: 'secret', Service: { Service: 'secret' }, Check: { Name: 'c', ServiceID: 'secret' } });
    expect(await call(method, request as never, as)).toEqual(before);
    expect(before.meta.resultsFilteredByAcls).toBe(true);
  });

  it('of one key stay those of the key, for compare-and-set with a younger token', async () => {
    const { call, tokenWith, put } = await start();
    const { index } = await put('a');
    expect((await call('KVS.Get', { key: 'a' }, await tokenWith('key "a" { policy = "read" }'))).meta.index).toBe(index);
  });
});

describe('a write needs the permission for what it replaces', () => {
  it.each([
    ['', "'node:write'"],
    ['db', "'service:write'"],
  ])('a check of the service %j', async (ServiceID, permission) => {
    const { tokenWith, register } = await start();
    await register({ Node: 'n', Service: { Service: 'db' }, Check: { Name: 'c', ServiceID } });
    const web = await tokenWith('service "web" { policy = "write" }');
    const withCheck = (Name: string) => register({ Node: 'n', Service: { Service: 'web' }, Check: { Name, ServiceID: 'web' } }, web);
    await withCheck('own');
    await expect(withCheck('c')).rejects.toThrow(permission);
  });

  it('the node that has the id', async () => {
    const { tokenWith, register } = await start();
    const ID = '11111111-2222-3333-4444-555555555555';
    await register({ Node: 'other', ID });
    await expect(register({ Node: 'own', ID }, await tokenWith('node "own" { policy = "write" }'))).rejects.toThrow(
      'the node to which the ID',
    );
  });
});

it('a config entry needs service:read for the services that it leads to', async () => {
  const { call, tokenWith } = await start();
  const as = await tokenWith('service "web" { policy = "write" }');
  const redirect = { entry: { Kind: 'service-resolver', Name: 'web', Redirect: { Service: 'db' } } };
  await expect(call('ConfigEntry.Apply', redirect, as)).rejects.toThrow(`'service:read' on "db"`);
});

it('the key list policy asks for list on the prefix', async () => {
  const { call, tokenWith } = await start({ hasKeyListPolicy: true });
  const as = await tokenWith('key_prefix "" { policy = "read" } key_prefix "a/" { policy = "list" }');
  await call('KVS.List', { prefix: 'a/' }, as);
  await expect(call('KVS.ListKeys', { prefix: '', separator: '' }, as)).rejects.toThrow("'key:list'");
});

it('policies and identities count only in their datacenters', async () => {
  const { call, policy, tokenWith } = await start();
  const { ID } = await policy('operator = "read"', { Datacenters: ['dc2'] });
  const as = await tokenWith('', { Policies: [{ ID }], NodeIdentities: [{ NodeName: 'n', Datacenter: 'dc1' }] });
  const origins = async (datacenter: string) =>
    (await call('ACL.ResolveToken', { datacenter }, as)).value?.sources.map(({ origin }) => origin);
  expect([await origins('dc1'), await origins('dc2')]).toEqual([['node identity "n"'], ['policy "p1"']]);
});

it('an explanation has the deciding rule first, and suggests only rules that would help', async () => {
  const { call, tokenWith } = await start();
  const as = await tokenWith('service "db" { policy = "deny" }', { ServiceIdentities: [{ ServiceName: 'web' }] });
  expect((await call('ACL.Explain', { id: as.id, resource: 'service', segment: 'db' }, root)).value).toMatchObject({
    Decisions: [
      { Allow: false, Grant: '' },
      { Allow: false, Grant: '' },
    ],
    Rules: [
      { Rule: 'service "db" { policy = "deny" }', Origin: 'policy "p1"', Decides: true },
      { Rule: 'service_prefix "" { policy = "read" }', Origin: 'service identity "web"', Decides: false },
    ],
  });
  const own = await call('ACL.Explain', { id: '', resource: 'service', segment: 'api' }, as);
  expect(own.value.Decisions.map(({ Grant }) => Grant)).toEqual(['', 'service "api" { policy = "write" }']);
});

describe('learning mode', () => {
  it('turns the work of a token with wide permissions into the least policy, which suffices for it', async () => {
    const { call, tokenWith, put, register, record } = await start();
    const as = await tokenWith('', { Policies: [{ Name: 'global-management' }] });
    const work = async (options: CallOptions) => {
      await put('app/lock', options);
      await call('KVS.List', { prefix: 'app/' }, options);
      await call('KVS.Get', { key: 'app/color' }, options);
      await call('PreparedQuery.List', {}, options);
      await register({ Node: 'n', Service: { Service: 'web' } }, options);
      return (await call('Health.ServiceNodes', { service: 'web' }, options)).value;
    };
    await call('ACL.LearnSet', { id: as.id, operation: 'start' }, root);
    const answer = await work(as);
    const Rules = `key "app/lock" { policy = "write" }
key_prefix "app/" { policy = "read" }
node "n" { policy = "write" }
service "web" { policy = "write" }
`;
    await expect.poll(() => record(as.id)).toMatchObject({ Learning: true, Rules, MissingRules: '' });
    expect(await work(await tokenWith(Rules))).toEqual(answer);
    await call('ACL.TokenDelete', { id: as.id }, root);
    expect(await record(as.id)).toBeUndefined();
  });

  it('grants nothing, and shows a refusal until it is granted', async () => {
    const { call, tokenWith, put, record } = await start();
    const as = await tokenWith('');
    await call('ACL.LearnSet', { id: as.id, operation: 'start' }, root);
    await expect(put('a', as)).rejects.toThrow("'key:write'");
    await expect.poll(() => record(as.id)).toMatchObject({ MissingRules: 'key "a" { policy = "write" }\n' });
    await as.setRules('key "a" { policy = "write" }');
    expect(await record(as.id)).toMatchObject({ MissingRules: '' });
  });
});

describe('log-only mode', () => {
  it('lets unknown tokens pass as anonymous, but not to the ACLs', async () => {
    const { call, put, record } = await start({ isLogOnly: true });
    await put('a', { token: new Secret('left over') });
    await expect.poll(() => record(ANONYMOUS_ACCESSOR_ID)).toMatchObject({ MissingRules: 'key "a" { policy = "write" }\n' });
    await expect(call('ACL.PolicyList', {})).rejects.toThrow("'acl:read'");
  });

  it('records a query that is still blocked again after the record was cleared', async () => {
    const { call, record } = await start({ isLogOnly: true });
    call('Health.ServiceNodes', { service: 'web' }, { query: { minIndex: 1000 } }).catch(String);
    await expect.poll(() => record(ANONYMOUS_ACCESSOR_ID)).toBeDefined();
    await call('ACL.LearnSet', { id: ANONYMOUS_ACCESSOR_ID, operation: 'clear' }, root);
    await expect.poll(() => record(ANONYMOUS_ACCESSOR_ID)).toMatchObject({ MissingRules: 'service "web" { policy = "read" }\n' });
  });

  it('limits a record for each resource, and says so', async () => {
    const { call, record } = await start({ isLogOnly: true });
    for (let each = 0; each < 1100; each++) await call('KVS.Get', { key: `k${each}` });
    await call('Operator.Usage', {});
    await expect.poll(async () => (await record(ANONYMOUS_ACCESSOR_ID))?.Observations.length).toBe(1001);
    expect(await record(ANONYMOUS_ACCESSOR_ID)).toMatchObject({ Truncated: true, Rules: expect.stringContaining('operator') });
  });
});
