import type { TokenCache } from '@lictor/mesh';

/** What the tokens of callers allow. `TokenCache` describes the methods. */
export type TokenRights = Pick<TokenCache, 'peek' | 'resolve' | 'confirm' | 'watch'>;
