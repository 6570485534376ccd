import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { SECRET_LOGIN_PARAMS } from '@lictor/pki/internal';
import { InputError } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { loadConfig, type LoadEnvironment, type LoadRequest, NOTHING_REQUESTED } from '../load.ts';
import { ALL_OPTIONS, type Option, OPTIONS_BY_KEY } from '../options/index.ts';
import { systemLoadEnvironment } from '../system.ts';

const VALUE = Buffer.alloc(32, 7).toString('base64');
const FILE = '{ file = "secret" }';
const tokenFrom = (reference: string): string => `acl { tokens {\n  agent = ${reference}\n} }`;
const jsonOf = (key: string, value: unknown): string =>
  JSON.stringify(key.split('.').reduceRight((inner, name) => ({ [name]: inner }), value));

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lictor-secrets-'));
  vi.stubEnv('CREDENTIALS_DIRECTORY', undefined);
  write('secret', `${VALUE}\n`);
  return () => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  };
});

function write(name: string, content: string | Uint8Array): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

function load(text: string, request: Partial<LoadRequest> = {}, environment: Partial<LoadEnvironment> = {}) {
  const configPaths = [write(text.startsWith('{') ? 'a.json' : 'a.hcl', text)];
  return loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, configPaths, ...request }, { ...systemLoadEnvironment, ...environment });
}

function errorOf(...inputs: Parameters<typeof load>): string {
  try {
    load(...inputs);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.detail.replaceAll(`${folder}/`, '');
  }
  return expect.unreachable();
}

