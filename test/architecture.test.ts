import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PACKAGE_FOLDERS } from './support/packages.ts';

const ROOT = resolve(import.meta.dirname, '..');

/** The packages that each package may import (docs/architecture.md). A lower package never imports a higher one, and all may import `base`. */
const ARROWS: Readonly<Record<string, readonly string[]>> = {
  'test-kit': [],
  base: [],
  protocol: [],
  telemetry: [],
  pki: ['protocol'],
  cloud: ['protocol', 'pki'],
  mesh: ['protocol'],
  raft: ['protocol'],
  gossip: ['protocol'],
  server: ['protocol', 'pki', 'mesh', 'raft'],
  xds: ['protocol', 'pki', 'mesh'],
  ui: ['protocol', 'mesh'],
  config: ['protocol', 'pki', 'mesh'],
  api: ['protocol', 'pki', 'mesh', 'xds', 'ui', 'config'],
  'client-agent': ['protocol', 'telemetry', 'pki', 'mesh', 'config', 'api'],
  traffic: ['protocol', 'pki', 'mesh'],
  sdk: ['protocol', 'pki', 'mesh', 'traffic'],
  proxy: ['protocol', 'pki', 'mesh', 'traffic', 'sdk'],
  agent: ['protocol', 'telemetry', 'pki', 'cloud', 'mesh', 'gossip', 'server', 'xds', 'config', 'api', 'client-agent'],
  dataplane: ['protocol', 'telemetry', 'pki', 'mesh', 'xds', 'api', 'proxy'],
  kubernetes: ['protocol', 'pki', 'mesh', 'sdk'],
  migrate: ['protocol', 'mesh', 'config', 'sdk'],
  dev: ['protocol', 'telemetry', 'pki', 'mesh', 'config', 'agent', 'sdk', 'proxy'],
  cli: 'protocol telemetry pki cloud mesh server xds config client-agent agent dataplane proxy sdk kubernetes migrate dev'.split(' '),
  conformance: ['test-kit', 'protocol', 'sdk'],
  bench: ['test-kit', 'protocol', 'sdk', 'pki', 'proxy', 'server', 'xds'],
  sim: ['protocol', 'pki', 'raft', 'server', 'config', 'client-agent', 'test-kit'],
  testing: ['test-kit', 'protocol', 'pki', 'sdk', 'proxy', 'agent'],
};

/**
 * The folders of a package from the bottom up, and the folders that each may import (docs/architecture.md). Files beside these folders may import
 * all of them, and no folder imports such a file.
 */
const LAYERS: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  server: {
    msgpack: [],
    state: [],
    fsm: ['msgpack', 'state'],
    queries: ['state', 'fsm'],
    consensus: ['state', 'fsm'],
    'connect-ca': ['state', 'fsm', 'queries', 'consensus'],
    forward: ['consensus'],
    'auth-methods': [],
    replication: ['state', 'fsm', 'queries', 'consensus'],
    acl: ['state', 'fsm', 'queries', 'consensus', 'forward', 'replication'],
    'consul-archive': ['msgpack', 'state', 'fsm', 'connect-ca', 'acl'],
    rpc: ['state', 'fsm', 'queries', 'consensus', 'connect-ca', 'forward', 'auth-methods', 'replication', 'acl', 'consul-archive'],
    'server-rpc': ['msgpack'],
    tls: ['server-rpc'],
    federation: ['state', 'fsm', 'queries', 'forward', 'server-rpc', 'tls'],
    cluster: ['state', 'fsm', 'queries', 'consensus', 'connect-ca', 'forward', 'rpc', 'server-rpc', 'tls', 'federation'],
    peering: ['msgpack', 'state', 'fsm', 'queries', 'consensus', 'connect-ca', 'server-rpc', 'tls'],
    'observed-traffic': ['state', 'queries', 'consensus', 'forward', 'rpc', 'server-rpc', 'cluster'],
    autopilot: ['state', 'fsm', 'consensus', 'cluster'],
    resources: ['state', 'fsm', 'consensus', 'autopilot'],
    'snapshot-schedule': ['state', 'fsm', 'consensus'],
    leader: [
      'state',
      'fsm',
      'queries',
      'consensus',
      'connect-ca',
      'forward',
      'replication',
      'acl',
      'rpc',
      'cluster',
      'autopilot',
      'peering',
      'snapshot-schedule',
    ],
  },
};

