import { type AutopilotState, LictorError } from '@lictor/protocol/internal';
import { AUTOPILOT_SET_CONFIG, type SetAutopilotBody } from '../../fsm/commands/autopilot.ts';
import { AUTOPILOT_KEY, autopilotTable } from '../../state/tables/autopilot.ts';
import type { AsyncReadEndpoint, AsyncReadEndpoints, ReadEndpoint, ReadEndpoints, WriteEndpoint, WriteEndpoints } from '../types.ts';

/** The part of autopilot that the endpoints use. */
export interface AutopilotOperations {
  state(): AutopilotState;
  /** Tells that an operator has removed a server, so that autopilot does not add it again at once. */
  noteRemoved(id: string): void;
}

const getConfiguration: ReadEndpoint<'Operator.AutopilotGetConfiguration'> = (reader) => {
  const config = reader.get(autopilotTable, AUTOPILOT_KEY);
  if (config === undefined) throw new LictorError('rejected', 'autopilot config not initialized yet');
  return config;
};

const setConfiguration: WriteEndpoint<'Operator.AutopilotSetConfiguration'> = async ({ config, cas }, context) => {
  for (const name of ['LastContactThreshold', 'ServerStabilizationTime'] as const) {
    if (config[name] < 0) throw new LictorError('invalid-argument', `Error parsing autopilot config: ${name} must not be negative`);
  }
  const body: SetAutopilotBody = { config, ...(cas === undefined ? {} : { cas }) };
  const { index, result } = await context.propose<boolean>(AUTOPILOT_SET_CONFIG, body);
  return { index, value: result };
};

export const operatorAutopilotReads = { 'Operator.AutopilotGetConfiguration': getConfiguration } satisfies ReadEndpoints;
export const operatorAutopilotWrites = { 'Operator.AutopilotSetConfiguration': setConfiguration } satisfies WriteEndpoints;

export function createOperatorAutopilotAsyncReads(autopilot: AutopilotOperations) {
  const state: AsyncReadEndpoint<'Operator.AutopilotState'> = async () => {
    return { index: 1, value: autopilot.state() };
  };
  return { 'Operator.AutopilotState': state } satisfies AsyncReadEndpoints;
}
