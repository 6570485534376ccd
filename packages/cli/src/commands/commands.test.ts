import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { type FakeAgent, type RecordedResponse, startFakeAgent } from '../testing/fake-agent.ts';
import { run } from '../testing/run.ts';

// The answers are recorded: these tests cover arguments and rendering. The replay in the conformance package runs every command against a
// live agent.
let agent: FakeAgent;
const folder = mkdtempSync(join(tmpdir(), 'lictor-cli-'));
afterEach(() => agent.close());
afterAll(() => rmSync(folder, { recursive: true }));

async function against(
  answers: Readonly<Record<string, RecordedResponse>>,
  commandLine: string | readonly string[],
  stdin?: string,
): ReturnType<typeof run> {
  agent = await startFakeAgent(answers);
  return run(commandLine, { agent: agent.address, cwd: folder, ...(stdin === undefined ? {} : { stdin }) });
}

const FOO = { Key: 'foo', Flags: 7, Value: 'YmFy', Session: '', LockIndex: 0, CreateIndex: 18, ModifyIndex: 20 };

describe('kv', () => {
  it('put writes data from standard input and files, with conditions', async () => {
    writeFileSync(join(folder, 'val.txt'), 'from file');
    expect(await against({ 'PUT /v1/kv/a/b': { text: 'true' } }, 'kv put -cas -modify-index=5 -flags=9 a/b -', 'piped')).toEqual({
      exitCode: 0,
      stdout: 'Success! Data written to: a/b\n',
      stderr: '',
    });
    await run('kv put a/b @val.txt', { agent: agent.address, cwd: folder });
    expect(agent.requests).toEqual(['PUT /v1/kv/a/b?cas=5&flags=9 piped', 'PUT /v1/kv/a/b from file']);
  });

  it('get -detailed shows all fields of an entry', async () => {
    const { stdout } = await against({ 'GET /v1/kv/foo': { body: [FOO] } }, 'kv get -detailed /foo');
    expect(stdout).toBe(
      'CreateIndex      18\nFlags            7\nKey              foo\nLockIndex        0\nModifyIndex      20\nSession          -\nValue            bar\n',
    );
  });

  it('get prints any bytes unchanged', async () => {
    const answers = { 'GET /v1/kv/foo': { body: [{ ...FOO, Value: Buffer.from([0xff, 0x00, 0x0a]).toString('base64') }] } };
    expect((await against(answers, 'kv get -base64 foo')).stdout).toBe('/wAK\n');
  });

  it('get lists keys and prefixes', async () => {
    const { stdout } = await against({ 'GET /v1/kv/': { body: [FOO, { ...FOO, Key: 'g', Value: null }] } }, 'kv get -recurse -stale');
    expect(stdout).toBe('foo:bar\ng:\n');
    expect(agent.requests).toEqual(['GET /v1/kv/?recurse=&stale=']);
  });

  it('import reads the output of export, including 64-bit flags', async () => {
    const flags = '18446744073709551615';
    const text = `[{"Key":"d/","Flags":${flags},"Value":"aGk=","CreateIndex":1,"ModifyIndex":1,"LockIndex":0}]`;
    const { stdout } = await against({ 'GET /v1/kv/': { text } }, 'kv export');
    expect(stdout).toBe(`[\n\t{\n\t\t"key": "d/",\n\t\t"flags": ${flags},\n\t\t"value": "aGk="\n\t}\n]\n`);
    await agent.close();
    const imported = await against({ 'PUT /v1/kv/p/d/': { text: 'true' } }, ['kv', 'import', '-prefix=p', '-'], stdout);
    expect(imported.stdout).toBe('Imported: p/d/\n');
    expect(agent.requests).toEqual([`PUT /v1/kv/p/d/?flags=${flags} hi`]);
  });

  it('import keeps a key with two slashes, which would overwrite another one if it were cleaned', async () => {
    await against({ 'PUT /v1/kv/a//b': { text: 'true' } }, ['kv', 'import', '[{"key":"a//b","value":"eA=="}]']);
    expect(agent.requests).toEqual(['PUT /v1/kv/a//b x']);
  });

  it('an invalid command line is explained without a request', async () => {
    const failures: Readonly<Record<string, string>> = {
      'kv put': 'Error! Missing KEY argument',
      'kv put a b c': 'Error! Too many arguments (expected 1 or 2, got 3)',
      'kv put -base64 a aGk=!': 'Error! Cannot base 64 decode data: illegal base64 data at input byte 4',
      'kv put -release a b': 'Error! Missing -session (required with -acquire and -release)',
      'kv get': 'Error! Missing KEY argument',
      'kv delete -recurse -cas -modify-index=1 a': 'Cannot specify both -cas and -recurse!',
      'kv delete -modify-index=1 a': 'Cannot specify -modify-index without -cas!',
      'kv import': 'Error! Missing DATA argument',
      'kv put /a b': "Error! Failed writing data: Invalid key. Key must not begin with a '/': /a",
      'kv put -cas /a b': "Error! Did not write to /a: Invalid key. Key must not begin with a '/': /a",
      'kv put a @none': 'Error! Failed to read file: open none: no such file or directory',
    };
    agent = await startFakeAgent({});
    for (const [line, message] of Object.entries(failures)) {
      expect(await run(line, { agent: agent.address, cwd: folder })).toEqual({ exitCode: 1, stdout: '', stderr: `${message}\n` });
    }
    expect(agent.requests).toEqual([]);
  });
});

