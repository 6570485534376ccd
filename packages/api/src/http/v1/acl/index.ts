import { aclsDisabled } from '@lictor/mesh/internal';
import type { ApiDeps } from '../../deps.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { refuseNamespace } from '../../request/enterprise.ts';
import type { Route } from '../../routing/route.ts';
import { aclAuthMethodRoutes } from './auth-method.ts';
import { aclAuthorizeRoutes } from './authorize.ts';
import { aclLearnRoutes } from './learn.ts';
import { aclLoginRoutes } from './login.ts';
import { aclPolicyRoutes } from './policy.ts';
import { aclReplicationRoutes } from './replication.ts';
import { aclTemplatedPolicyRoutes } from './templated-policy.ts';
import { aclTokenRoutes } from './token.ts';

/** /v1/acl. */
export const aclRoutes = requiringAcls([
  ...aclTokenRoutes,
  ...aclPolicyRoutes,
  ...aclTemplatedPolicyRoutes,
  ...aclAuthMethodRoutes,
  ...aclLoginRoutes,
  ...aclReplicationRoutes,
  ...aclAuthorizeRoutes,
  ...aclLearnRoutes,
]);

/** Makes the routes answer 401 while ACLs are disabled, before they look at the request. */
function requiringAcls<Each extends Route>(routes: readonly Each[]): Each[] {
  return routes.map((route) => ({
    ...route,
    handle: (request: ApiRequest, deps: ApiDeps) => {
      if (!request.config.aclEnabled) throw aclsDisabled();
      refuseNamespace(request);
      return route.handle(request, deps);
    },
  }));
}
