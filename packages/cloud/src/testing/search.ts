import { FakeClock } from '@lictor/base/testing';
import { discover, type DiscoverySource } from '../discover/discover.ts';
import type { Environment, Search } from '../discover/search.ts';

export interface Machine {
  readonly env?: Environment;
  readonly warn?: Search['warn'];
  readonly files?: Readonly<Record<string, string>>;
}

/** Searches on a machine that has only these variables and files, and whose metadata services and authorities are all at `url`. */
export function search(
  url: string,
  provider: Exclude<DiscoverySource['provider'], 'exec'>,
  args: Search['args'],
  { env, files = {}, warn = () => undefined }: Machine = {},
): Promise<readonly string[]> {
  const services = {
    AWS_EC2_METADATA_SERVICE_ENDPOINT: url,
    GCE_METADATA_HOST: new URL(url).host,
    AZURE_POD_IDENTITY_AUTHORITY_HOST: url,
    AZURE_AUTHORITY_HOST: url,
  };
  const readText = async (path: string): Promise<string> => files[path] ?? Promise.reject(new Error(`no such file: ${path}`));
  const deps = { clock: new FakeClock(), env: { HOME: '/home/ada', ...services, ...env }, readText, warn };
  return discover({ provider, args: { endpoint: url, ...args } }, deps, new AbortController().signal);
}
