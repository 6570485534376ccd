import { createHostTable, type Warn } from '@lictor/mesh';
import type { EdgeCertificate, EdgeListener, IssuedCert } from '@lictor/protocol';
import { parseTlsSettings } from '@lictor/traffic';
import type { RateLimitedLog } from '../../observe/rate-limited-log.ts';
import { CertificateFiles, type KeyPair } from './certificate-files.ts';
import { TlsTerminator } from './tls-terminator.ts';

export interface ListenerTlsDeps {
  readonly leaf: IssuedCert;
  readonly log: RateLimitedLog;
  readonly warn: Warn;
}

const BOTH_VERSIONS = ['h2', 'http/1.1'];
const ALPN: Readonly<Record<string, string[]>> = { http: ['http/1.1'], http2: BOTH_VERSIONS, grpc: BOTH_VERSIONS };

/** The certificates of one listener. Unchanged ones are taken over from the former ones, so that clients can resume their sessions. */
export class ListenerTls {
  readonly #files = new Map<string, CertificateFiles>();
  readonly #terminators = new Map<string, TlsTerminator>();
  readonly #findNamed: (name: string) => TlsTerminator | undefined;
  readonly #defaults: readonly TlsTerminator[];

  /** @throws Error for settings that the built-in proxy does not support. A file that cannot be read is only a warning. */
  constructor({ Certificates, TLS, Protocol }: EdgeListener, deps: ListenerTlsDeps, former: ListenerTls | undefined) {
    const options = { ...parseTlsSettings(TLS).options, ALPNProtocols: ALPN[Protocol] };
    const usable = Certificates.flatMap((certificate) => {
      const pair = this.#pairOf(certificate, deps, former);
      if (pair === undefined) return [];
      const key = JSON.stringify([pair.Certificate, options]);
      const terminator = (former && former.#terminators.get(key)) ?? new TlsTerminator(pair, options, deps.log);
      this.#terminators.set(key, terminator);
      return { names: certificate.ServerNames, terminator };
    });
    this.#findNamed = createHostTable(usable.flatMap(({ names, terminator }) => names.map((name) => [name, terminator] as const)));
    this.#defaults = usable.filter(({ names }) => names.length === 0).map(({ terminator }) => terminator);
  }

  /** The certificate for a server name, which is empty when the client has sent none. */
  choose(name: string): TlsTerminator | undefined {
    return this.#meantFor(name) ?? this.#defaults[0];
  }

  /** Whether the client has asked for the certificate of one host, and now for a host with another certificate. */
  isMisdirected(serverName: string, host: string): boolean {
    if (serverName === host) return false;
    const [shown, wanted] = [this.#meantFor(serverName), this.#meantFor(host)];
    return shown !== undefined && wanted !== undefined && shown !== wanted;
  }

  /** Returns whether a file has changed. */
  reloadFiles(): boolean {
    return [...this.#files.values()].map((files) => files.reload()).includes(true);
  }

  #meantFor(name: string): TlsTerminator | undefined {
    return this.#findNamed(name) ?? (this.#defaults.length > 1 ? this.#defaults.find((each) => each.covers(name)) : undefined);
  }

  #pairOf({ Name, Source }: EdgeCertificate, { leaf, warn }: ListenerTlsDeps, former: ListenerTls | undefined): KeyPair | undefined {
    if (Source.Kind === 'sds') throw new Error('TLS.SDS needs Envoy: the built-in proxy has no client for a secret discovery service');
    if (Source.Kind === 'leaf') return { Certificate: leaf.CertPEM, PrivateKey: leaf.PrivateKeyPEM ?? '' };
    if (Source.Kind === 'inline') return Source;
    const key = JSON.stringify(Source);
    const files = (former && former.#files.get(key)) ?? new CertificateFiles(Source);
    this.#files.set(key, files);
    if (files.problem !== '') warn(`file-system-certificate/${Name}: ${files.problem}`);
    return files.pair;
  }
}
