import { isIP } from 'node:net';
import { systemClock } from '@lictor/base/system';
import { MACHINE_TRUST, type OutgoingTlsOptions, Trust } from '@lictor/pki/internal';
import { encodeCertificates, loadCas, type Pair, readCertificates, readPair, readTlsFile, TlsFileError } from '@lictor/pki/tls';
import { ConfigurationError } from './errors.ts';

/** The options for HTTPS. A PEM string takes precedence over a file, and a file over a directory. */
export interface TlsOptions {
  /** The path of a PEM file with the CAs that verify the agent. Default: the CAs that this machine trusts. */
  readonly caFile?: string;
  /** The path of a directory with such files. Default: none. */
  readonly caPath?: string;
  /** The CAs as PEM text. Default: none. */
  readonly caPem?: string;
  /** The path of a PEM file with the client certificate, which also needs a key. Default: no certificate is presented. */
  readonly certFile?: string;
  /** The client certificate as PEM text. Default: none. */
  readonly certPem?: string;
  /** The path of a PEM file with the private key of the client certificate. Default: none. */
  readonly keyFile?: string;
  /** The private key as PEM text. Default: none. */
  readonly keyPem?: string;
  /**
   * The name or IP address that the agent's certificate must have. A name is also sent as SNI, and a port is ignored. Default: the host of
   * the client's address.
   */
  readonly serverName?: string;
  /** Whether the agent's certificate is verified. With false, any certificate is accepted. Default: true. */
  readonly verify?: boolean;
}

/** The resulting options for node:tls, which are empty for plain HTTP. */
export type TlsConnectOptions = Partial<OutgoingTlsOptions>;

/** Reads and validates the files for connections to `host`. @throws ConfigurationError that names the file and the cause */
export function loadTls(options: TlsOptions, host: string): TlsConnectOptions {
  const isVerified = options.verify ?? true;
  try {
    const pair = loadPair(options);
    const caPems = loadAuthorities(options);
    const isDefault = isVerified && pair === undefined && caPems === undefined;
    const trust = isDefault ? MACHINE_TRUST : new Trust({ ...pair, caPems, isVerified });
    return trust.optionsFor(options.serverName ? withoutPort(options.serverName) : host);
  } catch (error) {
    throw error instanceof TlsFileError ? new ConfigurationError(error.message, { cause: error }) : error;
  }
}

function loadPair({ certFile = '', keyFile = '', ...texts }: TlsOptions): Pair | undefined {
  const certPem = texts.certPem === undefined ? undefined : Buffer.from(texts.certPem);
  const keyPem = texts.keyPem === undefined ? undefined : Buffer.from(texts.keyPem);
  const [hasCert, hasKey] = [certPem !== undefined || certFile !== '', keyPem !== undefined || keyFile !== ''];
  if (hasCert !== hasKey) throw new ConfigurationError('both client cert and client key must be provided');
  if (!hasCert) return undefined;
  const files = { certFile: certPem === undefined ? certFile : 'certPem', keyFile: keyPem === undefined ? keyFile : 'keyPem' };
  return readPair(certPem ?? readTlsFile(certFile), keyPem ?? readTlsFile(keyFile), files);
}

/** Returns the configured CAs, or undefined without any. A file takes precedence over a directory, as in Consul. */
function loadAuthorities({ caPem, caFile = '', caPath = '' }: TlsOptions): string[] | undefined {
  if (caPem) return [encodeCertificates(readCertificates(Buffer.from(caPem), 'caPem'))];
  return caFile === '' && caPath === '' ? undefined : [...loadCas({ caFile, caPath }, systemClock.now()).pems];
}

function withoutPort(name: string): string {
  const colon = name.lastIndexOf(':');
  return colon > name.lastIndexOf(']') && isIP(name) === 0 ? name.slice(0, colon) : name;
}
