import type { Step } from '../step.ts';
import type { Chooser } from './chooser.ts';

/** Creates a request with parameters, paths and methods that apply to all endpoints. */
export function otherStep(choose: Chooser): Step {
  const path = choose.pick([
    '/v1/catalog/nodes',
    '/v1/catalog/services',
    '/v1/kv/a',
    '/v1/health/service/web',
    '/v1/session/list',
    '/v1/connect/intentions',
    '/v1/connect/ca/roots',
  ]);
  const parameters = choose.pick([
    'index=x',
    'index=-5',
    'index=0',
    'index=1',
    'wait=x',
    'wait=5',
    'index=1&wait=x',
    'stale&consistent',
    'dc=',
    'dc=nope',
    'pretty',
    'pretty=false',
    'stale&max_stale=x',
    'stale&max_stale=10s',
    'consistent=false',
    // The agent's own node would move to the front at a random moment, when its first coordinate is stored.
    'near=n2',
    'unknown=parameter',
    'a;b',
    '%zz',
  ]);
  const isMethod = choose.chance(20);
  const method = isMethod ? choose.pick(['POST', 'PATCH', 'OPTIONS', 'HEAD', 'DELETE']) : 'GET';
  // For an unknown service, Lictor's index is 1 and Consul's is that of the table, so one of them would block.
  const isWait = /index=[15]/.test(parameters) && path.startsWith('/v1/health/');
  // Session lists and tags are unordered. Deletions belong to other groups.
  return {
    group: 'other',
    method: method === 'DELETE' && path.startsWith('/v1/kv') ? 'GET' : method,
    path: `${path}?${isWait ? 'pretty' : parameters}`,
    unordered: path === '/v1/session/list' || path === '/v1/catalog/services',
    settled: true,
  };
}
