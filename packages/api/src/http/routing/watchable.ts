import type { Route } from './route.ts';

/**
 * The path prefixes of the routes whose GET has a finite answer and no side effect. The list leaves out streams, snapshots, leaves (which
 * are signed on demand) and the keyring (which asks every member).
 */
const WATCHABLE = [
  'acl/',
  'agent/checks',
  'agent/connect/ca/roots',
  'agent/lictor/proxies',
  'agent/members',
  'agent/self',
  'agent/services',
  'catalog/',
  'config/',
  'connect/',
  'coordinate/',
  'discovery-chain/',
  'event/list',
  'exported-services',
  'health/',
  'internal/ui/catalog-overview',
  'internal/ui/exported-services',
  'internal/ui/gateway-',
  'internal/ui/node',
  'internal/ui/service',
  'kv/',
  'operator/autopilot/',
  'operator/raft/configuration',
  'operator/usage',
  'peering',
  'session/',
  'status/',
];

/** Whether the event stream of the web UI may repeat the route's request for as long as its client stays. */
export function isWatchable({ method, path, streams }: Route): boolean {
  return method === 'GET' && streams !== true && WATCHABLE.some((start) => path.startsWith(`/v1/${start}`));
}
