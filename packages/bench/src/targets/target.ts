import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { findEnvoy, LICTOR_COMMAND } from '@lictor/test-kit';

/** A program that is measured. */
export interface Target {
  readonly name: 'lictor' | 'consul' | 'envoy' | 'relay';
  /** The name for tables, which for a peer has its version. */
  readonly label: string;
  readonly command: string;
  readonly environment?: Readonly<Record<string, string>>;
}

export const LICTOR: Target = {
  name: 'lictor',
  label: 'Lictor',
  command: process.env['LICTOR_BENCH_LICTOR'] || LICTOR_COMMAND,
};

/** This build without worker threads. */
export const ONE_THREAD: Target = { ...LICTOR, label: 'one thread', environment: { LICTOR_THREADS: '1' } };

/** A Node program that only relays bytes with mutual TLS, in the place of a sidecar. */
export const BARE_RELAY: Target = { name: 'relay', label: 'bare relay', command: process.execPath };

/** Another build of Lictor, whose `bin/lictor` is in LICTOR_BENCH_BASELINE. */
export function findBaseline(): Target | undefined {
  const command = process.env['LICTOR_BENCH_BASELINE'];
  return command ? { name: 'lictor', label: 'the baseline', command } : undefined;
}

/** The Consul in LICTOR_BENCH_CONSUL, which may be 1.21 or 1.8.7, or the Envoy of the tests. @throws Error when it cannot be run */
export function findPeer(name: 'consul' | 'envoy'): Target | undefined {
  const command = name === 'consul' ? process.env['LICTOR_BENCH_CONSUL'] : findEnvoy();
  if (!command) return undefined;
  const version = /\d+\.\d+\.\d+/.exec(execFileSync(command, ['--version'], { encoding: 'utf8' }))?.[0];
  return { name, label: `${name === 'consul' ? 'Consul' : 'Envoy'} ${version}`, command };
}

export function isOnPath(program: string): boolean {
  return (process.env['PATH'] ?? '').split(delimiter).some((folder) => existsSync(join(folder, program)));
}
