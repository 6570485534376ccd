import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type SecureClientSessionOptions,
} from 'node:http2';

export const DELTA_ADS = '/envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources';
export const HEALTH_CHECK = '/grpc.health.v1.Health/Check';
export const GRPC_STATUS = {
  none: -1,
  ok: 0,
  invalid: 3,
  deadline: 4,
  notFound: 5,
  denied: 7,
  exhausted: 8,
  unimplemented: 12,
  unauthenticated: 16,
};

export function connectGrpc(port: number, tls?: SecureClientSessionOptions, host = '127.0.0.1'): ClientHttp2Session {
  return connect(`${tls ? 'https' : 'http'}://${host}:${port}`, tls).on('error', () => undefined);
}

export function framed(message: Uint8Array, { isCompressed = false, length = message.length } = {}): Buffer {
  const head = Buffer.of(Number(isCompressed), 0, 0, 0, 0);
  head.writeUInt32BE(length, 1);
  return Buffer.concat([head, message]);
}

/** A gRPC call on plain HTTP/2. It is cheap enough for a thousand proxies, and can send what a library would not. */
export class RawCall {
  readonly stream: ClientHttp2Stream;
  readonly ended: Promise<{ readonly code: number; readonly details: string }>;

  constructor(session: ClientHttp2Session, path: string, headers: OutgoingHttpHeaders = {}, onMessage?: (message: Buffer) => void) {
    this.stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers', ...headers });
    this.ended = new Promise((resolve) => {
      const onHeaders = ({ 'grpc-status': code, 'grpc-message': text = '' }: IncomingHttpHeaders): void => {
        if (code !== undefined) resolve({ code: Number(code), details: decodeURIComponent(String(text)) });
      };
      this.stream
        .on('response', onHeaders)
        .on('trailers', onHeaders)
        .on('error', () => undefined);
      this.stream.on('close', () => resolve({ code: GRPC_STATUS.none, details: '' }));
    });
    let parts: Buffer[] = [];
    let missingBytes = 0;
    this.stream.on('data', (chunk: Buffer) => {
      parts.push(chunk);
      missingBytes -= chunk.length;
      if (missingBytes > 0) return;
      let rest = Buffer.concat(parts);
      while (rest.length >= 5 && rest.length >= 5 + rest.readUInt32BE(1)) {
        onMessage?.(rest.subarray(5, 5 + rest.readUInt32BE(1)));
        rest = rest.subarray(5 + rest.readUInt32BE(1));
      }
      parts = [rest];
      missingBytes = rest.length < 5 ? 0 : 5 + rest.readUInt32BE(1) - rest.length;
    });
  }

  write(bytes: Uint8Array): this {
    this.stream.write(bytes);
    return this;
  }
}
