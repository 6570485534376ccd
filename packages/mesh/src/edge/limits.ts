/** The limits that Envoy and the built-in gateway apply to clients outside the mesh. */
export const EDGE_LIMITS = {
  /** Longer than load balancers keep an idle connection (at most 600 s by default), so that the load balancer closes it first. */
  idleMs: 620_000,
  headersKB: 60,
} as const;

/**
 * Matches a `..` that normalisation leaves in a path, because an escaped slash or a `;` hides it. An application that resolves it would
 * serve a path that no rule exposes. Envoy gets this pattern too, so it has to mean the same in RE2.
 */
export const HIDDEN_DOT_SEGMENT = /(?:\/|%2f|%5c)(?:\.|%2e){2}(?:\/|%2f|%5c|;|%3b|$)/i;
