export { distance, isPlausible, ORIGIN, Vivaldi } from './vivaldi.ts';
export type { LeaveStep } from './graceful-leave.ts';
export type { IncomingQuery, SerfEffects, SerfEvent } from './effects.ts';
export { SERF_LIMITS, SERF_TIMING, type SerfLimits, type SerfOptions, type SerfDeps, type SerfTiming } from './options.ts';
export type { SerfQuery } from './queries.ts';
export { INTERNAL_QUERY_PREFIX, Serf } from './serf.ts';
