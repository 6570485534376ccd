import type { CheckServiceNode } from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions } from '../query.ts';
import type { ApiHealthCheck } from './agent-types.ts';
import { EndpointGroup } from './endpoint-group.ts';

export interface HealthServiceOptions extends QueryOptions {
  /** Returns only the instances that have all of these tags. Default: instances with any tags. */
  readonly tags?: readonly string[];
  /** Returns only the instances whose checks all pass. Default: false. */
  readonly passingOnly?: boolean;
}

export type ApiCheckServiceNode = Omit<CheckServiceNode, 'Checks'> & { readonly Checks: readonly ApiHealthCheck[] };

/** /v1/health */
export class HealthApi extends EndpointGroup {
  service(name: string, options: HealthServiceOptions = {}): Promise<Answer<readonly ApiCheckServiceNode[]>> {
    return this.#instances('service', name, options);
  }

  /** Returns the instances that accept mesh connections for a service: its sidecars and native instances. */
  connect(name: string, options: HealthServiceOptions = {}): Promise<Answer<readonly ApiCheckServiceNode[]>> {
    return this.#instances('connect', name, options);
  }

  checks(service: string, options: QueryOptions = {}): Promise<Answer<readonly ApiHealthCheck[]>> {
    return this.http.list(apiPath('health', 'checks', service), options);
  }

  node(name: string, options: QueryOptions = {}): Promise<Answer<readonly ApiHealthCheck[]>> {
    return this.http.list(apiPath('health', 'node', name), options);
  }

  /** @param state `any`, `passing`, `warning` or `critical` */
  state(state: string, options: QueryOptions = {}): Promise<Answer<readonly ApiHealthCheck[]>> {
    return this.http.list(apiPath('health', 'state', state), options);
  }

  #instances(kind: string, name: string, options: HealthServiceOptions): Promise<Answer<readonly ApiCheckServiceNode[]>> {
    const parameters = { passing: options.passingOnly ? '1' : undefined, tag: options.tags ?? [] };
    return this.http.list(apiPath('health', kind, name), { ...options, parameters });
  }
}
