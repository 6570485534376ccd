import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createTestCa } from '@lictor/pki/testing';
import type { ApiToken } from '@lictor/sdk';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startFakeAgent } from '../../testing/fake-agent.ts';
import { type LiveAgent, startLiveAgent } from '../../testing/live-agent.ts';
import { run, type RunResult } from '../../testing/run.ts';

const MANAGEMENT = randomUUID();
const RULES = 'key_prefix "café/" { policy = "read" }\n';
const cwd = mkdtempSync(join(tmpdir(), 'lictor-acl-'));
let agent: LiveAgent;
let bootstrap: RunResult;

const lictor = (line: string, stdin = ''): Promise<RunResult> =>
  run(line, { agent: agent.address, cwd, stdin, env: { CONSUL_HTTP_TOKEN: MANAGEMENT } });
const save = (name: string, content: string | Uint8Array): void => writeFileSync(join(cwd, name), content);

/** Runs a subcommand that must succeed, and returns its output. */
async function acl(line: string, stdin = ''): Promise<string> {
  const { exitCode, stdout, stderr } = await lictor(`acl ${line}`, stdin);
  if (exitCode !== 0) throw new Error(`acl ${line}: ${stderr}`);
  return stdout;
}
const json = async <T = { ID: string }>(line: string): Promise<T> => JSON.parse(await acl(`${line} -format=json`)) as T;
const createToken = (flags: string): Promise<ApiToken> => json(`token create ${flags}`);

/** The output without the values that differ from run to run. */
async function masked(line: string): Promise<string> {
  return (await acl(line)).replaceAll(/[0-9a-f-]{36}\b/g, '<id>').replaceAll(/\d{4}-\d\d-\d\d [\d:.]+ \+0000 UTC/g, '<time>');
}

beforeAll(async () => {
  agent = await startLiveAgent('-hcl', 'acl { enabled = true default_policy = "deny" }');
  bootstrap = await run('acl bootstrap -', { agent: agent.address, stdin: `${MANAGEMENT}\r\n` });
  for (const name of ['one', 'two']) await acl(`policy create -name ${name} -rules -`, RULES);
  await acl('role create -name team -policy-name two');
});
afterAll(async () => {
  await agent.stop();
  rmSync(cwd, { recursive: true });
});

describe('acl bootstrap', () => {
  it('prints the token, and the next steps without the secret on standard error', () => {
    expect(bootstrap.stdout).toContain(`\nSecretID:         ${MANAGEMENT}\n`);
    expect(bootstrap.stdout).toMatch(/ - global-management\n\n$/);
    expect(bootstrap.stderr).toContain('lictor acl set-agent-token agent');
    expect(bootstrap.stderr).not.toContain(MANAGEMENT);
  });
});

describe('acl policy', () => {
  it('creates, changes, lists and deletes a policy by its name or the prefix of its ID', async () => {
    const { ID } = await json('policy create -name p -description first -valid-datacenter dc1 -rules operator="read"');
    expect(await acl(`policy update -id ${ID.slice(0, 8)} -name q`)).toBe(
      `ID:           ${ID}\nName:         q\nDescription:  first\nDatacenters:  dc1\nRules:\noperator="read"\n`,
    );
    expect(await acl('policy read -name q -meta')).toMatch(/\nHash: {9}[0-9a-f]+\nCreate Index: \d+\nModify Index: \d+\n/);
    expect(await acl('policy list')).toContain(`q:\n   ID:           ${ID}\n   Description:  first\n   Datacenters:  dc1\n`);
    expect(await json('policy update -name q -no-merge')).toMatchObject({ Name: 'q', Description: '', Rules: '' });
    expect(await acl('policy delete -name q')).toBe(`Policy "${ID}" deleted successfully\n`);
    expect(await acl('policy list')).not.toContain(ID);
  });

  it('reads a policy whose name has a slash', async () => {
    expect(await acl('policy read -name builtin/global-read-only')).toContain('operator = "read"');
  });

  it.each([
    ['utf-8-bom', `\ufeff${RULES}`],
    ['utf-16', Buffer.from(`\ufeff${RULES}`, 'utf16le')],
    ['crlf', `# Keys\r\n${RULES.trim()}\r\n`],
    ['json', '{"key_prefix": {"café/": {"policy": "read"}}}'],
  ])('reads rules that are saved as %s', async (name, content) => {
    save(name, content);
    await acl(`policy create -name ${name} -rules @${name}`);
    const { AccessorID } = await createToken(`-policy-name ${name}`);
    expect(await acl(`explain ${AccessorID} key café/menu`)).toContain('read:  allowed');
  });

  it('keeps its rules when the file is empty', async () => {
    save('empty.hcl', '');
    await expect(acl('policy update -name one -rules @empty.hcl')).rejects.toThrow('empty.hcl is empty');
    expect(await acl('policy read -name one')).toContain(RULES);
  });

  it('names the file and line of a mistake', async () => {
    save('web.hcl', `${RULES}servce "web" { policy = "deny" }`);
    await expect(acl('policy create -name bad -rules @web.hcl')).rejects.toThrow(/web\.hcl:2.*did you mean service/);
  });
});

