export { createHttp1Pool, type Http1PoolOptions } from './pool.ts';
export { type Http1ServerOptions, serveHttp1 } from './server-connection.ts';
