import type { CaProviderFactory } from '@lictor/pki';
import { awsPcaProvider } from './aws-pca.ts';
import type { RoleDeps } from './role.ts';

export type CaProviderDeps = Pick<RoleDeps, 'clock' | 'random' | 'logger' | 'caProviders'>;

/**
 * The CA providers that a server offers besides the built-in one, by the name that a CA configuration selects. A provider that the embedding
 * program passes replaces one of the same name.
 */
export function createCaProviders(deps: CaProviderDeps): ReadonlyMap<string, CaProviderFactory> {
  return new Map([...bundledProviders(deps), ...(deps.caProviders ?? [])]);
}

/** The providers that come with Lictor. Each is a `lazyCaProvider`, whose code is loaded when a leader first configures it. */
function bundledProviders(deps: CaProviderDeps): ReadonlyMap<string, CaProviderFactory> {
  return new Map([['aws-pca', awsPcaProvider(deps)]]);
}
