import type { ServiceCheckReference, Session } from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { EndpointGroup, type InJson } from './endpoint-group.ts';

/** A session as the API returns it. Its LockDelay is in nanoseconds. */
export type ApiSession = InJson<
  Session,
  { readonly NodeChecks: readonly string[] | null; readonly ServiceChecks: readonly ServiceCheckReference[] | null }
>;

export type SessionDefinition = Partial<Pick<Session, 'Name' | 'Node' | 'Behavior' | 'TTL' | 'NodeChecks' | 'ServiceChecks'>> & {
  /** How long the session's locks cannot be acquired after it is invalidated, as a Go duration. Default: `15s`. */
  readonly LockDelay?: string;
};

/** /v1/session */
export class SessionApi extends EndpointGroup {
  /** Creates a session and returns its id. */
  async create(session: SessionDefinition = {}, options: WriteOptions = {}): Promise<string> {
    return (await this.http.write<{ readonly ID: string }>('PUT', apiPath('session', 'create'), session, options)).ID;
  }

  destroy(id: string, options: WriteOptions = {}): Promise<boolean> {
    return this.http.write('PUT', apiPath('session', 'destroy', id), undefined, options);
  }

  /** Renews a session. Returns undefined when it does not exist any more. */
  async renew(id: string, options: WriteOptions = {}): Promise<ApiSession | undefined> {
    const { value } = await this.http.find<readonly ApiSession[]>(apiPath('session', 'renew', id), options, 'PUT');
    return value?.[0];
  }

  async info(id: string, options: QueryOptions = {}): Promise<Answer<ApiSession | undefined>> {
    const { value, meta } = await this.http.list<ApiSession>(apiPath('session', 'info', id), options);
    return { value: value[0], meta };
  }

  list(options: QueryOptions = {}): Promise<Answer<readonly ApiSession[]>> {
    return this.http.list(apiPath('session', 'list'), options);
  }

  node(name: string, options: QueryOptions = {}): Promise<Answer<readonly ApiSession[]>> {
    return this.http.list(apiPath('session', 'node', name), options);
  }
}
