import { memoised } from '@lictor/base';
import { parseConfigEntry } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import type { KubeSecret } from '../api/resources.ts';
import { type CaBundle, resolveCas } from './ca-certificates.ts';
import { Problem, unsupported } from './conditions.ts';
import { entryHead, entryNameOf, type GatewayEntry } from './entries.ts';
import { type Gateway, type Listener, namespaceOf, type Reference } from './objects.ts';
import { describeKind, describeMissing, findMissingGrant, type Referrer, targetOf } from './references.ts';
import type { View } from './view.ts';

const OPTION_PREFIX = 'api-gateway.consul.hashicorp.com/';
const OPTIONS = ['tls_min_version', 'tls_max_version', 'tls_cipher_suites'].map((name) => OPTION_PREFIX + name);

export const NO_CLIENT_CAS: CaBundle = { pem: '', unresolved: [] };

/** Checking a key takes long, so each version of a Secret is checked once. */
const certificateOf = memoised((secret: KubeSecret): { readonly entry: GatewayEntry; readonly refusal: string | undefined } => {
  const [Certificate, PrivateKey] = ['tls.crt', 'tls.key'].map((key) => Buffer.from(secret.data?.[key] ?? '', 'base64').toString());
  const entry = {
    ...entryHead('inline-certificate', entryNameOf(namespaceOf(secret), secret.metadata.name), secret),
    Certificate,
    PrivateKey,
  };
  return { entry, refusal: findRefusal(entry) };
});

/** Returns the entry for a reference to a Secret with a certificate and its key. */
export function resolveCertificate(view: View, from: Referrer, reference: Reference, field: string): GatewayEntry | Problem {
  const target = targetOf(reference, { group: '', kind: 'Secret', namespace: from.namespace });
  const invalid = (explanation: string): Problem => new Problem('InvalidCertificateRef', field, explanation);
  if (describeKind(target) !== 'Secret') return invalid(`a certificate must be a Secret, not a ${describeKind(target)}`);
  const missingGrant = findMissingGrant(view, from, target, field);
  if (missingGrant !== undefined) return missingGrant;
  const secret = view.objects.Secret.get(target);
  if (secret === undefined) return invalid(`${describeMissing('Secret', target)} with the type kubernetes.io/tls`);
  const { entry, refusal } = certificateOf(secret);
  return refusal === undefined ? entry : invalid(`the Secret ${target.name} is unusable: ${refusal}`);
}

/** Returns the CAs for the clients of a port. The bundle is empty when a client needs no certificate. */
export function resolveClientCas(view: View, gateway: Gateway, port: number): CaBundle {
  const { default: usual, perPort = [] } = gateway.spec.tls?.frontend ?? {};
  const at = perPort.findIndex((each) => each.port === port);
  const validation = (perPort[at]?.tls ?? usual)?.validation;
  if (validation === undefined) return NO_CLIENT_CAS;
  const field = `spec.tls.frontend.${at < 0 ? 'default' : `perPort[${at}].tls`}.validation`;
  const { mode = 'AllowValidOnly', caCertificateRefs } = validation;
  if (mode !== 'AllowValidOnly') return { pem: unsupported(`${field}.mode`, 'the gateway has only AllowValidOnly'), unresolved: [] };
  return resolveCas(view, { kind: 'Gateway', namespace: namespaceOf(gateway) }, caCertificateRefs, `${field}.caCertificateRefs`);
}

/** Returns the options of a listener as the fields of `TLS` in an api-gateway. */
export function tlsParametersOf({ tls }: Listener): Readonly<Record<string, unknown>> {
  const [MinVersion = '', MaxVersion = '', suites = ''] = OPTIONS.map((key) => tls?.options?.[key]);
  return { MinVersion, MaxVersion, CipherSuites: suites.match(/[^\s,]+/g) ?? [] };
}

/** Returns what the gateway cannot do of the TLS settings of a listener that terminates TLS. */
export function findTlsProblem(listener: Listener, field: string): Problem | undefined {
  const { mode = 'Terminate', certificateRefs = [], options = {}, frontendValidation } = listener.tls ?? {};
  if (mode !== 'Terminate') return unsupported(`${field}.tls.mode`, 'the modes are Terminate, and Passthrough for the protocol TLS');
  if (frontendValidation !== undefined) return unsupported(`${field}.tls.frontendValidation`);
  if (certificateRefs.length === 0) return unsupported(`${field}.tls.certificateRefs`, 'the listener needs a certificate');
  const unknown = Object.keys(options).find((key) => !OPTIONS.includes(key));
  if (unknown !== undefined) return unsupported(`${field}.tls.options[${unknown}]`, `the options are ${OPTIONS.join(', ')}`);
  const Listeners = [{ Name: 'any', Port: listener.port, Protocol: 'tcp', TLS: tlsParametersOf(listener) }];
  const refusal = findRefusal({ Kind: 'api-gateway', Name: 'any', Listeners });
  return refusal === undefined ? undefined : unsupported(`${field}.tls.options`, refusal);
}

/** Returns why the servers would refuse an entry. */
function findRefusal(entry: GatewayEntry): string | undefined {
  try {
    parseConfigEntry(entry);
    return undefined;
  } catch (error) {
    if (error instanceof LictorError) return error.message;
    throw error;
  }
}
