// The tests of other packages of Lictor import these. They are no public API and may change in any release.
export { decodeRequest } from '../dns/decode.ts';
export { ApiRequest } from '../http/request/api-request.ts';
export { parseReadParameters } from '../http/request/read-options.ts';
export { parseTarget, QueryString } from '../http/request/target.ts';
export { createApiRoutes, createRoutes, type RouteName } from '../http/routes.ts';
export type { Route } from '../http/routing/route.ts';
export { startTestApi, type TestApi, testDeps } from './http.ts';
export { MemoryChecks, MemoryServices } from './local.ts';
export { sendRaw, statusesOf } from './raw-http.ts';
export { type FakeHandlers, FakeServerRpc, readReply, TEST_META, writeReply } from './server-rpc.ts';
