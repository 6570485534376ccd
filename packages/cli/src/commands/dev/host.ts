import { type DevOptions, NoProjectError, runDev } from '@lictor/dev';
import { CommandFailure } from '../../framework/command.ts';
import { loadTextFile } from '../../framework/data-source.ts';
import { type Io, waitForReader } from '../../framework/io.ts';
import { AgentNodeProxy } from '../agent/node-proxy.ts';
import { parseEntryText } from '../config/parse-entry.ts';
import { toRegistration } from '../services/definitions.ts';

/** Runs a project in this process. The file is loaded on demand, because `dev` and `agent` share their first chunk of the bundle. */
export function hostProject(options: DevOptions, io: Io): Promise<void> {
  return runDev(options, {
    io,
    parseEntryText,
    toRegistration,
    readText: (name) => loadTextFile(name, io),
    waitForReader: () => waitForReader(io),
    createNodeProxy: (logger) => new AgentNodeProxy(io, logger),
  }).catch((error: unknown) => {
    throw error instanceof NoProjectError ? new CommandFailure(error.message) : error;
  });
}
