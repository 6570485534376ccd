import { readFile } from 'node:fs/promises';
import { messageOf } from '@lictor/base';
import { systemClock as clock, systemRandom as random } from '@lictor/base/system';
import { connectToKubernetes, type KubeDeps, type Settings, settingsSchema } from '@lictor/kubernetes';
import { decode } from '@lictor/protocol/internal';
import { createTextLogger } from '@lictor/proxy/internal';
import { CommandFailure } from '../../framework/command.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { type Io, print } from '../../framework/io.ts';

/** The flags of every command that works for a release of the chart. */
export const releaseFlags = {
  settings: stringFlag('The JSON file in which the chart has put its values. Required.'),
  kubeconfig: stringFlag("The kubeconfig of the cluster. Default: the service account of this command's pod."),
};

export interface Release extends KubeDeps, Disposable {
  readonly settings: Settings;
}

/** Reads the settings of a release and connects to its cluster. */
export async function openRelease(flags: { readonly settings: string; readonly kubeconfig: string }, io: Io): Promise<Release> {
  const settings = await readSettings(flags.settings);
  const { logLevel: level, logJSON: json } = settings.global;
  const logger = createTextLogger({ name: 'kubernetes', level, json, clock, writeLine: (line) => print(io, line) });
  const kube = connectToKubernetes(flags.kubeconfig, io.env, { clock, signal: io.signal });
  return { settings, kube, clock, random, logger, signal: io.signal, [Symbol.dispose]: () => kube.close() };
}

async function readSettings(path: string): Promise<Settings> {
  if (path === '') throw new CommandFailure('-settings is required');
  try {
    return decode(settingsSchema, JSON.parse(await readFile(path, 'utf8')));
  } catch (error) {
    throw new CommandFailure(`Error reading ${path}: ${messageOf(error)}`);
  }
}
