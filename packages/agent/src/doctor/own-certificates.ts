import type { X509Certificate } from 'node:crypto';
import type { HttpsIdentity } from '@lictor/api/internal';
import type { Clock, Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Agent } from '@lictor/client-agent/internal';
import { loadTlsFiles, readCertificates, type TlsMaterial } from '@lictor/pki/tls';
import type { AgentVitals, CertificateLife } from '@lictor/protocol/internal';

type Certificates = AgentVitals['certificates'];
type Material = Pick<TlsMaterial, 'certPem' | 'caPems'>;

/** More would not fit into the datagram of an answer. */
const MAX_CERTIFICATES = 4;

/** Tells when the certificates expire that an agent has in force. Those in its files may be newer, until a reload. */
export class OwnCertificates {
  readonly #agent: Pick<Agent, 'tls' | 'config'>;
  readonly #identity: HttpsIdentity | undefined;
  readonly #clock: Clock;
  #grpc: Material | undefined;
  #ofFiles: Promise<Certificates> | undefined;

  constructor(agent: Pick<Agent, 'tls' | 'config'>, identity: HttpsIdentity | undefined, clock: Clock) {
    this.#agent = agent;
    this.#identity = identity;
    this.#clock = clock;
    this.#noteLoad();
    agent.tls.onChange(() => this.#noteLoad());
  }

  /** Lists those that expire first. */
  async list(): Promise<Certificates> {
    const { internalRpc, https } = this.#agent.tls;
    const stanzas = { 'tls.internal_rpc': internalRpc, 'tls.https': https, ...(this.#grpc && { 'tls.grpc': this.#grpc }) };
    const ofFiles = await (this.#ofFiles ??= new SliceQueue(this.#clock).runNow(describeFiles(stanzas)));
    const [issued] = livesOf(this.#identity?.current().certPem ?? '');
    const renewed = issued === undefined ? [] : [{ use: 'certificate from the servers', ...issued, isRenewed: true }];
    return [...ofFiles, ...renewed].sort(byEnd).slice(0, MAX_CERTIFICATES);
  }

  /** The gRPC port reads its files at the same moments. They are read again only when they are not those of HTTPS. */
  #noteLoad(): void {
    const { grpc, http } = this.#agent.config();
    this.#ofFiles = undefined;
    if (grpc.tls.certFile === '' || grpc.tls.certFile === http.certFile) return;
    try {
      this.#grpc = loadTlsFiles(grpc.tls, this.#clock.now(), grpc.tls).material;
    } catch {
      // The port logs the error, and keeps the files that it had.
    }
  }
}

/** A chain ends with its first certificate to expire, and a list of CAs with its last. Stanzas with the same files are named once. */
function* describeFiles(stanzas: Readonly<Record<string, Material>>): Steps<Certificates> {
  const found = new Map<string, Certificates[number]>();
  const note = (what: string, stanza: string, life: CertificateLife | undefined): void => {
    if (life === undefined) return;
    const key = `${what} ${life.notBeforeMs} ${life.notAfterMs}`;
    const earlier = found.get(key);
    found.set(key, { ...life, use: earlier === undefined ? `${what} of ${stanza}` : `${earlier.use} and ${stanza}`, isRenewed: false });
  };
  for (const [stanza, { certPem, caPems }] of Object.entries(stanzas)) {
    note('certificate', stanza, livesOf(certPem).sort(byEnd).at(0));
    const authorities: CertificateLife[] = [];
    for (const pem of caPems.flatMap(splitBundle)) {
      authorities.push(...livesOf(pem));
      yield;
    }
    note('CA', stanza, authorities.sort(byEnd).at(-1));
  }
  return [...found.values()];
}

/** Splits PEM into its certificates without parsing them, so that a large bundle can be read in steps. */
export function splitBundle(bundle: string): string[] {
  return bundle.split(/(?<=-----END CERTIFICATE-----)/).filter((pem) => pem.trim() !== '');
}

function byEnd(one: CertificateLife, other: CertificateLife): number {
  return one.notAfterMs - other.notAfterMs;
}

function livesOf(pem: string): CertificateLife[] {
  return pem.trim() === '' ? [] : readCertificates(Buffer.from(pem), 'a certificate in force').map(lifeOf);
}

function lifeOf({ validFromDate, validToDate }: X509Certificate): CertificateLife {
  return { notBeforeMs: validFromDate.getTime(), notAfterMs: validToDate.getTime() };
}
