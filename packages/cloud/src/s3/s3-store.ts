import { createHash, subtle } from 'node:crypto';
import type { Readable } from 'node:stream';
import type { CompletedPart, S3Client, ServerSideEncryption } from '@aws-sdk/client-s3';
import { type Part, partsOf, type Steps } from '@lictor/base';
import { SliceQueue, systemClock } from '@lictor/base/system';
import type { HttpRequest } from '@smithy/core/protocols';
import type { AwsAccess } from '../aws/access.ts';
import { findAwsIdentity } from '../aws/identity.ts';
import { awsCodeOf, createRequestHandler, describeSdkError, optionsOf } from '../aws/request-handler.ts';
import type * as Sdk from '../aws/sdk.ts';
import { parseEndpoint } from '../http.ts';

export interface StoredObject {
  readonly key: string;
  readonly sizeBytes: number;
  /** Milliseconds since the Unix epoch. */
  readonly modifiedAtMs: number;
}

/** Objects by key. Every method throws an error that names the action, the object and the cause. */
export interface ObjectStore {
  /** Stores all of `content` or nothing. A file is stored from its read stream. */
  put(key: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void>;
  /** The caller reads the stream to its end, or destroys it. */
  get(key: string, signal?: AbortSignal): Promise<Readable>;
  /** Returns the objects whose keys begin with `prefix`, in the order of their keys. */
  list(prefix: string, signal?: AbortSignal): Promise<StoredObject[]>;
  /** An object that does not exist counts as deleted. One that Object Lock protects stays without an error. */
  delete(key: string, signal?: AbortSignal): Promise<void>;
}

/** S3 takes 10,000 parts, so an object can have 78 GiB. A few parts are in memory at a time. */
const PART_BYTES = 8 * 1024 * 1024;
/** A page has up to 1,000 objects. */
const MAX_LIST_PAGES = 100;
const ABANDON_TIMEOUT_MS = 5000;
const HASH_STEP_BYTES = 256 * 1024;
/** The words in which stores refuse to delete a locked object. The code alone does not tell, because it is often that of a missing permission. */
const LOCKED = /by object lock|WORM protected|^ObjectLocked|^RetentionPolicyNotMet/i;

export interface S3Settings extends AwsAccess {
  readonly bucket: string;
  /** The address of another store that speaks S3. Default: AWS. */
  readonly endpoint?: string | undefined;
  /** Whether the bucket is named in the path instead of the host. */
  readonly isPathStyle?: boolean | undefined;
  /** The only certificates to trust for the store. Default: the CAs of the machine. */
  readonly caPem?: string | undefined;
  /** Whether the store encrypts with keys of its own (SSE-S3). Default: as the bucket says. */
  readonly isEncrypted?: boolean | undefined;
  /** The key of KMS with which the store encrypts (SSE-KMS). It takes precedence over `isEncrypted`. */
  readonly kmsKeyId?: string | undefined;
}

/**
 * Loads the AWS SDK, and makes no request. The store holds no connections, so it needs no closing.
 * @throws Error when there is no region, or the endpoint is invalid
 */
export async function openS3Store(settings: S3Settings): Promise<ObjectStore> {
  const sdk = await import('../aws/sdk.ts');
  return new S3Store(sdk, await createClient(sdk, settings), settings);
}

async function createClient(sdk: typeof Sdk, settings: S3Settings): Promise<S3Client> {
  const { endpoint, isPathStyle = false, caPem } = settings;
  // Most other stores have no regions, and accept signatures for this one.
  const { region, credentials } = await findAwsIdentity({ ...(endpoint && { defaultRegion: 'us-east-1' }), ...settings });
  return new sdk.S3Client({
    region,
    credentials,
    ...(endpoint && { endpoint: parseEndpoint(endpoint, 'S3 endpoint').href }),
    forcePathStyle: isPathStyle,
    requestHandler: createRequestHandler(caPem),
    expectContinueHeader: false,
    // Many other stores refuse the SDK's newer checksums. The signature covers the SHA-256 of each body.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
  });
}

class S3Store implements ObjectStore {
  readonly #sdk: typeof Sdk;
  readonly #settings: S3Settings;
  #client: S3Client;
  readonly #bucket: string;
  readonly #encryption: { readonly ServerSideEncryption?: ServerSideEncryption; readonly SSEKMSKeyId?: string } = {};

  constructor(sdk: typeof Sdk, client: S3Client, settings: S3Settings) {
    const { bucket, isEncrypted, kmsKeyId } = settings;
    this.#settings = settings;
    this.#sdk = sdk;
    this.#client = client;
    this.#bucket = bucket;
    if (kmsKeyId) this.#encryption = { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: kmsKeyId };
    else if (isEncrypted) this.#encryption = { ServerSideEncryption: 'AES256' };
  }

  put(key: string, content: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    return this.#withErrorContext('write', key, async () => {
      await this.#reloadCredentials();
      const parts = partsOf(content, PART_BYTES);
      for await (const first of parts) {
        await (first.isLast ? this.#putWhole(key, first, signal) : this.#putInParts(key, first, parts, signal));
      }
    });
  }

