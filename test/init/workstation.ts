import { dirname, join } from 'node:path';
import { createSandbox } from '../support/paste.ts';
import { LICTOR, run } from '../support/process.ts';

const PATH = [join(import.meta.dirname, 'bin'), dirname(LICTOR), process.env['PATH']].join(':');

export const PATIENT = { retryErrors: true };

export type Workstation = Awaited<ReturnType<typeof createWorkstation>>;

/** Creates an operator's machine in a private network, on which `ssh root@fd00::N` creates and enters further machines. */
export async function createWorkstation() {
  const { folder, enter } = await createSandbox();
  const attempt = (script: string) => run('env', [...enter, 'sh', '-ec', script], { env: { PATH } });
  const sh = async (script: string): Promise<string> => {
    const { code, stdout, stderr } = await attempt(script);
    if (code !== 0) throw new Error(`${script}\n${stdout}${stderr}`);
    return stdout + stderr;
  };
  await sh('ip link add lan type bridge mcast_snooping 0; ip address add fd00::99/64 dev lan nodad; ip link set lan up');
  return { folder, attempt, sh, asOperator: (script: string) => sh(`. ./lictor-cluster/operator/env; ${script}`) };
}

/** Returns the commands in the steps that `init` has printed. */
export function commandsIn(printed: string): string[] {
  return [...(printed.match(/(?<=^ {5})\S.*/gm) ?? [])];
}
