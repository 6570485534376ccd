// The tests of other packages of Lictor import these. They are no public API and may change in any release.
export { startTestApi, type TestApi } from './http.ts';
export { type FakeHandlers, FakeServerRpc, readReply, TEST_META, writeReply } from './server-rpc.ts';
