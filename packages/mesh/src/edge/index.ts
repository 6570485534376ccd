export { apiGatewayConfig, READABLE_BY_GATEWAY } from './api-gateway.ts';
export { chainBehind } from './compose.ts';
export { type EdgeEntries, edgeUpstreamId } from './entries.ts';
export { createHostTable, withoutPort } from './hosts.ts';
export { findFilterProblem, findMatchProblem, type HttpRouteRule, inOrderOfRank, rankedRulesOf, routeRedirectOf } from './http-rules.ts';
export { ingressDnsNames, ingressGatewayConfig, type IngressPlace } from './ingress-gateway.ts';
export { type GatewayWrite, reconcileGateways } from './reconcile.ts';
export { EDGE_LIMITS, HIDDEN_DOT_SEGMENT } from './limits.ts';
