import { request as sendRequest } from 'node:http';
import { text } from 'node:stream/consumers';

/** A recorded HTTP response, without the headers that describe its connection. */
export interface Answer {
  readonly status: number;
  /** Header names and values, alternating. */
  readonly headers: readonly string[];
  readonly body: string;
}

const OF_CONNECTION = new Set(['connection', 'date', 'keep-alive', 'transfer-encoding']);

/** Sends one request and returns its response. @param request The bytes that `requestBytes` returned */
export function answerTo(port: number, request: Buffer): Promise<Answer> {
  const [head = '', body = ''] = request.toString().split('\r\n\r\n');
  const [method = '', path = ''] = head.split(' ');
  return new Promise((resolve, reject) => {
    const sent = sendRequest({ host: '127.0.0.1', port, method, path }, (response) => {
      const { statusCode: status = 0, rawHeaders } = response;
      const headers = rawHeaders.filter((_, position) => !OF_CONNECTION.has((rawHeaders[position - (position % 2)] ?? '').toLowerCase()));
      text(response).then((received) => resolve({ status, headers, body: received }), reject);
    });
    sent.on('error', reject).end(body);
  });
}
