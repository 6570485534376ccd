import { MAX_REASON_BYTES, PUBLIC_REASON_HEADER, publicReasonOf } from '@lictor/mesh/internal';
import type { HttpFailure, HttpLayer, ResponseSink } from '../http/exchange.ts';
import { getHeader, type HeaderList, removeHeader, setHeader } from '../http/headers.ts';

/** Replaces the reason in a response that another proxy of the mesh has generated. The responses of applications pass unchanged. */
export const hideReasons: HttpLayer = (next) => (request, response) => next(request, new PublicResponse(response));

interface HeldError {
  readonly status: number;
  readonly headers: HeaderList;
  readonly publicReason: string | undefined;
  /** One character for each byte. */
  body: string;
}

class PublicResponse implements ResponseSink {
  readonly #response: ResponseSink;
  #held: HeldError | undefined;

  constructor(response: ResponseSink) {
    this.#response = response;
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    const publicReason = getHeader(headers, PUBLIC_REASON_HEADER);
    if (publicReason !== undefined) removeHeader(headers, PUBLIC_REASON_HEADER);
    const message = getHeader(headers, 'grpc-message');
    const publicMessage = message && (publicReason ?? publicReasonOf(message.replaceAll('%20', ' ')));
    if (publicMessage) setHeader(headers, 'grpc-message', publicMessage);
    if (hasBody && status >= 400 && isShortText(headers)) this.#held = { status, headers, publicReason, body: '' };
    else this.#response.head(status, headers, hasBody);
  }

  write(chunk: Buffer): boolean {
    if (this.#held === undefined) return this.#response.write(chunk);
    // The codecs end a body at its declared length, which bounds this text.
    this.#held.body += chunk.toString('latin1');
    return true;
  }

  end(trailers?: HeaderList): void {
    if (this.#held !== undefined) this.#release(this.#held);
    this.#response.end(trailers);
  }

  resume(): void {
    this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    this.#held = undefined;
    this.#response.abort(failure);
  }

  #release({ status, headers, body, publicReason = publicReasonOf(body) }: HeldError): void {
    this.#held = undefined;
    const shown = publicReason === undefined ? body : `${publicReason}\n`;
    setHeader(headers, 'content-length', String(shown.length));
    this.#response.head(status, headers, true);
    this.#response.write(Buffer.from(shown, 'latin1'));
  }
}

function isShortText(headers: HeaderList): boolean {
  const isText = getHeader(headers, 'content-type')?.startsWith('text/plain') === true;
  return isText && Number(getHeader(headers, 'content-length')) <= MAX_REASON_BYTES;
}
