// The tests of other packages of Lictor import these. They are no public API and may change in any release.
export { createTestConfig, loadTexts, LOOPBACK, PRIVATE, testEnvironment } from './environment.ts';