describe('a reference', () => {
  it.each([
    ['no line end', VALUE],
    ['CRLF and blanks', ` ${VALUE} \r\n\r\n`],
    ['a byte-order mark', `\uFEFF${VALUE}\n`],
    ['UTF-16', Buffer.from(`\uFEFF${VALUE}\r\n`, 'utf16le')],
  ])('reads a file with %s', (_case, content) => {
    write('secret', content);
    expect(load(tokenFrom(FILE)).tokens.agent.reveal()).toBe(VALUE);
  });

  it.each([
    `encrypt ${FILE}`,
    '{"encrypt": {"file": "secret"}}',
    'encrypt = { env = "GOSSIP_KEY" }',
    'encrypt = { credential = "secret" }',
  ])('can be written as %s', (text) => {
    vi.stubEnv('GOSSIP_KEY', VALUE).stubEnv('CREDENTIALS_DIRECTORY', folder);
    expect(load(text).gossip.encryptKey.reveal()).toBe(VALUE);
  });

  it('is resolved in -hcl', () => {
    expect(load('', { hclFragments: [tokenFrom(`{ file = "${folder}/secret" }`)] }).tokens.agent.reveal()).toBe(VALUE);
  });

  it('begins at the folder of its own file, also through a link and in a map that several files fill', () => {
    write('real/secret', 'other');
    write(
      'real/conf/b.hcl',
      'connect { ca_provider = "vault" ca_config { auth_method { params { password = { file = "../secret" } } } } }',
    );
    symlinkSync('real/conf', join(folder, 'link'));
    const { connect } = load(`connect { ca_config { token = ${FILE} } }`, { configPaths: [folder, join(folder, 'link')] });
    expect(connect.caConfig).toEqual({ token: VALUE, auth_method: { params: { password: 'other' } } });
  });

  it('keeps its file out of the warnings about a folder', () => {
    write('notes', '');
    const { warnings } = load(tokenFrom('{ file = "./secret" }'), { configPaths: [folder] });
    expect(warnings.filter((warning) => warning.startsWith('skipping'))).toEqual([expect.stringContaining('/notes,')]);
  });

  it('keeps the lines of a private key', () => {
    write('secret', 'one\r\ntwo\r\n');
    expect(load(`server = false connect { ca_config { private_key = ${FILE} } }`).connect.caConfig).toEqual({ private_key: 'one\ntwo' });
  });

  it('is refused in fetched settings, without a look at its source', () => {
    const secrets = { readFile: vi.fn(), readVariable: vi.fn() };
    const options = { encrypt: { file: join(folder, 'secret') }, 'acl.tokens.agent': { env: 'A' }, retry_join: [{ credential: 'a' }] };
    expect(errorOf('', { fetched: { name: 'servers', options } }, { secrets }).match(/only an agent's own files/g)).toHaveLength(3);
    const ca = { connect: { ca_config: { token: { env: 'A' } } } };
    expect(errorOf('', { fetched: { name: 'servers', options: ca } }, { secrets })).toContain('can set connect.ca_config');
    expect([...secrets.readFile.mock.calls, ...secrets.readVariable.mock.calls]).toEqual([]);
  });
});

describe('the places of secrets', () => {
  const options: readonly Option[] = ALL_OPTIONS;

  it.each(options.filter(({ isSecret }) => isSecret))('include $key', ({ key, replacedBy }) => {
    const value = key.endsWith('endpoint') ? 'https://user:password@collector' : VALUE;
    write('secret', value);
    write('0.hcl', 'snapshots { aws_storage { s3_bucket = "b" access_key_id = "id" secret_access_key = "key" } }');
    expect(load(jsonOf(key, { file: 'secret' }), { configPaths: [folder] }).optionSources?.get(replacedBy ?? key)).toBe(value);
  });

  it.each([
    ['services', 'service { name = "a" token = $ check { http = $ body = $ interval = "1s" header { A = [$, "b"] "B.c" = $ } } }'],
    ['services', 'services = [{ name = "a" port = 1 Connect { SidecarService { Token = $ checks = [{ ttl = "1s" token = $ }] } } }]'],
    ['checks', 'check { name = "a" ttl = "1s" token = $ } checks = [{ name = "b" http = $ interval = "1s" header { A = $ } }]'],
    ['watches', 'watches = [{ token = $ http_handler_config { path = $ header { A = [$] B = $ } } }]'],
    ['ui_config.metrics_proxy', 'ui_config { metrics_proxy { base_url = $ add_headers = [{ name = "a" value = $ }] } }'],
    ['telemetry.otlp_headers', 'telemetry { otlp_headers { file = $ } }'],
    ['retry_join', 'retry_join = ["a", $] start_join = $'],
    ['retry_join_wan', 'retry_join_wan = [$] start_join_wan = [$]'],
    ['primary_gateways', 'primary_gateways = [$]'],
    ['auto_config.server_addresses', 'auto_config { server_addresses = [$] }'],
  ])('include those in %s, and no warning quotes them: %s', (key, text) => {
    const { optionSources, warnings } = load(text.replaceAll('$', FILE));
    expect(JSON.stringify(optionSources?.get(key)).split(VALUE)).toHaveLength(text.split('$').length);
    expect(warnings.join()).not.toContain(VALUE);
  });

  it.each(['Token', ...SECRET_LOGIN_PARAMS.map((name) => `AuthMethod.Params.${name}`)])(
    "include Vault's %s, which the API hides",
    (key) => {
      const { connect } = load(jsonOf(`connect.ca_config.${key}`, { file: 'secret' }), {
        hclFragments: ['connect { ca_provider = "vault" }'],
      });
      expect(JSON.stringify(connect.caConfig)).toBe(jsonOf(key, VALUE));
    },
  );

  it('are the same under old names', () => {
    for (const { key, replacedBy = key, isSecret, secretFields } of options) {
      const current = OPTIONS_BY_KEY.get(replacedBy);
      expect([key, isSecret, secretFields]).toEqual([key, current?.isSecret, current?.secretFields]);
    }
  });

  it('leave other objects and keys called file as they are', () => {
    const { services, telemetry, watches } = load(`
      telemetry { otlp_headers ${FILE} }
      watches = [{ token = { other = 1 } http_handler_config { header ${FILE} } }]
      service { name = "a" port = 1 meta { env = "prod" } connect { sidecar_service { proxy { config { token = ${FILE} } } } } }`);
    expect(telemetry.otlp.headers['file']?.reveal()).toBe('secret');
    expect(watches).toEqual([{ token: { other: 1 }, http_handler_config: { header: { file: 'secret' } } }]);
    expect(services).toMatchObject([
      { Meta: { env: 'prod' }, Connect: { SidecarService: { Proxy: { Config: { token: { file: 'secret' } } } } } },
    ]);
    expect(errorOf(`node_name = ${FILE}`)).toContain('node_name: expected');
  });

  it("include a plug-in's secret keys only when it asks for that", () => {
    const text = (fields: string) => `connect {
      ca_provider = "acme"
      ca_plugins = [{ name = "acme" args = ["/acme"] ${fields} }]
      ca_config { token = ${FILE} login { pin = ${FILE} } }
    }`;
    const [keys, written] = ['secret_keys = ["Login.Pin"]', { file: 'secret' }];
    expect(load(text(keys)).connect.caConfig).toEqual({ token: written, login: { pin: written } });
    expect(load(text(`${keys} resolve_secrets = true`)).connect.caConfig).toEqual({ token: written, login: { pin: VALUE } });
    expect(errorOf(text('resolve_secrets = true'))).toContain('needs secret_keys');
  });
});

describe('an unusable secret', () => {
  const causeOf = (detail: string) => /^a\.hcl:2:\d+: acl\.tokens\.agent: (.*)$/.exec(detail)?.[1] ?? `no place in: ${detail}`;

  it.each([
    ['is empty', ' \r\n'],
    ['is larger than 64 KiB', VALUE.repeat(1500)],
    ['is not text: save it as UTF-8', Buffer.from(`${VALUE}\xe9`, 'latin1')],
    ['has several lines or a control character: it must contain the value alone', `AccessorID: a\nSecretID: ${VALUE}\n`],
  ])('is an error, also for validate, when its file %s', (cause, content) => {
    write('secret', content);
    expect(causeOf(errorOf(tokenFrom(FILE), {}, { onMachineProblem: vi.fn() }))).toBe(`the file secret ${cause}`);
  });

  it.each<readonly [string, RegExp]>([
    ['{ file = "none" }', /^the file none cannot be read: no such file or directory$/],
    ['{ file = "secret/a" }', /^the file secret\/a cannot be read: not a directory$/],
    ['{ file = "." }', /^the file . is not a regular file$/],
    ['{ env = "toString" }', /^the variable toString is not set$/],
    ['{ credential = "a" }', /^the credential a exists only in a unit with LoadCredential/],
    ['{ credential = "../a" }', /^the name of a credential has no slash/],
    ...['{}', '{ path = "a" }', '{ file = "" }', '{ file = 1 }', '{ file = "a" env = "A" }'].map(
      (text) => [text, /^expected a text, or one of/] as const,
    ),
  ])('is reported with its place and cause: %s', (reference, cause) => {
    expect(causeOf(errorOf(tokenFrom(reference)))).toMatch(cause);
  });

  it.each(['encrypt', 'telemetry.otlp_endpoint', 'connect.ca_config.private_key'])('is not quoted when it does not suit %s', (key) => {
    write('secret', 'unsuitable!');
    expect(errorOf(jsonOf(key, { file: 'secret' }))).not.toContain('unsuitable');
  });

  it('is only a problem of this machine for validate when it is absent', () => {
    const text = `encrypt = $ retry_join = [$] telemetry { otlp_endpoint = $ } ui_config { metrics_proxy { base_url = $ } }
      connect { ca_config { private_key = $ } } check { name = "a" http = $ interval = "1s" }
      config_entries { bootstrap = [{ kind = "inline-certificate" name = "a" certificate = "pem" private_key = $ }] }
      snapshots { aws_storage { s3_bucket = "b" access_key_id = $ secret_access_key = $ } }`;
    const onMachineProblem = vi.fn();
    const config = load(text.replaceAll('$', '{ credential = "a" }'), {}, { onMachineProblem });
    expect(onMachineProblem).toHaveBeenCalledTimes(9);
    expect(config.warnings).toEqual(load('').warnings);
    expect(config.gossip.encryptKey.isEmpty).toBe(false);
  });
});
