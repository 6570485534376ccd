import { joinHostPort } from '@lictor/base';
import type { ListenAddress, TlsSettings } from '../built-config.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import { isLoopbackAddress } from '../sockaddr/index.ts';
import type { RawReader } from '../source/index.ts';
import { hasIssuedCertificate } from './auto-config.ts';

/** An API that has one port with TLS and another without. */
interface Api {
  readonly stanza: 'https' | 'grpc';
  readonly settings: TlsSettings;
  readonly hasCertificate: boolean;
  readonly plain: { readonly name: 'http' | 'grpc'; readonly addresses: readonly ListenAddress[] };
  readonly secure: { readonly name: 'https' | 'grpc_tls'; readonly addresses: readonly ListenAddress[] };
}

const GRPC_IS_PLAIN =
  'ports.grpc is plain text, although gRPC has a certificate: TLS is served only on ports.grpc_tls. Set that port, or set it to -1 if plain text is intended';

/** Warns when HTTP or gRPC has TLS settings that its ports do not use, so that an operator does not mistake plain text for TLS. */
export function warnOfTlsPorts(config: RuntimeConfig, raw: RawReader): readonly string[] {
  const http: Api = {
    stanza: 'https',
    settings: config.http,
    hasCertificate: hasKeyPair(config.http) || hasIssuedCertificate(raw),
    plain: { name: 'http', addresses: config.httpListen },
    secure: { name: 'https', addresses: config.httpsListen },
  };
  const grpc: Api = {
    stanza: 'grpc',
    settings: config.grpc.tls,
    hasCertificate: hasKeyPair(config.grpc.tls) || (config.grpc.useAutoCert && hasIssuedCertificate(raw)),
    plain: { name: 'grpc', addresses: config.grpcListen },
    secure: { name: 'grpc_tls', addresses: config.grpcTlsListen },
  };
  const warnings = [http, grpc].flatMap((api) => [...warnOfUnusedSettings(api, raw), ...warnOfUnverifiedCallers(api)]);
  // Before Consul 1.14 a certificate turned TLS on for ports.grpc. With -dev both ports are on without being asked for.
  if (grpc.hasCertificate && config.grpcListen.length > 0 && !raw.isSet('ports.grpc_tls') && !config.devMode) warnings.push(GRPC_IS_PLAIN);
  if (config.httpsListen.length > 0 && !http.hasCertificate) {
    warnings.push('the HTTPS port is on and has no certificate, so every connection to it fails: set tls.https.cert_file and key_file');
  }
  // A server needs no certificate of its own for this port, on which it serves peered clusters with one from the mesh's CA.
  if (config.grpcTlsListen.length > 0 && !grpc.hasCertificate && !config.server) {
    warnings.push('ports.grpc_tls is on and has no certificate, so every connection to it fails: set tls.grpc.cert_file and key_file');
  }
  if (config.grpc.useAutoCert && !hasIssuedCertificate(raw) && !config.server) {
    warnings.push('tls.grpc.use_auto_cert has no effect without auto_encrypt.tls');
  }
  return warnings;
}

function hasKeyPair({ certFile, keyFile }: TlsSettings): boolean {
  return certFile !== '' && keyFile !== '';
}

/** Warns of TLS settings whose port is off. `tls.defaults` is left out, because it also applies to the calls between agents. */
function warnOfUnusedSettings({ stanza, plain, secure }: Api, raw: RawReader): readonly string[] {
  if (secure.addresses.length > 0) return [];
  const texts = [`tls.${stanza}.cert_file`, `tls.${stanza}.ca_file`, `tls.${stanza}.ca_path`, `addresses.${secure.name}`] as const;
  const switches = [`tls.${stanza}.verify_incoming`, `tls.${stanza}.use_auto_cert`] as const;
  const unused = [...texts.filter((key) => raw.string(key) !== ''), ...switches.filter((key) => raw.boolean(key))];
  if (unused.length === 0) return [];
  const consequence = plain.addresses.length > 0 ? `, and ports.${plain.name} is plain text` : '';
  return [`${unused.join(', ')}: no effect, because ports.${secure.name} is off${consequence}`];
}

/**
 * Warns of a plain port that bypasses `verify_incoming`. Loopback addresses are exempt, because a plain port for local programs is common.
 */
function warnOfUnverifiedCallers({ settings, plain, secure }: Api): readonly string[] {
  if (!settings.verifyIncoming) return [];
  const exposed = plain.addresses.flatMap((address) =>
    'host' in address && !isLoopbackAddress(address.host) ? [joinHostPort(address.host, address.port)] : [],
  );
  if (exposed.length === 0) return [];
  return [
    `verify_incoming applies only to ports.${secure.name}: ports.${plain.name} accepts callers without a certificate, in plain text, on ${exposed.join(', ')}`,
  ];
}
