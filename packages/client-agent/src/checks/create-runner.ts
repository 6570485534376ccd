import { type Clock, type Logger, messageOf, type Random } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { checkType } from '@lictor/mesh/internal';
import { type CheckDefinition, isSameName, LictorError, rejected, type Secret, type ServerRpc } from '@lictor/protocol/internal';
import type { LocalState } from '../local/state.ts';
import { type AliasSource, LocalAliasCheck, RemoteAliasCheck } from './alias.ts';
import type { CheckTls } from './check-tls.ts';
import { createExposableProbe } from './exposure.ts';
import { PeriodicCheck } from './periodic.ts';
import type { ProbeContext } from './probes/context.ts';
import { createTcpProbe } from './probes/dial.ts';
import { createDockerProbe, parseEngineAddress } from './probes/docker.ts';
import { createGrpcProbe } from './probes/grpc.ts';
import { createH2PingProbe } from './probes/h2ping.ts';
import { createHttpProbe } from './probes/http.ts';
import { createOsServiceProbe } from './probes/os-service.ts';
import { createScriptProbe } from './probes/script.ts';
import { createUdpProbe } from './probes/udp.ts';
import type { CheckRunner, Probe, Publish } from './runner.ts';
import { TtlCheck } from './ttl.ts';

export interface RunnerDeps {
  readonly config: () => RuntimeConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly server: ServerRpc;
  readonly local: Pick<LocalState, keyof AliasSource>;
  readonly tls: CheckTls;
}

/** The address of the container engine, from the same variable as the engine's own tools. */
const engineHost = (): string => process.env['DOCKER_HOST'] ?? '';

const PROBES: Partial<Record<ReturnType<typeof checkType>, (context: ProbeContext) => Probe>> = {
  http: createHttpProbe,
  tcp: createTcpProbe,
  udp: createUdpProbe,
  grpc: createGrpcProbe,
  h2ping: createH2PingProbe,
  script: createScriptProbe,
  docker: (context) => createDockerProbe(context, engineHost()),
  os_service: createOsServiceProbe,
};

/** The source of a registration, which decides whether it may run scripts. */
type CheckSource = 'api' | 'config';

/**
 * Refuses a check that this agent will not run, before any part of the registration takes effect.
 * @throws LictorError `rejected`, which Consul answers with 500
 */
export function checkRunnable(definition: CheckDefinition, source: CheckSource, config: RuntimeConfig): void {
  const type = checkType(definition);
  if (type === '') throw rejected('Check type is not valid');
  if (type === 'session') throw rejected('Session checks are registered through the catalog, not through an agent');
  if (type !== 'script' && type !== 'docker') return;
  if (source === 'config' && !config.enableLocalScriptChecks) {
    throw rejected(
      "Scripts are disabled on this agent; to enable, configure 'enable_script_checks' or 'enable_local_script_checks' to true",
    );
  }
  if (source === 'api' && !config.enableScriptChecks) {
    throw rejected("Scripts are disabled on this agent from remote calls; to enable, configure 'enable_script_checks' to true");
  }
  if (type === 'docker') requireEngine();
}

/** Checks the engine's address only; the check itself reports an engine that does not answer. @throws LictorError `rejected` */
function requireEngine(): void {
  try {
    parseEngineAddress(engineHost());
  } catch (thrown) {
    throw rejected(messageOf(thrown), { cause: thrown });
  }
}

/** Creates the runner of a definition that `checkRunnable` has accepted. */
export function createRunner(
  checkId: string,
  definition: CheckDefinition,
  token: () => Secret,
  deps: RunnerDeps,
  publish: Publish,
): CheckRunner {
  const { clock, random, logger } = deps;
  const config = deps.config();
  const outputMaxBytes =
    definition.OutputMaxSize > 0 ? Math.min(definition.OutputMaxSize, config.checkOutputMaxBytes) : config.checkOutputMaxBytes;
  const type = checkType(definition);
  if (type === 'ttl') return new TtlCheck({ checkId, ttlMs: definition.TTL, outputMaxBytes, publish, clock, logger });
  if (type === 'alias') {
    const { AliasNode: node, AliasService: serviceId } = definition;
    const isOwnNode = node === '' || isSameName(node, config.nodeName);
    const target = { checkId: isOwnNode ? checkId : undefined, node, serviceId };
    if (node === '') return new LocalAliasCheck(target, deps.local, clock, publish);
    return new RemoteAliasCheck(target, { server: deps.server, clock, random, token }, publish);
  }
  return new PeriodicCheck({
    checkId,
    intervalMs: definition.Interval,
    thresholds: {
      successBeforePassing: definition.SuccessBeforePassing,
      failuresBeforeWarning: definition.FailuresBeforeWarning,
      failuresBeforeCritical: definition.FailuresBeforeCritical,
    },
    probe: createExposableProbe(
      definition,
      () => deps.local.checks.get(checkId)?.exposure,
      (probed) => createProbe(probed, outputMaxBytes, deps),
    ),
    publish,
    clock,
    random,
    logger,
  });
}

function createProbe(definition: CheckDefinition, outputMaxBytes: number, deps: RunnerDeps): Probe {
  const { clock, logger, tls } = deps;
  const context = { definition, outputMaxBytes, refuseLinkLocal: deps.config().checkRefuseLinkLocal, clock, logger, tls };
  const create = PROBES[checkType(definition)];
  if (create === undefined) throw new LictorError('internal', 'check type has no probe');
  return create(context);
}
