import { isIP } from 'node:net';
import { MACHINE_TRUST, type OutgoingTlsOptions, Trust } from '@lictor/pki/internal';
import { encodeCertificates, loadCas, type Pair, readCertificates, readPair, readTlsFile, TlsFileError } from '@lictor/pki/tls';
import { systemClock } from '@lictor/protocol/system';
import { ConfigurationError } from './errors.ts';

/** Options for HTTPS. PEM strings take precedence over files. Without a CA, the ones that this machine trusts are used. */
export interface TlsOptions {
  readonly caFile?: string;
  /** A directory with PEM files of CAs. */
  readonly caPath?: string;
  readonly caPem?: string;
  readonly certFile?: string;
  readonly certPem?: string;
  readonly keyFile?: string;
  readonly keyPem?: string;
  /** The name or IP address that the agent's certificate must have. A name is sent as SNI too. A port is ignored. */
  readonly serverName?: string;
  /** False disables verification and accepts any certificate. Default true. */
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

/** A file takes precedence over a directory, as in Consul. */
function loadAuthorities({ caPem, caFile = '', caPath = '' }: TlsOptions): string[] | undefined {
  if (caPem) return [encodeCertificates(readCertificates(Buffer.from(caPem), 'caPem'))];
  return caFile === '' && caPath === '' ? undefined : [...loadCas({ caFile, caPath }, systemClock.now()).pems];
}

function withoutPort(name: string): string {
  const colon = name.lastIndexOf(':');
  return colon > name.lastIndexOf(']') && isIP(name) === 0 ? name.slice(0, colon) : name;
}
