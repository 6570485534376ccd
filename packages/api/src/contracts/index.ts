export * from './agent.ts';
export type * from './audit.ts';
export * from './cache.ts';
export * from './local.ts';
export * from './pool.ts';
