import { loadConfig, type LoadEnvironment, NOTHING_REQUESTED, type RuntimeConfig } from '@lictor/config/internal';
import { InputError } from '@lictor/protocol/internal';
import type { Settings } from '../cluster.ts';
import { blocks, carries, counted, differs, type PlanFinding } from './finding.ts';

/** Assesses the configuration of one agent, by loading it as Lictor's agent would. */
export function assessFiles(paths: readonly string[], settings: Settings, environment: LoadEnvironment): PlanFinding[] {
  // The files may be those of another machine, whose addresses this one lacks.
  const anyMachine = { ...environment, onMachineProblem: () => undefined };
  try {
    return [...assessConfig(loadConfig({ ...NOTHING_REQUESTED, configPaths: paths }, anyMachine), paths.join(', '), settings)];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.detail
      .split('\n')
      .map((fault) => blocks('files', fault, "Correct it, or add the files and settings that the agent's command has besides."));
  }
}

function* assessConfig(config: RuntimeConfig, place: string, { datacenter }: Settings): Generator<PlanFinding> {
  yield carries(
    'files',
    `${place}: a ${config.server ? 'server' : 'client'} with ${counted(config.services.length, 'service')} and ${counted(config.checks.length, 'check')}`,
  );
  if (config.datacenter !== datacenter) {
    yield differs(
      'files',
      `${place}: the datacenter is ${config.datacenter}, and Consul's is ${datacenter}`,
      'Keep the flag -datacenter if the agent has one.',
    );
  }
  for (const warning of config.warnings)
    yield differs('files', warning, 'The agent starts with this warning. docs/reference/config.md describes the setting.');
  if (config.gossip.lan.join.addresses.length > 0) {
    yield differs(
      'files',
      `${place}: the addresses to join are those of Consul's agents`,
      "Name Lictor's servers instead when the node moves: the two programs cannot gossip.",
    );
  }
}
