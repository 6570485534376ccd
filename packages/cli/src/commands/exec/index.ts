import { Buffer } from 'node:buffer';
import { sleep } from '@lictor/base';
import { EXEC_EVENT, EXEC_KEYS, type ExecEvent, execFolder, type ExecJob } from '@lictor/protocol/internal';
import type { LictorClient } from '@lictor/sdk';
import { HeldSession } from '@lictor/sdk/internal';
import { CommandFailure, defineApiCommand, EXIT, withErrorPrefix } from '../../framework/command.ts';
import { loadDataSource } from '../../framework/data-source.ts';
import { booleanFlag, durationFlag, stringFlag } from '../../framework/flags.ts';
import { serverFlags } from '../../framework/http-flags.ts';
import { type Io, print } from '../../framework/io.ts';
import { eventFilterFlags, parseEventFilters } from '../event-filters.ts';
import { followJob } from './results.ts';

const SESSION_TTL_MS = 15_000;

export const command = defineApiCommand({
  usage: `
Usage: {program} exec [options] [- | COMMAND...]

  Runs a command on all nodes of the datacenter whose agents have
  disable_remote_exec = false, or only on those that match the regular
  expressions. With - it runs the script on standard input. The exit code is 2
  when the command fails on a node, or a node does not finish.

      $ {program} exec -service=web uptime
      $ {program} exec -node='^db-' - < vacuum.sh

  See docs/reference/exec.md.
`,
  handlesSignals: true,
  flags: {
    ...serverFlags,
    ...eventFilterFlags,
    prefix: stringFlag('Keep the job and its output under this prefix of the KV store. Default: _rexec.', '_rexec'),
    shell: booleanFlag("Run the command in the agent's shell ($SHELL or /bin/sh). Default: true.", true),
    verbose: booleanFlag('Print each step.'),
    wait: durationFlag('Exit after this time without a response, or twice as long while a node is still running. Default: 2s.', 2000),
    'wait-repl': durationFlag('Give the servers this time to replicate the job before the agents read it. Default: 200ms.', 200),
  },
  run: async ({ flags, args, io, help, client }) => {
    const program = await readProgram(args, flags.shell, io);
    if (program === undefined) throw new CommandFailure(`Must specify a command to execute\n\n${help}`);
    if (flags.wait <= 0) throw new CommandFailure('-wait must be positive');
    const filters = await parseEventFilters(flags);
    const logStep = (text: string): void => (flags.verbose ? print(io, text) : undefined);
    const session = await openSession(client(), flags.datacenter, logStep);
    try {
      logStep(`Created remote execution session: ${session.id}`);
      const event: ExecEvent = { Prefix: flags.prefix, Session: session.id };
      await withErrorPrefix('Failed to create job file', () => upload(client(), event, { ...program, Wait: Math.round(flags.wait * 1e6) }));
      logStep('Uploaded remote execution spec');
      await sleep(client().clock, flags['wait-repl'], io.signal).catch(() => undefined);
      if (io.signal.aborted) return EXIT.failure;
      const id = await withErrorPrefix('Failed to fire event', () =>
        client().event.fire(EXEC_EVENT, { ...filters, payload: JSON.stringify(event) }),
      );
      logStep(`Fired remote execution event: ${id}`);
      return await followJob(client(), execFolder(event), { waitMs: flags.wait, isVerbose: flags.verbose }, io);
    } finally {
      // The end of the session deletes the job and all output.
      await session.end();
    }
  },
});

/** @returns undefined when there is nothing to run */
async function readProgram(args: readonly string[], hasShell: boolean, io: Io): Promise<Partial<ExecJob> | undefined> {
  const Command = args.join(' ');
  if (Command === '') return undefined;
  if (Command !== '-') return hasShell ? { Command } : { Args: args };
  if (!hasShell) throw new CommandFailure('Cannot configure -shell=false when reading from stdin');
  const script = await withErrorPrefix('Failed to read stdin', () => loadDataSource('-', io));
  return script.length === 0 ? undefined : { Script: Buffer.from(script).toString('base64') };
}

/** Creates the session on the agent's node. In another datacenter, where that node does not exist, it borrows the node of a server. */
async function openSession(client: LictorClient, datacenter: string, logStep: (text: string) => void): Promise<HeldSession> {
  const { Config: own } = await withErrorPrefix('Error querying Consul agent', () => client.agent.self());
  return withErrorPrefix('Failed to create session', async () => {
    if (datacenter === '' || datacenter === own.Datacenter)
      return HeldSession.create(client, { Name: 'Remote Exec', Behavior: 'delete' }, SESSION_TTL_MS);
    logStep('Remote exec in foreign datacenter, using Session TTL');
    const Node = (await client.health.service('consul', { passingOnly: true })).value[0]?.Node.Node;
    if (Node === undefined) throw new Error('Failed to find Consul server in remote datacenter');
    logStep(`Binding session to remote node ${Node}@${datacenter}`);
    const Name = `Remote Exec via ${own.NodeName}@${own.Datacenter}`;
    return HeldSession.create(client, { Name, Node, NodeChecks: [], Behavior: 'delete' }, SESSION_TTL_MS);
  });
}

async function upload({ kv }: LictorClient, event: ExecEvent, job: Partial<ExecJob>): Promise<void> {
  const key = execFolder(event) + EXEC_KEYS.job;
  if (!(await kv.put(key, JSON.stringify(job), { acquire: event.Session }))) throw new Error(`failed to acquire key ${key}`);
}
