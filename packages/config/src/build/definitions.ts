import { checkTargets, checkType, collectChecks, sidecarId, validateCheck, validateService } from '@lictor/mesh/internal';
import { type CheckDefinition, InputError, joinInputErrors, LictorError, type ServiceDefinition } from '@lictor/protocol/internal';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { Origins } from '../source/index.ts';

/** Refuses definitions that the registration would refuse, before the agent starts. @throws InputError @returns the warnings */
export function validateDefinitions(config: RuntimeConfig, origins: Origins): readonly string[] {
  checkDefinitions(config, origins);
  return warnOfDefinitions(config, origins);
}

function checkDefinitions(config: RuntimeConfig, origins: Origins): void {
  const problems: InputError[] = [];
  const report = (definition: object, key: string, name: string, problem: string): void => {
    const subject = name === '' ? '' : `${key.slice(0, -1)} ${JSON.stringify(name)}: `;
    problems.push(new InputError(subject + problem, origins.ofBlock(definition)?.placeOf([]) ?? { key }));
  };
  for (const service of config.services) {
    try {
      validateService(service);
    } catch (error) {
      report(service, 'services', service.Name, LictorError.from(error).message);
    }
  }
  for (const check of config.checks) {
    const problem = validateCheck(check);
    if (problem !== undefined) report(check, 'checks', check.Name, problem);
  }
  const [first, ...others] = problems;
  if (first !== undefined) throw joinInputErrors([first, ...others]);
}

interface PlacedCheck {
  readonly check: CheckDefinition;
  /** Empty when the agent will choose the ID. */
  readonly id: string;
  /** The place of the check's definition, such as `service "web" of web.hcl:3`. */
  readonly place: string;
}

/** Warns of definitions that are valid but will not work as intended, such as two services with the same ID. */
function warnOfDefinitions(config: RuntimeConfig, origins: Origins): readonly string[] {
  const services = config.services.map((service) => ({ id: idOf(service), place: lineOf(service, origins) }));
  const checks = placeChecks(config, origins);
  return [
    ...findReplaced('service', services),
    ...findReplaced('check', checks),
    ...checks.flatMap(({ check, place }) => explainCheck(check, config).map((problem) => `${place}: ${problem}`)),
  ];
}

/**
 * Finds definitions that another one with the same ID replaces. The agent keeps the last one, as Consul does, but it is usually a mistake.
 * The IDs of checks are unique on a node, not within a service.
 */
function findReplaced(kind: 'service' | 'check', definitions: readonly Pick<PlacedCheck, 'id' | 'place'>[]): string[] {
  const places = new Map<string, string>();
  return definitions.flatMap(({ id, place }) => {
    const earlier = places.get(id);
    places.set(id, place);
    if (id === '' || earlier === undefined) return [];
    return `${kind} ${JSON.stringify(id)} of ${earlier} is replaced by that of ${place}: give each an id of its own to run both`;
  });
}

function placeChecks({ services, checks }: RuntimeConfig, origins: Origins): readonly PlacedCheck[] {
  const place = (kind: string, name: string, definition: object): string =>
    `${kind} ${JSON.stringify(name)} of ${lineOf(definition, origins)}`;
  return [
    ...services.flatMap((service) =>
      collectChecks(service).map((check) => ({ check, id: check.CheckID || check.ID, place: place('service', service.Name, service) })),
    ),
    ...checks.map((check) => ({ check, id: check.CheckID || check.ID || check.Name, place: place('check', check.Name, check) })),
  ];
}

function explainCheck(check: CheckDefinition, { services, enableLocalScriptChecks }: RuntimeConfig): readonly string[] {
  const problems: string[] = [];
  const type = checkType(check);
  const [first, ...others] = checkTargets(check);
  if (others.length > 0) problems.push(`a check has one target: ${first} is probed, ${others.join(' and ')} is not`);
  if (type === 'http' && !/^https?:\/\//i.test(check.HTTP)) {
    problems.push(`the check will fail, because ${JSON.stringify(check.HTTP)} does not begin with http:// or https://`);
  }
  if ((type === 'script' || type === 'docker') && !enableLocalScriptChecks) {
    problems.push(
      'the agent does not start with a check that runs a program, unless enable_local_script_checks or enable_script_checks is true',
    );
  }
  const serviceIds = services.flatMap((service) => [idOf(service), service.Connect?.SidecarService?.ID || sidecarId(idOf(service))]);
  if (check.ServiceID !== '' && !serviceIds.includes(check.ServiceID)) {
    problems.push(`the agent does not start unless a service with the id ${JSON.stringify(check.ServiceID)} is registered already`);
  }
  return problems;
}

function idOf(service: ServiceDefinition): string {
  return service.ID || service.Name;
}

function lineOf(definition: object, origins: Origins): string {
  const { file, line } = origins.ofBlock(definition)?.placeOf([]) ?? {};
  return `${file ?? ''}:${line ?? ''}`;
}
