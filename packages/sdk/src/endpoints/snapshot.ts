import type { Readable } from 'node:stream';
import { apiPath } from '../http.ts';
import { parseQueryMeta, type QueryMeta, type QueryOptions, type WriteOptions } from '../query.ts';
import { EndpointGroup } from './endpoint-group.ts';

/** /v1/snapshot */
export class SnapshotApi extends EndpointGroup {
  /** Returns a gzipped tar archive of the servers' state at `meta.index`. The caller must read the body to its end. */
  async save(options: QueryOptions = {}): Promise<{ readonly body: Readable; readonly meta: QueryMeta }> {
    const response = await this.http.stream('GET', apiPath('snapshot'), options);
    return { body: await this.http.expectOk(response), meta: parseQueryMeta((name) => response.header(name)) };
  }

  /** Replaces the servers' state by that of a snapshot. */
  async restore(archive: Readable | Uint8Array, options: WriteOptions = {}): Promise<void> {
    await this.http.text('PUT', apiPath('snapshot'), { ...options, body: archive, contentType: 'application/octet-stream' });
  }
}
