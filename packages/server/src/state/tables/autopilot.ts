import { type AutopilotConfiguration, autopilotConfiguration } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';

/** Autopilot's configuration: one row. */
export const autopilotTable: Table<AutopilotConfiguration> = {
  name: 'autopilot',
  schema: autopilotConfiguration,
  key: () => AUTOPILOT_KEY,
  indexes: {},
};
export const AUTOPILOT_KEY = 'config';
