import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { commandTable } from '@lictor/cli';
import { sampleOf } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts, LICTOR, missingPrograms, TestProcess } from '../support/process.ts';

/** The arguments with which each long-running command connects to PEER, a port that never answers. Each FREE is a free port. */
const COMMANDS: Readonly<Record<string, string>> = {
  agent: '-bind=127.0.0.1 -data-dir=data -http-port=-1 -dns-port=-1 -serf-lan-port=FREE -retry-join=127.0.0.1:PEER',
  'connect proxy': '-sidecar-for=web',
  'connect redirect-traffic': '-proxy-uid=1234 -proxy-id=web -netns=missing',
  dataplane:
    '-addresses=127.0.0.1 -grpc-port=PEER -tls-disabled -proxy=builtin -service-node-name=n -proxy-id=web -graceful-port=FREE -envoy-admin-bind-port=FREE',
  debug: '',
  dev: '-http-port=FREE -dns-port=FREE',
  exec: 'true',
  'kubernetes ui': '-kubeconfig=kubeconfig -no-browser -port=0',
  lock: 'key true',
  'migrate sync': '-consul-http-addr=127.0.0.1:PEER',
  monitor: '',
  'proxy run': '-sidecar-for=web -- true',
  'snapshot save': 'backup.snap',
  tap: 'web',
  top: '',
  watch: '-type=nodes true',
};
/** The first of these commands connects to nothing, and the second needs the settings of a Helm release. */
const NOT_STARTED = ['connect envoy pipe-bootstrap', 'kubernetes controller'];
/** Packages, archives, npm and the image all run the script. Where there is no shell, users run the module. */
const LAUNCHERS = [[LICTOR], [process.execPath, `${LICTOR}.mjs`]];
const OUTPUTS = ['pipe', 'socket', 'terminal'];

/** Starts a command, and resolves when it has connected to its peer. */
async function start(launcher: readonly string[], name: string, nodeOptions = '') {
  const cwd = mkdtempSync(join(tmpdir(), 'lictor-process-'));
  const sockets: Socket[] = [];
  const peer = createServer((socket) => void sockets.push(socket.on('error', () => undefined)));
  await once(peer.listen(0, '127.0.0.1'), 'listening');
  const { port } = peer.address() as AddressInfo;
  writeInputFiles(cwd, port);
  const [debuggerPort = 0, ...free] = await freePorts(3);
  const line = `${name} ${COMMANDS[name]}`.replace(/PEER|FREE/g, (word) => String(word === 'PEER' ? port : free.pop()));
  const [program = '', ...args] = [...launcher, ...line.trim().split(' ')];
  const env = { CONSUL_HTTP_ADDR: `127.0.0.1:${port}`, NODE_OPTIONS: `--inspect-port=${debuggerPort} ${nodeOptions}` };
  const command = new TestProcess(program, args, { env, cwd });
  /** Also ends the peer, so that the command has an error to print. */
  const stop = (signal: NodeJS.Signals): Promise<number | null> => {
    const exited = command.stop(signal);
    peer.close();
    for (const socket of sockets) socket.destroy();
    return exited;
  };
  onTestFinished(() => stop('SIGKILL').then(() => rmSync(cwd, { recursive: true, force: true })));
  await Promise.race([once(peer, 'connection'), command.exited]);
  expect(command.running, command.output).toBe(true);
  return { command, stop, debuggerPort };
}

function preloading(script: string): string {
  return `--import=data:text/javascript,${encodeURIComponent(script)}`;
}

function writeInputFiles(folder: string, port: number): void {
  const kubeconfig = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: `https://127.0.0.1:${port}` } }],
    users: [{ name: 'test', user: { token: 'test' } }],
  };
  writeFileSync(join(folder, 'kubeconfig'), JSON.stringify(kubeconfig));
  const program = `python3 -c "import socket; socket.create_connection(('127.0.0.1', ${port})).recv(1)"`;
  writeFileSync(join(folder, 'lictor-dev.hcl'), `program "web" { command = ${JSON.stringify(program)} }`);
}

it('lists every long-running command', async () => {
  const names = Object.entries(commandTable).map(async ([name, { load }]) => ((await load()).command.handlesSignals ? [name] : []));
  expect([...Object.keys(COMMANDS), ...NOT_STARTED].sort()).toEqual((await Promise.all(names)).flat());
});

describe.skipIf(missingPrograms('python3').length > 0)('a long-running command', () => {
  describe.each(Object.keys(COMMANDS).map((name, position) => ({ name, position })))('$name', ({ name, position }) => {
    /** Each command starts at another choice, so that every run covers all of them. */
    const oneOf = <Choice>(choices: readonly Choice[]) =>
      sampleOf([...choices.keys()], 1).map((index) => choices[(index + position) % choices.length]!);

    it.for(oneOf(LAUNCHERS))('neither ends nor opens a debugger at SIGUSR1 (launcher %#)', async (launcher) => {
      const { command, stop } = await start(launcher, name);
      command.signal('SIGUSR1');
      expect(await stop('SIGTERM')).toBeTypeOf('number');
      expect(command.output).not.toContain('Debugger');
    });

    it.each(oneOf(OUTPUTS))('starts and stops while nobody reads its %s', async (kind) => {
      const warns = preloading("process.on('SIGTERM', () => process.emitWarning('a warning of Node'))");
      const { stop } = await start(['python3', join(import.meta.dirname, 'stalled-output.py'), kind, LICTOR], name, warns);
      expect(await stop('SIGTERM')).toBeTypeOf('number');
    });
  });

  it('closes a debugger that a signal has opened while Node was starting', async () => {
    const early = "import { url } from 'node:inspector'; process.kill(process.pid, 'SIGUSR1'); while (url() === undefined);";
    // Node sometimes opens the debugger a second time for the same signal. This code always does.
    const again = `import inspector from 'node:inspector'; const { close } = inspector;
      inspector.close = () => { close(); inspector.close = close; queueMicrotask(() => inspector.open()); };`;
    const { command, debuggerPort } = await start([LICTOR], 'connect proxy', preloading(early + again));
    const dial = (): Promise<string> => {
      const socket = connect(debuggerPort, '127.0.0.1');
      return once(socket, 'connect')
        .then(String, String)
        .finally(() => socket.destroy());
    };
    await expect.poll(dial).toContain('ECONNREFUSED');
    expect(command.running).toBe(true);
  });

  it.each(['agent', 'dataplane'])('%s ignores the SIGUSR2 that restarts proxies', async (name) => {
    const { command, stop } = await start([LICTOR], name);
    command.signal('SIGUSR2');
    expect(await stop('SIGTERM')).toBeTypeOf('number');
  });
});
