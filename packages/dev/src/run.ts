import { once } from 'node:events';
import { doneWithin } from '@lictor/base';
import { systemClock as clock } from '@lictor/base/system';
import { InputError } from '@lictor/protocol/internal';
import { DemoLauncher } from './demo/launcher.ts';
import { SHOP_SUMMARY, shopFiles } from './demo/shop.ts';
import { DevAgent, type DevPorts } from './dev-agent.ts';
import { type FolderListing, followListing, listFolder, readListed } from './folder.ts';
import type { DevHost, DevIo } from './host.ts';
import { MergedLog, OWN_NAME, wantsColor } from './merged-log.ts';
import { MeshEvents } from './mesh-events.ts';
import { DEV_HOST } from './plan.ts';
import { ProcessLauncher } from './processes.ts';
import { EXAMPLE_PROJECT, PROJECT_FILES } from './project-file.ts';
import { type DevProject, MESH_FOLDER, readProject } from './project.ts';
import { DevSession } from './session.ts';

/** How long the agent may take to end. It keeps nothing on a disk. */
const AGENT_STOP_MS = 5000;

export interface DevOptions {
  readonly isDemo: boolean;
  readonly ports: DevPorts;
  readonly graceMs: number;
  readonly isVerbose: boolean;
}

/** The folder has no project file. The message has an example of one. */
export class NoProjectError extends Error {
  override readonly name = 'NoProjectError';
}

/** Runs a project until a signal arrives. @throws NoProjectError, or InputError when its first state cannot be used */
export async function runDev({ isDemo, ports, graceMs, isVerbose }: DevOptions, host: DevHost): Promise<void> {
  const { io, createNodeProxy, waitForReader } = host;
  const listing = isDemo ? undefined : await listFolder(io.cwd);
  if (listing !== undefined && !PROJECT_FILES.some((name) => listing.has(name))) throw new NoProjectError(describeMissingFile(io.program));
  const project = listing === undefined ? readProject(shopFiles(), host) : await loadProject(listing, host);
  const log = new MergedLog(io.stdout, wantsColor(io));
  log.addNames(project.programs.map(({ name, instances }) => (instances > 1 ? `${name}.${instances}` : name)));

  let running: { readonly agent: DevAgent; readonly session: DevSession } | undefined;
  const events = new MeshEvents({
    log: { notice: (...line) => (running === undefined || io.signal.aborted ? undefined : log.notice(...line)) },
    clock,
    serviceOf: (proxyId) => running?.agent.serviceOf(proxyId) ?? proxyId,
    isExplained: (checkId) => running?.session.isExplained(checkId) ?? true,
  });
  const processes = new ProcessLauncher({ io, waitForReader, log, clock, graceMs });
  const onLine = isVerbose ? (line: string): void => log.notice(OWN_NAME, line, 'quiet') : undefined;
  const agent = await DevAgent.start({ ports, defaultPolicy: isDemo ? 'deny' : 'allow', events, onLine, createNodeProxy });
  const session = new DevSession({ agent, launcher: isDemo ? new DemoLauncher({ log, clock }) : processes, log, clock });
  running = { agent, session };

  const forgetSignals = killAtSecondSignal(io, processes);
  const leaving = new AbortController();
  void agent.left.then(() => leaving.abort());
  const signal = AbortSignal.any([io.signal, leaving.signal]);
  try {
    const ui = `http://${DEV_HOST}:${agent.ports.http}/ui/`;
    log.notice(OWN_NAME, `UI   ${ui}\nAPI  CONSUL_HTTP_ADDR=${DEV_HOST}:${agent.ports.http}\nDNS  ${DEV_HOST}:${agent.ports.dns}`);
    for (const warning of project.warnings) log.notice(OWN_NAME, warning, 'warning');
    await session.apply(project);
    void session.ready.then(() => {
      if (isDemo) log.notice(OWN_NAME, SHOP_SUMMARY);
      log.notice(OWN_NAME, `Ready. Open ${ui} to see the mesh. Ctrl-C stops everything.`, 'good');
      io.onStarted?.();
    });
    const stopped = signal.aborted ? Promise.resolve() : once(signal, 'abort');
    await Promise.race([stopped, ...(listing === undefined ? [] : [followProject(listing, project, { session, log, host, signal })])]);
    log.notice(OWN_NAME, isDemo ? 'Stopping.' : 'Stopping. A second Ctrl-C kills the programs.');
  } finally {
    await session.stop();
    running = undefined;
    processes.close();
    await doneWithin(clock, AGENT_STOP_MS, agent.stop());
    forgetSignals();
  }
}

function describeMissingFile(program: string): string {
  return `This folder has no ${PROJECT_FILES[0]}. Save a file like this one under that name:

${EXAMPLE_PROJECT}

To see a running mesh first, try: ${program} dev -demo`;
}

/** @throws InputError */
async function loadProject(listing: FolderListing, host: DevHost, known: ReadonlySet<string> = new Set()): Promise<DevProject> {
  const isNeeded = (name: string): boolean => PROJECT_FILES.includes(name) || name.startsWith(`${MESH_FOLDER}/`) || known.has(name);
  return readProject(await readListed(listing, host.readText, isNeeded), host, known);
}

function killAtSecondSignal(io: DevIo, processes: ProcessLauncher): () => void {
  let signals = io.signal.aborted ? 1 : 0;
  const onSignal = (): void => {
    if (++signals > 1) processes.kill();
  };
  return io.onSignal(onSignal, ['SIGINT', 'SIGTERM']);
}

interface FollowDeps {
  readonly session: DevSession;
  readonly log: MergedLog;
  readonly host: DevHost;
  readonly signal: AbortSignal;
}

/** Applies each change of the folder. After a fault the last good project stays in force. */
async function followProject(first: FolderListing, initial: DevProject, { session, log, host, signal }: FollowDeps): Promise<void> {
  const folder = host.io.cwd;
  let good = initial;
  let fault = '';
  for await (const listing of followListing(() => listFolder(folder), first, clock, signal)) {
    try {
      const project = await loadProject(listing, host, good.files);
      await session.apply(project);
      for (const warning of project.warnings) if (!good.warnings.includes(warning)) log.notice(OWN_NAME, warning, 'warning');
      if (fault !== '') log.notice(OWN_NAME, 'The files are in order again.', 'good');
      good = project;
      fault = '';
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      if (error.detail !== fault) log.notice(OWN_NAME, `${error.detail}\nThe last good state stays until this is mended.`, 'trouble');
      fault = error.detail;
    }
  }
}
