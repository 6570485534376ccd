import type { ACMPCAClient, CreateCertificateAuthorityRequest, IssueCertificateRequest } from '@aws-sdk/client-acm-pca';
import { type Backoff, type Clock, longestBackoffMs, sleep } from '@lictor/base';
import { PkiError } from '@lictor/pki/internal';
import { findAwsIdentity } from '../aws/identity.ts';
import { awsCodeOf, createRequestHandler, describeSdkError, optionsOf } from '../aws/request-handler.ts';
import type * as Sdk from '../aws/sdk.ts';

const POLL_BACKOFF: Backoff = { firstMs: 100, maxMs: 5000 };
/** How long AWS may take to issue a certificate, or to change a CA. Both are Consul's limits. */
const ISSUE_TIMEOUT_MS = 45_000;
const CHANGE_TIMEOUT_MS = 120_000;
/** The shortest time that AWS allows for restoring a deleted CA. */
const RESTORABLE_DAYS = 7;
const THROTTLED = 'ThrottlingException';
/** After these errors the same call will succeed later. */
const NOT_YET: ReadonlySet<string | undefined> = new Set([THROTTLED, 'RequestInProgressException', 'ConcurrentModificationException']);
/** With these errors AWS refuses keys that have expired or were deleted. */
const STALE_KEYS: ReadonlySet<string | undefined> = new Set(['ExpiredTokenException', 'UnrecognizedClientException']);

type Signal = AbortSignal | undefined;
type Send<Output> = (options: { readonly abortSignal?: AbortSignal }) => Promise<Output>;

/** The calls of AWS Private CA. Each waits until AWS has done its work, and its errors name the IAM action and the CA. */
export class PcaClient {
  readonly #sdk: typeof Sdk;
  readonly #clock: Clock;
  readonly #connect: () => Promise<ACMPCAClient>;
  #client: ACMPCAClient;

  private constructor(sdk: typeof Sdk, client: ACMPCAClient, connect: () => Promise<ACMPCAClient>, clock: Clock) {
    this.#sdk = sdk;
    this.#client = client;
    this.#connect = connect;
    this.#clock = clock;
  }

  /** @param region default: that of the environment or the profile */
  static async open(region: string | undefined, clock: Clock): Promise<PcaClient> {
    const sdk = await import('../aws/sdk.ts');
    const connect = async (): Promise<ACMPCAClient> => {
      const { credentials, region: found } = await findAwsIdentity({ region }, 'ExistingARN');
      // The SDK does not repeat calls, because its pauses would ignore the clock and the signal, and the server repeats what has failed.
      return new sdk.ACMPCAClient({ region: found, credentials, requestHandler: createRequestHandler(), maxAttempts: 1 });
    };
    return new PcaClient(sdk, await connect(), connect, clock);
  }

