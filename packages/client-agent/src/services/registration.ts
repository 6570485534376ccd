import type { RegisterOptions } from '@lictor/api/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import { assignCheckIds, expandSidecar, type NormalisedService, normaliseService, validateService } from '@lictor/mesh/internal';
import { Secret, type ServiceDefinition } from '@lictor/protocol/internal';
import { checkRunnable } from '../checks/index.ts';
import { withFamilyAddresses } from '../local/rows.ts';

/** A valid service with its checks. Registering it cannot fail. */
export interface Registration extends NormalisedService {
  readonly options: RegisterOptions;
}

/**
 * Validates a definition, and returns the registrations of its service and its sidecar. It does not change the agent.
 * @param portOf returns the port for a sidecar that names none
 * @throws LictorError
 */
export function planRegistrations(
  definition: ServiceDefinition,
  options: RegisterOptions,
  config: RuntimeConfig,
  portOf: (sidecarId: string) => number,
): Registration[] {
  const complete = ({ service, checks }: NormalisedService, token: string): Registration => {
    for (const check of checks) checkRunnable(check, options.source, config);
    return {
      service: withFamilyAddresses(service),
      checks: assignCheckIds(service, checks),
      options: token === '' ? options : { ...options, token: new Secret(token) },
    };
  };
  validateService(definition);
  const main = complete(normaliseService(definition), definition.Token);
  const draft = expandSidecar(definition, 'auto');
  const needsPort = draft?.service.Port === 0 && draft.service.SocketPath === '';
  const sidecar = needsPort ? expandSidecar(definition, portOf(draft.service.ID)) : draft;
  return sidecar === undefined ? [main] : [main, complete(sidecar, definition.Connect?.SidecarService?.Token || definition.Token)];
}