  get(key: string, signal?: AbortSignal): Promise<Readable> {
    return this.#withErrorContext('read', key, async () => {
      const { Body } = await this.#client.send(new this.#sdk.GetObjectCommand({ Bucket: this.#bucket, Key: key }), optionsOf(signal));
      return Body as Readable;
    });
  }

  list(prefix: string, signal?: AbortSignal): Promise<StoredObject[]> {
    return this.#withErrorContext('list', prefix, async () => {
      await this.#reloadCredentials();
      const objects: StoredObject[] = [];
      let ContinuationToken: string | undefined;
      for (let pages = 0; pages < MAX_LIST_PAGES; pages++) {
        const command = new this.#sdk.ListObjectsV2Command({ Bucket: this.#bucket, Prefix: prefix, ContinuationToken });
        const { Contents = [], NextContinuationToken } = await this.#client.send(command, optionsOf(signal));
        for (const { Key = '', Size = 0, LastModified } of Contents) {
          objects.push({ key: Key, sizeBytes: Size, modifiedAtMs: LastModified?.getTime() ?? 0 });
        }
        if (!NextContinuationToken) return objects;
        ContinuationToken = NextContinuationToken;
      }
      throw new Error(`the list has more than ${MAX_LIST_PAGES} pages`);
    });
  }

  delete(key: string, signal?: AbortSignal): Promise<void> {
    return this.#withErrorContext('delete', key, async () => {
      try {
        await this.#client.send(new this.#sdk.DeleteObjectCommand({ Bucket: this.#bucket, Key: key }), optionsOf(signal));
      } catch (error) {
        const isLocked =
          LOCKED.test(describeSdkError(error)) || (awsCodeOf(error) === 'AccessDenied' && (await this.#hasLock(key, signal)));
        if (!isLocked) throw error;
      }
    });
  }

  /** A client never reads a credentials file again. Reads and deletions follow a write or a list, so they use the client of that call. */
  async #reloadCredentials(): Promise<void> {
    this.#client = await createClient(this.#sdk, this.#settings);
  }

  /** Whether a retention or a legal hold protects the object now. An object whose lock cannot be read has none. */
  async #hasLock(key: string, signal: AbortSignal | undefined): Promise<boolean> {
    const command = new this.#sdk.HeadObjectCommand({ Bucket: this.#bucket, Key: key });
    const head = await this.#client.send(command, optionsOf(signal)).catch(() => undefined);
    return head?.ObjectLockLegalHoldStatus === 'ON' || (head?.ObjectLockRetainUntilDate?.getTime() ?? 0) > systemClock.now();
  }

  async #putWhole(key: string, { bytes }: Part, signal: AbortSignal | undefined): Promise<void> {
    const command = new this.#sdk.PutObjectCommand({ Bucket: this.#bucket, Key: key, ...this.#encryption, Body: bytes });
    await this.#client.send(await withDigest(command, bytes), optionsOf(signal));
  }

  async #putInParts(key: string, first: Part, rest: AsyncIterable<Part>, signal: AbortSignal | undefined): Promise<void> {
    const [sdk, client, options] = [this.#sdk, this.#client, optionsOf(signal)];
    const object = { Bucket: this.#bucket, Key: key };
    const { UploadId } = await client.send(new sdk.CreateMultipartUploadCommand({ ...object, ...this.#encryption }), options);
    const upload = { ...object, UploadId };
    const Parts: CompletedPart[] = [];
    const sendPart = async ({ bytes }: Part): Promise<void> => {
      const PartNumber = Parts.length + 1;
      const command = await withDigest(new sdk.UploadPartCommand({ ...upload, PartNumber, Body: bytes }), bytes);
      Parts.push({ PartNumber, ETag: (await client.send(command, options)).ETag });
    };
    try {
      await sendPart(first);
      for await (const part of rest) await sendPart(part);
      await client.send(new sdk.CompleteMultipartUploadCommand({ ...upload, MultipartUpload: { Parts } }), options);
    } catch (error) {
      // S3 keeps and bills the parts of an unfinished upload. The first error is the one to report.
      await client.send(new sdk.AbortMultipartUploadCommand(upload), optionsOf(AbortSignal.timeout(ABANDON_TIMEOUT_MS))).catch(() => {});
      throw error;
    }
  }

  async #withErrorContext<T>(action: string, key: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      // oxlint-disable-next-line preserve-caught-error -- The SDK's error holds the refused request with its session token.
      throw new Error(`cannot ${action} s3://${this.#bucket}/${key}: ${describeSdkError(error)}`);
    }
  }
}

/**
 * Adds the digests of the body without blocking the event loop, as the SDK would. Its signer takes the SHA-256 from the header. A bucket
 * with Object Lock also demands a checksum, and Content-MD5 is the one that all stores know.
 */
async function withDigest<Command extends Sdk.PutObjectCommand | Sdk.UploadPartCommand>(
  command: Command,
  body: Uint8Array<ArrayBuffer>,
): Promise<Command> {
  const [sha256, md5] = await Promise.all([subtle.digest('SHA-256', body), new SliceQueue(systemClock).run(md5InSteps(body))]);
  const headers = { 'x-amz-content-sha256': Buffer.from(sha256).toString('hex'), 'content-md5': md5 };
  (command as Sdk.PutObjectCommand).middlewareStack.add(
    (next) => (call) => {
      Object.assign((call.request as HttpRequest).headers, headers);
      return next(call);
    },
    { step: 'build' },
  );
  return command;
}

function* md5InSteps(body: Uint8Array): Steps<string> {
  const hash = createHash('md5');
  for (let start = 0; start < body.length; start += HASH_STEP_BYTES) {
    hash.update(body.subarray(start, start + HASH_STEP_BYTES));
    yield;
  }
  return hash.digest('base64');
}
