import { formatDuration } from '@lictor/protocol/internal';
import type { AutopilotConfiguration } from '@lictor/sdk';
import { defineApiCommand, withErrorPrefix } from '../../../framework/command.ts';
import { EXIT } from '../../../framework/exit-codes.ts';
import { booleanFlag, durationFlag, integerFlag, stringFlag } from '../../../framework/flag-types.ts';
import { serverFlags } from '../../../framework/http-flags.ts';
import { print } from '../../../framework/io.ts';

export const command = defineApiCommand({
  synopsis: "Modify autopilot's configuration",
  usage: `
Usage: {program} operator autopilot set-config [options]

  Changes the given settings of Autopilot and keeps the others. The command
  fails if the settings change at the same time.

      $ {program} operator autopilot set-config -min-quorum=3
`,
  flags: {
    ...serverFlags,
    'cleanup-dead-servers': booleanFlag('Remove failed servers from the Raft group while enough servers remain. A new cluster has true.'),
    'max-trailing-logs': integerFlag(
      'Treat a server as unhealthy if it is more than this many log entries behind the leader. A new cluster has 250.',
    ),
    'min-quorum': integerFlag('Do not remove failed servers if fewer voters than this would remain. A new cluster has 0.'),
    'last-contact-threshold': durationFlag(
      'Treat a server as unhealthy if it has not heard from the leader for this long. A new cluster has 200ms.',
    ),
    'server-stabilization-time': durationFlag('Let a new server vote after it has been healthy for this long. A new cluster has 10s.'),
    'redundancy-zone-tag': stringFlag('Store this setting of Consul Enterprise. It has no effect.'),
    'disable-upgrade-migration': booleanFlag('Store this setting of Consul Enterprise. It has no effect.'),
    'upgrade-version-tag': stringFlag('Store this setting of Consul Enterprise. It has no effect.'),
  },
  run: async ({ flags, given, io, client }) => {
    const { operator } = client();
    const current = await withErrorPrefix('Error querying Autopilot configuration', () => operator.autopilotConfiguration());
    const changes: Partial<AutopilotConfiguration> = {
      ...(given.has('cleanup-dead-servers') ? { CleanupDeadServers: flags['cleanup-dead-servers'] } : {}),
      ...(given.has('max-trailing-logs') ? { MaxTrailingLogs: flags['max-trailing-logs'] } : {}),
      ...(given.has('min-quorum') ? { MinQuorum: flags['min-quorum'] } : {}),
      ...(given.has('last-contact-threshold') ? { LastContactThreshold: formatDuration(flags['last-contact-threshold']) } : {}),
      ...(given.has('server-stabilization-time') ? { ServerStabilizationTime: formatDuration(flags['server-stabilization-time']) } : {}),
      ...(given.has('redundancy-zone-tag') ? { RedundancyZoneTag: flags['redundancy-zone-tag'] } : {}),
      ...(given.has('disable-upgrade-migration') ? { DisableUpgradeMigration: flags['disable-upgrade-migration'] } : {}),
      ...(given.has('upgrade-version-tag') ? { UpgradeVersionTag: flags['upgrade-version-tag'] } : {}),
    };
    const isSet = await withErrorPrefix('Error setting Autopilot configuration', () =>
      operator.setAutopilotConfiguration({ ...current, ...changes }, { cas: current.ModifyIndex }),
    );
    print(io, isSet ? 'Configuration updated!' : 'Configuration could not be atomically updated, please try again');
    return isSet ? EXIT.ok : EXIT.failure;
  },
});
