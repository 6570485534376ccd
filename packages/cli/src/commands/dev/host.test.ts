import {
  type DevPlan,
  type DevProject,
  EXAMPLE_PROJECT,
  planProject,
  portPurposes,
  readProject,
  SHOP,
  shopFiles,
} from '@lictor/dev/internal/testing';
import { InputError } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { parseEntryText } from '../config/parse-entry.ts';
import { toRegistration } from '../services/definitions.ts';

type Files = Readonly<Record<string, string>>;

const program = (name: string, ...lines: string[]): string =>
  `program "${name}" {\n  command = "run"\n${lines.map((line) => `  ${line}\n`).join('')}}\n`;
const PARSERS = { parseEntryText, toRegistration };
const SPLITTER = 'Kind = "service-splitter"\nName = "api"\nSplits = [{ Weight = 100 }]';

function read(own: string, others: Files = {}, known: readonly string[] = []): DevProject {
  const texts = Object.entries({ 'lictor-dev.hcl': own, ...others }).map(([name, text]) => ({ name, text }));
  return readProject(texts, PARSERS, new Set(known));
}

/** Plans with the ports 1, 2, 3 and so on, in the order of their purposes. */
function plan(own: string, others: Files = {}): DevPlan {
  const project = read(own, others);
  const purposes = portPurposes(project);
  return planProject(project, { httpAddress: '127.0.0.1:8500', portOf: (purpose) => purposes.indexOf(purpose) + 1 });
}

function faultOf(...files: Parameters<typeof read>): string {
  try {
    read(...files);
    return 'none';
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.detail;
  }
}

describe('a program', () => {
  it('gets its port, the agent and its upstreams as variables, which its own may use', () => {
    const env = 'env { DB = "pg://${USER_DB_ADDR}/${UNKNOWN}" WORKERS = 4 }';
    const [web] = plan(program('web', 'folder = "site"', 'upstreams = ["user-db"]', env)).instances;
    expect(web?.launch).toEqual({
      command: 'run',
      folder: 'site',
      env: {
        PORT: '1',
        CONSUL_HTTP_ADDR: '127.0.0.1:8500',
        USER_DB_URL: 'http://127.0.0.1:2',
        USER_DB_ADDR: '127.0.0.1:2',
        USER_DB_PORT: '2',
        DB: 'pg://127.0.0.1:2/${UNKNOWN}',
        WORKERS: '4',
      },
    });
  });

  it('is registered with its sidecar, checks, tags and meta', () => {
    const lines = ['service = "api"', 'port = 80', 'upstreams = ["db"]', 'health = "/up"', 'tags = ["new"]', 'meta { version = 1.10 }'];
    expect(plan(program('next', ...lines)).services.map(({ registration }) => registration)).toMatchObject([
      {
        ID: 'next',
        Name: 'api',
        Address: '127.0.0.1',
        Port: 80,
        Tags: ['new'],
        Meta: { version: '1.10' },
        Checks: [{ CheckID: 'process:next' }, { CheckID: 'health:next', HTTP: 'http://127.0.0.1:80/up' }],
        Connect: { SidecarService: { Port: 2, Proxy: { Upstreams: [{ DestinationName: 'db', LocalBindPort: 1 }] } } },
      },
    ]);
  });

  it('keeps the name of its first instance when it gets more', () => {
    expect(plan(program('api', 'instances = 3')).instances.map(({ id, port }) => `${id} ${port}`)).toEqual(['api 1', 'api.2 2', 'api.3 3']);
  });

  it('has no sidecar and calls by name when it is native', () => {
    const { instances, services } = plan(program('web', 'native = true', 'upstreams = ["api"]'));
    expect(services).toEqual([]);
    expect(instances).toMatchObject([{ listeners: [], launch: { env: { API_URL: 'http://api.service.consul' } } }]);
  });

  it('waits for the programs that it calls, unless they call it too', () => {
    const calls = { web: '"a", "outside"', a: '"b", "db"', b: '"a"', db: '' };
    const { instances } = plan(
      Object.entries(calls)
        .map(([name, upstreams]) => program(name, `upstreams = [${upstreams}]`))
        .join(''),
    );
    expect(instances.map(({ awaited }) => awaited)).toEqual([['a'], ['db'], [], []]);
    expect(instances.map(({ mustListen }) => mustListen)).toEqual([false, true, true, true]);
  });

  it('adds its protocol to the defaults of its service', () => {
    const defaults = { 'api.hcl': 'Kind = "service-defaults"\nName = "api"\nMaxInboundConnections = 5' };
    expect(
      plan(program('api', 'protocol = "http"') + program('rpc', 'protocol = "grpc"'), defaults).entries.map(({ entry }) => entry),
    ).toEqual([
      { Kind: 'service-defaults', Name: 'api', MaxInboundConnections: 5, Protocol: 'http' },
      { Kind: 'service-defaults', Name: 'rpc', Protocol: 'grpc' },
    ]);
  });

  it('is named in a warning when its upstream is unknown', () => {
    expect(read(program('orders') + program('web', 'upstreams = ["order"]')).warnings).toEqual([
      'lictor-dev.hcl:6:16: program.web.upstreams[0]: the project has no service order: did you mean orders?',
    ]);
  });
});

