import { describe, expect, it } from 'vitest';
import { loadTexts } from '../testing/environment.ts';

const PAIR = 'cert_file = "cert" key_file = "key"';
const VERIFIED = `${PAIR} ca_file = "ca" verify_incoming = true`;
const AUTO = 'auto_encrypt { tls = true } tls { internal_rpc { ca_file = "ca" } }';
const GRPC_IS_PLAIN = 'ports.grpc is plain text, although gRPC has a certificate: TLS is served only on ports.grpc_tls';

const warningsOf = (hcl: string): readonly string[] => loadTexts({ '/a.hcl': `data_dir = "/d" ${hcl}` }, { isDevMode: false }).warnings;

describe('TLS settings that no port follows', () => {
  it.each([
    [`ports { grpc = 8502 } tls { grpc { ${PAIR} } }`, GRPC_IS_PLAIN],
    [`ports { grpc = 8502 } tls { defaults { ${PAIR} } }`, GRPC_IS_PLAIN],
    [`ports { grpc = 8502 } ${PAIR}`, GRPC_IS_PLAIN],
    [`ports { grpc = 8502 } tls { defaults { ${PAIR} } } server = true`, GRPC_IS_PLAIN],
    [`ports { grpc = 8502 } ${AUTO} tls { grpc { use_auto_cert = true } }`, GRPC_IS_PLAIN],
    [`addresses { grpc = "unix:///run/grpc" } tls { defaults { ${PAIR} } }`, GRPC_IS_PLAIN],
    [`tls { grpc { ${PAIR} } }`, 'tls.grpc.cert_file: no effect, because ports.grpc_tls is off'],
    [`ports { grpc = 8502 grpc_tls = -1 } tls { grpc { ${PAIR} } }`, 'ports.grpc_tls is off, and ports.grpc is plain text'],
    [`tls { https { ${PAIR} } }`, 'tls.https.cert_file: no effect, because ports.https is off, and ports.http is plain text'],
    [`ca_file = "ca" ${PAIR} verify_incoming_https = true`, 'tls.https.verify_incoming: no effect, because ports.https is off'],
    ['addresses { https = "10.0.0.5" }', 'addresses.https: no effect, because ports.https is off'],
    [
      `client_addr = "0.0.0.0" ports { https = 8501 } tls { defaults { ${VERIFIED} } }`,
      'verify_incoming applies only to ports.https: ports.http accepts callers without a certificate, in plain text, on 0.0.0.0:8500',
    ],
    [
      `addresses { grpc = "::" } ports { grpc = 8502 grpc_tls = 8503 } tls { grpc { ${VERIFIED} } }`,
      'ports.grpc accepts callers without a certificate, in plain text, on [::]:8502',
    ],
    ['ports { grpc_tls = 8503 }', 'ports.grpc_tls is on and has no certificate'],
    ['ports { grpc_tls = 8503 } tls { grpc { cert_file = "cert" } }', 'tls.grpc: cert_file is not read without a key_file'],
    ['ports { grpc_tls = 8503 } tls { grpc { use_auto_cert = true } }', 'tls.grpc.use_auto_cert has no effect without auto_encrypt.tls'],
  ])('get a warning: %s', (hcl, warning) => {
    expect(warningsOf(hcl)).toContainEqual(expect.stringContaining(warning));
  });

  it.each([
    'ports { grpc = 8502 }',
    'server = true',
    `tls { defaults { ${VERIFIED} } }`,
    `ports { grpc = 8502 grpc_tls = -1 } tls { defaults { ${VERIFIED} } }`,
    `ports { grpc = 8502 grpc_tls = 8503 https = 8501 } tls { defaults { ${VERIFIED} } }`,
    `client_addr = "0.0.0.0" ports { http = -1 https = 8501 } tls { https { ${VERIFIED} } }`,
    `ports { grpc_tls = 8503 } ${AUTO} tls { grpc { use_auto_cert = true } }`,
  ])('are not seen where there are none: %s', (hcl) => {
    expect(warningsOf(hcl)).toEqual([]);
  });
});