describe('acl token', () => {
  it('prints all grants of a token, and their rules with -expanded', async () => {
    const { AccessorID } = await createToken(
      '-description all -local -expires-ttl 1h -policy-name one -role-name team -service-identity web -node-identity n1:dc1 -templated-policy builtin/node -var name:n2',
    );
    await expect(await masked(`token read -accessor-id ${AccessorID}`)).toMatchFileSnapshot('testdata/token.txt');
    await expect(await masked(`token read -accessor-id ${AccessorID} -expanded`)).toMatchFileSnapshot('testdata/token-expanded.txt');
    expect(await json(`token update -id ${AccessorID} -description new`)).toMatchObject({
      Local: true,
      ExpirationTime: expect.any(String),
      TemplatedPolicies: [{ TemplateVariables: { Name: 'n2' } }],
    });
  });

  it.each([
    ['-description new', 'one web'],
    ['-policy-name two', 'two web'],
    ['-policy-name=', 'web'],
    ['-policy-id global-management', 'global-management web'],
    ['-append-policy-name two -append-policy-name one', 'one two web'],
    ['-merge-policies -policy-name two', 'one two web'],
    ['-append-role-name team', 'one team web'],
    ['-service-identity db', 'db one'],
    ['-append-service-identity db -append-service-identity web:dc1', 'db one web'],
    ['-append-node-identity n1:dc1', 'n1 one web'],
    ['-append-templated-policy builtin/dns', 'builtin/dns one web'],
  ])('update %s leaves the grants %s', async (flags, expected) => {
    const { AccessorID } = await createToken('-policy-name one -service-identity web');
    const output = await masked(`token update -accessor-id ${AccessorID.slice(0, 8)} ${flags}`);
    const names = [...output.matchAll(/^ {3}(?:<id> - )?(\S+)/gm)].map(([, name = '']) => name);
    expect(names.sort().join(' ')).toBe(expected);
  });

  it('clones, lists and deletes a token with chosen IDs', async () => {
    const [accessor, secret] = [randomUUID(), randomUUID()];
    await acl(`token create -accessor ${accessor} -secret - -policy-name one`, `${secret}\n`);
    expect(await json(`token read -self -token ${secret}`)).toMatchObject({ AccessorID: accessor });
    const clone = await acl(`token clone -accessor-id ${accessor}`);
    expect(await acl(`token delete -accessor-id ${accessor}`)).toBe(`Token "${accessor}" deleted successfully\n`);
    expect(await acl('token list')).toContain(clone);
    expect(await acl('token list')).not.toContain(secret);
  });
});

describe('acl role', () => {
  it('adds to the grants of a role, and replaces them with -no-merge', async () => {
    const { ID } = await json('role create -name r -description d -policy-name one');
    expect(await masked('role update -name r -service-identity web:dc1,dc2')).toBe(
      'ID:           <id>\nName:         r\nDescription:  d\nPolicies:\n   <id> - one\nService Identities:\n   web (Datacenters: dc1, dc2)\n\n',
    );
    await acl(`role update -id ${ID.slice(0, 8)} -no-merge -node-identity n1:dc1`);
    expect(await acl('role list')).toContain(`${ID}\n   Description:  \n   Node Identities:\n      n1 (Datacenter: dc1)\n`);
    await acl('role delete -name r');
    await expect(acl('role read -name r')).rejects.toThrow('No such role with name: r');
  });
});

describe('acl templated-policy', () => {
  it('lists, reads and previews templates', async () => {
    expect(await acl('templated-policy list')).toContain('builtin/dns\nbuiltin/node\n');
    expect(await acl('templated-policy read -name builtin/node -meta')).toMatch(/-var name:api\nSchema:.*Raw Template:/s);
    expect(await acl('templated-policy preview -name builtin/node -var name:n1')).toContain('node "n1" {');
    expect(await acl('templated-policy preview -file -', 'TemplatedPolicy "builtin/dns" {}')).toContain('query_prefix');
  });

  it.each([
    'TemplatedPolicy "builtin/service" { Name = "a" }\nTemplatedPolicy "builtin/service" { Name = "b" }',
    '{"TemplatedPolicy": {"builtin/service": [{"Name": "a"}, {"name": "b"}]}}',
  ])('grants every entry of the file %j', async (text) => {
    expect(await acl('token create -templated-policy-file -', text)).toMatch(/Name: a\n.*Name: b\n/s);
  });
});