describe('the files of the folder', () => {
  const DEFINITION = 'service {\n  name = "db"\n  address = "10.0.0.7"\n  port = 5432\n  connect { sidecar_service {} }\n}';

  it('give entries and services, whose sidecars get a port on the loopback address', () => {
    const { entries, services } = plan('', { 'db.hcl': DEFINITION, 'mesh/routing/api.hcl': SPLITTER });
    expect(entries.map(({ id }) => id)).toEqual(['service-splitter/api']);
    expect(services).toMatchObject([{ registration: { ID: 'db', Connect: { SidecarService: { Address: '127.0.0.1', Port: 1 } } } }]);
  });

  it('are left alone when they belong to other tools', () => {
    const others = {
      'package.json': '{ "name": "shop", "services": { "a": 1 } }',
      'tsconfig.json': '// "kind": is no JSON\n{}',
      'serverless.json': '{ "service": "shop" }',
      'defaults.json': '{ "apiVersion": "v1", "kind": "ServiceDefaults" }',
      'job.hcl': 'job "a" {\n  service { name = var.name }\n}',
    };
    expect([...read('', others).files]).toEqual([]);
  });

  it.each([
    ['looks like an entry', 'api.hcl', `${SPLITTER}\nMeta {`, [], /^api\.hcl:4:/],
    ['has nearly a kind', 'api.hcl', 'Kind = "service-spliter"', [], /^api\.hcl:1:.*did you mean service-splitter/],
    ['is below mesh', 'mesh/api.json', '{ "Knd": 1 }', [], /^mesh\/api\.json.*[Kk]ind/],
    ['has a script check', 'db.hcl', 'service { name = "db" check { args = ["ls"] interval = "5s" } }', [], /^db\.hcl:1:.*run a program/],
    ['was good before', 'db.hcl', 'service {\n  nmae = "db"\n}', ['db.hcl'], /^db\.hcl:2:.*did you mean name/],
  ])('are reported when a broken one %s', (_, name, text, known, fault) => {
    expect(faultOf('', { [name]: text }, known)).toMatch(fault);
  });

  it('must not repeat an entry, an ID or a protocol', () => {
    expect(faultOf('', { 'a.hcl': SPLITTER, 'b.hcl': SPLITTER })).toBe('b.hcl:1:1: service-splitter/api is also in a.hcl:1');
    expect(faultOf(program('db'), { 'db.hcl': DEFINITION })).toBe('db.hcl:1:1: db is also in lictor-dev.hcl:1');
    expect(faultOf(program('a', 'protocol = "http"') + program('b', 'service = "a"', 'protocol = "grpc"'))).toBe(
      'lictor-dev.hcl:8:3: program.b.protocol: a has the protocol http in lictor-dev.hcl:3',
    );
  });

  it('warn of what an agent would read in them besides services', () => {
    expect(read('', { 'db.hcl': `${DEFINITION}\nlog_level = "debug"` }).warnings).toEqual([
      'db.hcl:7:1: log_level: only the services of this file are used',
    ]);
  });
});

describe('the file of the project', () => {
  it.each([
    ['upstrems = []', /^lictor-dev\.hcl:7:3: .*did you mean upstreams\?$/],
    ['port = "high"', /^lictor-dev\.hcl:7:3: program\.web\.port: expected a whole number/],
    ['port = 80', /^lictor-dev\.hcl:7:3: program\.web\.port: 80 is also the port of api$/],
    ['port = 81 instances = 2', /:7:3: .*cannot share one port/],
    ['instances = 0', /:7:3: .*from 1 to 20/],
    ['protocol = "udp"', /:7:3: .*must be one of/],
    ['health = "up"', /:7:3: .*expected a path/],
    ['env { PORT = 1 }', /:7:9: .*set the key "port"/],
    ['upstreams = ["a-b", "a_b"]', /:7:23: .*a-b already has the variable A_B_URL/],
    ['upstreams = ["a.b"]', /:7:16: .*a name begins with a letter/],
    ['native = true health = "/up"', /:7:17: .*registers itself/],
  ])('is refused with the line of %s', (line, fault) => {
    expect(faultOf(program('api', 'port = 80') + program('web', line))).toMatch(fault);
  });

  it('needs a name and a command for each program, and each name once', () => {
    expect(faultOf('program {\n  command = "run"\n}')).toMatch(/^lictor-dev\.hcl:2:3: .*a program needs a name/);
    expect(faultOf('\nprogram "web" {}')).toMatch(/^lictor-dev\.hcl:2:.*a command is required/);
    expect(faultOf(program('web') + program('web'))).toMatch(/^lictor-dev\.hcl:4:.*already set/);
  });

  it('exists once', () => {
    expect(faultOf('', { 'lictor-dev.json': '{}' })).toBe('lictor-dev.json: there is also lictor-dev.hcl: keep one of them');
    expect(() => readProject([], PARSERS)).toThrow('the file is missing');
  });

  it('is valid as the example and the demo have it', () => {
    expect(read(EXAMPLE_PROJECT).warnings).toEqual([]);
    const { programs, warnings } = readProject(shopFiles(), PARSERS);
    expect(programs.map(({ name }) => name)).toEqual(Object.keys(SHOP));
    expect(new Set(programs.map(({ service }) => service)).size).toBe(12);
    expect(warnings).toEqual([]);
  });
});
