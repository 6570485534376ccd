import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '@lictor/cli/internal/testing';
import { loadTexts } from '@lictor/config/internal/testing';
import { DEFAULTS } from '@lictor/proxy/internal';
import { FRAME, MAX_CONTROL_BYTES, MAX_DATA_BYTES, OPERATORS, TUNNEL_PROTOCOL } from '@lictor/proxy/internal/testing';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../support/process.ts';
import { metricEntries } from '../surface/metrics.ts';

/** These pages and the code must list the same things. The pages about routes, options, commands, DNS and the agent's metrics are tested beside the code. */
const page = (name: string): string => readFileSync(join(ROOT, 'docs/reference', `${name}.md`), 'utf8');
const section = (text: string, title: string): string => (text.split(`\n## ${title}\n`)[1] ?? '').split('\n## ')[0] ?? '';
const sources = (folder: string): string[] =>
  globSync('**/*.ts', { cwd: join(ROOT, folder) })
    .filter((file) => !/\.test\.ts$|\.d\.ts$|(?:^|\/)testing\//.test(file))
    .map((file) => readFileSync(join(ROOT, folder, file), 'utf8'));

/** Returns the names in the first column of the tables. */
function rowsOf(text: string): string[] {
  return [...text.matchAll(/^\| (`[^|]*`) \|/gm)].flatMap(([, cell = '']) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name));
}

describe('docs/reference/metrics.md', () => {
  it('lists every metric of the server, and no other', () => {
    const CALL = /(?:(?:setGauge|incrCounter|addSample)\(|timed<[^>]+>\(|measure\(context,)\s*'([\w.-]+)'/g;
    const measured = [...sources('packages/server/src'), ...sources('packages/mesh/src')].flatMap((text) =>
      [...text.matchAll(CALL)].map(([, name = '']) => name),
    );
    const listed = ['Server metrics', 'Token and RPC client metrics'].flatMap((title) => rowsOf(section(page('metrics'), title)));
    expect(listed.toSorted()).toEqual([...new Set(measured)].toSorted());
  });
});

describe('docs/reference/metrics.md, of Raft', () => {
  it("lists the metrics that the package's list contains", () => {
    const readme = readFileSync(join(ROOT, 'packages/raft/README.md'), 'utf8');
    const listed = rowsOf(readme).filter((name) => name.startsWith('raft.'));
    expect(listed.length).toBeGreaterThan(30);
    expect(rowsOf(section(page('metrics'), 'Raft metrics')).toSorted()).toEqual(listed.toSorted());
  });
});

describe('docs/reference/cli.md', () => {
  it('lists every flag of connect proxy, and no other', async () => {
    const { stdout } = await run('connect proxy -help');
    const own = stdout.split('\nCommand Options\n')[1] ?? '';
    const flags = [...own.matchAll(/^ {2}(-[a-z-]+)/gm)].map(([, flag = '']) => flag);
    expect(flags.length).toBeGreaterThan(10);
    const text = page('cli').split('\n### `lictor connect proxy`\n')[1]?.split('\n### ')[0] ?? '';
    const listed = rowsOf(text).map((flag) => flag.replace(/=.*/, ''));
    expect(listed.toSorted()).toEqual([...new Set(flags)].toSorted());
  });
});

describe('docs/reference/proxy.md', () => {
  it('lists every setting of proxy.config and of an upstream with its default', () => {
    const settings = section(page('proxy'), 'Settings in `proxy.config`');
    const [source = ''] = sources('packages/proxy/src/config').filter((text) => text.includes('configFromRegistration'));
    const read = [...source.matchAll(/(?:text|positive)\(\w+(?:\.Config)?, '([a-z_]+)'\)/g)].map(([, key = '']) => key);
    expect(read.length).toBeGreaterThan(5);
    for (const key of read) expect([key, settings.includes(`\`${key}\``) || settings.includes(`.${key}\``)]).toEqual([key, true]);
    const all = sources('packages/proxy/src').join('\n');
    for (const key of rowsOf(settings)) expect([key, all.includes(`'${key}'`)]).toEqual([key, true]);
    for (const value of [DEFAULTS.localConnectTimeoutMs, DEFAULTS.handshakeTimeoutMs, DEFAULTS.connectTimeoutMs, DEFAULTS.maxConnections])
      expect(settings).toContain(String(value));
  });
});

describe('packages/proxy/PROTOCOL.md', () => {
  it("lists the tunnel's frames with their codes", () => {
    const text = section(readFileSync(join(ROOT, 'packages/proxy/PROTOCOL.md'), 'utf8'), 'Tunnels');
    expect(text).toContain(`\`${TUNNEL_PROTOCOL}\``);
    for (const [name, type] of Object.entries(FRAME)) expect(text).toMatch(new RegExp(`\`${name}\` ${type}\\b`));
    expect(text).toContain(`up to ${MAX_DATA_BYTES / 1024} KiB, others ${MAX_CONTROL_BYTES / 1024} KiB`);
  });
});

describe('docs/reference/telemetry.md', () => {
  it("lists every series of the proxy, and none of Envoy's that it lacks", () => {
    const text = section(page('telemetry'), 'Metrics');
    const names = metricEntries().flatMap((entry) => /^(?:envoy|lictor_proxy)_\w+/.exec(entry) ?? []);
    expect(names.length).toBeGreaterThan(25);
    for (const name of names) expect(text).toContain(`\`${name.replace(/^lictor_proxy_(?:inbound|upstream)_/, '')}\``);
    for (const name of rowsOf(text)) expect(names).toContain(name);
  });

  it('lists every operator of the access log', () => {
    for (const name of Object.keys(OPERATORS)) expect(page('telemetry')).toContain(`\`${name}\``);
  });
});

describe('docs/reference/config.md', () => {
  it('has only valid examples', () => {
    const examples = [...page('config').matchAll(/^```(json|hcl)\n(.*?)^```$/gms)];
    expect(examples.length).toBeGreaterThan(1);
    for (const [, format = '', text = ''] of examples) expect(() => loadTexts({ [`/example.${format}`]: text })).not.toThrow();
  });
});
