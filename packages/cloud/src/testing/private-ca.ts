import { randomUUID } from 'node:crypto';
import type { ApiPassthrough, CertificateAuthorityConfiguration, CertificateAuthorityStatus, Validity } from '@aws-sdk/client-acm-pca';
import { generatePrivateKey, parseCertificate } from '@lictor/pki/internal';
import { openssl } from '@lictor/pki/testing';
import { signerOf } from './aws.ts';
import { type Answer, type Received, serve } from './server.ts';

/** The extensions of AWS's templates. A leaf also gets the names of its request. */
const LEAF = `basicConstraints = CA:FALSE
  authorityKeyIdentifier = keyid
  keyUsage = critical, digitalSignature, keyEncipherment
  extendedKeyUsage = serverAuth, clientAuth`;
const TEMPLATES: Readonly<Record<string, string>> = {
  'arn:aws:acm-pca:::template/RootCACertificate/V1':
    'basicConstraints = critical, CA:TRUE\nkeyUsage = critical, digitalSignature, keyCertSign, cRLSign',
  'arn:aws:acm-pca:::template/EndEntityCertificate/V1': LEAF,
  'arn:aws:acm-pca:::template/EndEntityCertificate_APIPassthrough/V1': LEAF,
};
const NAME_TYPES: Readonly<Record<string, string>> = { UniformResourceIdentifier: 'URI', DnsName: 'DNS', IpAddress: 'IP' };

/** The members of all requests. Binary ones are base64. */
export interface PcaInput {
  readonly CertificateAuthorityArn: string;
  readonly CertificateAuthorityConfiguration: CertificateAuthorityConfiguration;
  readonly IdempotencyToken: string;
  readonly CertificateArn: string;
  readonly Certificate: string;
  readonly Csr: string;
  readonly TemplateArn: string;
  readonly SigningAlgorithm: string;
  readonly Validity: Validity;
  readonly ApiPassthrough?: ApiPassthrough;
  readonly Status: CertificateAuthorityStatus;
}

export interface PrivateCa {
  status: CertificateAuthorityStatus;
  certificate?: string;
  readonly token: string;
  readonly keyPem: string;
  readonly csr: string;
  readonly signingAlgorithm: string | undefined;
}

/** The message is the code of AWS's error. */
class Refusal extends Error {}

/** AWS Private CA on loopback. It verifies the signatures of calls, keeps the states of CAs, and signs with OpenSSL. */
export class PrivateCaService {
  readonly cas = new Map<string, PrivateCa>();
  readonly calls: { readonly action: string; readonly signer: string; readonly input: PcaInput }[] = [];
  /** The errors with which the next calls of an action are answered. `CREATING` is the status instead. */
  readonly faults = new Map<string, string[]>();
  now: () => number = Date.now;
  readonly #issued = new Map<string, string>();

