export type { BodySink, HttpFailure, HttpHandler, HttpLayer, HttpRequest, ResponseSink, ServedConnection } from './http/exchange.ts';
export { getHeader, type HeaderList, removeHeader, setHeader } from './http/headers.ts';
export { type LocalReply, replyLocally, stack } from './http/local-reply.ts';
export { serveHttp } from './http2/index.ts';
export * from './deprecated.ts';
