export {
  type BodySink,
  type Caller,
  type HttpFailure,
  type HttpHandler,
  type HttpLayer,
  type HttpRequest,
  RequestNotes,
  type ResponseSink,
  type ServedConnection,
} from './http/exchange.ts';
export { getHeader, type HeaderList, removeHeader, setHeader } from './http/headers.ts';
export { type LocalReply, replyLocally, stack } from './http/local-reply.ts';
export { serveHttp } from './http2/serve-http.ts';
export { type Http2ServerOptions } from './http2/server.ts';
export type { AuthenticatedPeer } from './identity/authenticate.ts';
export * from './deprecated.ts';
