export { type Backoff, backoffMs, longestBackoffMs } from './backoff.ts';
export { type BatchDelivery, BatchSender, type BatchSenderOptions, type BatchSource } from './batch-sender.ts';
export { type BlockingQuery, type Cursor, followQuery, type QueryRound } from './blocking-query.ts';
export { coalesce } from './coalesce.ts';
export { type HostPort, joinHostPort, parseHostPort, parseHostPortOr, splitHostPort } from './host-port.ts';
export * from './ports/index.ts';
export { flatMapInSteps, mapInSteps, runToEnd, type Steps } from './steps.ts';
export { type BucketRate, TokenBucket } from './token-bucket.ts';
export { isObject, messageOf, toError } from './unknown.ts';
