import { Readable } from 'node:stream';
import { messageOf } from '@lictor/base';
import { readAnswer } from '@lictor/base/system';
import { Trust } from '@lictor/pki/internal';
import type { HttpRequest, HttpResponse } from '@smithy/core/protocols';
import { MAX_ANSWER_BYTES, send } from '../http.ts';

export interface RequestHandler {
  handle(request: HttpRequest, options?: { readonly abortSignal?: unknown }): Promise<{ response: HttpResponse }>;
  updateHttpClientConfig(): void;
  httpHandlerConfigs(): Record<string, never>;
}

/** The messages of these errors quote the signed request, and with it the session token. */
const QUOTES_REQUEST = /Signature/;

/**
 * Sends the SDK's requests like all others of Lictor: with its trust in CAs, through the machine's web proxy, and with limits.
 * @param caPem the only certificates to trust; empty for the CAs of the machine
 */
export function createRequestHandler(caPem = ''): RequestHandler {
  const trust = caPem === '' ? {} : { trust: new Trust({ caPems: [caPem] }) };
  return {
    async handle({ protocol, hostname, port, path, query, method, headers, body }, { abortSignal } = {}) {
      const sdk = await import('./sdk.ts');
      const url = new URL(`${protocol}//${hostname}${port === undefined ? '' : `:${port}`}${path}`);
      url.search = sdk.buildQueryString(query);
      const signal = abortSignal instanceof AbortSignal ? abortSignal : undefined;
      const answer = await send({ ...trust, url, method, headers, body: body as string | Uint8Array | undefined, signal });
      const { statusCode = 0 } = answer;
      // The SDK reads every answer but the content of an object into memory, and has no limit of its own.
      const isObject = query['x-id'] === 'GetObject' && statusCode < 300;
      const response = new sdk.HttpResponse({
        statusCode,
        headers: Object.fromEntries(Object.entries(answer.headers).map(([name, value]) => [name, String(value)])),
        body: isObject ? answer : Readable.from([await readAnswer(answer, MAX_ANSWER_BYTES)]),
      });
      return { response };
    },
    updateHttpClientConfig() {},
    httpHandlerConfigs: () => ({}),
  };
}

/** The options for one call of the SDK. */
export function optionsOf(signal: AbortSignal | undefined): { readonly abortSignal?: AbortSignal } {
  return signal === undefined ? {} : { abortSignal: signal };
}

/** Returns the code with which AWS has refused a call of the SDK, or undefined for any other failure. */
export function awsCodeOf(error: unknown): string | undefined {
  return error instanceof Error && '$fault' in error ? error.name : undefined;
}

/** Describes an error of the SDK in one line without credentials. */
export function describeSdkError(error: unknown): string {
  const [code, [message = '']] = [awsCodeOf(error), messageOf(error).split('\n')];
  if (code === undefined) return message;
  return QUOTES_REQUEST.test(code) ? code : `${code}: ${message}`;
}
