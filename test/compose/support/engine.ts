import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { ROOT } from '../../support/process.ts';

const IMAGE = 'lictor:test';
const BASE = 'lictor-base:test';
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/**
 * Builds the image from a clone's bundle, on the base in `LICTOR_IMAGE_BASE` or on one that is made of this machine's Node. testcontainers
 * reads its name from `LICTOR_IMAGE`. @returns the reason why there is no image; in CI that is an error instead
 */
export function prepareImage(image = IMAGE, clone = ROOT): string | undefined {
  const problem = missingEngine();
  if (problem !== undefined) return problem;
  must(join(clone, 'docker/build.sh'), [image], { BASE: imageBase() });
  process.env['LICTOR_IMAGE'] = image;
  // Ryuk would need an image from a registry, and the tests remove their containers themselves.
  process.env['TESTCONTAINERS_RYUK_DISABLED'] = 'true';
  return undefined;
}

/** Returns and prints the reason why no containers can run. In CI that is an error instead. */
export function missingEngine(): string | undefined {
  const problem = engineProblem();
  requires(`a container engine (.ci/containers): ${problem}`, problem === undefined);
  return problem;
}

export function imageBase(): string {
  return process.env['LICTOR_IMAGE_BASE'] ?? buildBase();
}

/** Runs a command and returns its standard output. @throws Error with all output when it fails */
export function must(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  const options = { encoding: 'utf8', env: { ...process.env, ...env }, maxBuffer: MAX_OUTPUT_BYTES } as const;
  const { status, stdout, stderr, error } = spawnSync(command, args, options);
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${error?.message ?? status}\n${stdout}\n${stderr}`);
  return stdout;
}

function engineProblem(): string | undefined {
  if (process.platform !== 'linux') return 'the image is made of this machine’s Node, which must be one for Linux';
  const { status, stderr, error } = spawnSync('docker', ['info', '--format', '{{.ServerVersion}}'], { encoding: 'utf8' });
  if (status !== 0) return `no container engine: ${error?.message ?? stderr.trim()}`;
  return undefined;
}

function buildBase(): string {
  must(join(ROOT, 'docker/base.sh'), [BASE]);
  return BASE;
}