describe('global flags', () => {
  it('take the token from the file first', async () => {
    writeFileSync(join(folder, 'token'), 'from-file\n');
    agent = await startFakeAgent({});
    const seen = async (line: string, env: Record<string, string>): Promise<string> => {
      const { stderr } = await run(line, { agent: agent.address, env });
      return stderr;
    };
    expect(await seen(`kv get -token-file=${join(folder, 'none')} a`, {})).toContain(
      'Error connecting to Consul agent: Error loading token file',
    );
    expect(await seen(`kv get -token=x a`, { CONSUL_HTTP_TOKEN_FILE: join(folder, 'none') })).toContain('No key exists at: a');
  });

  it('send namespace and partition, which the agent refuses', async () => {
    const refusal = 'Invalid query parameter: "partition" - Partitions are a Consul Enterprise feature';
    const answers = { 'GET /v1/catalog/nodes': { status: 400, text: refusal } };
    const result = await against(answers, 'catalog nodes -partition=p1');
    expect(result).toMatchObject({ exitCode: 1, stderr: `Error listing nodes: Unexpected response code: 400 (${refusal})\n` });
    expect(agent.requests[0]).toContain('partition=p1');
  });

  it('include the datacenter', async () => {
    await against({ 'GET /v1/kv/a': { body: [FOO] } }, 'kv get -datacenter=dc2 a');
    expect(agent.requests).toEqual(['GET /v1/kv/a?dc=dc2']);
  });

  it('name an invalid address', async () => {
    agent = await startFakeAgent({});
    expect((await run('kv get -http-addr=ftp://x a')).stderr).toBe('Error connecting to Consul agent: Unknown protocol scheme: ftp\n');
  });
});

describe('members', () => {
  const member = (name: string, role: string, status = 1, tags = {}): unknown => ({
    Name: name,
    Addr: '10.0.0.1',
    Port: 8301,
    Status: status,
    Tags: { role, dc: 'dc1', build: '1.21.0:abc', vsn: '2', ...tags },
  });

  it('shows servers first, then by name', async () => {
    const answers = { 'GET /v1/agent/members': { body: [member('b', 'node'), member('z', 'consul'), member('a', 'node', 4)] } };
    expect((await against(answers, 'members')).stdout).toBe(
      [
        'Node  Address        Status  Type    Build   Protocol  DC   Partition  Segment',
        'z     10.0.0.1:8301  alive   server  1.21.0  2         dc1  default    <all>',
        'a     10.0.0.1:8301  failed  client  1.21.0  2         dc1  default    <default>',
        'b     10.0.0.1:8301  alive   client  1.21.0  2         dc1  default    <default>',
        '',
      ].join('\n'),
    );
    expect((await run('members -status=left', { agent: agent.address })).exitCode).toBe(2);
    expect((await run('members -status=(', { agent: agent.address })).stderr).toMatch(
      /^Failed to compile status regexp: error parsing regexp/,
    );
  });
});

