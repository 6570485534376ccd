import { constants, createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext, type TlsOptions } from 'node:tls';
import { messageOf } from '@lictor/base';
import { createHostTable, type Warn } from '@lictor/mesh/internal';
import { asTrustAnchors } from '@lictor/pki/internal';
import type { EdgeCertificate, EdgeListener, IssuedCert } from '@lictor/protocol/internal';
import { parseTlsSettings } from '@lictor/traffic/internal';

/** A certificate and its private key, either as PEM texts or as the paths of PEM files. */
interface KeyPair {
  readonly Certificate: string;
  readonly PrivateKey: string;
}

const MAX_FILE_BYTES = 1024 * 1024;

/**
 * Loads the two files of a `file-system-certificate` entry. The last usable pair stays in use while the files are unusable, for example in
 * the middle of a rotation, when only one of them has been replaced.
 */
class CertificateFiles {
  pair: KeyPair | undefined;
  /** Why the files cannot be used as they are now, or empty. */
  problem = '';
  readonly #paths: KeyPair;

  constructor(paths: KeyPair) {
    this.#paths = paths;
    this.reload();
  }

  /** Reads the files again, and returns whether `pair` or `problem` has changed. */
  reload(): boolean {
    const { pair, problem } = this;
    try {
      const [cert, key] = [readPem(this.#paths.Certificate), readPem(this.#paths.PrivateKey)];
      if (cert !== pair?.Certificate || key !== pair.PrivateKey) {
        if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
          throw new Error('the key does not belong to the certificate');
        createSecureContext({ cert, key });
        this.pair = { Certificate: cert, PrivateKey: key };
      }
      this.problem = '';
    } catch (error) {
      this.problem = messageOf(error);
    }
    return this.pair !== pair || this.problem !== problem;
  }
}

export interface ListenerTlsDeps {
  readonly leaf: IssuedCert;
  readonly warn: Warn;
}

const H2_AND_HTTP1 = ['h2', 'http/1.1'];
const ALPN: Readonly<Record<string, string[]>> = { http: ['http/1.1'], http2: H2_AND_HTTP1, grpc: H2_AND_HTTP1 };
/** A resumed session would not show its certificate again (Envoy's CVE-2022-21654). */
const CLIENT_CERTIFICATES: TlsOptions = {
  requestCert: true,
  rejectUnauthorized: true,
  secureOptions: constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET,
};

/**
 * The certificates of one listener. Unchanged certificates are reused from the previous configuration, so that clients can resume their TLS
 * sessions.
 */
export class ListenerTls {
  readonly #files = new Map<string, CertificateFiles>();
  readonly #certificates = new Map<string, ListenerCertificate>();
  readonly #findNamed: (name: string) => ListenerCertificate | undefined;
  readonly #defaults: readonly ListenerCertificate[];

  /** @throws Error for settings that the built-in proxy does not support. A file that cannot be read is only a warning. */
  constructor({ Certificates, TLS, Protocol, ClientCA }: EdgeListener, deps: ListenerTlsDeps, former: ListenerTls | undefined) {
    const options = {
      ...parseTlsSettings(TLS).options,
      ALPNProtocols: ALPN[Protocol],
      ...(ClientCA && { ...CLIENT_CERTIFICATES, ca: asTrustAnchors(ClientCA) }),
    };
    const usable = Certificates.flatMap((certificate) => {
      const pair = this.#pairOf(certificate, deps, former);
      if (pair === undefined) return [];
      const key = JSON.stringify([pair.Certificate, options]);
      const served = (former && former.#certificates.get(key)) ?? new ListenerCertificate(pair, options);
      this.#certificates.set(key, served);
      return { names: certificate.ServerNames, served };
    });
    this.#findNamed = createHostTable(usable.flatMap(({ names, served }) => names.map((name) => [name, served] as const)));
    this.#defaults = usable.filter(({ names }) => names.length === 0).map(({ served }) => served);
  }

  /** Returns the certificate to present for an SNI name. The name is empty when the client has sent none. */
  choose(name: string): ListenerCertificate | undefined {
    return this.#certificateFor(name) ?? this.#defaults[0];
  }

  /** Whether a request's host belongs to another certificate than the one that the connection's SNI name selected. */
  isMisdirected(serverName: string, host: string): boolean {
    if (serverName === host) return false;
    const [shown, wanted] = [this.#certificateFor(serverName), this.#certificateFor(host)];
    return shown !== undefined && wanted !== undefined && shown !== wanted;
  }

  /** Reads the certificate files again, and returns whether any of them has changed. */
  reloadFiles(): boolean {
    return [...this.#files.values()].map((files) => files.reload()).includes(true);
  }

  #certificateFor(name: string): ListenerCertificate | undefined {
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

/** One certificate of a listener, with the settings of its handshakes. */
class ListenerCertificate {
  readonly options: TlsOptions;
  readonly #pem: string;
  #parsed: X509Certificate | undefined;

  constructor({ Certificate: cert, PrivateKey: key }: KeyPair, options: TlsOptions) {
    this.options = { secureOptions: constants.SSL_OP_NO_RENEGOTIATION, ...options, cert, key };
    this.#pem = cert;
  }

  /** Whether the certificate is valid for a name that a client has sent. */
  covers(name: string): boolean {
    this.#parsed ??= new X509Certificate(this.#pem);
    return /^[\w.-]+$/.test(name) && this.#parsed.checkHost(name) !== undefined;
  }
}

/** Reads only a small regular file, because reading a pipe or a device might never end. */
function readPem(path: string): string {
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > MAX_FILE_BYTES) throw new Error(`${path} is not a regular file of at most 1 MiB`);
  return readFileSync(path, 'utf8');
}
