import { describe, expect, it } from 'vitest';
import { ask, READ_NODES, serviceRules, startAclCluster } from './testing/harness.ts';

const FILTERED = 'X-Consul-Results-Filtered-By-ACLs';
const SOURCE = 'X-Lictor-Token-Source';

describe("the agent's own routes", () => {
  it('need the permission to everything that a registration creates or replaces', async () => {
    const { agent, manage, createToken } = await startAclCluster();
    await manage('PUT agent/service/register', { Name: 'db', Check: { CheckID: 'db-up', TTL: '1h' } }, agent);
    await manage('PUT agent/check/register', { Name: 'disk', TTL: '1h' }, agent);
    const web = await createToken(serviceRules('write', 'web'));
    const both = await createToken(serviceRules('write', 'web', 'web-sidecar-proxy'));
    const put = async (path: string, body?: object): Promise<string | number> => {
      const { status, text } = await ask(agent, web.secret, `PUT agent/${path}`, body);
      return /lacks permission '\w+:write' on "(.*)"/.exec(text)?.[1] ?? status;
    };
    const register = (fields: object) => put('service/register', { Name: 'web', Port: 1, ...fields });
    expect(await register({})).toBe(200);
    for (const ID of ['db', 'DB']) expect(await register({ ID })).toBe('db');
    expect(await register({ Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'db' } })).toBe('db');
    expect(await register({ Connect: { SidecarService: {} } })).toBe('web-sidecar-proxy');
    const owners = {
      'db-up': 'db',
      '_service_maintenance:db': 'db',
      disk: agent.name,
      serfHealth: agent.name,
      _node_maintenance: agent.name,
    };
    for (const [CheckID, owner] of Object.entries(owners)) {
      const Check = { CheckID, TTL: '1h' };
      expect(await register({ Check })).toBe(owner);
      expect(await register({ Connect: { SidecarService: { Token: both.secret, Check } } })).toBe(owner);
      expect(await put('check/register', { Name: CheckID, ServiceID: 'web', TTL: '1h' })).toBe(owner);
    }
    expect(await register({ Connect: { SidecarService: { Token: both.secret, Check: { TTL: '1h' } } } })).toBe(200);
    for (const path of ['check/pass/db-up', 'check/deregister/db-up', 'service/deregister/db']) expect(await put(path)).toBe('db');
    for (const path of ['check/pass/none', 'service/deregister/none']) expect(await put(path)).toBe(404);
    const reader = await createToken(serviceRules('read', 'web-sidecar-proxy'));
    expect((await ask(agent, reader.secret, 'GET agent/service/web-sidecar-proxy')).status).toBe(200);
  });

  it('say in a 403 whose token lacks which rule, and log one line', async () => {
    const log: string[] = [];
    const { agent, manage, createToken } = await startAclCluster({ onLog: (_agent, line) => log.push(line) });
    const { secret, accessor } = await createToken(READ_NODES);
    const headers = { 'X-Consul-Token': secret, [SOURCE]: 'flag' };
    const response = await fetch(`${agent.httpAddress}/v1/kv/it's;x`, { method: 'PUT', headers });
    expect((await response.text()).split('\n')).toEqual([
      `Permission denied: token with AccessorID '${accessor}' lacks permission 'key:write' on "it's;x"`,
      `Token: ${accessor} (from the flag -token)`,
      `Missing rule: key "it's;x" { policy = "write" }`,
      String.raw`Details: lictor acl explain ${accessor} key 'it'\''s;x'`,
    ]);
    const sourceOf = async (token: string, query = '') => (await ask(agent, token, `GET agent/self${query}`)).headers.get(SOURCE);
    expect([await sourceOf(''), await sourceOf('unknown'), await sourceOf('', `?token=${secret}`)]).toEqual([
      'anonymous',
      'header',
      'query',
    ]);
    await manage('PUT agent/token/default', { Token: secret }, agent);
    expect(await sourceOf('')).toBe('agent-default');
    expect((await ask(agent, 'unknown', 'GET agent/self')).text).toBe('ACL not found');
    expect(log.join()).toContain('key:write');
    expect(log.join()).not.toContain('Missing rule');
  });

  it('hide events from lists, indexes and waits', async () => {
    const { agent, manage, createToken } = await startAclCluster({ clients: 0 });
    const { secret } = await createToken('event "deploy" { policy = "read" }');
    const waiting = ask(agent, secret, 'GET event/list?index=1');
    await manage('PUT event/fire/hidden');
    const { text, headers } = await ask(agent, secret, 'GET event/list');
    expect([text, headers.get('X-Consul-Index'), headers.get(FILTERED)]).toEqual(['[]', '1', 'true']);
    expect((await ask(agent, '', 'GET event/list')).headers.get(FILTERED)).toBeNull();
    expect((await ask(agent, secret, 'PUT event/fire/deploy')).status).toBe(403);
    await manage('PUT event/fire/deploy');
    expect(JSON.parse((await waiting).text)).toMatchObject([{ Name: 'deploy' }]);
  });

  it("keep a service's token from replacing a server's own instance", async () => {
    const { agent, createToken } = await startAclCluster({ clients: 0 });
    const { secret } = await createToken(serviceRules('write', 'web'));
    expect((await ask(agent, secret, 'PUT agent/service/register', { Name: 'web', ID: 'Consul' })).status).toBe(403);
    expect((await ask(agent, secret, 'PUT agent/service/register', { Name: 'web', ID: 'web' })).status).toBe(200);
  });

  it('accept a permission at once that they have just refused', async () => {
    const { agent, createToken } = await startAclCluster();
    const token = await createToken(READ_NODES);
    for (const [at, path] of ['agent/connect/ca/leaf/', 'connect/intentions/match?cached&by=destination&name='].entries()) {
      expect((await ask(agent, token.secret, `GET ${path}web-${at}`)).status).toBe(403);
      await token.setRules(serviceRules('write', `web-${at}`));
      expect((await ask(agent, token.secret, `GET ${path}web-${at}`)).status).toBe(200);
    }
  });
});
