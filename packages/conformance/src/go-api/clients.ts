import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';

const MODULE = 'github.com/hashicorp/consul/api';
const ROOT = resolve(import.meta.dirname, '../../../..');
export const LISTS = join(ROOT, 'packages', 'conformance', 'go-api');
export const CACHE = join(ROOT, 'node_modules', '.cache', 'go-api');

/** One version of Consul's Go client, with its compiled tests. */
export interface Client {
  /** The name of its folders in `LISTS` and `CACHE`. */
  readonly name: string;
  readonly sources: string;
  readonly binary: string;
}

export function compileModule(version: string): Client {
  const folder = join(CACHE, version);
  const binary = join(folder, 'api.test');
  if (!existsSync(binary)) {
    mkdirSync(folder, { recursive: true });
    if (!existsSync(join(folder, 'go.mod'))) outputOf(folder, 'go', 'mod', 'init', 'lictor-conformance');
    outputOf(folder, 'go', 'get', '-t', `${MODULE}@${version}`);
    outputOf(folder, 'go', 'test', '-c', '-o', binary, MODULE);
  }
  return { name: version, binary, sources: outputOf(folder, 'go', 'list', '-m', '-f', '{{.Dir}}', MODULE) };
}

/** Debian's sources of Consul 1.8.7 lack the client's go.mod, so a file beside the lists pins its dependencies. */
export function compileDebianSources(): Client {
  const name = 'consul-1.8.7';
  const binary = join(CACHE, name, 'api.test');
  const tree = outputOf(ROOT, 'scripts/fetch-consul.sh', '--sources', join(CACHE, name));
  if (!existsSync(binary)) outputOf(tree, 'go', 'test', '-c', '-vet=off', `-modfile=${join(LISTS, name, 'go.mod')}`, '-o', binary, './api');
  return { name, binary, sources: join(tree, 'api') };
}

export function listTests({ binary }: Client, pattern = '.'): string[] {
  return outputOf(ROOT, binary, '-test.list', pattern).match(/^Test\w+/gm) ?? [];
}

function outputOf(cwd: string, command: string, ...args: readonly string[]): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();
}
