import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

type Read<T> = (source: T) => string | undefined;

const hex = (text: string): string => text.replaceAll(':', '').toLowerCase();
/** Formats a subject or issuer by RFC 2253. Node gives undefined for an empty name, although its type says otherwise. */
export const distinguishedName = (lines: string | undefined): string => lines?.split('\n').reverse().join(',') ?? '';

const NAME_FIELDS: Readonly<Record<string, Read<X509Certificate>>> = {
  URI_SAN: (certificate) => alternativeNames(certificate, 'URI'),
  DNS_SAN: (certificate) => alternativeNames(certificate, 'DNS'),
  IP_SAN: (certificate) => alternativeNames(certificate, 'IP Address'),
  EMAIL_SAN: (certificate) => alternativeNames(certificate, 'email'),
  SUBJECT: ({ subject }) => distinguishedName(subject),
};

const PEER_FIELDS: Readonly<Record<string, Read<X509Certificate>>> = {
  ...NAME_FIELDS,
  ISSUER: ({ issuer }) => distinguishedName(issuer),
  SERIAL: ({ serialNumber }) => hex(serialNumber),
  FINGERPRINT_1: ({ fingerprint }) => hex(fingerprint),
  FINGERPRINT_256: ({ fingerprint256 }) => hex(fingerprint256),
  CERT: (certificate) => encodeURIComponent(certificate.toString()),
};

/** Certificates are cached per socket, because Node parses them anew at each call, which takes longer than serving a request. */
const peerCertificateOf = oncePerSocket((socket) => socket.getPeerX509Certificate());
const ownCertificateOf = oncePerSocket((socket) => socket.getX509Certificate());

/** The variables that describe the caller's TLS session. */
export const TLS_VARIABLES: Readonly<Record<string, Read<TLSSocket>>> = {
  REQUESTED_SERVER_NAME: ({ servername }) => servername || undefined,
  DOWNSTREAM_TLS_VERSION: (socket) => socket.getProtocol() ?? undefined,
  // Node gives null for a closed socket, although its type says otherwise.
  DOWNSTREAM_TLS_CIPHER: (socket) => (socket.destroyed ? undefined : socket.getCipher().name),
  ...certificateVariables('DOWNSTREAM_PEER', PEER_FIELDS, peerCertificateOf),
  ...certificateVariables('DOWNSTREAM_LOCAL', NAME_FIELDS, ownCertificateOf),
};

export function peerCertificate(socket: Socket | undefined): X509Certificate | undefined {
  return socket instanceof TLSSocket ? peerCertificateOf(socket) : undefined;
}

function certificateVariables(
  prefix: string,
  fields: typeof NAME_FIELDS,
  certificateOf: (socket: TLSSocket) => X509Certificate | undefined,
): Record<string, Read<TLSSocket>> {
  const variables = Object.entries(fields).map(([name, read]): [string, Read<TLSSocket>] => [
    `${prefix}_${name}`,
    (socket) => {
      const certificate = certificateOf(socket);
      return certificate && read(certificate);
    },
  ]);
  return Object.fromEntries(variables);
}

function oncePerSocket<T>(read: (socket: TLSSocket) => T): (socket: TLSSocket) => T | undefined {
  const known = new WeakMap<TLSSocket, T>();
  return (socket) => {
    if (!known.has(socket)) known.set(socket, read(socket));
    return known.get(socket);
  };
}

/** Splitting at commas is safe: Node escapes those inside a name, so no name can pose as two (CVE-2021-44532). */
function alternativeNames({ subjectAltName = '' }: X509Certificate, kind: string): string {
  const names = subjectAltName.split(', ').filter((name) => name.startsWith(`${kind}:`));
  return names.map((name) => name.slice(kind.length + 1)).join();
}
