import type { TokenCache } from '@lictor/mesh/internal';

/** What the tokens of callers allow. `TokenCache` describes the methods. */
export type TokenRights = Pick<TokenCache, 'peek' | 'resolve' | 'confirm' | 'watch'>;