describe('acl auth-method and binding-rule', () => {
  it('keep the fields that an update does not name', async () => {
    const key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ type: 'spki', format: 'pem' });
    const Config = { JWTValidationPubKeys: [key], ClaimMappings: { sub: 'name' } };
    await acl('auth-method create -name ci -type jwt -max-token-ttl 1h -config -', JSON.stringify(Config));
    expect(await json('auth-method update -name ci -display-name CI')).toMatchObject({ MaxTokenTTL: '1h0m0s', Config });
    expect(await acl('auth-method list')).toContain('ci:\n   Type:         jwt\n   DisplayName:  CI\n');

    const { ID } = await json('binding-rule create -method ci -bind-type templated-policy -bind-name builtin/node -bind-vars name=n1');
    await acl(`binding-rule update -id ${ID.slice(0, 8)} -selector value.name==a`);
    expect(await acl(`binding-rule read -id ${ID}`)).toContain('BindVars:     \n     - Name: n1\nSelector:     value.name==a\n');
    await acl(`binding-rule update -id ${ID} -no-merge -bind-name web`);
    expect(await acl('binding-rule list -method ci')).toContain('service\n   BindName:     web\n   Selector:     \n');
    await acl(`binding-rule delete -id ${ID}`);
    expect(await acl('binding-rule list')).toBe('');
    expect(await acl('auth-method delete -name ci')).toBe('Auth method "ci" deleted successfully\n');
  });

  it('configure Kubernetes by flags', async () => {
    save('ca.pem', (await createTestCa({ nowMs: Date.now() })).rootPem);
    save('jwt', `${['{"alg":"RS256"}', '{}', 'signature'].map((part) => Buffer.from(part).toString('base64url')).join('.')}\n`);
    await acl(
      'auth-method create -name k8s -type kubernetes -kubernetes-host https://a.test -kubernetes-ca-cert @ca.pem -kubernetes-service-account-jwt @jwt',
    );
    await acl('auth-method update -name k8s -kubernetes-host https://b.test');
    expect(await acl('auth-method read -name k8s')).toMatch(/Config:\n\{\n {2}"CACert": "-----BEGIN.*\n {2}"Host": "https:\/\/b.test"/);
  });
});

describe('acl translate-rules', () => {
  it('converts text without an agent', async () => {
    expect((await run('acl translate-rules -', { stdin: 'key "a" { policy = "read" }' })).stdout).toContain('key_prefix "a"');
  });

  it('asks an old Consul for the rules of a legacy token', async () => {
    const consul = await startFakeAgent({
      'GET /v1/acl/token/self': { body: { AccessorID: 'old' } },
      'GET /v1/acl/rules/translate/old': { text: 'rules' },
    });
    onTestFinished(() => consul.close());
    expect((await run('acl translate-rules -token-secret secret', { agent: consul.address })).stdout).toBe('rules\n');
  });
});

describe('acl explain', () => {
  it('shows the deciding rule, also to a token that may not read others', async () => {
    const { AccessorID, SecretID } = await createToken('-role-name team');
    const output = await masked(`explain ${AccessorID.slice(0, 8)} key café/menu`);
    await expect(output).toMatchFileSnapshot('testdata/explain.txt');
    for (const token of ['self', AccessorID]) expect(await masked(`explain -token ${SecretID} ${token} key café/menu`)).toBe(output);
    expect(await acl('explain anonymous operator')).toContain('denied; to allow it, add operator = "read"');
  });

  it('neither sends nor prints a secret that is given as TOKEN', async () => {
    const fake = await startFakeAgent({ 'GET /v1/acl/token/self': { body: {} }, 'GET /v1/acl/tokens': { body: [] } });
    onTestFinished(() => fake.close());
    const { stderr } = await run(`acl explain ${MANAGEMENT} operator`, { agent: fake.address });
    expect(stderr).toContain('No accessor ID begins with TOKEN');
    expect([stderr, ...fake.requests].join()).not.toContain(MANAGEMENT);
  });
});

describe('acl learn', () => {
  it('prints a policy with which the refused request succeeds', async () => {
    const { AccessorID: id, SecretID } = await createToken('-policy-name one');
    const missing = 'key "color" { policy = "write" }\n';
    await acl(`learn start ${id}`);
    await lictor(`kv get -token ${SecretID} café/menu`);
    expect((await lictor(`kv put -token ${SecretID} color blue`)).exitCode).toBe(1);
    await expect.poll(() => acl(`learn show ${id}`)).toBe(`key "café/menu" { policy = "read" }\n${missing}`);
    await acl(`learn stop ${id}`);
    expect(await acl(`learn show -missing ${id}`)).toBe(missing);
    expect(await acl('learn list')).toContain(`Learning:     false\n   Missing rules:\n      ${missing}`);

    await acl('policy create -name learned -rules -', await acl(`learn show ${id}`));
    await acl(`token update -accessor-id ${id} -policy-name learned`);
    expect((await lictor(`kv put -token ${SecretID} color blue`)).exitCode).toBe(0);
    expect(await acl('learn list')).toContain('No rule is missing.');
    await acl(`learn clear ${id}`);
    await expect(acl(`learn show ${id}`)).rejects.toThrow('Nothing is recorded');
  });
});

