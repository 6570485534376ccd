import { once } from 'node:events';
import { doneWithin } from '@lictor/base';
import { systemClock as clock } from '@lictor/base/system';
import { InputError } from '@lictor/protocol/internal';
import { CommandFailure } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import type { Io } from '../../framework/io.ts';
import { DemoLauncher } from './demo/launcher.ts';
import { SHOP_SUMMARY, shopFiles } from './demo/shop.ts';
import { DevAgent, type DevPorts } from './dev-agent.ts';
import { type FolderListing, followListing, listFolder, readListed } from './folder.ts';
import { MergedLog, OWN_NAME, wantsColor } from './merged-log.ts';
import { MeshNews } from './mesh-news.ts';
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

/** Runs a project until a signal arrives. @throws InputError when its first state cannot be used @returns the exit code */
export async function runDev({ isDemo, ports, graceMs, isVerbose }: DevOptions, io: Io): Promise<number> {
  const listing = isDemo ? undefined : await listFolder(io.cwd);
  if (listing !== undefined && !PROJECT_FILES.some((name) => listing.has(name))) throw new CommandFailure(describeMissingFile(io.program));
  const project = listing === undefined ? readProject(shopFiles()) : await loadProject(listing, io);
  const log = new MergedLog(io.stdout, wantsColor(io));
  log.introduce(project.programs.map(({ name, instances }) => (instances > 1 ? `${name}.${instances}` : name)));

  let running: { readonly agent: DevAgent; readonly session: DevSession } | undefined;
  const news = new MeshNews({
    log: { say: (...line) => (running === undefined || io.signal.aborted ? undefined : log.say(...line)) },
    clock,
    serviceOf: (proxyId) => running?.agent.serviceOf(proxyId) ?? proxyId,
    isExplained: (checkId) => running?.session.isExplained(checkId) ?? true,
  });
  const processes = new ProcessLauncher({ io, log, clock, graceMs });
  const onLine = isVerbose ? (line: string): void => log.say(OWN_NAME, line, 'quiet') : undefined;
  const agent = await DevAgent.start({ ports, defaultPolicy: isDemo ? 'deny' : 'allow', news, onLine }, io);
  const session = new DevSession({ agent, launcher: isDemo ? new DemoLauncher({ log, clock }) : processes, log, clock });
  running = { agent, session };

  const forgetSignals = killAtSecondSignal(io, processes);
  const leaving = new AbortController();
  void agent.left.then(() => leaving.abort());
  const signal = AbortSignal.any([io.signal, leaving.signal]);
  try {
    const ui = `http://${DEV_HOST}:${agent.ports.http}/ui/`;
    log.say(OWN_NAME, `UI   ${ui}\nAPI  CONSUL_HTTP_ADDR=${DEV_HOST}:${agent.ports.http}\nDNS  ${DEV_HOST}:${agent.ports.dns}`);
    for (const warning of project.warnings) log.say(OWN_NAME, warning, 'warning');
    await session.apply(project);
    void session.ready.then(() => {
      if (isDemo) log.say(OWN_NAME, SHOP_SUMMARY);
      log.say(OWN_NAME, `Ready. Open ${ui} to see the mesh. Ctrl-C stops everything.`, 'good');
      io.onStarted?.();
    });
    const stopped = signal.aborted ? Promise.resolve() : once(signal, 'abort');
    await Promise.race([stopped, ...(listing === undefined ? [] : [followProject(listing, project, { session, log, io, signal })])]);
    log.say(OWN_NAME, isDemo ? 'Stopping.' : 'Stopping. A second Ctrl-C kills the programs.');
    return EXIT.ok;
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
async function loadProject(listing: FolderListing, io: Io, known: ReadonlySet<string> = new Set()): Promise<DevProject> {
  const isNeeded = (name: string): boolean => PROJECT_FILES.includes(name) || name.startsWith(`${MESH_FOLDER}/`) || known.has(name);
  return readProject(await readListed(listing, io, isNeeded), known);
}

function killAtSecondSignal(io: Io, processes: ProcessLauncher): () => void {
  let signals = io.signal.aborted ? 1 : 0;
  const onSignal = (): void => {
    if (++signals > 1) processes.kill();
  };
  return io.onSignal(onSignal, ['SIGINT', 'SIGTERM']);
}

interface FollowDeps {
  readonly session: DevSession;
  readonly log: MergedLog;
  readonly io: Io;
  readonly signal: AbortSignal;
}

/** Applies each change of the folder. After a fault the last good project stays in force. */
async function followProject(first: FolderListing, initial: DevProject, { session, log, io, signal }: FollowDeps): Promise<void> {
  const folder = io.cwd;
  let good = initial;
  let fault = '';
  for await (const listing of followListing(() => listFolder(folder), first, clock, signal)) {
    try {
      const project = await loadProject(listing, io, good.files);
      await session.apply(project);
      for (const warning of project.warnings) if (!good.warnings.includes(warning)) log.say(OWN_NAME, warning, 'warning');
      if (fault !== '') log.say(OWN_NAME, 'The files are in order again.', 'good');
      good = project;
      fault = '';
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      if (error.detail !== fault) log.say(OWN_NAME, `${error.detail}\nThe last good state stays until this is mended.`, 'trouble');
      fault = error.detail;
    }
  }
}
