import type { Secret } from '@lictor/protocol/internal';

/** The schedule by which the leader takes snapshots. */
export interface SnapshotsConfig {
  readonly intervalMs: number;
  /** The number of snapshots to keep, or 0 for all. */
  readonly retain: number;
  readonly storage: { readonly kind: 'folder'; readonly path: string } | S3SnapshotStorage;
}

/** The keys of `snapshots.aws_storage`. A text is empty when its key is not set. */
export interface S3SnapshotStorage {
  readonly kind: 's3';
  readonly bucket: string;
  /** The folder in the bucket, without a slash at either end. */
  readonly keyPrefix: string;
  readonly region: string;
  readonly endpoint: string;
  readonly isPathStyle: boolean;
  readonly isEncrypted: boolean;
  readonly kmsKeyId: string;
  readonly keys: { readonly accessKeyId: string; readonly secretAccessKey: Secret; readonly sessionToken: Secret | undefined } | undefined;
  readonly roleArn: string;
  readonly roleSessionName: string;
  readonly webIdentityTokenFile: string;
  readonly stsEndpoint: string;
}
