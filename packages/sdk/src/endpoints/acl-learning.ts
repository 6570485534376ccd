import type { AclLearning } from '@lictor/protocol';
import { apiPath, type HttpClient } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';

/** /v1/acl/learn: the permissions that tokens were asked for, in learning mode or log-only mode. Only Lictor has it. */
export class AclLearningApi {
  readonly #http: HttpClient;

  constructor(http: HttpClient) {
    this.#http = http;
  }

  /** Starts recording what a token uses and what it is refused. The token gains no permission. */
  async start(accessorId: string, options: WriteOptions = {}): Promise<void> {
    await this.#http.text('PUT', apiPath('acl', 'learn', accessorId, 'start'), options);
  }

  /** Stops recording and keeps the record. */
  async stop(accessorId: string, options: WriteOptions = {}): Promise<void> {
    await this.#http.text('PUT', apiPath('acl', 'learn', accessorId, 'stop'), options);
  }

  /** Deletes the record. */
  async clear(accessorId: string, options: WriteOptions = {}): Promise<void> {
    await this.#http.text('DELETE', apiPath('acl', 'learn', accessorId), options);
  }

  find(accessorId: string, options: QueryOptions = {}): Promise<Answer<AclLearning | undefined>> {
    return this.#http.find(apiPath('acl', 'learn', accessorId), options);
  }

  list(options: QueryOptions = {}): Promise<Answer<readonly AclLearning[]>> {
    return this.#http.list(apiPath('acl', 'learn'), options);
  }
}
