import { splitPemBundle, TrustBundle, verifyPeer } from '@lictor/pki/internal';
import type { CaConfiguration, CaRoot, CaRoots, IssuedCert } from '@lictor/protocol/internal';
import { expect } from 'vitest';
import { until } from '../../support/process.ts';

let services = 0;

/** The CA's part of the HTTP API of Lictor or Consul. */
export class CaApi {
  readonly #base: string;

  /** @param address `host:port` */
  constructor(address: string) {
    this.#base = `http://${address}/v1`;
  }

  async send<T>(path: string, body?: object): Promise<T> {
    const response = await fetch(`${this.#base}/${path}`, body && { method: 'PUT', body: JSON.stringify(body) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${response.status} ${text}`);
    return JSON.parse(text || 'null') as T;
  }

  roots(): Promise<CaRoots> {
    return this.send('connect/ca/roots');
  }

  /** Waits until the cluster has a root. */
  activeRoot(): Promise<CaRoot> {
    return until(async () => (await this.roots()).Roots.find(({ Active }) => Active), 'an active root', { retryErrors: true });
  }

  config(): Promise<CaConfiguration> {
    return this.send('connect/ca/configuration');
  }

  async configure(Provider: string, Config: object): Promise<void> {
    await this.send('connect/ca/configuration', { Provider, Config });
  }

  /** Returns a leaf for a new service, which no cache has. */
  newLeaf(): Promise<IssuedCert> {
    return this.send(`agent/connect/ca/leaf/service${++services}`);
  }

  /** Waits until the CA signs, and checks the leaf as peers do that each know only one of the roots. */
  async expectLeafFor(...roots: readonly CaRoot[]): Promise<void> {
    const { CertPEM } = await until(() => this.newLeaf(), 'a leaf', { retryErrors: true });
    const [leafDer = Buffer.alloc(0), ...intermediatesDer] = splitPemBundle(CertPEM);
    const { TrustDomain: trustDomain } = await this.roots();
    for (const { RootCert } of roots) {
      const bundle = new TrustBundle([{ trustDomain, rootPems: [RootCert] }]);
      expect(verifyPeer({ leafDer, intermediatesDer, roots: bundle, nowMs: Date.now() })).toMatchObject({ ok: true });
    }
  }
}
