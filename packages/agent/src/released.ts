// The shapes that releases have promised, as adapters over the complete types. Only the entry points of packages use them.
import { type ReleasedAgent, toReleasedAgent } from '@lictor/client-agent/internal';
import {
  completeConfig,
  type FetchedLayer,
  type LoadEnvironment,
  type LoadRequest,
  overlay,
  type ReleasedConfig,
} from '@lictor/config/internal';
import * as load from './load-config.ts';
import * as complete from './process-agent.ts';
import type { SettingsSource as SourceFor } from './settings/source.ts';

export type ProcessAgentOptions = complete.ProcessAgentOptions<ReleasedConfig>;
export type SettingsSource = SourceFor<ReleasedConfig>;

/** An agent that runs in this process. */
export interface ProcessAgent extends Omit<complete.ProcessAgent, 'agent'> {
  readonly agent: ReleasedAgent;
}

/** Loads the configuration with the node's ID, which the first start creates, and which a reload passes. @throws InputError */
export const loadAgentConfig: (
  request: LoadRequest,
  environment: LoadEnvironment<ReleasedConfig>,
  runningNodeId?: string,
) => ReleasedConfig = load.loadAgentConfig;

/** Starts an agent in this process. After a failure it stops the parts that it has started. @throws LictorError, InputError */
export async function startProcessAgent(options: ProcessAgentOptions): Promise<ProcessAgent> {
  const loadConfig = (fetched?: FetchedLayer) => completeConfig(options.loadConfig(fetched));
  const running = await complete.startProcessAgent(overlay(options, { config: completeConfig(options.config), loadConfig }));
  return { ...running, agent: toReleasedAgent(running.agent) };
}
