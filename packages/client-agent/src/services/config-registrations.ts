import { isDeepStrictEqual } from 'node:util';
import type { RegisterOptions } from '@lictor/api/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import { type CheckDefinition, LictorError, NO_TOKEN, Secret } from '@lictor/protocol/internal';
import { type CheckManager, planCheck } from '../checks/manager.ts';
import type { RowOrigin } from '../local/rows.ts';
import type { CheckRecord, LocalState, ServiceRecord } from '../local/state.ts';
import { planRegistrations, type Registration } from './registration.ts';
import type { ServiceRegistry } from './services.ts';
import type { SidecarPorts } from './sidecar-ports.ts';

export interface ConfigRegistrationDeps {
  readonly state: LocalState;
  readonly services: ServiceRegistry;
  readonly checks: CheckManager;
  readonly sidecarPorts: SidecarPorts;
}

interface PlannedCheck {
  readonly definition: CheckDefinition;
  readonly options: RegisterOptions;
  readonly origin: RowOrigin;
}

const FROM_FILE: RegisterOptions = { token: NO_TOKEN, source: 'config' };

/**
 * Plans the registrations of configuration files against the agent's current state, for a start or a reload.
 *
 * 1. A definition in a file replaces a registration with the same ID. Other registrations through the API stay, even with -dev, where
 *    Consul drops them (docs/reference/config.md).
 * 2. Checks keep their status, and unchanged ones keep running.
 *
 * @returns the function that commits the plan. It must be called in the same turn of the event loop
 * @throws LictorError naming a refused definition; nothing has changed then
 */
export function planConfigRegistrations(config: RuntimeConfig, deps: ConfigRegistrationDeps): () => void {
  const { state, sidecarPorts } = deps;
  const remaining = new Map<string, { readonly Port: number }>(
    [...state.liveServices].filter(([id]) => state.services.get(id)?.source === 'api'),
  );
  // The first pass allocates no ports. It finds those in use, because a later definition may name a port in the range.
  for (const { service } of planServices(config, (id) => state.liveServices.get(id)?.Port ?? 0).values())
    remaining.set(service.ID, service);
  const ports = sidecarPorts.plan(remaining, config.sidecarPorts);
  const services = planServices(config, ports.allocate);
  const checks = new Map<string, PlannedCheck>();
  for (const { checks: definitions, options } of services.values()) {
    for (const definition of definitions) checks.set(definition.CheckID, { definition, options, origin: 'service' });
  }
  for (const check of config.checks) {
    const definition = naming('check', check.Name, () => planCheck(check, 'config', config, remaining));
    checks.set(definition.CheckID, { definition, options: { ...FROM_FILE, token: new Secret(check.Token) }, origin: 'check' });
  }
  return () => {
    ports.commit();
    commit(services, checks, deps);
  };
}

function planServices(config: RuntimeConfig, portOf: (sidecarId: string) => number): ReadonlyMap<string, Registration> {
  const definitions = new Map(config.services.map((service) => [service.ID || service.Name, service]));
  const planned = [...definitions.values()].flatMap((definition) =>
    naming('service', definition.Name, () => planRegistrations(definition, FROM_FILE, config, portOf)),
  );
  return new Map(planned.map((registration) => [registration.service.ID, registration]));
}

function commit(
  services: ReadonlyMap<string, Registration>,
  checks: ReadonlyMap<string, PlannedCheck>,
  deps: ConfigRegistrationDeps,
): void {
  const { state } = deps;
  for (const [id, { service, options }] of services) {
    const record = state.services.get(id);
    if (!hasOptions(record, options) || !isDeepStrictEqual(record?.registered, service)) deps.services.put(service, options);
  }
  for (const [id, { definition, options, origin }] of checks) {
    const record = state.checks.get(id);
    if (hasOptions(record, options) && isDeepStrictEqual(record?.definition, definition)) continue;
    deps.checks.put(definition, state.liveServices.get(definition.ServiceID), options, origin);
  }
  // Removals come last, so that a check which moves away from a removed service keeps its status.
  for (const [id, { source, isDeleted }] of state.checks) if (source === 'config' && !isDeleted && !checks.has(id)) deps.checks.drop(id);
  for (const [id, { source, isDeleted }] of state.services)
    if (source === 'config' && !isDeleted && !services.has(id)) deps.services.drop(id);
}

function hasOptions(record: ServiceRecord | CheckRecord | undefined, { source, token }: RegisterOptions): boolean {
  return record?.isDeleted === false && record.source === source && record.token.reveal() === token.reveal();
}

function naming<Result>(kind: 'service' | 'check', name: string, plan: () => Result): Result {
  try {
    return plan();
  } catch (thrown) {
    const cause = LictorError.from(thrown);
    throw new LictorError(cause.code, `${kind} ${JSON.stringify(name)}: ${cause.message}`, { cause });
  }
}
