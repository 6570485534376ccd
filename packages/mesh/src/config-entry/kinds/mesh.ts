import { rejected, schema } from '@lictor/protocol/internal';
import { validateMeta } from '../../field-rules.ts';
import { boolean, commonFields, kept, list, object, pointer, string } from '../../fields.ts';
import { rejectedAt, validateAt } from '../../problems.ts';
import { defineKind } from '../kind.ts';
import { validateTlsParameters } from './tls-parameters.ts';

const tlsDirection = object({ TLSMinVersion: string(), TLSMaxVersion: string(), CipherSuites: list(string()), ECDHCurves: list(string()) });
const { Name: _fixed, ...fields } = commonFields;

export const meshSchema = object({
  ...fields,
  TransparentProxy: object({ MeshDestinationsOnly: kept(boolean()) }),
  AllowEnablingPermissiveMutualTLS: boolean(),
  ValidateClusters: boolean(),
  AuditIntentions: schema.optional(boolean()),
  TLS: pointer(object({ Incoming: pointer(tlsDirection), Outgoing: pointer(tlsDirection) })),
  HTTP: pointer(
    object({
      SanitizeXForwardedClientCert: kept(boolean()),
      Incoming: pointer(
        object({
          RequestNormalization: pointer(
            object({
              InsecureDisablePathNormalization: kept(boolean()),
              MergeSlashes: kept(boolean()),
              PathWithEscapedSlashesAction: kept(string()),
              HeadersWithUnderscoresAction: kept(string()),
            }),
          ),
        }),
      ),
    }),
  ),
  Peering: pointer(object({ PeerThroughMeshGateways: kept(boolean()) })),
});
export type Mesh = schema.Infer<typeof meshSchema>;

export const MESH_NAME = 'mesh';
const ESCAPED_SLASHES_ACTIONS = [
  'IMPLEMENTATION_SPECIFIC_DEFAULT',
  'KEEP_UNCHANGED',
  'REJECT_REQUEST',
  'UNESCAPE_AND_REDIRECT',
  'UNESCAPE_AND_FORWARD',
];
const CURVES = ['X25519MLKEM768', 'X25519', 'P-256', 'P-384', 'P-521'];
const UNDERSCORES_ACTIONS = ['ALLOW', 'REJECT_REQUEST', 'DROP_HEADER'];

export const mesh = defineKind({
  kind: 'mesh',
  schema: meshSchema,
  fixedName: MESH_NAME,
  validate: (entry) => {
    validateMeta(entry.Meta);
    validateAt(['TLS', 'Incoming'], entry.TLS?.Incoming, (tls) => validateTls(tls, 'error in incoming TLS configuration: '));
    validateAt(['TLS', 'Outgoing'], entry.TLS?.Outgoing, (tls) => validateTls(tls, 'error in outgoing TLS configuration: '));
    const normalization = entry.HTTP?.Incoming?.RequestNormalization;
    if (normalization === undefined) return;
    validateAction('PathWithEscapedSlashesAction', normalization.PathWithEscapedSlashesAction, ESCAPED_SLASHES_ACTIONS);
    validateAction('HeadersWithUnderscoresAction', normalization.HeadersWithUnderscoresAction, UNDERSCORES_ACTIONS);
  },
});

function validateTls(tls: schema.Infer<typeof tlsDirection>, prefix: string): void {
  validateTlsParameters(tls, prefix);
  const unknown = tls.ECDHCurves.find((curve) => !CURVES.includes(curve));
  if (unknown !== undefined) throw rejected(`${prefix}unsupported ECDH curve ${unknown}, please specify one of [${CURVES.join(', ')}]`);
}

function validateAction(field: string, action: string, known: readonly string[]): void {
  if (action === '' || known.includes(action)) return;
  const problem = `no matching ${field} value found for ${action}, please specify one of [${known.join(', ')}]`;
  throw rejectedAt(['HTTP', 'Incoming', 'RequestNormalization'], `error in HTTP incoming request normalization configuration: ${problem}`);
}
