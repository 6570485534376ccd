import type { ExportedService, Peering, PeeringEstablishRequest, PeeringTokenRequest } from '@lictor/protocol';
import { apiPath, type HttpClient } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';

/** /v1/peering */
export class PeeringApi {
  readonly #http: HttpClient;

  constructor(http: HttpClient) {
    this.#http = http;
  }

  /** Returns the secret token with which another cluster can become the peer `PeerName`, once. */
  async generateToken(
    request: Partial<PeeringTokenRequest> & Pick<PeeringTokenRequest, 'PeerName'>,
    options: WriteOptions = {},
  ): Promise<string> {
    const answer = await this.#http.write<{ readonly PeeringToken: string }>('POST', apiPath('peering', 'token'), request, options);
    return answer.PeeringToken;
  }

  /** Dials the cluster that has made the token. The peering becomes `ACTIVE` shortly after this resolves. */
  async establish(
    request: Partial<PeeringEstablishRequest> & Pick<PeeringEstablishRequest, 'PeerName' | 'PeeringToken'>,
    options: WriteOptions = {},
  ): Promise<void> {
    await this.#http.write('POST', apiPath('peering', 'establish'), request, options);
  }

  get(name: string, options: QueryOptions = {}): Promise<Answer<Peering | undefined>> {
    return this.#http.find(apiPath('peering', name), options);
  }

  list(options: QueryOptions = {}): Promise<Answer<readonly Peering[]>> {
    return this.#http.list(apiPath('peerings'), options);
  }

  /** Ends the trust in the peer. The peering is `DELETING` until its imported services are removed. */
  async delete(name: string, options: WriteOptions = {}): Promise<void> {
    await this.#http.text('DELETE', apiPath('peering', name), options);
  }

  /** Returns the `exported-services` entry with its wildcard expanded. */
  exportedServices(options: QueryOptions = {}): Promise<Answer<readonly ExportedService[]>> {
    return this.#http.list(apiPath('exported-services'), options);
  }
}
