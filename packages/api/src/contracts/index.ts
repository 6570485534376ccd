export type * from './acl.ts';
export * from './agent.ts';
export type * from './audit.ts';
export * from './cache.ts';
export * from './local.ts';
export * from './pool.ts';
export type * from './traffic.ts';
