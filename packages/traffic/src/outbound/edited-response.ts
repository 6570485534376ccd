import type { HttpFailure, ResponseSink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';

/** Passes a response on after `edit` has changed its headers. */
export class EditedResponse implements ResponseSink {
  readonly #response: ResponseSink;
  readonly #edit: (headers: HeaderList, status: number) => void;

  constructor(response: ResponseSink, edit: (headers: HeaderList, status: number) => void) {
    this.#response = response;
    this.#edit = edit;
  }

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    this.#edit(headers, status);
    this.#response.head(status, headers, hasBody);
  }

  write(chunk: Buffer): boolean {
    return this.#response.write(chunk);
  }

  end(trailers?: HeaderList): void {
    this.#response.end(trailers);
  }

  resume(): void {
    this.#response.resume();
  }

  abort(failure: HttpFailure): void {
    this.#response.abort(failure);
  }
}
