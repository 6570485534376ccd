/** What both proxies allow clients outside the mesh. */
export const EDGE_LIMITS = {
  /** Longer than load balancers keep an idle connection (at most 600 s by default), so that it is they who close it. */
  idleMs: 620_000,
  headersKB: 60,
} as const;

/**
 * Finds a `..` that normalisation leaves, because an escaped slash or a `;` hides it. An application that resolves it would serve a path that no
 * rule exposes. It is to be matched without regard to case, and has the same meaning in RE2 and JavaScript.
 */
export const HIDDEN_DOT_SEGMENT = String.raw`(?:/|%2f|%5c)(?:\.|%2e){2}(?:/|%2f|%5c|;|%3b|$)`;
