import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '@lictor/cli/internal/testing';
import { ALL_OPTIONS, type Option, PRODUCTION_RULES } from '@lictor/config/internal';
import { loadTexts } from '@lictor/config/internal/testing';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../support/process.ts';

// test/doctor/production.long.test.ts runs the commands of the page.
const PAGE = readFileSync(join(ROOT, 'docs/production.md'), 'utf8');
const PORTS = Array.from(PAGE.matchAll(/^\| (off|[\d-]+)[^|]* \| `([^|]+)` \|/gm), ([, ports = '', settings = '']) =>
  settings.split('`, `').map((setting, position) => ({ setting, port: ports === 'off' ? -1 : Number(ports.split('-')[position]) })),
).flat();

describe('docs/production.md', () => {
  it('lists every rule, and no other', () => {
    expect(Array.from(PAGE.matchAll(/^\| `([\w-]+)` \|/gm), ([, name]) => name)).toEqual(PRODUCTION_RULES.map(({ name }) => name));
  });

  it('lists every port of the agent with its default', () => {
    const options: readonly Option[] = ALL_OPTIONS;
    const server = loadTexts({ '/server.hcl': 'server = true data_dir = "/data"' }, { isDevMode: false });
    const defaults = options
      .filter(({ key, status }) => key.startsWith('ports.') && status !== 'inert')
      .map(({ key, default: port }) => ({ setting: key, port: key === 'ports.grpc_tls' ? server.ports.grpcTls : port }));
    expect(new Set(PORTS.filter(({ setting }) => setting.startsWith('ports.')))).toEqual(new Set(defaults));
  });

  it.each(PORTS.filter(({ setting }) => !setting.startsWith('ports.')))('has the default of $setting', async ({ setting, port }) => {
    const [command = '', flag = ''] = setting.split(' -');
    const { stdout } = await run(`${command} -help`);
    expect(stdout.split('\n\n').find((paragraph) => paragraph.startsWith(`  -${flag}=`))).toContain(String(port));
  });
});