describe('intention', () => {
  const INTENTION = {
    SourceNS: 'default',
    SourceName: 'web',
    DestinationNS: 'default',
    DestinationName: 'db',
    Action: 'allow',
    Precedence: 9,
  };
  const ANY = { ...INTENTION, SourceName: '*', Action: 'deny', Precedence: 8 };
  const L7 = {
    ...INTENTION,
    Action: '',
    Permissions: [
      { Action: 'deny', HTTP: { PathPrefix: '/admin' } },
      { Action: 'allow', HTTP: { PathPrefix: '/' } },
    ],
  };
  const matching = (...intentions: unknown[]): Record<string, RecordedResponse> => ({
    'GET /v1/connect/intentions/match': { body: { db: intentions } },
    'GET /v1/connect/intentions/check': { body: { Allowed: false } },
  });

  it('check has an exit code for the agent’s decision', async () => {
    const answers = { 'GET /v1/connect/intentions/check': { body: { Allowed: true } } };
    expect(await against(answers, 'intention check web db')).toEqual({ exitCode: 0, stdout: 'Allowed\n', stderr: '' });
    expect((await run('intention check web', { agent: agent.address })).exitCode).toBe(2);
  });

  it('match shows each intention in one line', async () => {
    expect((await against(matching(INTENTION, L7, ANY), 'intention match db')).stdout).toBe(
      'web => db (allow)\nweb => db (2 permissions)\n* => db (deny)\n',
    );
  });

  it('explain names the deciding rule and those that it hides', async () => {
    const { exitCode, stdout } = await against(matching(ANY, { ...INTENTION, Description: 'Reads orders' }), 'intention explain web db');
    expect(exitCode).toBe(0);
    expect(stdout).toContain('Verdict:      allow\n');
    expect(stdout).toContain('Rule:         web => db (precedence 9)\nDescription:  Reads orders\n');
    expect(stdout).toMatch(/decides +web => db \(allow\) +precedence 9\n +shadowed +\* => db \(deny\) +precedence 8\n$/);
  });

  it('explain finds rules with names in another case, and a denying one decides', async () => {
    const denied = { ...INTENTION, SourceName: 'wEB', Action: 'deny' };
    const { exitCode, stdout } = await against(matching({ ...INTENTION, SourceName: 'Web' }, denied), 'intention explain web db');
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/decides +wEB => db \(deny\) +precedence 9\n +shadowed +Web => db \(allow\) +precedence 9\n$/);
  });

  it('explain evaluates a request by its path in canonical form (CVE-2024-10005)', async () => {
    const denied = await against(matching(L7), 'intention explain -path=/x/../admin/users web db');
    expect([denied.exitCode, denied.stdout]).toEqual([1, expect.stringContaining('Permission:   1\n')]);
    const allowed = await run('intention explain -method=GET -path=/shop -format=json web db', { agent: agent.address });
    expect([allowed.exitCode, JSON.parse(allowed.stdout)]).toEqual([
      0,
      expect.objectContaining({ Verdict: 'allow', Layer: 'L7', PermissionIndex: 1 }),
    ]);
    const unsaid = await run('intention explain web db', { agent: agent.address });
    expect([unsaid.exitCode, unsaid.stdout]).toEqual([1, expect.stringContaining('depends on the request')]);
  });

  it('explain reads the default from the agent when no rule applies', async () => {
    const answers = { ...matching(), 'GET /v1/connect/intentions/check': { body: { Allowed: true } } };
    expect(await against(answers, 'intention explain web db')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('Layer:        default') as string,
    });
  });

  it('create sends the intention of its arguments', async () => {
    const created = await against({ 'POST /v1/connect/intentions': { body: { ID: 'x' } } }, 'intention create -deny -meta=a=b ns/web db');
    expect(created.stdout).toBe('Created: ns/web => db (deny)\n');
    expect(agent.requests).toEqual([
      'POST /v1/connect/intentions {"SourceNS":"ns","SourceName":"web","DestinationName":"db","SourceType":"consul","Action":"deny","Meta":{"a":"b"}}',
    ]);
  });
});

