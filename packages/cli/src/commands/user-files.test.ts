import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { type FakeAgent, type RecordedResponse, startFakeAgent } from '../testing/fake-agent.ts';
import { run } from '../testing/run.ts';

const folder = mkdtempSync(join(tmpdir(), 'lictor-files-'));
let agent: FakeAgent | undefined;
afterEach(async () => {
  await agent?.close();
  agent = undefined;
});
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const BASE = save('base.hcl', `data_dir = "${join(folder, 'data')}"\nbind_addr = "127.0.0.1"\n`);

describe('every command reports the same error for the same mistake in a file', () => {
  const json = (text: string): string => `${text.slice(0, -1)},\n}`;
  const file = (name: string): string => join(folder, name);
  it.each<[command: string, name: string, content: string]>([
    ['validate', 'a.json', json('{"service": {"name": "web"}}')],
    ['services register', 'b.json', json('{"service": {"name": "web"}}')],
    ['config write', 'c.json', json('{"Kind": "mesh"}')],
    ['intention create -file', 'd.json', json('{"SourceName": "web", "DestinationName": "db", "Action": "deny"}')],
    ['connect ca set-config -config-file', 'e.json', json('{"Provider": "consul"}')],
  ])('%s', async (command, name, content) => {
    save(name, content);
    agent = await startFakeAgent({});
    const result = await run([...command.split(' '), file(name)], { agent: agent.address });
    const reason = 'invalid character "}" looking for beginning of object key string: remove the comma before it';
    expect(result).toEqual({ exitCode: 1, stdout: '', stderr: `${file(name)}:2:1: ${reason}\n` });
    expect(agent.requests).toEqual([]);
  });

  it.each([
    ['port.json', '{"services": [{"name": "a"},\n{"name": "b", "port": "http"}]}', /port\.json:2:15: services\[1\]\.port: expected/],
    ['twice.hcl', 'service { name = "a" }\nservice { name = "b" }', /twice\.hcl:2:1: service\[1\]: there is a second service/],
    ['unit.hcl', 'service { name = "a"\ncheck { ttl = "10" } }', /unit\.hcl:2:9: service\.check\.ttl: missing unit/],
    ['number.hcl', 'service { name = "a"\ncheck { interval = 10 } }', /number\.hcl:2:9: service\.check\.interval: expected a duration/],
    ['json.hcl', '{"service": {"name": "a"\n"port": 80}}', /json\.hcl:2:1: .*a comma is missing/],
    ['latin1.hcl', 'service { name = "a"\nmeta { owner = "Renée" } }', /latin1\.hcl:2.*illegal UTF-8 encoding/],
    ['latin1.json', '{"service": {"name": "a",\n"meta": {"owner": "Renée"}}}', /latin1\.json:2.*illegal UTF-8 encoding/],
  ])('validate and services register, for %s', async (name, content, message) => {
    const path = save(name, Buffer.from(content, 'latin1'));
    agent = await startFakeAgent({});
    const refusal = { exitCode: 1, stdout: '', stderr: expect.stringMatching(message) };
    expect(await run(['validate', BASE, path])).toEqual(refusal);
    expect(await run(['services', 'register', path], { agent: agent.address })).toEqual(refusal);
  });

  it('intention create, which names the invalid one of several files', async () => {
    const text = '{"SourceName": "web", "DestinationName": "db", "Action": "deny"}';
    agent = await startFakeAgent({});
    const result = await run(['intention', 'create', '-file', save('one.json', text), save('two.json', json(text))], {
      agent: agent.address,
    });
    expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('two.json:2:1: ') });
  });

  it('kv import, which then writes no entry', async () => {
    const entry = (value: string): string => `{ "key": "a", "flags": 0, "value": ${value} }`;
    agent = await startFakeAgent({ 'PUT /v1/kv/a': { text: 'true' } });
    const failures: Readonly<Record<string, string>> = {
      [`[${entry('"aGk="')},\n]`]: '2:1: invalid character "]" looking for beginning of value: remove the comma before it',
      [`[${entry('"aGk="')},\n${entry('5')}]`]: '2:27: [1].value: expected text in quotation marks, got a number',
      [`[${entry('"aGk="')},\n${entry('"!"')}]`]:
        '2:27: [1].value: the value of "a" is not in base 64: illegal base64 data at input byte 0',
      [`[${entry('"aGk="')},\n{"value": ""}]`]: '2:1: [1]: this entry has no key',
    };
    for (const [content, message] of Object.entries(failures)) {
      const path = save('kv.json', content);
      expect(await run(['kv', 'import', `@${path}`], { agent: agent.address })).toEqual({
        exitCode: 1,
        stdout: '',
        stderr: `${path}:${message}\n`,
      });
    }
    expect(agent.requests).toEqual([]);
  });
});

