import { join } from 'node:path';
import { freePorts } from '@lictor/base/testing';
import type { CaRoots, IssuedCert } from '@lictor/protocol/internal';
import { envoyArguments, type EnvoySidecar, until } from '@lictor/test-kit';
import { type Protocol, TCP } from '../load/protocols.ts';
import type { Load, Metered } from '../load/sample.ts';
import { DevAgent } from './agent.ts';
import { BenchProgram } from './bench-program.ts';
import type { Scope } from './scope.ts';
import { LICTOR, type Target } from './target.ts';

/** A service that is called through sidecars. */
export interface Destination {
  readonly name: string;
  readonly protocol: Protocol;
  readonly applicationPort: number;
  /** The port of its own sidecar. */
  readonly publicPort: number;
  /** The port for it in the sidecar of its caller. */
  readonly upstreamPort: number;
}

/** The sidecar of a caller and those of its destinations. The agent's costs are not counted as theirs. */
export interface Sidecars extends Metered {
  readonly destinations: readonly Destination[];
  /** The upstream port of the first destination. */
  readonly port: number;
  /** The time from the start of the sidecars until they had carried a request to each destination. */
  readonly startMs: number;
  rssMib(): number;
}

/** Starts an agent, an application for each protocol, and the built-in sidecars of a target or Envoys. */
export async function startSidecars(target: Target, scope: Scope, protocols: readonly Protocol[]): Promise<Sidecars> {
  const isStatic = target.name === 'envoy' || target.name === 'relay';
  const agent = await DevAgent.start(isStatic ? LICTOR : target, scope);
  const destinations = await Promise.all(protocols.map((protocol) => startDestination(scope, `api-${protocol.name}`, protocol)));
  const programs = await (isStatic ? createStatic(target, scope, agent, destinations) : createBuiltIn(scope, agent, destinations));
  const startedMs = performance.now();
  for (const program of programs) program.start();
  for (const destination of destinations) await untilReachable(destination, programs);
  return {
    destinations,
    port: destinations[0]?.upstreamPort ?? 0,
    startMs: performance.now() - startedMs,
    processorMs: () => programs.reduce((sum, program) => sum + program.processorMs(), 0),
    rssMib: () => programs.reduce((sum, program) => sum + program.rssMib(), 0),
  };
}

/** Starts the application of a service, and chooses its ports. Two agents would both assign the first port of the sidecar range. */
export async function startDestination(scope: Scope, name: string, protocol: Protocol): Promise<Destination> {
  const [publicPort = 0, upstreamPort = 0] = await freePorts(2);
  return { name, protocol, applicationPort: await scope.listen(protocol.createApplication()), publicPort, upstreamPort };
}

/** Registers a service with a sidecar that has these upstreams. */
export async function registerService(
  agent: DevAgent,
  service: Destination,
  upstreams: readonly Destination[],
  ID = service.name,
): Promise<void> {
  const Upstreams = upstreams.map(({ name, upstreamPort }) => ({ DestinationName: name, LocalBindPort: upstreamPort }));
  await agent.api('PUT', '/v1/config', { Kind: 'service-defaults', Name: service.name, Protocol: service.protocol.name });
  await agent.api('PUT', '/v1/agent/service/register', {
    ID,
    Name: service.name,
    Port: service.applicationPort,
    Connect: { SidecarService: { Port: service.publicPort, Proxy: { Upstreams } } },
  });
}

/** Creates a process of `connect proxy` with these flags. */
export function createProxy(scope: Scope, agent: DevAgent, flags: readonly string[]): BenchProgram {
  return new BenchProgram(scope, {
    name: 'proxy',
    command: agent.target.command,
    args: ['connect', 'proxy', ...flags, '-log-level', 'error'],
    environment: { ...agent.target.environment, CONSUL_HTTP_ADDR: `127.0.0.1:${agent.port}` },
    // Node writes its compile cache only at a regular exit. Otherwise the next start would be measured with whatever other runs have left.
    signal: 'SIGTERM',
  });
}

/** Waits until a request reaches the destination's application through the proxies. */
export async function untilReachable({ name, protocol, upstreamPort }: Destination, proxies: readonly BenchProgram[]): Promise<void> {
  const load = protocol.load(upstreamPort, { callers: 1, program: { processorMs: () => 0 } });
  await untilAnswered(load, name, proxies);
}

/** Waits until a load gets its answers from the application `name`. @throws Error when a proxy has ended */
export async function untilAnswered(load: Load, name: string, proxies: readonly BenchProgram[]): Promise<void> {
  const isAnswered = (): Promise<boolean> => {
    for (const proxy of proxies) proxy.mustRun();
    return load(0).then(Boolean, () => false);
  };
  await until(isAnswered, `a request reaches ${name}`);
}

async function createBuiltIn(scope: Scope, agent: DevAgent, destinations: readonly Destination[]): Promise<BenchProgram[]> {
  const caller = await startDestination(scope, 'web', TCP);
  for (const destination of destinations) await registerService(agent, destination, []);
  await registerService(agent, caller, destinations);
  return [...destinations, caller].map(({ name }) => createProxy(scope, agent, ['-sidecar-for', name]));
}

/** Envoys and bare relays get a static configuration with the agent's certificates. */
async function createStatic(
  { name: kind, command }: Target,
  scope: Scope,
  agent: DevAgent,
  destinations: readonly Destination[],
): Promise<BenchProgram[]> {
  const rootPem = (await agent.readCa<CaRoots>('roots')).Roots[0]?.RootCert ?? '';
  const callerLeaf = await agent.readCa<IssuedCert>('leaf/web');
  const inbound: EnvoySidecar[] = [];
  const upstreams: EnvoySidecar[] = [];
  for (const { name, protocol, applicationPort, publicPort, upstreamPort } of destinations) {
    const shared = { rootPem, isTcp: protocol.name === 'tcp', isHttp2: protocol.name === 'http2' || protocol.name === 'grpc' };
    const leaf = await agent.readCa<IssuedCert>(`leaf/${name}`);
    inbound.push({ ...shared, direction: 'inbound', port: publicPort, targetPort: applicationPort, leaf });
    upstreams.push({ ...shared, direction: 'upstream', port: upstreamPort, targetPort: publicPort, leaf: callerLeaf });
  }
  const commandLines =
    kind === 'relay'
      ? [...inbound, ...upstreams].map((listener) => [join(import.meta.dirname, 'bare-relay.mjs'), JSON.stringify(listener)])
      : [...inbound.map((listener) => envoyArguments(listener)), envoyArguments(...upstreams)];
  return commandLines.map((args) => new BenchProgram(scope, { name: kind, command, args }));
}