  /** Returns the ARN of a CA that is still being created. */
  async create(request: CreateCertificateAuthorityRequest, signal: Signal): Promise<string> {
    const command = new this.#sdk.CreateCertificateAuthorityCommand(request);
    return this.#poll('CreateCertificateAuthority', '', signal, async (options) =>
      present((await this.#client.send(command, options)).CertificateAuthorityArn),
    );
  }

  /** Returns the status of a CA, once it is no longer `CREATING`. */
  status(arn: string, signal: Signal): Promise<string> {
    const command = new this.#sdk.DescribeCertificateAuthorityCommand({ CertificateAuthorityArn: arn });
    return this.#poll('DescribeCertificateAuthority', arn, signal, async (options) => {
      const status = present((await this.#client.send(command, options)).CertificateAuthority?.Status);
      return status === 'CREATING' ? undefined : status;
    });
  }

  csr(arn: string, signal: Signal): Promise<string> {
    const command = new this.#sdk.GetCertificateAuthorityCsrCommand({ CertificateAuthorityArn: arn });
    return this.#poll('GetCertificateAuthorityCsr', arn, signal, async (options) =>
      present((await this.#client.send(command, options)).Csr),
    );
  }

  certificate(arn: string, signal: Signal): Promise<string> {
    const command = new this.#sdk.GetCertificateAuthorityCertificateCommand({ CertificateAuthorityArn: arn });
    return this.#poll('GetCertificateAuthorityCertificate', arn, signal, async (options) =>
      asPem((await this.#client.send(command, options)).Certificate),
    );
  }

  async install(arn: string, pem: string, signal: Signal): Promise<void> {
    const command = new this.#sdk.ImportCertificateAuthorityCertificateCommand({
      CertificateAuthorityArn: arn,
      Certificate: Buffer.from(pem),
    });
    await this.#poll('ImportCertificateAuthorityCertificate', arn, signal, (options) => this.#client.send(command, options));
  }

  /** Returns the certificate (PEM). @throws PkiError rate-limited, so that the caller waits instead of adding to AWS's load */
  async issue(arn: string, request: Omit<IssueCertificateRequest, 'CertificateAuthorityArn'>, signal: Signal): Promise<string> {
    const command = new this.#sdk.IssueCertificateCommand({ ...request, CertificateAuthorityArn: arn });
    const { CertificateArn } = await this.#client.send(command, optionsOf(signal)).catch(async (error: unknown) => {
      const { message } = failure('IssueCertificate', arn, error);
      const code = awsCodeOf(error);
      // The SDK never reads keys from a file again, although a leader outlives them.
      if (STALE_KEYS.has(code)) this.#client = await this.#connect();
      // A CA may issue any number of certificates, so the limit that this call exceeds is one of rate.
      throw code === THROTTLED || code === 'LimitExceededException' ? new PkiError('rate-limited', message) : new Error(message);
    });
    const query = new this.#sdk.GetCertificateCommand({ CertificateAuthorityArn: arn, CertificateArn });
    const read: Send<string> = async (options) => asPem((await this.#client.send(query, options)).Certificate);
    return this.#poll('GetCertificate', arn, signal, read, ISSUE_TIMEOUT_MS);
  }

  /** Deletes a CA, which can be restored for a week. AWS deletes no CA that is active. */
  async delete(arn: string, signal: Signal): Promise<void> {
    const disable = new this.#sdk.UpdateCertificateAuthorityCommand({ CertificateAuthorityArn: arn, Status: 'DISABLED' });
    await this.#poll('UpdateCertificateAuthority', arn, signal, (options) => this.#client.send(disable, options));
    const remove = new this.#sdk.DeleteCertificateAuthorityCommand({
      CertificateAuthorityArn: arn,
      PermanentDeletionTimeInDays: RESTORABLE_DAYS,
    });
    await this.#poll('DeleteCertificateAuthority', arn, signal, (options) => this.#client.send(remove, options));
  }

  /** Repeats a call while AWS is not ready for it, which `send` may also say by returning undefined. */
  async #poll<Output>(
    action: string,
    arn: string,
    signal: Signal,
    send: Send<Output | undefined>,
    timeoutMs = CHANGE_TIMEOUT_MS,
  ): Promise<Output> {
    const deadlineMs = this.#clock.monotonic() + timeoutMs;
    for (let attempts = 1; ; attempts++) {
      let reason = 'the CA is still being created';
      try {
        const output = await send(optionsOf(signal));
        if (output !== undefined) return output;
      } catch (error) {
        if (!NOT_YET.has(awsCodeOf(error))) throw failure(action, arn, error);
        reason = describeSdkError(error);
      }
      if (this.#clock.monotonic() >= deadlineMs) throw failure(action, arn, `no result within ${timeoutMs / 1000} s: ${reason}`);
      await sleep(this.#clock, longestBackoffMs(POLL_BACKOFF, attempts), signal);
    }
  }
}

/** The error has no cause, because the SDK's error holds the signed request. */
function failure(action: string, arn: string, error: unknown): Error {
  return new Error(`acm-pca:${action}${arn && ` on ${arn}`}: ${describeSdkError(error)}`);
}

function present<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new Error('the answer is incomplete');
  return value;
}

/** AWS leaves out the last line end. */
function asPem(text: string | undefined): string {
  return `${present(text).trimEnd()}\n`;
}
