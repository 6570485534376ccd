import type { ExportedService, Peering, PeeringEstablishRequest, PeeringTokenRequest } from '@lictor/protocol/internal';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { EndpointGroup } from './endpoint-group.ts';

/** /v1/peering */
export class PeeringApi extends EndpointGroup {
  /** Returns a secret peering token, which another cluster can use once to become the peer `PeerName`. */
  async generateToken(
    request: Partial<PeeringTokenRequest> & Pick<PeeringTokenRequest, 'PeerName'>,
    options: WriteOptions = {},
  ): Promise<string> {
    const answer = await this.http.write<{ readonly PeeringToken: string }>('POST', apiPath('peering', 'token'), request, options);
    return answer.PeeringToken;
  }

  /** Dials the cluster that has made the token. The peering becomes `ACTIVE` shortly after this resolves. */
  async establish(
    request: Partial<PeeringEstablishRequest> & Pick<PeeringEstablishRequest, 'PeerName' | 'PeeringToken'>,
    options: WriteOptions = {},
  ): Promise<void> {
    await this.http.write('POST', apiPath('peering', 'establish'), request, options);
  }

  get(name: string, options: QueryOptions = {}): Promise<Answer<Peering | undefined>> {
    return this.http.find(apiPath('peering', name), options);
  }

  list(options: QueryOptions = {}): Promise<Answer<readonly Peering[]>> {
    return this.http.list(apiPath('peerings'), options);
  }

  /**
   * Ends a peering, so that the peer's certificates are no longer trusted. Its state is `DELETING` until its imported services are removed.
   */
  async delete(name: string, options: WriteOptions = {}): Promise<void> {
    await this.http.text('DELETE', apiPath('peering', name), options);
  }

  /** Returns the `exported-services` entry with its wildcard expanded. */
  exportedServices(options: QueryOptions = {}): Promise<Answer<readonly ExportedService[]>> {
    return this.http.list(apiPath('exported-services'), options);
  }
}
