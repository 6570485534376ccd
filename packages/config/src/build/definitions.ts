import { validateService } from '@lictor/mesh';
import { validateCheck } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol';
import { joinInputErrors } from '@lictor/protocol/internal';
import type { RuntimeConfig } from '../runtime-config.ts';
import { ConfigError } from '../config-error.ts';
import type { Origins } from '../source/index.ts';
import { warnOfDefinitions } from './definition-warnings.ts';

/** Refuses definitions that the registration would refuse, before the agent starts. @throws ConfigError @returns the warnings */
export function validateDefinitions(config: RuntimeConfig, origins: Origins): readonly string[] {
  checkDefinitions(config, origins);
  return warnOfDefinitions(config, origins);
}

function checkDefinitions(config: RuntimeConfig, origins: Origins): void {
  const problems: ConfigError[] = [];
  const report = (definition: object, key: string, name: string, problem: string): void => {
    const subject = name === '' ? '' : `${key.slice(0, -1)} ${JSON.stringify(name)}: `;
    problems.push(new ConfigError(subject + problem, origins.ofBlock(definition)?.placeOf([]) ?? { key }));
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