describe('services', () => {
  it('register sends the fields of a file’s definition that are set, with durations in Go’s format', async () => {
    const file = join(folder, 'web.hcl');
    writeFileSync(
      file,
      'service { name = "web" port = 80 tags = ["a"] check { tcp = "127.0.0.1:80" interval = "90s" } connect { sidecar_service {} } }',
    );
    expect((await against({ 'PUT /v1/agent/service/register': {} }, ['services', 'register', file])).stdout).toBe(
      'Registered service: web\n',
    );
    const sent = JSON.parse((agent.requests[0] ?? '').replace(/^PUT \S+ /, '')) as { readonly Checks?: unknown; readonly Check?: unknown };
    expect(sent).toMatchObject({ Name: 'web', Port: 80, Tags: ['a'], Connect: { SidecarService: {} } });
    expect(JSON.stringify(sent)).toContain('"Interval":"1m30s"');
    expect(JSON.stringify(sent)).not.toContain('null');
  });

  it('register sends the ID of checks in the only field that Consul accepts', async () => {
    const file = join(folder, 'checks.hcl');
    writeFileSync(
      file,
      'service { name = "web" checks = [{ id = "alive" ttl = "30s" }, { check_id = "port" tcp = "x:1" interval = "10s" }] }',
    );
    await against({ 'PUT /v1/agent/service/register': {} }, ['services', 'register', file]);
    expect(agent.requests).toEqual([
      'PUT /v1/agent/service/register {"Name":"web","Checks":[{"CheckID":"alive","TTL":"30s"},{"CheckID":"port","Interval":"10s","TCP":"x:1"}]}',
    ]);
  });

  it('register sends the definition of its flags', async () => {
    await against(
      { 'PUT /v1/agent/service/register': {} },
      'services register -name=db -port=5432 -tag=a -tag=b -meta=k=v -tagged-address=lan=10.0.0.1:5432',
    );
    expect(agent.requests).toEqual([
      'PUT /v1/agent/service/register {"Name":"db","Port":5432,"Tags":["a","b"],"Meta":{"k":"v"},"TaggedAddresses":{"lan":{"Address":"10.0.0.1","Port":5432}}}',
    ]);
    expect((await run('services register -name=db -tagged-address=lan=x', { agent: agent.address })).stderr).toBe(
      'Invalid Tagged Address: address x: missing port in address\n',
    );
  });
});

describe('config write', () => {
  it('warns about entries that allow unencrypted connections', async () => {
    const entry = 'Kind = "mesh" AllowEnablingPermissiveMutualTLS = true';
    const { exitCode, stdout, stderr } = await against({ 'PUT /v1/config': { text: 'true' } }, 'config write -', entry);
    expect([exitCode, stdout]).toEqual([0, 'Config entry written: mesh/mesh\n']);
    expect(stderr).toMatch(/^WARNING: AllowEnablingPermissiveMutualTLS=true/);
  });

  it('sends the entry of the file, without a name for kinds that have none', async () => {
    const entries: Readonly<Record<string, string>> = {
      'kind = "mesh" tls { incoming { tls_min_version = "TLSv1_2" } }': '{"TLS":{"Incoming":{"TLSMinVersion":"TLSv1_2"}},"Kind":"mesh"}',
      'kind = "proxy-defaults" config { a_b { c = 1 } }': '{"Kind":"proxy-defaults","Name":"global","Config":{"a_b":{"c":1}}}',
      'kind = "service-defaults" name = "web" meta { version = 1.10 }':
        '{"Kind":"service-defaults","Name":"web","Meta":{"version":"1.10"}}',
    };
    for (const [text, sent] of Object.entries(entries)) {
      await against({ 'PUT /v1/config': { text: 'true' } }, 'config write -', text);
      expect(JSON.parse((agent.requests[0] ?? '').replace(/^PUT \S+ /, ''))).toEqual(JSON.parse(sent));
      await agent.close();
    }
  });

  it.each([
    ['{"kind": "ServiceDefaults", "name": "web"}', '1:2: invalid config entry kind: ServiceDefaults: did you mean service-defaults?'],
    [
      'kind = "service-intentions" name = "web"\nsources = [\n{ name = "a" action = "allow" },\n{ name = "b" action = "permit" }]',
      "4:14: Sources[1].Action must be set to 'allow' or 'deny'",
    ],
  ])('says where %s is wrong', async (text, message) => {
    expect((await against({}, 'config write -', text)).stderr).toBe(`stdin:${message}\n`);
  });

  it('refuses an unknown kind without a request', async () => {
    expect(await against({}, 'config write -', 'Kind = "bogus" Name = "x"')).toEqual({
      exitCode: 1,
      stdout: '',
      stderr: 'stdin:1:1: Kind: invalid config entry kind: bogus\n',
    });
    expect(agent.requests).toEqual([]);
  });
});

