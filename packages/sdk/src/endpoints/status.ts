import { apiPath } from '../http.ts';
import type { QueryOptions } from '../query.ts';
import { EndpointGroup } from './endpoint-group.ts';

/** /v1/status, which needs no token. */
export class StatusApi extends EndpointGroup {
  /** Returns the leader's RPC address as `ip:port`; empty when there is no leader. */
  async leader(options: QueryOptions = {}): Promise<string> {
    return (await this.http.query<string>(apiPath('status', 'leader'), options)).value;
  }

  async peers(options: QueryOptions = {}): Promise<readonly string[]> {
    return (await this.http.list<string>(apiPath('status', 'peers'), options)).value;
  }
}
