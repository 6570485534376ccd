import { once } from 'node:events';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ObservedTraffic } from '@lictor/protocol/internal';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts, isRunning, LICTOR, ROOT, run, TestProcess } from './support/process.ts';

const WAIT = { timeout: 120_000, interval: 100 };
const NODE = `'${process.execPath}'`;

/** Answers with its process ID and variables. For `/call` it adds the answer of its upstream `api`. */
const SERVER = `
  import { createServer } from 'node:http';
  createServer(async ({ url }, response) => {
    if (url === '/exit') return response.end(() => process.exit(3));
    const called = url === '/call' ? await fetch(process.env.API_URL).then(async (answer) => answer.status + ' ' + (await answer.text())) : '';
    response.end(JSON.stringify({ pid: process.pid, cwd: process.cwd(), color: process.env.COLOR, agent: process.env.CONSUL_HTTP_ADDR, called }));
  }).listen(process.env.PORT, '127.0.0.1');`;
/** Calls its upstream exactly once, at its start. */
const EAGER = `
  const answer = await fetch(process.env.API_URL);
  console.log('first call: ' + answer.status);
  console.error('x'.repeat(9000));
  setInterval(() => undefined, 1000);`;
const NATIVE = `
  import { join } from '${pathToFileURL(join(ROOT, 'packages/sdk/src/connect/index.ts')).href}';
  const mesh = await join('inside');
  await mesh.waitFor('api');
  console.log('native call: ' + (await mesh.fetch(process.env.API_URL)).status);
  setInterval(() => undefined, 1000);`;
/** A shell with a grandchild that outlives SIGTERM, and says so later than a repeated signal counts as the same one. */
const STUBBORN = `sh -c 'trap \\"sleep 0.5; echo still here\\" TERM; echo grandchild $$; while :; do sleep 1; done' & wait`;

const folders: string[] = [];
const commands: TestProcess[] = [];

afterAll(async () => {
  await Promise.all(commands.map((command) => command.stop('SIGKILL')));
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
});

/** Writes a file as editors do: under another name, which it then renames. */
function save(folder: string, name: string, text: string): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, '.saving'), text);
  renameSync(join(folder, '.saving'), join(folder, name));
}

function createFolder(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'lictor-dev-'));
  folders.push(folder);
  for (const [name, text] of Object.entries(files)) save(folder, name, text);
  return folder;
}

/** The ports are 0 unless a flag says otherwise, so that no test takes the standard ones of this machine. */
function startDev(cwd: string, ...flags: string[]): TestProcess {
  const command = new TestProcess(LICTOR, ['dev', '-http-port=0', '-dns-port=0', ...flags], { cwd });
  commands.push(command);
  return command;
}

async function printed(command: TestProcess, pattern: RegExp, from = 0): Promise<string> {
  return (await command.waitFor(pattern, from, WAIT.timeout))[1] ?? '';
}

const apiOf = (command: TestProcess): Promise<string> => printed(command, /CONSUL_HTTP_ADDR=(\S+)\n/);

async function get<T>(address: string, path: string): Promise<T> {
  return (await (await fetch(`http://${address}${path}`)).json()) as T;
}