describe('watch', () => {
  it('prints the first answer with sorted maps', async () => {
    const answers = { 'GET /v1/status/leader': { body: '' }, 'GET /v1/catalog/services': { body: { web: ['b'], api: [] } } };
    expect((await against(answers, 'watch -type=services')).stdout).toBe('{\n    "api": [],\n    "web": [\n        "b"\n    ]\n}\n');
  });

  it('passes the JSON and the index to a program, and fails when it fails', async () => {
    const answers = { 'GET /v1/status/leader': { body: '' }, 'GET /v1/kv/foo': { body: [FOO] } };
    const { exitCode, stdout, stderr } = await against(answers, [
      'watch',
      '-type=key',
      '-key=foo',
      'echo index $CONSUL_INDEX; cat; exit 3',
    ]);
    expect([exitCode, stderr]).toEqual([1, 'Error executing handler: exit status 3\n']);
    expect(stdout).toBe('index 10\n{"Key":"foo","CreateIndex":18,"ModifyIndex":20,"LockIndex":0,"Flags":7,"Value":"YmFy","Session":""}\n');
  });

  it('refuses parameters that its type does not accept', async () => {
    agent = await startFakeAgent({});
    const failures: Readonly<Record<string, string>> = {
      'watch -type=bogus': 'Unsupported watch type: bogus',
      'watch -type=key': 'Must specify a single key to watch',
      'watch -type=nodes -key=a': 'Invalid parameters: [key]',
      'watch -type=checks -service=a -state=any': 'Cannot specify service and state',
      'watch -type=connect_roots': 'Type connect_roots is not supported in the CLI tool',
    };
    for (const [line, message] of Object.entries(failures)) expect((await run(line, { agent: agent.address })).stderr).toBe(`${message}\n`);
  });
});

describe('monitor', () => {
  it('prints lines until the agent closes the stream', async () => {
    const answers = { 'GET /v1/agent/monitor': { text: 'one\ntw\u2028o\n' } };
    expect(await against(answers, 'monitor -log-level=debug')).toMatchObject({
      exitCode: 1,
      stdout: 'one\ntw\u2028o\n\nThe agent ended the stream of its log. It has probably stopped.\n',
    });
    expect(agent.requests).toEqual(['GET /v1/agent/monitor?loglevel=debug']);
  });
});

describe('rtt', () => {
  it('estimates the round trip from coordinates with heights and adjustments', async () => {
    const at = (Node: string, x: number): unknown => ({
      Node,
      Segment: '',
      Coord: { Vec: [x, 0], Error: 1, Adjustment: 0.001, Height: 0.002 },
    });
    const answers = { 'GET /v1/coordinate/nodes': { body: [at('a', 0), at('b', 0.01)] } };
    expect((await against(answers, 'rtt A b')).stdout).toBe('Estimated A <-> b rtt: 16.000 ms (using LAN coordinates)\n');
  });
});