/** The folders of other packages from the bottom up. A folder may import those before it. */
const FOLDER_ORDER: Readonly<Record<string, string>> = {
  cloud: 'aws s3 aws-pca discover',
  raft: 'core driver storage transport',
  gossip: 'swim wire keyring serf driver',
  config: 'tls sockaddr options source build',
  api: 'contracts cache threads proxy-streams dns grpc xds grpc-api http',
  'client-agent': `telemetry acl cache leaf local checks services proxy-snapshot observed-traffic events remote-exec membership coordinates servers
    auto-encrypt anti-entropy lifecycle`,
  xds: 'proto resources extensions observed-traffic bootstrap ads',
  traffic: 'counters identity registry balancer relay tls http http1 http2 inbound outbound edge runtime deprecated',
  proxy: 'sockets control-plane config authz tunnel observe upstream inbound runtime gateway expose transparent threads node',
  kubernetes: 'api common certificates webhook inject identity pods resources gateway sync install diagnose',
  ui: 'text api components views',
  cli: 'framework threads loader text completion snapshot commands',
};

/** What pure code must not use, and what to use instead. */
const BANS: readonly { readonly pattern: RegExp; readonly instead: string }[] = [
  { pattern: /\bDate\.now\(|\bnew Date\(\)|\bperformance\.now\(/, instead: 'the Clock port' },
  { pattern: /\bMath\.random\(|\brandomUUID\(|\brandomBytes\(/, instead: 'the Random port' },
  { pattern: /(?<![.\w])set(?:Timeout|Interval|Immediate)\(/, instead: 'the Clock port' },
  // isIP, isIPv4 and isIPv6 are allowed, because they only parse a string.
  {
    pattern:
      /(?<!import \{ (?:isIPv?[46]?(?:, )?)+ \} )from 'node:(?:net|tls|http|https|http2|dgram|dns|fs|fs\/promises|child_process|worker_threads|os)'/,
    instead: 'a port',
  },
  { pattern: /\bconsole\.\w+\(/, instead: 'the Logger port' },
];

/** Folders whose code is pure: same input, same output, no I/O. */
const CORES = [
  'packages/base/src',
  'packages/protocol/src',
  'packages/mesh/src',
  'packages/pki/src',
  'packages/server/src/msgpack',
  'packages/server/src/state',
  'packages/server/src/fsm',
  'packages/server/src/queries',
  'packages/server/src/rpc',
  'packages/client-agent/src/anti-entropy',
  'packages/client-agent/src/cache',
  'packages/traffic/src/balancer',
  'packages/traffic/src/http2/core',
  'packages/proxy/src/config',
  'packages/traffic/src/registry',
  'packages/xds/src',
  'packages/raft/src/core',
  'packages/gossip/src/swim',
  'packages/gossip/src/serf',
  'packages/gossip/src/wire',
];
/** Adapters to the operating system that are in a core's folder. */
const ADAPTERS = [
  'packages/base/src/system/',
  'packages/base/src/telemetry/otlp-client.ts',
  'packages/base/src/testing/',
  'packages/pki/src/provider/system/',
  'packages/pki/src/tls/',
];

interface SourceFile {
  readonly path: string;
  readonly packageName: string;
  readonly text: string;
  readonly imports: readonly string[];
}

const files = PACKAGE_FOLDERS.flatMap((name) => sourcesOf(name));
const production = files.filter((file) => !/\.test\.ts$|\/testing\//.test(file.path));

describe('packages', () => {
  it('import only the packages that they may', () => {
    const wrong = production.flatMap((file) =>
      file.imports
        .map((specifier) => /^@lictor\/([^/]+)/.exec(specifier)?.[1])
        .filter(
          (target) =>
            target !== undefined && target !== file.packageName && target !== 'base' && !ARROWS[file.packageName]?.includes(target),
        )
        .map((target) => `${file.path} -> ${target}`),
    );
    expect(wrong).toEqual([]);
  });

  it('declare in package.json what they import from each other', () => {
    const wrong = Object.keys(ARROWS).flatMap((name) => {
      const manifest = JSON.parse(readFileSync(join(ROOT, 'packages', name, 'package.json'), 'utf8')) as {
        dependencies?: Record<string, string>;
        devDependencies?: Record<string, string>;
      };
      const declared = { ...manifest.dependencies, ...manifest.devDependencies };
      return files
        .filter((file) => file.packageName === name)
        .flatMap((file) => file.imports)
        .filter((specifier) => /^[@a-z]/.test(specifier) && !specifier.startsWith('node:'))
        .map((specifier) =>
          specifier
            .split('/')
            .slice(0, specifier.startsWith('@') ? 2 : 1)
            .join('/'),
        )
        .filter((target) => target !== `@lictor/${name}` && !(target in declared) && !['vitest', 'fast-check'].includes(target))
        .map((target) => `${name} -> ${target}`);
    });
    expect([...new Set(wrong)]).toEqual([]);
  });

  it('reach into each other through declared entry points only', () => {
    const wrong = production.flatMap((file) =>
      file.imports
        .filter((specifier) =>
          /^@lictor\/[^/]+\/(?!testing$|schema$|service-name$|system$|telemetry$|internal$|browser\/(?:acl\/)?internal$|agent-rpc$|tls$|go-template$|connect$|connect\/undici$)/.test(
            specifier,
          ),
        )
        .map((to) => `${file.path} -> ${to}`),
    );
    expect(wrong).toEqual([]);
  });
});

describe('client-agent', () => {
  it('takes only types from api, except to re-export the names that it has released', () => {
    const withValues = production
      .filter((file) => file.packageName === 'client-agent')
      .filter((file) => /^(?:import|export) (?!type )[^;]*from '@lictor\/api['/]|\bimport\('@lictor\/api['/]/m.test(file.text));
    expect(withValues.map((file) => file.path)).toEqual(['packages/client-agent/src/deprecated.ts']);
  });
});

describe('the command agent', () => {
  it("loads the proxy's code only on demand", () => {
    const staticImport = /^import (?!type )[^;]*from '(?:@lictor\/proxy|\.\.\/proxy\/|\.\/node-proxy)/m;
    const importers = production.filter(({ path, text }) => path.startsWith('packages/cli/src/commands/agent/') && staticImport.test(text));
    expect(importers.map(({ path }) => path)).toEqual(['packages/cli/src/commands/agent/node-proxy.ts']);
  });
});

describe('cloud', () => {
  it('loads the AWS SDK only on demand', () => {
    const staticImport = /^(?:import|export) (?!type )[^;]*from '(?:@aws-sdk\/|@smithy\/|\.[^']*\/sdk\.ts')/m;
    const importers = production.filter(({ packageName, text }) => packageName === 'cloud' && staticImport.test(text));
    expect(importers.map(({ path }) => path)).toEqual(['packages/cloud/src/aws/sdk.ts']);
  });
});

describe('released internals', () => {
  it('are used by no package, which takes them from `/internal`', () => {
    const deprecated = new Map(
      production
        .filter(({ path, packageName }) => path === `packages/${packageName}/src/deprecated.ts`)
        .map(({ packageName, text }) => [packageName, [...text.matchAll(/(\w+),$/gm)].map(([, name]) => name)]),
    );
    expect(deprecated.get('mesh')).toContain('RemoteTokens');
    const wrong = production
      .filter(({ path }) => !path.endsWith('/deprecated.ts'))
      .flatMap(({ path, text }) =>
        [...text.matchAll(/import (?:type )?\{([^}]*)\} from '@lictor\/([\w-]+)'/g)].flatMap(([, names = '', from = '']) =>
          [...names.matchAll(/(?<! as )\b\w+/g)]
            .filter(([name]) => deprecated.get(from)?.includes(name))
            .map(([name]) => `${path}: ${name} of ${from}`),
        ),
      );
    expect(wrong).toEqual([]);
  });
});

describe('folders', () => {
  it.each(Object.entries(LAYERS))('of %s import only the layers that they may', (packageName, layers) => {
    const wrong = folderArrows(packageName).filter(({ from, to }) => isFolder(from) && !layers[from]?.includes(to));
    expect(wrong).toEqual([]);
  });

  it.each(Object.entries(FOLDER_ORDER))('of %s import only folders below them', (packageName, folders) => {
    const order = folders.split(/\s+/);
    const arrows = folderArrows(packageName).filter(({ from, to }) => isFolder(from) && isFolder(to));
    expect(arrows.filter(({ from, to }) => !order.includes(to) || order.indexOf(to) >= order.indexOf(from))).toEqual([]);
  });

  it.each(Object.keys(ARROWS))('form no cycle in %s, with the files beside them', (packageName) => {
    const graph = new Map<string, string[]>();
    for (const { from, to } of folderArrows(packageName)) graph.set(from, [...(graph.get(from) ?? []), to]);
    expect(findCycles(graph)).toEqual([]);
  });
});

describe('files', () => {
  it('form no import cycle, type-only imports included', () => {
    expect(findCycles(new Map(files.map((file) => [file.path, edgesOf(file)])))).toEqual([]);
  });

  it('use the private parts of Node in one folder only', () => {
    const users = production.filter(({ text }) => /\b(?:_handle|_parent|kBuffer|asyncReset|getOwnPropertySymbols)\b/.test(text));
    expect([...new Set(users.map(({ path }) => dirname(path)))]).toEqual(['packages/base/src/system/node-internals']);
  });

  it('resolve host names in one file only, because a lookup of Node can wait behind all others', () => {
    const users = production.filter(({ text }) => /\blookup\b[^;]* from 'node:dns/.test(text));
    expect(users.map(({ path }) => path)).toEqual(['packages/base/src/system/network/find-addresses.ts']);
  });

  it('keep time, randomness and I/O out of the cores', () => {
    expect(CORES.filter((core) => !production.some((file) => file.path.startsWith(`${core}/`)))).toEqual([]);
    const wrong = production
      .filter(
        (file) => CORES.some((core) => file.path.startsWith(`${core}/`)) && !ADAPTERS.some((adapter) => file.path.startsWith(adapter)),
      )
      .flatMap((file) => {
        const code = file.text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '');
        return BANS.filter((ban) => ban.pattern.test(code)).map((ban) => `${file.path}: use ${ban.instead}`);
      });
    expect(wrong).toEqual([]);
  });
});

describe('docs/architecture.md', () => {
  const page = readFileSync(join(ROOT, 'docs/architecture.md'), 'utf8');

  it('names only files and folders that exist', () => {
    const paths = [...page.matchAll(/`(packages\/[^`]+)`/g)].map(([, path = '']) => path);
    expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('lists the layers of the server in their order', () => {
    const listed = [...(/```\n(msgpack {2}.*?)```/s.exec(page)?.[1] ?? '').matchAll(/^(\S+)/gm)].map(([, name]) => name);
    expect(listed).toEqual([...Object.keys(LAYERS.server ?? {}), 'server.ts']);
  });
});

function sourcesOf(packageName: string): SourceFile[] {
  const folder = join(ROOT, 'packages', packageName, 'src');
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => {
      const text = readFileSync(join(folder, name), 'utf8');
      const imports = [...text.matchAll(/(?:^|\n)(?:import|export)\s[^;]*?from '([^']+)'|\bimport\('([^']+)'\)/g)];
      return {
        path: relative(ROOT, join(folder, name)).replaceAll('\\', '/'),
        packageName,
        text,
        imports: imports.map((match) => match[1] ?? match[2] ?? ''),
      };
    });
}

/** The imports between the folders of a package's `src`, with one file as an example. A file beside the folders stands for itself. */
function folderArrows(packageName: string): readonly { readonly from: string; readonly to: string; readonly file: string }[] {
  const partOf = (path: string): string => path.split('/')[3] ?? '';
  const arrows = production
    .filter((file) => file.packageName === packageName)
    .flatMap((file) => edgesOf(file).map((target) => ({ from: partOf(file.path), to: partOf(target), file: file.path })));
  const distinct = new Map(arrows.map((arrow) => [`${arrow.from} -> ${arrow.to}`, arrow]));
  return [...distinct.values()].filter(({ from, to }) => from !== to);
}

function isFolder(part: string): boolean {
  return !part.includes('.');
}

/** Strongly connected components of more than one node (Tarjan), lazily imported files excluded by their being expressions. */
function findCycles(graph: ReadonlyMap<string, readonly string[]>): string[][] {
  const order = new Map<string, number>();
  const low = new Map<string, number>();
  const stack: string[] = [];
  const cycles: string[][] = [];
  const visit = (path: string): void => {
    order.set(path, order.size);
    low.set(path, order.size - 1);
    stack.push(path);
    for (const next of graph.get(path) ?? []) {
      if (!graph.has(next)) continue;
      if (!order.has(next)) {
        visit(next);
        low.set(path, Math.min(low.get(path) ?? 0, low.get(next) ?? 0));
      } else if (stack.includes(next)) low.set(path, Math.min(low.get(path) ?? 0, order.get(next) ?? 0));
    }
    if (low.get(path) !== order.get(path)) return;
    const component = stack.splice(stack.indexOf(path));
    if (component.length > 1) cycles.push(component);
  };
  for (const path of graph.keys()) if (!order.has(path)) visit(path);
  return cycles;
}

function edgesOf(file: SourceFile): string[] {
  return file.imports
    .filter((specifier) => specifier.startsWith('.'))
    .map((specifier) => join(dirname(file.path), specifier).replaceAll('\\', '/'));
}
