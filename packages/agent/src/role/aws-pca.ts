import { type CaProviderFactory, lazyCaProvider } from '@lictor/pki/internal';
import type { RoleDeps } from './role.ts';

/** A call may wait two minutes for a new CA, and then 45 seconds for its certificate. */
const CALL_TIMEOUT_MS = 180_000;

/** The provider for AWS Private CA. Its configuration has no secrets, because credentials come from the environment. */
export function awsPcaProvider({ clock, random, logger }: Pick<RoleDeps, 'clock' | 'random' | 'logger'>): CaProviderFactory {
  return lazyCaProvider({
    secretConfigKeys: [],
    callTimeoutMs: CALL_TIMEOUT_MS,
    load: async () => (await import('@lictor/cloud')).createAwsPcaProvider({ clock, random, logger: logger.named('connect.ca.aws') }),
  });
}
