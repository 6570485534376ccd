/**
 * Consul's protocol of `exec`.
 *
 * 1. The caller creates a session, stores the job under `PREFIX/SESSION/job`, and fires the event `_rexec`, which names both.
 * 2. Each agent writes `NODE/ack`, numbered keys `NODE/out/00000` with the output, and `NODE/exit` below `PREFIX/SESSION/`. An empty output
 *    is a heartbeat.
 * 3. The session locks all these keys, so they are deleted when it ends, and no agent can write another one after that.
 */
import { type Immutable, type Infer, integer, list, object, string } from './schema/index.ts';

export const EXEC_EVENT = '_rexec';

/** The payload of the event, as JSON. */
export const execEvent = object({ Prefix: string(), Session: string() });
export type ExecEvent = Immutable<Infer<typeof execEvent>>;

/** The job, as JSON. It has one of `Command` for a shell, `Args` and `Script` (base64). `Wait` is the time between heartbeats in ns. */
export const execJob = object({ Command: string(), Args: list(string()), Script: string(), Wait: integer() });
export type ExecJob = Immutable<Infer<typeof execJob>>;

/** What a key of an agent reports. */
export interface ExecReport {
  readonly node: string;
  readonly kind: 'ack' | 'output' | 'exit';
}

/** The folder of a job's keys, with a slash at its end. */
export function execFolder({ Prefix, Session }: ExecEvent): string {
  const segments: string[] = [];
  // Consul's programs clean the path as Go's `path.Join` does, and both sides must arrive at the same key.
  for (const segment of `${Prefix}/${Session}`.split('/')) {
    if (segment === '..' && (segments.at(-1) ?? '..') !== '..') segments.pop();
    else if (segment !== '' && segment !== '.') segments.push(segment);
  }
  return `${segments.join('/')}/`;
}

/** The names of the keys in that folder. */
export const EXEC_KEYS = {
  job: 'job',
  ack: (node: string): string => `${node}/ack`,
  output: (node: string, position: number): string => `${node}/out/${position.toString(16).padStart(5, '0')}`,
  exit: (node: string): string => `${node}/exit`,
} as const;

/** Returns undefined for a name that no agent writes. */
export function parseExecKey(name: string): ExecReport | undefined {
  const [, node, suffix] = /^(.+)\/(ack|exit|out\/[0-9a-f]+)$/s.exec(name) ?? [];
  if (node === undefined) return undefined;
  return { node, kind: suffix === 'ack' || suffix === 'exit' ? suffix : 'output' };
}
