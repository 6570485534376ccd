import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { type Clock, parseHostPort, toError } from '@lictor/base';
import { outputOf } from '@lictor/base/system';
import { discoverAws } from './aws/index.ts';
import { discoverAzure } from './azure/index.ts';
import { discoverGce } from './gce/index.ts';
import { discoverK8s } from './k8s/index.ts';
import type { Environment, Provider, Search } from './search.ts';

const SEARCH_TIMEOUT_MS = 60_000;
const PROVIDERS = { aws: discoverAws, azure: discoverAzure, gce: discoverGce, k8s: discoverK8s } satisfies Record<string, Provider>;

/** An entry of `retry_join` that stands for the addresses that a cloud or a program knows. */
export type DiscoverySource =
  | { readonly provider: keyof typeof PROVIDERS; readonly args: Search['args'] }
  | { readonly provider: 'exec'; readonly program: string; readonly args: readonly string[] };

export interface DiscoveryDeps {
  readonly clock: Clock;
  /** The AWS SDK finds its credentials in the environment of the process, whatever this one has. */
  readonly env: Environment;
  /** Default: the machine's files. */
  readonly readText?: Search['readText'];
  /** Default: nothing is reported. */
  readonly warn?: Search['warn'];
}

/**
 * Asks a source once, for at most a minute.
 * @returns distinct IP addresses, each with or without a port
 * @throws Error without credentials
 */
export async function discover(source: DiscoverySource, deps: DiscoveryDeps, stopping: AbortSignal): Promise<readonly string[]> {
  const { clock, env, readText = (path) => readFile(path, 'utf8'), warn = () => undefined } = deps;
  const ended = new AbortController();
  const signal = AbortSignal.any([stopping, ended.signal]);
  signal.throwIfAborted();
  const timer = clock.setTimer(SEARCH_TIMEOUT_MS, () => ended.abort(new Error(`no result within ${SEARCH_TIMEOUT_MS / 1000} s`)));
  try {
    // The credential chain of the AWS SDK takes no signal, so the search does not wait for the provider to notice it.
    const found = await new Promise<readonly string[]>((resolve, reject) => {
      signal.addEventListener('abort', () => reject(toError(signal.reason)));
      ask(source, { env, readText, warn, nowMs: clock.now(), signal }).then(resolve, reject);
    });
    const addresses = [...new Set(found)].filter((address) => address !== '');
    // Other text is not quoted, and not looked up as a name: a program may have printed its credentials.
    if (!addresses.every(isAddress)) throw new Error('the result has text that is not an IP address');
    return addresses;
  } finally {
    timer.cancel();
    // When one of several requests has failed, the others still run.
    ended.abort();
  }
}

async function ask(source: DiscoverySource, search: Omit<Search, 'args'>): Promise<readonly string[]> {
  if (source.provider !== 'exec') return PROVIDERS[source.provider]({ ...search, args: source.args });
  return (await outputOf(source.program, source.args, { env: search.env, signal: search.signal })).split(/\s+/);
}

function isAddress(text: string): boolean {
  return isIP(parseHostPort(text)?.host ?? text) !== 0;
}
