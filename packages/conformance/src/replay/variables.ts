import { isObject } from '@lictor/base';
import { type HttpAnswer, maybeJson } from './exchange.ts';
import type { RecordedRow } from './recorded.ts';

/** Values from earlier responses, which requests refer to by names such as `{{sid}}`. */
export class Variables {
  readonly #values = new Map<string, string>();

  substitute(text: string): string {
    return text.replace(/\{\{(\w+)\}\}/g, (whole, name: string) => this.#values.get(name) ?? whole);
  }

  /** Saves the values of a response that later rows need. */
  learn(row: RecordedRow, answer: HttpAnswer): void {
    const { method, path } = row.request;
    const json = maybeJson(answer.body);
    const body = isObject(json) ? json : {};
    if (path === '/v1/agent/service/web-sidecar-proxy') this.#first('hash', answer.headers['x-consul-contenthash']);
    if (path === '/v1/agent/connect/ca/roots') this.#first('td', body['TrustDomain']);
    if (method === 'PUT' && path === '/v1/session/create') this.#firstOf(['sid', 'sid2'], body['ID']);
    if (method === 'POST' && path === '/v1/connect/intentions') this.#first('iid', body['ID']);
    if (method === 'POST' && path === '/v1/query') this.#first('qid', body['ID']);
    if (path === '/v1/acl/policy') this.#first('pid', body['ID']);
    if (path === '/v1/acl/bootstrap') this.#firstToken('boot', body);
    if (path === '/v1/acl/token') this.#firstToken('ro', body);
  }

  #firstToken(name: string, token: Record<string, unknown>): void {
    this.#first(name, token['SecretID']);
    this.#first(`${name}acc`, token['AccessorID']);
  }

  #first(name: string, value: unknown): void {
    this.#firstOf([name], value);
  }

  #firstOf(names: readonly string[], value: unknown): void {
    const free = names.find((name) => !this.#values.has(name));
    if (free !== undefined && typeof value === 'string') this.#values.set(free, value);
  }
}
