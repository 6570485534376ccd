export { createHttp2Pool, type Http2PoolOptions } from './pool.ts';
export { serveHttp } from './serve-http.ts';
export { type Http2ServerOptions, serveHttp2 } from './server.ts';
