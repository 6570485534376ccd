import { HttpClient } from '../http.ts';

/** The form that a protocol type has in the API's JSON: `Fields` replace the members of the same name, or are added. */
export type InJson<T, Fields> = Omit<T, keyof Fields> & Fields;

/** A type whose fields `Names` are omitted from JSON when they are empty. */
export type Sparse<T, Names extends keyof T> = InJson<T, Partial<Pick<T, Names>>>;

/** The methods for the endpoints below one path of the API. */
export abstract class EndpointGroup {
  protected readonly http: HttpClient;

  constructor(http: HttpClient) {
    this.http = http;
  }
}
