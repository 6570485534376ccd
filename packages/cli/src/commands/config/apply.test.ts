import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startLiveAgent } from '../../testing/live-agent.ts';
import { run } from '../../testing/run.ts';

const defaults = (name: string, protocol: string): string => `kind = "service-defaults"\nname = "${name}"\nprotocol = "${protocol}"\n`;
/** Each file depends on files whose names sort later, so writing them one by one in that order would fail. */
const MESH = {
  'a.hcl': 'kind = "service-router" name = "web" routes = [{ match { http { path_prefix = "/api" } } destination { service = "api" } }]',
  'b.hcl': 'kind = "service-splitter" name = "api" splits = [{ weight = 90, service_subset = "v1" }, { weight = 10 }]',
  'c.json': '{ "Kind": "service-resolver", "Name": "api", "Subsets": { "v1": {} } }',
  'defaults/api.hcl': defaults('api', 'http'),
  'defaults/web.hcl': defaults('web', 'http'),
  '.copy/web.hcl': 'not read',
};

async function start() {
  const agent = await startLiveAgent();
  const cwd = mkdtempSync(join(tmpdir(), 'lictor-apply-'));
  onTestFinished(async () => {
    await agent.stop();
    rmSync(cwd, { recursive: true });
  });
  const save = (files: Record<string, string>): void => {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
  };
  save(MESH);
  const lictor = async (line: string): Promise<string> => {
    const { stdout, stderr } = await run(line, { agent: agent.address, cwd });
    return stdout + stderr;
  };
  return { save, lictor };
}

describe('config apply', () => {
  it('plans without writing, writes in any order, and then has nothing to do', async () => {
    const { lictor } = await start();
    expect(await lictor('config apply -f . -plan')).toContain('    + Subsets.v1 = {}\n');
    expect(await lictor('config apply -f .')).toContain('Applied: 5 created, 0 updated, 0 unchanged.');
    expect(await lictor('config apply -f . -plan')).toBe('Plan: 0 to create, 0 to update, 5 unchanged.\n');
  });

  it('makes a change that no order of single writes allows', async () => {
    const { lictor, save } = await start();
    await lictor('config apply -f .');
    save({ 'defaults/api.hcl': defaults('api', 'grpc'), 'defaults/web.hcl': defaults('web', 'grpc') });
    for (const name of ['api', 'web']) expect(await lictor(`config write defaults/${name}.hcl`)).toContain('inconsistent protocols');
    expect(await lictor('config apply -f defaults')).toContain(
      '~ service-defaults/web\n    ~ Protocol = "http" -> "grpc"\nApplied: 0 created, 2 updated',
    );
  });

  it.each([
    ['kind = "service-router" name = "db"', 'does not permit advanced routing'],
    ['kind = "service-defaults" name = "db" mutual_tls_mode = "permissive"', 'service-defaults/db: cannot set MutualTLSMode'],
    ['kind = "service-defaults"\nname = "db"\nprotocl = "http"', 'z.hcl:3:1'],
    [defaults('WEB', 'http'), 'z.hcl: service-defaults/WEB is also in defaults/web.hcl'],
  ])('writes nothing beside %j, and its plan says so', async (text, error) => {
    const { lictor, save } = await start();
    save({ 'z.hcl': text });
    for (const flag of [' -plan', '']) expect(await lictor(`config apply -f .${flag}`)).toContain(error);
    expect(await lictor('config list -kind service-defaults')).toBe('');
  });
});

it('a change that would break chains names the entries in its way, in an order in which they can be deleted', async () => {
  const { lictor } = await start();
  await lictor('config apply -f .');
  const remove = (kind: string, name: string) => lictor(`config delete -kind ${kind} -name ${name}`);
  expect(await remove('service-resolver', 'api')).toContain('in this order: service-splitter/api)');
  expect(await remove('service-defaults', 'api')).toContain('in this order: service-router/web, service-splitter/api)');
  for (const [kind, name] of [
    ['service-router', 'web'],
    ['service-splitter', 'api'],
    ['service-defaults', 'api'],
  ] as const) {
    expect(await remove(kind, name)).toContain('Config entry deleted');
  }
});

it('intention explain shows where the chain leads a request', async () => {
  const { lictor } = await start();
  await lictor('config apply -f .');
  expect(await lictor('intention explain -path /api/x app web')).toContain(`The discovery chain of web leads to:
  route 0  90%  v1.api.default.default.dc1
  route 0  10%  api.default.default.dc1
What goes to api is decided`);
});

it('intention explain routes a path as it is sent', async () => {
  const { lictor } = await start();
  await lictor('config apply -f .');
  expect(await lictor('intention explain -path /api/../x app web')).toContain('route 0  90%');
  expect(await lictor('intention explain -path /x/../api app web')).toContain('route default  100%');
});
