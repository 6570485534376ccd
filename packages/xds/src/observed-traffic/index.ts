export { CallCounter } from './counter.ts';
export { ACCESS_LOG_SERVICE, decodeAccessLogs, type LoggedCall } from './entries.ts';
export type { TrafficLog } from './loggers.ts';
