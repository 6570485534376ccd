import { createServer, type Http2Server } from 'node:http2';

/** A gRPC server that knows no schema. It shows each call's bytes as text, and answers with the message that `answer` returns at the call's end. */
export class GrpcMock {
  /** The path and the bytes so far of each call. */
  readonly calls: string[] = [];
  readonly server: Http2Server;

  constructor(answer: (call: string) => readonly number[] = () => []) {
    this.server = createServer((request, response) => {
      const at = this.calls.push(request.url) - 1;
      request.setEncoding('latin1');
      request.on('data', (text: string) => (this.calls[at] += text));
      request.on('end', () => {
        const message = answer(this.calls[at]!);
        response.addTrailers({ 'grpc-status': '0' });
        response.writeHead(200, { 'content-type': 'application/grpc' }).end(Buffer.from([0, 0, 0, 0, message.length, ...message]));
      });
    });
  }
}

/** A `HealthCheckResponse`. */
export const SERVING = [0x08, 1];
