import { X509Certificate } from 'node:crypto';
import { memoised } from '@lictor/base';
import type { ConfigEntry, EdgeCertificate } from '@lictor/protocol/internal';
import { isServerName } from '../config-entry/kinds/tls-parameters.ts';
import { decodeCertificate } from './entries.ts';

export const LEAF: EdgeCertificate = { Name: '', ServerNames: [], Source: { Kind: 'leaf' } };

/** A certificate in a file gets no server names here: only the gateway can read the file, so it selects among such certificates itself. */
const certificateOf = memoised((entry: ConfigEntry): EdgeCertificate => {
  const { Name, Certificate, PrivateKey } = decodeCertificate(entry);
  const Kind = entry.Kind === 'inline-certificate' ? 'inline' : 'file';
  return { Name, ServerNames: Kind === 'inline' ? serverNamesIn(Certificate) : [], Source: { Kind, Certificate, PrivateKey } };
});

/**
 * Assigns server names to a listener's certificates. As in Consul, a single certificate serves every client. With several, each serves the
 * names that no other has, and the files or else the gateway's leaf serve the rest.
 */
export function listenerCertificates(entries: readonly ConfigEntry[]): readonly EdgeCertificate[] {
  const all = [...new Set(entries)].map(certificateOf);
  if (all.length <= 1) return all.map((certificate) => ({ ...certificate, ServerNames: [] }));
  const owners = Map.groupBy(
    all.flatMap(({ ServerNames }) => ServerNames),
    (name) => name,
  );
  const named = all
    .map((certificate) => ({ ...certificate, ServerNames: certificate.ServerNames.filter((name) => owners.get(name)?.length === 1) }))
    .filter(({ ServerNames }) => ServerNames.length > 0);
  const files = all.filter(({ Source }) => Source.Kind === 'file');
  return [...named, ...(files.length > 0 ? files : [LEAF])];
}

function serverNamesIn(pem: string): readonly string[] {
  const { subject, subjectAltName = '' } = new X509Certificate(pem);
  // Node escapes the commas inside of a name, and has no `subject` for a certificate with an empty one.
  const fields = [subject, ...subjectAltName.split(', ')].join('\n');
  return [...new Set(fields.toLowerCase().match(/(?<=^cn=|^dns:).+$/gm))].filter(isServerName);
}
