// The tests of other packages of Lictor import these. They are no public API and may change in any release.
export { createTestConfig } from './config.ts';
export { loadTexts, LOOPBACK, PRIVATE, testEnvironment } from './environment.ts';
