// The tests outside this package import these.
export { typed, typeUrlOf } from '../proto/messages.ts';
export * from './scenarios.ts';
