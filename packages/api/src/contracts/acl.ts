import type { TokenCache } from '@lictor/mesh/internal';

/** Resolves the tokens of callers to their permissions, and reports changes. `TokenCache` describes the methods. */
export type TokenPermissions = Pick<TokenCache, 'peek' | 'resolve' | 'confirm' | 'watch'>;