describe('lictor dev', { timeout: 300_000 }, () => {
  it('prints an example without a file, and the place of a fault in one', async () => {
    const [empty, broken] = await Promise.all(
      [{}, { 'lictor-dev.json': '{ "program": { "web": {\n"comand": "x" } } }' }].map((files) =>
        run(LICTOR, ['dev'], { cwd: createFolder(files) }),
      ),
    );
    expect(empty).toMatchObject({ code: 1, stderr: expect.stringMatching(/program "web" \{.*lictor dev -demo/s) });
    expect(broken).toMatchObject({ code: 1, stderr: expect.stringMatching(/^lictor-dev\.json:2:1: .*did you mean command\?\n$/) });
  });

  describe('with a project', () => {
    interface Answer {
      readonly pid: number;
      readonly cwd: string;
      readonly color?: string;
      readonly agent: string;
      readonly called: string;
    }
    const projectWith = (color: string, more = ''): string => `
      program "web" {
        command   = "${NODE} ../server.mjs"
        folder    = "site"
        port      = ${webPort}
        upstreams = ["api"]
        env { COLOR = "${color}" }
      }
      program "api" {
        command  = "${NODE} server.mjs"
        protocol = "http"
        health   = "/health"
        meta { color = "${color}" }
      }
      program "stubborn" { command = "${STUBBORN}" }
      ${more}`;
    const VISITORS = `
      program "eager" { command = "${NODE} eager.mjs" upstreams = ["api"] }
      program "inside" { command = "${NODE} --conditions=lictor-source native.mjs" native = true upstreams = ["api"] }`;
    const taken = createServer();
    const ask = (path: string): Promise<Answer> => get(`127.0.0.1:${webPort}`, path);
    const entryNames = async (kind: string): Promise<string[]> =>
      (await get<{ Name: string }[]>(api, `/v1/config/${kind}`)).map(({ Name }) => Name);
    let webPort = 0;
    let folder = '';
    let api = '';
    let dev: TestProcess;
    let demo: TestProcess;

    /** Changes files, and waits for a line that is printed afterwards. The last file must cause it, because the others may be seen earlier. */
    async function change(files: Readonly<Record<string, string | undefined>>, line: RegExp): Promise<void> {
      const from = dev.output.length;
      for (const [name, text] of Object.entries(files)) {
        if (text === undefined) rmSync(join(folder, name));
        else save(folder, name, text);
      }
      await printed(dev, line, from);
    }

    beforeAll(async () => {
      [webPort = 0] = await freePorts(1);
      await once(taken.listen(0, '127.0.0.1'), 'listening');
      const { port } = taken.address() as AddressInfo;
      const programs = { 'server.mjs': SERVER, 'eager.mjs': EAGER, 'native.mjs': NATIVE, 'site/index.html': '' };
      folder = createFolder({ ...programs, 'lictor-dev.hcl': projectWith('red', VISITORS), 'package.json': '{ "name": "shop" }' });
      dev = startDev(folder, `-http-port=${port}`, `-dns-port=${port}`, '-grace=10m');
      api = await apiOf(dev);
      expect(api).not.toBe(`127.0.0.1:${port}`);
      await printed(dev, /^lictor +> Ready\./m);
      await printed(dev, /^web +> listens on/m);
      return () => void taken.close();
    }, 300_000);

    it('serves the UI, and gives each program its folder, port, variables and upstreams', async () => {
      expect((await fetch(`http://${api}/ui/`)).status).toBe(200);
      expect(await ask('/call')).toMatchObject({
        cwd: expect.stringMatching(/site$/),
        color: 'red',
        agent: api,
        called: expect.stringMatching(/^200 /),
      });
      expect(await printed(dev, /^inside +\| native call: (\d+)\n/m)).toBe('200');
    });

    it('starts a program when its upstreams are there, and merges the logs by lines of a bounded length', async () => {
      // A first call that failed would be followed by a restart, so the first line counts.
      expect(await printed(dev, /^eager {4}(?:\| first call: |> ended)(.*)\n/m)).toBe('200');
      await printed(dev, /^eager {4}\| x{8192}… \(808 more characters\)\n/m);
      expect(dev.output).not.toMatch(/\[(?:INFO|DEBUG)\]/);
      expect(dev.output).not.toContain('\x1b');
    });

    it('restarts only the programs whose settings have changed, and stops removed ones', async () => {
      const apiPid = async (): Promise<number> => (JSON.parse((await ask('/call')).called.slice(4)) as Answer).pid;
      const before = { web: (await ask('/')).pid, api: await apiPid() };
      await change({ 'lictor-dev.hcl': projectWith('blue') }, /^web +> listens on/m);
      expect((await ask('/')).color).toBe('blue');
      expect(isRunning(before.web)).toBe(false);
      await expect.poll(apiPid, WAIT).toBe(before.api);
      const services = await get<object>(api, '/v1/agent/services');
      expect(services).toMatchObject({ api: { Meta: { color: 'blue' } } });
      expect(services).not.toHaveProperty('eager');
      expect(dev.output).toMatch(/^eager +> stops/m);
      demo = startDev(folder, '-demo');
    });

    it('reports the end of a program, and starts it again', async () => {
      const from = dev.output.length;
      await fetch(`http://127.0.0.1:${webPort}/exit`);
      await printed(dev, /^web +> ended with exit code 3; next start in 500ms\n(?:.*\n)*web +> listens on/m, from);
    });

    it('follows definitions and entries, and names the rule of a denial', async () => {
      const files = {
        'mesh/b-resolver.hcl': 'Kind = "service-resolver"\nName = "api"\nSubsets { blue { Filter = "Service.Meta.color == blue" } }',
        'mesh/a-splitter.hcl': 'Kind = "service-splitter"\nName = "api"\nSplits = [{ Weight = 100, ServiceSubset = "blue" }]',
        'deny.json': '{ "Kind": "service-intentions", "Name": "api", "Sources": [{ "Name": "web", "Action": "deny" }] }',
        'db.hcl': 'service {\n  name = "db"\n  port = 1\n}',
      };
      await change(files, /added service db\n/);
      expect(await entryNames('service-splitter')).toEqual(['api']);
      await expect.poll(async () => (await ask('/call')).called, WAIT).toMatch(/^403 /);
      await printed(dev, /^lictor +> denied web => api \(GET \/\): Matched L4 intention: .*web => .*api/m);
    });

    it('removes the sidecar that a definition no longer has', async () => {
      await change({ 'db.hcl': 'service { name = "db" port = 1 connect { sidecar_service {} } }' }, /changed service db\n/);
      expect(await get(api, '/v1/agent/services')).toHaveProperty('db-sidecar-proxy');
      await change({ 'db.hcl': 'service { name = "db" port = 1 }' }, /changed service db\n/);
      expect(await get(api, '/v1/agent/services')).not.toHaveProperty('db-sidecar-proxy');
    });

    it('keeps the last good state while a file is broken, or the agent refuses an entry', async () => {
      await change(
        { 'db.hcl': 'service {\n  name = "db"\n  prot = 2\n}' },
        /> db\.hcl:3:3: .*did you mean port\?\n.*last good state stays/,
      );
      await change({ 'deny.json': undefined, 'mesh/b-resolver.hcl': undefined, 'db.hcl': undefined }, /resolver\/api cannot be removed/);
      expect([await entryNames('service-intentions'), await entryNames('service-resolver')]).toEqual([['api'], ['api']]);
      expect(await get(api, '/v1/agent/services')).toHaveProperty('db');
    });

    it('removes what the files no longer have, in an order that the agent accepts, and names the file of a refused entry', async () => {
      const tcp = projectWith('blue').replace('protocol = "http"', 'protocol = "tcp"');
      await change({ 'lictor-dev.hcl': tcp, 'mesh/a-splitter.hcl': undefined }, /in order again/);
      const refused = { 'a.hcl': 'Kind = "service-defaults"\nName = "a"', 'b.hcl': '\nKind = "service-router"\nName = "api"' };
      await change(refused, /> b\.hcl:2:1: discovery chain "api" uses a protocol "tcp"/);
      for (const kind of ['service-intentions', 'service-resolver', 'service-splitter']) expect(await entryNames(kind)).toEqual([]);
      expect(await get(api, '/v1/agent/services')).not.toHaveProperty('db');
    });

    it('runs the demo beside it, whose traffic has a canary, errors, TCP and a denial', async () => {
      const ui = await printed(demo, /Ready\. Open (\S+) /);
      expect((await fetch(ui)).status).toBe(200);
      const findings = async (): Promise<object> => {
        const { Edges } = await get<ObservedTraffic>(await apiOf(demo), '/v1/connect/traffic');
        return {
          services: new Set(Edges.flatMap(({ Source, Destination }) => [Source, Destination])).size,
          hasErrors: Edges.some(({ Destination, Errors }) => Destination === 'payments' && Errors > 0),
          hasTcp: Edges.some(({ Protocol, Allowed }) => Protocol === 'tcp' && Allowed > 0),
          // Only the canary calls redis.
          hasCanary: Edges.some(({ Source, Destination }) => Source === 'recommendations' && Destination === 'redis'),
          denied: Edges.filter(({ Denied }) => Denied > 0).map(({ Source, Destination }) => `${Source} ${Destination}`),
        };
      };
      await expect
        .poll(findings, WAIT)
        .toEqual({ services: 12, hasErrors: true, hasTcp: true, hasCanary: true, denied: ['analytics payments'] });
      await printed(demo, /denied analytics => payments \(GET \/charges\): no intention allows it/);
      expect(await demo.stop('SIGTERM')).toBe(0);
    });

    it('waits for a grandchild after Ctrl-C, and kills it at the second', async () => {
      const pids = [(await ask('/')).pid, Number(await printed(dev, /grandchild (\d+)\n/))];
      dev.signal('SIGINT');
      await printed(dev, /^stubborn \| still here/m);
      expect(await dev.stop('SIGINT')).toBe(0);
      await expect.poll(() => pids.filter(isRunning), WAIT).toEqual([]);
    });
  });

  it.concurrent.for(['SIGHUP', 'SIGKILL'] as const)('leaves no process behind after %s', async (signal, { expect }) => {
    const dev = startDev(createFolder({ 'lictor-dev.hcl': `program "stubborn" { command = "${STUBBORN}" }` }), '-grace=100ms');
    const pid = Number(await printed(dev, /grandchild (\d+)\n/));
    expect(await dev.stop(signal)).toBe(signal === 'SIGHUP' ? 0 : null);
    if (signal === 'SIGHUP') await expect.poll(() => dev.output, WAIT).toContain('did not end within 100ms, and is killed');
    await expect.poll(() => isRunning(pid), WAIT).toBe(false);
  });
});
