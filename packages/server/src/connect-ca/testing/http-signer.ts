import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { type Clock, messageOf, seededRandom } from '@lictor/base';
import {
  BuiltinCaProvider,
  type CaProvider,
  type CaProviderOptions,
  encodePem,
  type LeafSigningRequest,
  parseCertificate,
  parseCsr,
  type ParsedCertificate,
  PkiError,
  type PkiErrorCode,
  type SpiffeId,
} from '@lictor/pki/internal';
import { MemoryCaStore } from '@lictor/pki/testing';

export const SIGNER_TOKEN = 'hvs.signer/token+1';

type Operation = 'login' | 'root' | 'sign' | 'cross-sign' | 'remove';

interface SignerRequest {
  /** Each mount has its own root, as in Vault. */
  readonly mount: string;
  readonly clusterId: string;
  readonly pem?: string;
  readonly id?: SpiffeId;
}

/** A request that the signer has read, and does not answer until the test says so. */
export interface HeldRequest {
  /** Resolves when the client has closed the connection. */
  readonly abandoned: Promise<unknown>;
  answer(): void;
}

/** An external CA on loopback, which keeps its keys to itself and signs over HTTP. A test can make it slow, let it hang, or take it down. */
export class HttpSigner {
  readonly #server = createServer((request, response) => void this.#serve(request, response));
  readonly #clock: Clock;
  readonly #stores = new Map<string, MemoryCaStore>();
  readonly #holds = new Map<string, (request: HeldRequest) => void>();
  readonly #random = seededRandom(2);
  #port = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The mounts that have a root and its key. */
  get mounts(): readonly string[] {
    return [...this.#stores].filter(([, store]) => store.records.size > 0).map(([mount]) => mount);
  }

  /** The settings with which an `HttpSignerProvider` uses this signer. */
  config(mount = 'mesh'): Readonly<Record<string, unknown>> {
    return { Address: `http://127.0.0.1:${this.#port}`, Token: SIGNER_TOKEN, Mount: mount };
  }

  /** Starts to listen. After `stop` it uses the same port and keys again. */
  async start(port = this.#port): Promise<this> {
    await once(this.#server.listen(port, '127.0.0.1'), 'listening');
    this.#port = (this.#server.address() as AddressInfo).port;
    return this;
  }

  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }

  /** Holds back the next request for an operation, and resolves when it has arrived. */
  hold(operation: Operation): Promise<HeldRequest> {
    return new Promise((resolve) => this.#holds.set(operation, resolve));
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const operation = request.url?.slice(1) ?? '';
    response.setHeader('connection', 'close');
    try {
      const body = (await json(request)) as SignerRequest;
      const onHeld = this.#holds.get(operation);
      this.#holds.delete(operation);
      if (onHeld !== undefined) await new Promise<void>((answer) => onHeld({ answer, abandoned: once(response, 'close') }));
      // Some real servers also repeat the credential in their error.
      const token = request.headers['x-token'];
      if (token !== SIGNER_TOKEN) throw new PkiError('invalid-config', `token ${String(token)} is not valid`);
      response.end(JSON.stringify({ pem: await this.#run(operation, body) }));
    } catch (error) {
      response.writeHead(400).end(JSON.stringify({ code: error instanceof PkiError ? error.code : undefined, message: messageOf(error) }));
    }
  }

  async #run(operation: string, { mount, clusterId, pem = '', id }: SignerRequest): Promise<string> {
    const store = this.#stores.get(mount) ?? new MemoryCaStore();
    this.#stores.set(mount, store);
    const ca = new BuiltinCaProvider({ store, clock: this.#clock, random: this.#random });
    await ca.configure({ clusterId, datacenter: 'dc1', config: {}, state: null });
    if (operation === 'root') return ca.generateRoot();
    if (operation === 'sign' && id !== undefined) return ca.sign({ csr: parseCsr(pem), id });
    if (operation === 'cross-sign') return ca.crossSign(parseCertificate(pem));
    if (operation === 'remove') await ca.cleanup();
    return '';
  }
}

/** The CA provider for an `HttpSigner`. It holds no key: every call is an HTTP request. */
export class HttpSignerProvider implements CaProvider {
  readonly secretConfigKeys = ['Token'];
  isStopped = false;
  #options: CaProviderOptions | undefined;

  async configure(options: CaProviderOptions, signal?: AbortSignal): Promise<void> {
    this.#options = options;
    await this.#post('login', {}, signal);
  }

  generateRoot(signal?: AbortSignal): Promise<string> {
    return this.#post('root', {}, signal);
  }

  activeLeafSigningCert(signal?: AbortSignal): Promise<string> {
    return this.generateRoot(signal);
  }

  sign({ csr, id }: LeafSigningRequest, signal?: AbortSignal): Promise<string> {
    return this.#post('sign', { pem: encodePem('CERTIFICATE REQUEST', csr.raw), id }, signal);
  }

  crossSign(root: ParsedCertificate, signal?: AbortSignal): Promise<string> {
    return this.#post('cross-sign', { pem: encodePem('CERTIFICATE', root.raw) }, signal);
  }

  async cleanup(signal?: AbortSignal): Promise<void> {
    await this.#post('remove', {}, signal);
  }

  signIntermediate(): Promise<string> {
    return Promise.reject(new PkiError('invalid-csr', 'this CA signs no intermediates'));
  }

  state(): null {
    return null;
  }

  renewalState(): null {
    return null;
  }

  supportsCrossSigning(): boolean {
    return true;
  }

  stop(): void {
    this.isStopped = true;
  }

  async #post(operation: Operation, fields: Pick<SignerRequest, 'pem' | 'id'>, signal: AbortSignal | undefined): Promise<string> {
    if (this.#options === undefined) throw new PkiError('not-initialized', 'provider not initialized');
    const { config, clusterId } = this.#options;
    const response = await fetch(`${String(config['Address'])}/${operation}`, {
      method: 'POST',
      headers: { 'x-token': String(config['Token']) },
      body: JSON.stringify({ mount: String(config['Mount']), clusterId, ...fields } satisfies SignerRequest),
      signal: signal ?? null,
    });
    const { pem = '', code, message = '' } = (await response.json()) as { pem?: string; code?: PkiErrorCode; message?: string };
    if (response.ok) return pem;
    throw code === undefined ? new Error(message) : new PkiError(code, message);
  }
}
