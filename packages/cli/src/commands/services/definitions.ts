import { loadConfig, NOTHING_REQUESTED, systemLoadEnvironment } from '@lictor/config';
import type { ServiceDefinition } from '@lictor/protocol';
import { type Io, printError } from '../../framework/io.ts';

/** Reads the services in configuration files as the agent does. @throws InputError */
export function servicesFromFiles(paths: readonly string[], io: Io): readonly ServiceDefinition[] {
  // The defaults of -dev are valid without further options. Only the services are used.
  const { services, warnings } = loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, configPaths: paths }, systemLoadEnvironment);
  for (const warning of warnings) printError(io, warning);
  if (services.length === 0) printError(io, `Warning: there is no service in ${paths.join(', ')}`);
  return services;
}
