import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { type Mesh, meshSchema } from '@lictor/mesh/internal';
import { type ConfigEntry, decode, type schema } from '@lictor/protocol/internal';

/** The TLS settings of the mesh entry, in Node's terms. */
export interface MeshTls {
  readonly incoming: TlsSettings;
  readonly outgoing: TlsSettings;
}

interface TlsSettings {
  readonly groups: readonly string[];
  readonly options: SecureContextOptions;
}

/** AES-128 comes first: Go and BoringSSL prefer it too, and it is a quarter faster than AES-256. */
const TLS13_CIPHERS = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256'];
/** Maps the mesh entry's names of cipher suites to OpenSSL's. Suites with CBC or RSA key exchange are not supported. */
const TLS12_CIPHERS = new Map([
  ['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256', 'ECDHE-ECDSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'ECDHE-RSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384', 'ECDHE-ECDSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384', 'ECDHE-RSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-ECDSA-CHACHA20-POLY1305'],
  ['TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-RSA-CHACHA20-POLY1305'],
]);
const POST_QUANTUM_GROUP = 'X25519MLKEM768';
const CLASSIC_GROUPS = ['X25519', 'P-256', 'P-384', 'P-521'];

/** @throws Error when the entry leaves no version, cipher suite or group that the proxy supports */
export function parseMeshTls(entry: ConfigEntry | null): MeshTls {
  const { TLS } = decode(meshSchema, entry ?? {});
  return { incoming: parseTlsSettings(TLS?.Incoming), outgoing: parseTlsSettings(TLS?.Outgoing) };
}

/** @throws Error when the settings leave no version, cipher suite or group that the proxy supports */
export function parseTlsSettings(written: schema.Immutable<Partial<NonNullable<Mesh['TLS']>['Incoming']>>): TlsSettings {
  const { TLSMinVersion = '', TLSMaxVersion = '', CipherSuites = [], ECDHCurves = [] } = written ?? {};
  if (['TLSv1_0', 'TLSv1_1'].includes(TLSMaxVersion)) throw new Error(`TLSMaxVersion is ${TLSMaxVersion}, but TLS 1.2 is the minimum`);
  const ciphers = CipherSuites.length === 0 ? [...TLS12_CIPHERS.values()] : CipherSuites.flatMap((name) => TLS12_CIPHERS.get(name) ?? []);
  if (ciphers.length === 0) throw new Error('CipherSuites has no suite with ECDHE and either GCM or ChaCha20');
  // Node's default would follow --tls-max-v1.2 in NODE_OPTIONS.
  const maxVersion = TLSMaxVersion === 'TLSv1_2' ? 'TLSv1.2' : 'TLSv1.3';
  const wanted = ECDHCurves.length === 0 ? [POST_QUANTUM_GROUP, ...CLASSIC_GROUPS] : [...new Set(ECDHCurves)];
  const groups = wanted.filter((group) => CLASSIC_GROUPS.includes(group) || (maxVersion === 'TLSv1.3' && isAvailable(group)));
  if (groups.length === 0) throw new Error(`ECDHCurves has no group that is available with ${maxVersion}`);
  const minVersion = TLSMinVersion === 'TLSv1_3' ? 'TLSv1.3' : 'TLSv1.2';
  return {
    groups,
    options: { minVersion, maxVersion, ciphers: [...TLS13_CIPHERS, ...ciphers].join(':'), ecdhCurve: encodeGroups(groups) },
  };
}

/** A Node that is linked to the system's OpenSSL may lack the post-quantum group. */
function isAvailable(group: string): boolean {
  try {
    createSecureContext({ ecdhCurve: group });
    return true;
  } catch {
    return false;
  }
}

/**
 * Encodes the groups in the syntax of SSL_CTX_set1_groups_list(3). A `/` makes a server insist on the post-quantum group when the client
 * supports it, and a `*` makes a client send a key share for the group. The second share saves a round trip with a server that lacks the
 * post-quantum group.
 */
function encodeGroups(groups: readonly string[]): string {
  const [first, ...others] = groups;
  return first === POST_QUANTUM_GROUP && others.length > 0 ? `*${first}/*${others.join(':')}` : groups.join(':');
}
