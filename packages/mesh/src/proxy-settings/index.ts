export * from './access-log.ts';
export * from './locality.ts';
export * from './opaque-config.ts';
export * from './upstream.ts';
