import type { Readable } from 'node:stream';
import { isObject } from '@lictor/base';
import { linesOf } from '@lictor/base/system';
import type { LictorClient } from '@lictor/sdk';
import { CommandFailure, defineApiCommand, EXIT, withErrorPrefix } from '../framework/command.ts';
import { booleanFlag, stringFlag } from '../framework/flags.ts';
import { type Io, print, printError, waitForReader } from '../framework/io.ts';

const NODE_CHECK = '_node_maintenance';
const SERVICE_CHECK_PREFIX = '_service_maintenance:';

export const infoCommand = defineApiCommand({
  usage: `
Usage: {program} info [options]

  Prints the agent's internal statistics, grouped by component.
`,
  flags: {},
  takesNoArguments: true,
  run: async ({ io, client }) => {
    const { Stats } = await withErrorPrefix('Error querying agent', () => client().agent.self());
    if (!isObject(Stats)) throw new CommandFailure("Agent response did not contain 'Stats' key");
    for (const group of Object.keys(Stats).sort()) {
      print(io, `${group}:`);
      const figures = Stats[group] ?? {};
      for (const name of Object.keys(figures).sort()) print(io, `\t${name} = ${figures[name]}`);
    }
  },
});

export const reloadCommand = defineApiCommand({
  usage: `
Usage: {program} reload [options]

  Makes the agent reload its configuration files, as SIGHUP does, and names the
  changed keys that need a restart.
`,
  flags: {},
  takesNoArguments: true,
  run: async ({ io, client }) => {
    const { ignoredKeys } = await withErrorPrefix('Error reloading', () => client().agent.reloadAndReport());
    print(io, 'Configuration reload triggered');
    if (ignoredKeys.length === 0) return;
    const { remedyForStoredOption } = await import('@lictor/config/internal');
    const afterRestart: string[] = [];
    for (const key of ignoredKeys) {
      const remedy = remedyForStoredOption(key);
      if (remedy === undefined) afterRestart.push(key);
      else printError(io, `The new ${key} does not replace the value that the cluster has: ${remedy}`);
    }
    if (afterRestart.length > 0) printError(io, `These changes take effect after a restart only: ${afterRestart.join(', ')}`);
  },
});

export const maintCommand = defineApiCommand({
  usage: `
Usage: {program} maint [options]

  Starts or ends maintenance mode for the agent's node or one of its services. A
  critical check then keeps it out of DNS answers and of queries for healthy
  instances. Without -enable and -disable, the command lists what is in
  maintenance mode.

      $ {program} maint -enable -reason="disk swap"
      $ {program} maint -enable -service=web
      $ {program} maint -disable
`,
  flags: {
    enable: booleanFlag('Start maintenance mode.'),
    disable: booleanFlag('End maintenance mode.'),
    reason: stringFlag('Show this reason to other operators.', '', 'text'),
    service: stringFlag("Select the service with this ID. Default: the agent's node.", '', 'id'),
  },
  takesNoArguments: true,
  run: async ({ flags, args, io, client }) => {
    const { enable, disable, reason, service } = flags;
    if (enable && disable) throw new CommandFailure('Only one of -enable or -disable may be provided');
    if (!enable && reason !== '') throw new CommandFailure('Reason may only be provided with -enable');
    if (!enable && !disable && service !== '') throw new CommandFailure('Service requires either -enable or -disable');
    const connected = client();
    if (!enable && !disable) return showMaintenance(connected, io);
    const [doing, done] = enable ? ['enabling', 'enabled'] : ['disabling', 'disabled'];
    if (service === '') {
      // After -reason, several arguments are most likely the rest of a text without quotes.
      if ((reason === '' || args.length === 1) && args[0] !== undefined) await refuseServiceArgument(connected, args[0]);
      await withErrorPrefix(`Error ${doing} node maintenance`, () => connected.agent.maintainNode(enable, reason));
      print(io, `Node maintenance is now ${done}`);
    } else {
      await withErrorPrefix(`Error ${doing} service maintenance`, () => connected.agent.maintainService(service, enable, reason));
      print(io, `Service maintenance is now ${done} for ${JSON.stringify(service)}`);
    }
    return EXIT.ok;
  },
});

export const monitorCommand = defineApiCommand({
  usage: `
Usage: {program} monitor [options]

  Prints the agent's log as it is written. The log level of the agent itself
  does not change.
`,
  handlesSignals: true,
  flags: {
    'log-level': stringFlag('Set the lowest level to print: trace, debug, info, warn or error. Default: info.', 'INFO', 'level'),
    'log-json': booleanFlag('Print the log as JSON lines.'),
  },
  takesNoArguments: true,
  run: async ({ flags, io, client }) => {
    const logJson = flags['log-json'];
    const context = logJson ? 'Error starting JSON monitor' : 'Error starting monitor';
    const log = await withErrorPrefix(context, () => client().agent.monitor({ logLevel: flags['log-level'], logJson, signal: io.signal }));
    return follow(log, io);
  },
});

/** Keeps `maint -enable web` from taking all services of the node out of service. */
async function refuseServiceArgument({ agent }: LictorClient, argument: string): Promise<void> {
  const services = await withErrorPrefix('Error querying Consul agent', () => agent.services());
  const meant = Object.values(services).find(({ ID, Service }) => ID === argument || Service === argument);
  if (meant !== undefined) throw new CommandFailure(`This would apply to the whole node. For the service, write -service=${meant.ID}`);
}

async function showMaintenance({ agent }: LictorClient, io: Io): Promise<number> {
  const self = await withErrorPrefix('Error querying Consul agent', () => agent.self());
  const checks = await withErrorPrefix('Error getting checks', () => agent.checks());
  for (const id of Object.keys(checks).sort()) {
    const check = checks[id];
    if (check === undefined) continue;
    if (check.CheckID === NODE_CHECK) print(io, `Node:\n  Name:   ${self.Config.NodeName}\n  Reason: ${check.Notes}\n`);
    else if (check.CheckID.startsWith(SERVICE_CHECK_PREFIX))
      print(io, `Service:\n  ID:     ${check.ServiceID}\n  Reason: ${check.Notes}\n`);
  }
  return EXIT.ok;
}

/** Prints log lines. @returns exit code 0 when the process is asked to stop, 1 when the agent ends the stream */
async function follow(log: Readable, io: Io): Promise<number> {
  try {
    for await (const line of linesOf(log)) {
      if (line === '') continue;
      print(io, line);
      await waitForReader(io);
    }
  } catch {
    // A broken stream ends like one that was closed.
  }
  if (io.signal.aborted) return EXIT.ok;
  print(io, '\nThe agent ended the stream of its log. It has probably stopped.');
  return EXIT.failure;
}
