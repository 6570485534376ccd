import { isSameName } from '@lictor/protocol/internal';
import type { CheckRegistration } from '@lictor/sdk';
import { type DevProgram, variablePrefix } from './project-file.ts';
import type { DevProject, LocatedEntry, LocatedService } from './project.ts';

export const DEV_HOST = '127.0.0.1';

/** The supervisor sets this check at each change of a program's state, so it must not expire in between. */
const PROCESS_TTL = '8760h';

/** All that a running process has taken from the plan. A change of it restarts the process, and no other change does. */
export interface ProcessSpec {
  readonly command: string;
  /** Relative to the project's folder. */
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
}

/** One process of a program. */
export interface PlannedInstance {
  /** The program's name, followed by `.2` and so on for further instances. It is also the ID of the registration. */
  readonly id: string;
  readonly launch: ProcessSpec;
  readonly port: number;
  /** The address at which a developer reaches the process without the mesh. */
  readonly address: string;
  /** A native program has no sidecar, and registers itself. */
  readonly isNative: boolean;
  /** Whether the process is up only once it listens. A program that has no callers may never do so. */
  readonly mustListen: boolean;
  /** The ports on which its sidecar offers the upstreams. */
  readonly listeners: readonly number[];
  /** The upstreams that should have a healthy instance before the process starts. */
  readonly awaited: readonly string[];
}

/** The desired state of the agent and of the processes. */
export interface DevPlan {
  readonly instances: readonly PlannedInstance[];
  readonly services: readonly LocatedService[];
  readonly entries: readonly LocatedEntry[];
}

export interface Layout {
  /** `host:port` of the agent's API. */
  readonly httpAddress: string;
  /** Returns a port of its own for each purpose, and always the same one. */
  readonly portOf: (purpose: string) => number;
}

export function planProject(project: DevProject, layout: Layout): DevPlan {
  const planned = project.programs.flatMap((program) =>
    Array.from({ length: program.instances }, (_, position) => {
      const id = position === 0 ? program.name : `${program.name}.${position + 1}`;
      return { program, instance: planInstance(id, program, project, layout) };
    }),
  );
  return {
    instances: planned.map(({ instance }) => instance),
    services: [
      ...planned.flatMap(({ program, instance }) => (program.native ? [] : [serviceOf(instance, program, layout)])),
      ...project.services.map((service) => withSidecarPort(service, layout)),
    ],
    entries: project.entries,
  };
}

/** Lists the purposes for which `planProject` will ask for a port. */
export function portPurposes(project: DevProject): readonly string[] {
  const purposes = new Set<string>();
  planProject(project, { httpAddress: '', portOf: (purpose) => purposes.add(purpose).size });
  return [...purposes];
}

export function processCheckId(instanceId: string): string {
  return `process:${instanceId}`;
}

export function healthCheckId(instanceId: string): string {
  return `health:${instanceId}`;
}

function planInstance(id: string, program: DevProgram, project: DevProject, { httpAddress, portOf }: Layout): PlannedInstance {
  const { command, folder, upstreams, native: isNative } = program;
  const port = program.port || portOf(id);
  const listeners = isNative ? [] : upstreams.map((upstream) => portOf(`${id} to ${upstream}`));
  const given: Record<string, string> = {
    ...Object.fromEntries(upstreams.flatMap((upstream, position) => variablesOf(upstream, listeners[position]))),
    PORT: String(port),
    CONSUL_HTTP_ADDR: httpAddress,
  };
  const expand = (text: string): string => text.replace(/\$\{([A-Z][A-Z\d_]*)\}/g, (whole, name: string) => given[name] ?? whole);
  const own = Object.fromEntries(Object.entries(program.env).map(([name, text]) => [name, expand(text)]));
  const isCalled = project.programs.some((caller) => caller.upstreams.some((upstream) => isSameName(upstream, program.service)));
  const isAwaited = (upstream: string): boolean => programsOf(upstream, project).length > 0 && !leadsTo(upstream, program.service, project);
  return {
    id,
    launch: { command, folder, env: { ...given, ...own } },
    port,
    address: `${program.protocol === 'http' ? 'http://' : ''}${DEV_HOST}:${port}`,
    isNative,
    mustListen: !isNative && (isCalled || program.health !== ''),
    listeners,
    awaited: isNative ? [] : upstreams.filter(isAwaited),
  };
}

/** @param listener The port of the sidecar's listener. A native program has none, and calls the service by its name in the mesh */
function variablesOf(upstream: string, listener: number | undefined): (readonly [string, string])[] {
  const address = listener === undefined ? `${upstream}.service.consul` : `${DEV_HOST}:${listener}`;
  const values = { URL: `http://${address}`, ADDR: address, ...(listener !== undefined && { PORT: String(listener) }) };
  return Object.entries(values).map(([suffix, value]) => [`${variablePrefix(upstream)}_${suffix}`, value]);
}

function programsOf(service: string, { programs }: DevProject): readonly DevProgram[] {
  return programs.filter((program) => isSameName(program.service, service));
}

/** Whether calls lead from one service to another. Programs that call each other must not wait for each other. */
function leadsTo(from: string, to: string, project: DevProject): boolean {
  const reached = new Set([from]);
  for (const service of reached) for (const { upstreams } of programsOf(service, project)) for (const next of upstreams) reached.add(next);
  return [...reached].some((service) => isSameName(service, to));
}

function serviceOf({ id, port, listeners }: PlannedInstance, program: DevProgram, layout: Layout): LocatedService {
  const checks: CheckRegistration[] = [{ CheckID: processCheckId(id), Name: 'Process', TTL: PROCESS_TTL }];
  if (program.health !== '')
    checks.push({
      CheckID: healthCheckId(id),
      Name: `GET ${program.health}`,
      HTTP: `http://${DEV_HOST}:${port}${program.health}`,
      Interval: '2s',
    });
  const upstreams = program.upstreams.map((name, position) => ({ DestinationName: name, LocalBindPort: listeners[position] }));
  const registration = {
    ID: id,
    Name: program.service,
    Address: DEV_HOST,
    Port: port,
    Tags: program.tags,
    Meta: { ...program.meta },
    Checks: checks,
    Connect: { SidecarService: { Proxy: { Upstreams: upstreams } } },
  };
  return withSidecarPort({ registration, place: program.placeOf() }, layout);
}

/** The agent would give the sidecars of every project the same ports, and the address of a service that runs on another machine. */
function withSidecarPort(service: LocatedService, { portOf }: Layout): LocatedService {
  const { registration } = service;
  const sidecar = registration.Connect?.SidecarService;
  if (sidecar === undefined) return service;
  const placed = { Address: DEV_HOST, ...sidecar, Port: sidecar.Port ?? portOf(`sidecar of ${registration.ID}`) };
  return { ...service, registration: { ...registration, Connect: { ...registration.Connect, SidecarService: placed } } };
}
