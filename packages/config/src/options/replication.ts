import { option } from './types.ts';

export const replicationOptions = [
  option(
    'config_entries.replicate',
    'bool',
    'On the servers of a secondary datacenter, [replace the config entries](config-replication.md) with those of the primary, except intentions.',
    { default: false },
  ),
] as const;