  /** Serves until the test ends, and returns the variables that lead the SDK here. */
  async start(): Promise<Record<string, string>> {
    const { url } = await serve((request) => this.#answer(request));
    return { AWS_ENDPOINT_URL: url, AWS_REGION: 'eu-west-1' };
  }

  async #answer(request: Received): Promise<Answer> {
    const action = String(request.headers['x-amz-target']).replace('ACMPrivateCA.', '');
    const input = JSON.parse(String(request.body)) as PcaInput;
    try {
      this.calls.push({ action, input, signer: signerOf(request) ?? refuse('InvalidSignatureException') });
      const fault = this.faults.get(action)?.shift();
      if (fault === 'CREATING') return [200, { CertificateAuthority: { Status: fault } }];
      if (fault !== undefined) refuse(fault);
      return [200, action === 'CreateCertificateAuthority' ? await this.#create(input) : this.#act(action, input)];
    } catch (error) {
      if (error instanceof Refusal) return [400, { __type: error.message, message: 'refused' }];
      throw error;
    }
  }

  async #create({
    CertificateAuthorityConfiguration: { KeyAlgorithm, SigningAlgorithm, Subject },
    IdempotencyToken: token,
  }: PcaInput): Promise<object> {
    const [known] = [...this.cas].find(([, ca]) => ca.token === token) ?? [];
    if (known !== undefined) return { CertificateAuthorityArn: known };
    const keyPem = (await (KeyAlgorithm === 'RSA_2048' ? generatePrivateKey('rsa', 2048) : generatePrivateKey())).pem.reveal();
    const csr = openssl(['req', '-new', '-key', 'key', '-subj', `/CN=${Subject?.CommonName}`], { key: keyPem });
    const arn = `arn:aws:acm-pca:eu-west-1:123456789012:certificate-authority/${randomUUID()}`;
    this.cas.set(arn, { status: 'PENDING_CERTIFICATE', token, keyPem, csr, signingAlgorithm: SigningAlgorithm });
    return { CertificateAuthorityArn: arn };
  }

  #act(action: string, input: PcaInput): object {
    const ca = this.cas.get(input.CertificateAuthorityArn) ?? refuse('ResourceNotFoundException');
    switch (action) {
      case 'DescribeCertificateAuthority':
        return { CertificateAuthority: { Status: ca.status } };
      case 'GetCertificateAuthorityCsr':
        return { Csr: ca.csr };
      case 'GetCertificateAuthorityCertificate':
        return { Certificate: ca.certificate?.trimEnd() ?? refuse('InvalidStateException') };
      case 'IssueCertificate': {
        const arn = `${input.CertificateAuthorityArn}/certificate/${this.#issued.size}`;
        this.#issued.set(arn, this.#sign(ca, input));
        return { CertificateArn: arn };
      }
      case 'GetCertificate':
        return { Certificate: this.#issued.get(input.CertificateArn)?.trimEnd() };
      case 'ImportCertificateAuthorityCertificate':
        ca.certificate = atob(input.Certificate);
        return change(ca, ['PENDING_CERTIFICATE'], 'ACTIVE');
      case 'UpdateCertificateAuthority':
        return change(ca, ['ACTIVE', 'DISABLED'], input.Status);
      case 'DeleteCertificateAuthority':
        return change(ca, ['PENDING_CERTIFICATE', 'DISABLED'], 'DELETED');
      default:
        return refuse('UnknownOperationException');
    }
  }

  #sign(ca: PrivateCa, { Csr, TemplateArn, SigningAlgorithm, Validity: { Type, Value = 0 }, ApiPassthrough }: PcaInput): string {
    const isRoot = TemplateArn.includes('/Root');
    if (ca.status !== (isRoot ? 'PENDING_CERTIFICATE' : 'ACTIVE')) refuse('InvalidStateException');
    if (Type !== 'ABSOLUTE' || SigningAlgorithm !== ca.signingAlgorithm) refuse('InvalidArgsException');
    if (ca.certificate !== undefined && Value * 1000 > parseCertificate(ca.certificate).notAfterMs) refuse('ValidationException');
    const passed = TemplateArn.includes('APIPassthrough') ? ApiPassthrough : undefined;
    const names = passed?.Extensions?.SubjectAlternativeNames?.flatMap(Object.entries).map(([type, name]) => `${NAME_TYPES[type]}:${name}`);
    const config = `[ca]\ndefault_ca = own\n[own]\ndatabase = index\nnew_certs_dir = .\nrand_serial = yes\ndefault_md = sha256
      copy_extensions = copy\npolicy = policy\nx509_extensions = template\n[policy]\ncommonName = optional
      [template]\nsubjectKeyIdentifier = hash\n${TEMPLATES[TemplateArn] ?? refuse('InvalidArgsException')}
      ${names === undefined ? '' : `subjectAltName = ${names.join()}`}`;
    const args = [
      ...'ca -batch -notext -config config -keyfile key -in csr'.split(' '),
      ...(isRoot ? ['-selfsign'] : ['-cert', 'cert']),
      ...(passed?.Subject === undefined ? [] : ['-subj', `/CN=${passed.Subject.CommonName}`]),
    ];
    const validity = ['-startdate', asn1Time(this.now() - 3600_000), '-enddate', asn1Time(Value * 1000)];
    return openssl([...args, ...validity], { config, index: '', key: ca.keyPem, cert: ca.certificate ?? '', csr: atob(Csr) });
  }
}

function change(ca: PrivateCa, from: readonly CertificateAuthorityStatus[], to: CertificateAuthorityStatus): object {
  if (!from.includes(ca.status)) refuse('InvalidStateException');
  ca.status = to;
  return {};
}

function refuse(code: string): never {
  throw new Refusal(code);
}

function asn1Time(atMs: number): string {
  return new Date(atMs).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
}
