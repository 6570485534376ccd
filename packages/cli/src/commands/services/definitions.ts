import { isObject } from '@lictor/base';
import { loadConfig, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config/internal';
import { type CheckDefinition, formatDuration, type ServiceDefinition } from '@lictor/protocol/internal';
import type { ServiceRegistration } from '@lictor/sdk';
import { type Io, printError } from '../../framework/io.ts';

/** Free-form members, which are sent unchanged. */
const OPAQUE = new Set(['Config', 'EnvoyExtensions', 'Meta', 'Header', 'Weights', 'Locality', 'AI', 'H2PingUseTLS']);
/** Durations in ms, which the API expects as Go durations. */
const DURATIONS = new Set(['Interval', 'Timeout', 'TTL', 'DeregisterCriticalServiceAfter']);

/** Reads the services in configuration files as the agent does. @throws InputError */
export function servicesFromFiles(paths: readonly string[], io: Io, environment = systemLoadEnvironment): readonly ServiceDefinition[] {
  // The defaults of -dev are valid without further options. Only the services are used.
  const { services, warnings } = loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, configPaths: paths }, environment);
  for (const warning of warnings) printError(io, warning);
  if (services.length === 0) printError(io, `Warning: there is no service in ${paths.join(', ')}`);
  return services;
}

/** Reads only the IDs and names, so the secrets of the services need not exist any more. @throws InputError */
export function serviceNamesFromFiles(paths: readonly string[], io: Io): readonly Pick<ServiceDefinition, 'ID' | 'Name'>[] {
  return servicesFromFiles(paths, io, { ...systemLoadEnvironment, onMachineProblem: () => undefined });
}

/** Converts a definition to the body of PUT /v1/agent/service/register, with the fields that are set. */
export function toRegistration(definition: ServiceDefinition): ServiceRegistration {
  return { ...(prune(definition) as ServiceRegistration), Name: definition.Name };
}

function prune(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(prune);
  if (!isObject(value)) return value;
  const kept: Record<string, unknown> = {};
  for (const [key, member] of Object.entries(value)) {
    const converted = convert(key, member);
    if (!isZero(key, converted)) kept[key] = converted;
  }
  return kept;
}

function convert(key: string, member: unknown): unknown {
  if (key === 'Check' && isObject(member)) return prune(toServiceCheck(member));
  if (key === 'Checks' && Array.isArray(member)) return member.map((check: object) => prune(toServiceCheck(check)));
  if (DURATIONS.has(key) && typeof member === 'number') return member === 0 ? '' : formatDuration(member);
  return OPAQUE.has(key) ? member : prune(member);
}

/** Removes fields that Consul refuses in a service's check: other names of its ID, and its own service and token. */
function toServiceCheck(check: Partial<CheckDefinition>): Partial<CheckDefinition> {
  const { ID = '', CheckID = '', ServiceID: _service, Token: _token, ...own } = check;
  return { CheckID: CheckID === '' ? ID : CheckID, ...own };
}

/** True for a field that can be left out. An empty `sidecar_service {}` cannot: it requests a sidecar with all defaults. */
function isZero(key: string, value: unknown): boolean {
  if (key === 'SidecarService') return value === undefined;
  if (value === undefined || value === null || value === '' || value === 0) return true;
  if (value === false) return !OPAQUE.has(key);
  return typeof value === 'object' && Object.keys(value).length === 0;
}
