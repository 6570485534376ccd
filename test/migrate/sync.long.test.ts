import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { Secret } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LICTOR, type TestProcess, until } from '../support/process.ts';
import { CONSUL, IS_CONSUL_1_8, lictor as runLictor, Machine, restoreSnapshot, ROOT_TOKEN } from './machine.ts';

const MANAGEMENT = { Name: 'global-management' };
const IN_SYNC = /Consul and Lictor are in sync/;

interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

/** The tests continue each other, as the steps of one move. */
describe.skipIf(CONSUL === '')('migrate with a real Consul', () => {
  let consul: Machine;
  let lictor: Machine;
  let sync: TestProcess;
  let indexFlag: string;
  let revoked: Token;
  let syncToken: Token;
  let legacy: Pick<Token, 'SecretID'> | undefined;
  const put = <T>({ api }: Machine, path: string, body?: unknown): Promise<T> => api.http.write<T>('PUT', `/v1/${path}`, body);
  const remove = ({ api }: Machine, path: string): Promise<unknown> => api.http.write('DELETE', `/v1/${path}`);
  const get = async <T>({ api }: Machine, path: string): Promise<T> => (await api.http.query<T>(`/v1/${path}`)).value;
  const valueOf = async (key: string): Promise<string | undefined> => {
    const { value } = await lictor.api.kv.get(key);
    return value && Buffer.from(value.Value).toString();
  };
  const statusFor = async ({ SecretID }: Pick<Token, 'SecretID'>, path: string): Promise<number> =>
    (await fetch(`http://${lictor.address}/v1/${path}`, { headers: { 'X-Consul-Token': SecretID } })).status;
  const nodesOf = async ({ api }: Machine): Promise<string[]> => (await api.catalog.nodes()).value.map(({ Node }) => Node).sort();
  const passing = async (machine: Machine, path: string): Promise<string[]> =>
    (await get<{ Node: { Node: string } }[]>(machine, `health/${path}?passing`)).map(({ Node }) => Node.Node);
  const intend = (SourceName: string, DestinationName: string, Action: 'allow' | 'deny'): Promise<string> =>
    consul.api.connect.createIntention({ SourceName, DestinationName, Action });
  /** Waits until the leader has given the token an accessor. */
  const createLegacyToken = async (): Promise<Pick<Token, 'SecretID'>> => {
    const { ID } = await put<{ ID: string }>(consul, 'acl/create', { Type: 'client', Rules: 'key "" { policy = "read" }' });
    await until(async () => (await consul.api.http.query<Token>('/v1/acl/token/self', { token: new Secret(ID) })).value.AccessorID !== '');
    return { SecretID: ID };
  };
  const syncFlags = (): string[] => [`-consul-http-addr=${consul.address}`, `-consul-token=${syncToken.SecretID}`];
  const startSync = async (...flags: readonly string[]): Promise<void> => {
    sync = lictor.spawn('migrate', 'sync', ...syncFlags(), ...flags);
    await sync.waitFor(IN_SYNC);
  };

  beforeAll(async () => {
    const server = { server: true, bootstrap_expect: 1 };
    [consul, lictor] = await Promise.all([Machine.create('old', server), Machine.create('new', server)]);
    await Promise.all([consul.start(CONSUL), lictor.start(LICTOR)]);
    syncToken = await put(consul, 'acl/token', { Policies: [MANAGEMENT] });
    revoked = await put(consul, 'acl/token', { Policies: [MANAGEMENT] });
    for (const key of ['kept', 'changed', 'deleted']) await consul.api.kv.put(key, 'secret value');
    await consul.api.kv.put('leader', 'old', { acquire: await consul.api.session.create() });
    await intend('web', 'api', 'allow');
    await intend('batch', 'db', 'allow');
    await put(consul, 'config', { Kind: 'service-defaults', Name: 'gone', Protocol: 'http' });
    for (const Node of ['printer', 'sold'])
      await put(consul, 'catalog/register', { Node, Address: '127.0.0.9', Service: { Service: Node } });
    const Upstreams = [{ DestinationName: 'db', LocalBindPort: 1 }];
    const sidecar = { Check: { TTL: '1h', Status: 'passing', CheckID: 'api-sidecar' }, Proxy: { Upstreams } };
    await put(consul, 'agent/service/register', { Name: 'api', Port: 1, Connect: { SidecarService: sidecar } });
    await until(async () => (await passing(consul, 'connect/api')).length === 1);
  });
  afterAll(() => Promise.all([consul.destroy(), lictor.destroy()]));

  it('plan reports what carries over and what differs, without secrets', async () => {
    consul.configure('extra', { retry_join: [consul.gossipAddress] });
    const { code, stdout } = await runLictor('migrate', 'plan', ...consul.consulFlags, consul.configDir);
    consul.configure('extra', {});
    expect(code, stdout).toBe(0);
    for (const line of [
      'kv: 4 keys',
      'intentions: the intentions of 2 destinations',
      'config-entries: 1 service-defaults entry',
      'catalog: 1 agent with 2 service instances',
      'acl: 4 tokens',
      'locks: a lock excludes only programs of its own cluster, and these are held: leader\n    -> Stop all',
      "the addresses to join are those of Consul's agents",
      'Nothing blocks the move.',
    ])
      expect(stdout).toContain(line);
    for (const secret of [ROOT_TOKEN, revoked.SecretID, 'secret value']) expect(stdout).not.toContain(secret);
  });

  it('plan names the place of what blocks the move, as JSON', async () => {
    lictor.configure('extra', { no_such_key: true });
    const { code, stdout } = await runLictor('migrate', 'plan', '-format=json', ...consul.consulFlags, lictor.configDir);
    lictor.configure('extra', {});
    const { CanMove, Findings } = JSON.parse(stdout) as { CanMove: boolean; Findings: { Fact: string }[] };
    expect([code, CanMove]).toEqual([2, false]);
    expect(Findings[0]).toMatchObject({ Verdict: 'blocks', Subject: 'files' });
    expect(Findings[0]?.Fact).toMatch(/extra\.json:1.*no_such_key/);
  });

  it('sync refuses clusters that do not belong together, and a token that sees a part', async () => {
    const refusal = async (...flags: readonly string[]): Promise<string> => (await lictor.run('migrate', 'sync', '-once', ...flags)).stderr;
    expect(await refusal(...syncFlags(), '-snapshot-index=1')).toContain('restore a snapshot of this Consul in Lictor first');
    if (IS_CONSUL_1_8) legacy = await createLegacyToken();
    for (const Node of ['old', 'printer']) {
      const { ID } = await put<{ ID: string }>(consul, 'session/create', { Node, Behavior: 'delete', Checks: [], NodeChecks: [] });
      await consul.api.kv.put(`held/${Node}`, 'alive', { acquire: ID });
    }
    indexFlag = await restoreSnapshot(consul, lictor);
    const narrow = await put<Token>(consul, 'acl/token', { ServiceIdentities: [{ ServiceName: 'web' }] });
    const refusals = await Promise.all([
      refusal(...syncFlags()),
      refusal(...syncFlags(), '-snapshot-index=99999999'),
      refusal(...lictor.consulFlags, `-http-addr=${consul.address}`, indexFlag),
      refusal(...syncFlags(), `-consul-token=${narrow.SecretID}`, indexFlag),
    ]);
    expect(refusals).toEqual(
      ['needs -snapshot-index', 'has not restored', 'must be an agent of Consul', 'may see only a part'].map(
        (text) => expect.stringContaining(text) as unknown,
      ),
    );
    expect((await consul.api.kv.keys('lictor/')).value).toEqual([]);
  });

  it("repeats what has changed since the snapshot, and keeps Lictor's own rows", async () => {
    await consul.api.kv.put('changed', 'new', { flags: 2n ** 63n });
    await consul.api.kv.delete('deleted');
    await remove(consul, `acl/token/${revoked.AccessorID}`);
    await remove(consul, 'config/service-defaults/gone');
    await put(consul, 'catalog/deregister', { Node: 'sold' });
    const [ofBatch] = (await consul.api.connect.matchIntentions('source', 'batch')).value;
    await consul.api.connect.deleteIntention(ofBatch?.ID ?? '');
    await lictor.api.kv.put('own', 'of Lictor');
    await lictor.api.kv.put('kept', 'changed in Lictor');
    const own = await put<Token>(lictor, 'acl/token', { Policies: [MANAGEMENT] });

    await startSync(indexFlag);
    expect(await Promise.all(['changed', 'deleted', 'own', 'kept'].map(valueOf))).toEqual([
      'new',
      undefined,
      'of Lictor',
      'changed in Lictor',
    ]);
    expect((await lictor.api.kv.get('changed')).value?.Flags).toBe(2n ** 63n);
    expect([await statusFor(revoked, 'acl/tokens'), await statusFor(own, 'acl/tokens')]).toEqual([403, 200]);
    if (legacy !== undefined) expect(await statusFor(legacy, 'kv/kept')).toBe(200);
    expect(await get(lictor, 'config/service-defaults')).toEqual([]);
    expect(await get(lictor, 'connect/intentions')).toMatchObject(
      await get<{ ID: string }[]>(consul, 'connect/intentions').then((all) => all.map(({ ID }) => ({ ID }))),
    );
    expect(await nodesOf(lictor)).toEqual(['new', 'old-via-consul', 'printer']);
  });

  it("keeps the keys that Consul's sessions hold, when the snapshot's copies of those sessions end", async () => {
    for (const { ID } of await get<{ ID: string }[]>(lictor, 'session/list')) await lictor.api.session.destroy(ID);
    expect(await Promise.all(['held/old', 'held/printer'].map(valueOf))).toEqual(['alive', 'alive']);
  });

  it('keeps an entry whose name changes case, and the intentions for each spelling of a destination', async () => {
    for (const Name of ['Cart', 'cart']) {
      await put(consul, 'config', { Kind: 'service-resolver', Name, ConnectTimeout: '3s' });
      await intend(`to-${Name === 'cart' ? 'lower' : 'upper'}`, Name, 'deny');
      // Passes do not overlap, so the second of these entries arrives after the pass that copied the changes above has ended.
      for (const ConnectTimeout of ['1s', '2s']) {
        await put(consul, 'config', { Kind: 'service-resolver', Name: 'marker', ConnectTimeout });
        await expect.poll(() => get(lictor, 'config/service-resolver/marker')).toMatchObject({ ConnectTimeout });
      }
    }
    expect.soft(await get(lictor, 'config/service-resolver')).toMatchObject([{ Name: 'cart' }, { Name: 'marker' }]);
    await expect.poll(() => get(lictor, 'config/service-intentions/cart')).toHaveProperty('Sources.length', 2);
  });

  it('follows keys whose names are unusual in a URL', async () => {
    const keys = ['odd/', 'odd/ ?#%2F+é', 'odd/../b', 'odd/./c', 'odd//a'];
    await consul.api.txn.apply(keys.map((Key) => ({ KV: { Verb: 'set', Key, Value: 'x' } })));
    await expect.poll(() => get(lictor, 'kv/odd?keys')).toEqual(keys);
    await consul.api.kv.delete('odd', { recurse: true });
    await expect.poll(async () => (await lictor.api.kv.keys('odd')).value).toEqual([]);
  });

  it('follows policies, roles, tokens, auth methods and binding rules, with their IDs and secrets', async () => {
    const policy = await put<{ ID: string }>(consul, 'acl/policy', { Name: 'reader', Rules: 'key "kept" { policy = "read" }' });
    const role = await put<{ ID: string }>(consul, 'acl/role', { Name: 'readers', Policies: [{ ID: policy.ID }] });
    const token = await put<Token>(consul, 'acl/token', { Roles: [{ ID: role.ID }], ExpirationTTL: '1h' });
    const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ type: 'spki', format: 'pem' });
    await put(consul, 'acl/auth-method', { Name: 'ci', Type: 'jwt', MaxTokenTTL: '5m', Config: { JWTValidationPubKeys: [key] } });
    const rule = await put<{ ID: string }>(consul, 'acl/binding-rule', { AuthMethod: 'ci', BindType: 'role', BindName: 'readers' });
    await expect.poll(() => statusFor(token, 'kv/kept')).toBe(200);
    await expect.poll(() => get(lictor, 'acl/binding-rules')).toMatchObject([{ ID: rule.ID, BindName: 'readers' }]);
    expect(await get(lictor, `acl/token/${token.AccessorID}`)).toMatchObject({
      Roles: [{ ID: role.ID }],
      ExpirationTime: expect.any(String) as unknown,
    });

    await put(consul, `acl/policy/${policy.ID}`, { Name: 'reader', Rules: '' });
    await expect.poll(() => statusFor(token, 'kv/kept')).toBe(403);
    await remove(consul, 'acl/auth-method/ci');
    await expect.poll(() => get(lictor, 'acl/auth-methods')).toEqual([]);
  });

  it('follows intentions and config entries that depend on each other', async () => {
    const id = await intend('*', 'db', 'allow');
    await intend('batch', 'db', 'deny');
    const verdicts = (): Promise<boolean[]> =>
      Promise.all(['web', 'batch'].map(async (source) => (await lictor.api.connect.intentionCheck(source, 'db')).Allowed));
    await expect.poll(verdicts).toEqual([true, false]);
    await consul.api.connect.deleteIntention(id);
    await expect.poll(verdicts).toEqual([false, false]);

    await put(consul, 'config', { Kind: 'service-defaults', Name: 'shop', Protocol: 'http' });
    await put(consul, 'config', { Kind: 'service-router', Name: 'shop', Routes: [{ Destination: { RequestTimeout: '3s' } }] });
    await expect.poll(() => get(lictor, 'config/service-router')).toMatchObject([{ Routes: [{ Destination: { RequestTimeout: '3s' } }] }]);
    await remove(consul, 'config/service-router/shop');
    await put(consul, 'config', { Kind: 'service-defaults', Name: 'shop', Protocol: 'tcp' });
    await expect.poll(() => get(lictor, 'config/service-defaults/shop')).toMatchObject({ Protocol: 'tcp' });
  });

  it('shows the services and sidecars of each side in the other, with their health, and copies no copy', async () => {
    const sidecar = {
      Check: { TTL: '1h', Status: 'passing', CheckID: 'db-sidecar' },
      Proxy: { Upstreams: [{ DestinationName: 'api', LocalBindPort: 2 }] },
    };
    await put(lictor, 'agent/service/register', { Name: 'db', Port: 2, Tags: ['v2'], Connect: { SidecarService: sidecar } });
    await expect.poll(() => passing(consul, 'connect/db')).toEqual(['new-via-lictor']);
    expect(await passing(lictor, 'connect/api')).toEqual(['old-via-consul']);
    expect(await get(consul, 'health/connect/db')).toMatchObject([
      { Service: { Tags: ['v2'], Proxy: { Upstreams: [{ DestinationName: 'api' }] } } },
    ]);
    expect(await get(lictor, 'health/connect/api')).toMatchObject([{ Service: { Proxy: { Upstreams: [{ DestinationName: 'db' }] } } }]);
    expect([await passing(consul, 'service/consul'), await passing(lictor, 'service/consul')]).toEqual([['old'], ['new']]);

    for (const [from, to, service] of [
      [consul, lictor, 'api'],
      [lictor, consul, 'db'],
    ] as const) {
      await from.api.agent.updateCheck(`${service}-sidecar`, 'critical');
      await expect.poll(() => passing(to, `connect/${service}`)).toEqual([]);
      await from.api.agent.updateCheck(`${service}-sidecar`, 'passing');
      await expect.poll(() => passing(to, `connect/${service}`)).toHaveLength(1);
    }
    expect(await nodesOf(consul)).toEqual(['new-via-lictor', 'old', 'printer']);
    expect(await nodesOf(lictor)).toEqual(['new', 'old-via-consul', 'printer']);

    await put(consul, 'catalog/deregister', { Node: 'new-via-lictor' });
    await expect.poll(() => passing(consul, 'connect/db')).toEqual(['new-via-lictor']);
  });

  it('leaves a key alone while a session of Lictor holds its lock', async () => {
    const session = await lictor.api.session.create();
    await lictor.api.kv.put('job', 'in Lictor', { acquire: session });
    await consul.api.kv.put('job', 'in Consul');
    await sync.waitFor(/"job" is not current: a session in Lictor holds its lock/);
    expect(await valueOf('job')).toBe('in Lictor');
    await lictor.api.session.destroy(session);
    await expect.poll(() => valueOf('job')).toBe('in Consul');
  });

  it('removes nothing while its token is narrowed', async () => {
    const from = sync.output.length;
    const blind = await put<{ ID: string }>(consul, 'acl/policy', { Name: 'blind', Rules: 'key "changed" { policy = "deny" }' });
    await put(consul, `acl/token/${syncToken.AccessorID}`, { Policies: [MANAGEMENT, { ID: blind.ID }] });
    await consul.api.kv.put('meanwhile', 'yes');
    await sync.waitFor(/migrate\.kv: Consul cannot be read/, from);
    await put(consul, `acl/token/${syncToken.AccessorID}`, { Policies: [MANAGEMENT] });
    await expect.poll(() => valueOf('meanwhile')).toBe('yes');
    expect(sync.output.slice(from)).not.toMatch(/removed=[1-9]/);
  });

  it('catches up after it was killed, and after each side was away', async () => {
    const token = await put<Token>(consul, 'acl/token', { SecretID: randomUUID(), Policies: [MANAGEMENT] });
    await expect.poll(() => statusFor(token, 'acl/tokens')).toBe(200);
    await sync.stop('SIGKILL');
    await remove(consul, `acl/token/${token.AccessorID}`);
    await consul.api.kv.delete('meanwhile');
    await startSync();
    expect([await statusFor(token, 'acl/tokens'), await valueOf('meanwhile'), await valueOf('own')]).toEqual([403, undefined, 'of Lictor']);

    await consul.agent.stop('SIGKILL');
    await sync.waitFor(/catalog: Consul cannot be read/);
    expect(await passing(lictor, 'connect/api')).toEqual(['old-via-consul']);
    await lictor.agent.stop('SIGKILL');
    await consul.start(CONSUL);
    await consul.api.kv.put('later', 'yes');
    expect(await passing(consul, 'connect/db')).toEqual(['new-via-lictor']);
    await lictor.start(LICTOR);
    await expect.poll(() => valueOf('later')).toBe('yes');
    expect(await sync.stop('SIGTERM')).toBe(0);
    expect(sync.output).not.toContain(token.SecretID);
  });

  it('reports a legacy token, and a rotated root until both sides have it', async () => {
    if (IS_CONSUL_1_8) await createLegacyToken();
    const PrivateKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' });
    await put(consul, 'connect/ca/configuration', {
      Provider: 'consul',
      Config: { PrivateKey, LeafCertTTL: '72h', IntermediateCertTTL: '8760h' },
    });
    const { code, stdout } = await lictor.run('migrate', 'sync', '-once', ...syncFlags());
    expect(code).toBe(2);
    expect(stdout).toContain('Consul and Lictor sign with different roots');
    expect(stdout.includes('it is a legacy token')).toBe(IS_CONSUL_1_8);

    const RootCert = (await consul.api.connect.caRoots()).value.Roots.find(({ Active }) => Active)?.RootCert;
    await put(lictor, 'connect/ca/configuration', { Provider: 'consul', Config: { PrivateKey, RootCert } });
    expect((await lictor.run('migrate', 'sync', '-once', ...syncFlags())).stdout).not.toContain('different roots');
  });

  it('finish waits until one side has all services, and leaves nothing behind', async () => {
    expect((await lictor.run('migrate', 'finish', ...consul.consulFlags)).stderr).toContain('Move old first');
    await consul.api.agent.deregisterService('api');
    await expect
      .poll(() => passing(consul, 'service/api').then(async (nodes) => [...nodes, ...(await passing(consul, 'connect/api'))]))
      .toEqual([]);
    await lictor.must('migrate', 'finish', ...consul.consulFlags);
    expect([await nodesOf(consul), await nodesOf(lictor)]).toEqual([
      ['old', 'printer'],
      ['new', 'printer'],
    ]);
    for (const { api } of [consul, lictor]) expect((await api.kv.keys('lictor/')).value).toEqual([]);
  });
});