describe('a refusal', () => {
  it("has Consul's line, and the advice below it", async () => {
    const { SecretID } = await createToken('-policy-name one');
    await expect((await lictor(`kv put -token ${SecretID} a b`)).stderr.replaceAll(/[0-9a-f-]{36}/g, '<id>')).toMatchFileSnapshot(
      'testdata/refusal.txt',
    );
  });

  it('says where an unknown token came from', async () => {
    const file = join(cwd, 'token');
    save('token', 'wrong');
    const error = async (flags: readonly string[], env = {}): Promise<string> =>
      (await run(['kv', 'get', ...flags, 'a'], { agent: agent.address, env })).stderr;
    expect(await error(['-token=wrong'])).toContain('403 (ACL not found)\nThe token given by -token is unknown');
    expect(await error(['-token-file', file])).toContain('given by -token-file');
    expect(await error([], { CONSUL_HTTP_TOKEN: 'wrong' })).toContain('in CONSUL_HTTP_TOKEN is');
    expect(await error([], { CONSUL_HTTP_TOKEN_FILE: file })).toContain('CONSUL_HTTP_TOKEN_FILE');
    expect(await acl('set-agent-token default @token')).toBe('ACL token "default" set successfully\n');
    expect(await error([])).toContain("The agent's default token");
    await acl('set-agent-token default ');
    expect(await error([])).toContain('anonymous');
  });
});

describe('a mistake in the command line', () => {
  it.each([
    ['bootstrap', 'ACL bootstrap no longer allowed'],
    ['token create', 'Cannot create a token without'],
    ['token create -policy-name one -format yaml', 'Unknown format: yaml'],
    ['token create -policy-name one -local true -expires-ttl 1h', 'Too many arguments'],
    ['token create -node-identity n1', 'expecting NAME:DC'],
    ['token create -service-identity web:', 'Malformed -service-identity'],
    ['token create -templated-policy builtin/node -var nme:a', 'Unknown variable "nme"'],
    ['token update -accessor-id anonymous -policy-name one -append-policy-name two', 'Cannot combine'],
    ['token delete', 'Must specify the -accessor-id'],
    ['policy delete -id 0000', 'Partial policy ID is not unique'],
    ['policy delete -id x', 'No such policy ID with prefix: x'],
    ['policy update -name one -rules web.hcl', 'write -rules @web.hcl'],
    ['policy update -name one -rules -', 'is empty'],
    ['binding-rule delete', 'Must specify the -id'],
    ['auth-method create -name a -type kubernetes', "Missing required '-kubernetes-host' flag"],
    ['auth-method create -name a -type jwt -config @none.json', 'none.json'],
    ['set-agent-token agent -', 'is empty'],
    ['explain self key', 'needs a NAME'],
  ])('acl %s fails with: %s', async (line, message) => {
    expect(await lictor(`acl ${line}`)).toEqual({ exitCode: 1, stdout: '', stderr: expect.stringContaining(message) });
  });
});

describe('a policy with a skipped part', () => {
  const rules = 'key "a" { policy = "read" intention = "read" }';
  const warning = 'Rules:1:27: unknown key "intention": expected one of policy (skipped)';
  const api = async (path: string, body?: object): Promise<Record<string, unknown>> => {
    const write = body && { method: 'PUT', body: JSON.stringify(body) };
    const response = await fetch(`http://${agent.address}/v1/acl/${path}`, { ...write, headers: { 'x-consul-token': MANAGEMENT } });
    return (await response.json()) as Record<string, unknown>;
  };

  it('has Warnings in the answers of the API, which a client may send back', async () => {
    const created = await api('policy', { Name: 'stray-api', Rules: rules });
    const path = `policy/${String(created['ID'])}`;
    for (const answer of [created, await api(path), await api('policy/name/stray-api')])
      expect(answer).toMatchObject({ Rules: rules, Warnings: [warning] });
    expect(Object.keys(await api(path, { ...created, Rules: RULES }))).not.toContain('Warnings');
  });

  it('makes the commands warn on standard error', async () => {
    for (const line of ['create -rules -', 'read', 'update -description new']) {
      const result = await lictor(`acl policy ${line} -name stray-cli`, rules);
      expect(result, line).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(rules), stderr: `Warning: ${warning}\n` });
    }
  });
});
