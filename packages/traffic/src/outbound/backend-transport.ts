import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { type Clock, lazyPromise, messageOf } from '@lictor/base';
import { parseCertificate, Trust } from '@lictor/pki/internal';
import { type BackendSettings, type BackendTls, Secret } from '@lictor/protocol/internal';
import type { HttpFailure, HttpPool } from '../http/exchange.ts';
import { dialApplication } from './dial-application.ts';
import { createPool, type Destination, type Transport } from './transport.ts';

type DialDone = (outcome: Socket | HttpFailure) => void;

/** Connects an API gateway to a server outside the mesh, or to an application that expects TLS of its own. */
export class BackendTransport implements Transport<Socket> {
  readonly #isInMesh: boolean;
  readonly #mesh: Transport;
  readonly #clock: Clock;
  readonly #loadTls: (() => Promise<ConnectionOptions>) | undefined;

  constructor({ Address, TLS }: BackendSettings, mesh: Transport, clock: Clock) {
    this.#isInMesh = Address === '';
    this.#mesh = mesh;
    this.#clock = clock;
    this.#loadTls = TLS && lazyPromise(() => loadTlsOptions(TLS));
  }

  refusal(): string | undefined {
    return this.#mesh.refusal();
  }

  createPool(destination: Destination, protocol: string): HttpPool {
    return createPool(this, destination, protocol, { clock: this.#clock, scheme: this.#loadTls === undefined ? 'http' : 'https' });
  }

  dial(destination: Destination, alpn: readonly string[], done: DialDone): void {
    if (this.#loadTls === undefined)
      return this.#isInMesh ? this.#mesh.dial(destination, alpn, done) : this.#connect(destination, undefined, done);
    const secure = (options: ConnectionOptions): void => {
      const tls = { ...options, ALPNProtocols: [...alpn] };
      if (!this.#isInMesh) return this.#connect(destination, tls, done);
      this.#mesh.dial(destination, [], (socket) =>
        'kind' in socket ? done(socket) : this.#connect(destination, { ...tls, socket }, done),
      );
    };
    const fail = (error: unknown): void => done({ kind: 'connect', reason: `BackendTLS is unusable: ${messageOf(error)}` });
    this.#loadTls().then(secure).catch(fail);
  }

  #connect({ instance: { host, port }, connectTimeoutMs }: Destination, tls: ConnectionOptions | undefined, done: DialDone): void {
    dialApplication({ host, port, tls }, connectTimeoutMs, this.#clock, (error, socket) =>
      done(socket ?? { kind: 'connect', reason: messageOf(error) }),
    );
  }
}

async function loadTlsOptions({ ServerName, CA, SubjectAltNames, Client }: BackendTls): Promise<ConnectionOptions> {
  const own = Client && { certPem: Client.Certificate, keyPem: new Secret(Client.PrivateKey) };
  const trust = new Trust({ caPems: CA === '' ? undefined : [CA], allowsCommonName: false, ...own });
  const options = await trust.loadOptionsFor(ServerName);
  if (SubjectAltNames.length === 0) return options;
  const has = (name: string, raw: Uint8Array): boolean =>
    name.includes('://') ? urisOf(raw).includes(name) : trust.optionsFor(name).checkServerIdentity(name, { raw }) === undefined;
  const mismatch = `x509: certificate has none of the names ${SubjectAltNames.join(', ')}`;
  return {
    ...options,
    checkServerIdentity: (_host, { raw }) => (SubjectAltNames.some((name) => has(name, raw)) ? undefined : new Error(mismatch)),
  };
}

/** A certificate that cannot be read has none. An exception would leave the callback of the handshake, which can end the process. */
function urisOf(certificate: Uint8Array): readonly string[] {
  try {
    return parseCertificate(certificate).uris;
  } catch {
    return [];
  }
}