describe('files are read in common encodings', () => {
  const INTENTION = '{"sourcename": "web", "DESTINATIONNAME": "db", "Action": "deny", "Description": "Renée"}';
  const answers: Record<string, RecordedResponse> = {
    'POST /v1/connect/intentions': { body: { ID: 'x' } },
    'PUT /v1/connect/ca/configuration': {},
    'PUT /v1/config': { text: 'true' },
    'PUT /v1/kv/a': { text: 'true' },
  };
  const commands: readonly (readonly [words: readonly string[], content: string, sent: string])[] = [
    [['intention', 'create', '-file'], INTENTION, 'Renée'],
    [['connect', 'ca', 'set-config', '-config-file'], '{"provider": "consul", "Config": {"LeafCertTTL": "72h"}}', '72h'],
    [
      ['config', 'write'],
      'kind = "service-defaults"\r\nname = "web"\r\nmeta { owner = "Renée" version = 1.10 canary = true }',
      '"version":"1.10"',
    ],
    [['kv', 'import'], '[{"key": "a", "flags": 18446744073709551615, "value": "aGk="}]', '18446744073709551615'],
  ];
  it.each([
    ['with a byte-order mark', (text: string) => Buffer.from(`\uFEFF${text}`)],
    ['in UTF-16, as PowerShell writes it', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ])('%s', async (_form, encode) => {
    agent = await startFakeAgent(answers);
    for (const [words, content, sent] of commands) {
      const path = save('input', encode(content));
      const result = await run([...words, words[0] === 'kv' ? `@${path}` : path], { agent: agent.address });
      expect([words, result.exitCode, result.stderr]).toEqual([words, 0, '']);
      expect(agent.requests.at(-1)).toContain(sent);
    }
    expect(await run(['validate', BASE, save('web.json', encode('{"service": {"name": "web"}}'))])).toMatchObject({ exitCode: 0 });
  });

  it('and unknown keys are named', async () => {
    agent = await startFakeAgent(answers);
    const path = save('intention.json', `${INTENTION.slice(0, -1)},\n "Descripton": "x"}`);
    const result = await run(['intention', 'create', '-file', path], { agent: agent.address });
    expect(result).toMatchObject({
      exitCode: 0,
      stderr: `Warning: ${path}:2:2: ignored the unknown key Descripton: did you mean Description?\n`,
    });
  });
});

describe('validate refuses a configuration that the agent would refuse', () => {
  const refusal = async (content: string): Promise<string> => {
    const path = save('more.hcl', content);
    const { exitCode, stderr } = await run(['validate', BASE, path]);
    return `${exitCode} ${stderr.replaceAll(folder, '')}`;
  };

  it('for its options', async () => {
    expect(await refusal('acl {\n  log_only = true\n}')).toBe('1 /more.hcl:2:3: acl.log_only (-log-only) requires acl.enabled = true\n');
    expect(await refusal('acl_datacenter = "dc1"\nacl_down_policy = "x"')).toContain(
      '1 /more.hcl:2:1: acl.down_policy: invalid policy: "x"',
    );
    expect(await refusal(`pid_file = "${folder}"`)).toBe('1 /more.hcl:1:1: pid_file "" is a directory\n');
    expect(await refusal(`data_dir = "${BASE}"`)).toBe('1 /more.hcl:1:1: data_dir "/base.hcl" is not a directory\n');
    expect(await refusal('telemetry { otlp_endpoint = "nohost:4318" }')).toContain('telemetry.otlp_endpoint must be a URL');
    expect(await refusal('telemetry { otlp_interval = "0s" }')).toContain('telemetry.otlp_interval must be at least 1s');
    expect(await refusal('telemetry { statsd_address = "nohost" }')).toContain('telemetry.statsd_address "nohost" is not host:port');
  });

  it('and names watches that the agent would not start', async () => {
    expect(await refusal('watches = [{ type = "key" }]')).toContain('0 watches[0] of /more.hcl:1 cannot run: ');
    const unknown = await refusal('watches = [\n { type = "kv" args = ["x"] }]');
    expect(unknown).toContain('0 watches[0] of /more.hcl:2 cannot run: Unsupported watch type: kv');
    expect(await refusal('watches = [{ type = "key" args = ["x"] }]')).toContain('Must specify a single key to watch');
  });

  it('and for files of earlier starts in data_dir', async () => {
    mkdirSync(join(folder, 'data', 'serf'), { recursive: true });
    save('data/node-id', 'rubbish');
    expect(await refusal('')).toBe('1 /data/node-id: the node id is invalid: must be a UUID\n');
    rmSync(join(folder, 'data', 'node-id'));
    save('data/serf/local.keyring', '{}');
    expect(await refusal('')).toContain('local.keyring cannot be used');
    rmSync(join(folder, 'data', 'serf'), { recursive: true });
    expect(await refusal('')).toMatch(/^0 /);
  });
});
