import { Secret } from '@lictor/protocol/internal';
import { bech32 } from '@scure/base';
import type { S3SnapshotStorage, SnapshotsConfig } from '../built-config.ts';
import type { KeyOf } from '../options/index.ts';
import { snapshotOptions } from '../options/snapshots.ts';
import type { Origins, RawReader } from '../source/index.ts';
import { invalidOption } from './rules.ts';

const PATH = 'snapshots.local_storage.path';
const BUCKET = 'snapshots.aws_storage.s3_bucket';
/** The names of snapshots have whole seconds. */
const MIN_INTERVAL_MS = 1000;

/** Reads the block `snapshots`. Returns undefined when nothing of it is set. @throws InputError */
export function buildSnapshots(raw: RawReader, origins: Origins): SnapshotsConfig | undefined {
  const written = snapshotOptions.find(({ key }) => origins.placeOf(key) !== undefined);
  if (written === undefined) return undefined;
  const [path, bucket] = [raw.string(PATH), raw.string(BUCKET)];
  if (path === '' && bucket === '') throw invalidOption(written.key, `needs a destination: set ${PATH} or ${BUCKET}`);
  if (path !== '' && bucket !== '') throw invalidOption(BUCKET, `cannot be used together with ${PATH}`);
  const [intervalMs, retain] = [raw.durationMs('snapshots.interval'), raw.integer('snapshots.retain')];
  if (intervalMs < MIN_INTERVAL_MS) throw invalidOption('snapshots.interval', 'must be at least 1s');
  if (retain < 0) throw invalidOption('snapshots.retain', 'cannot be negative');
  const encryptTo = raw.strings('snapshots.encrypt_to');
  if (!encryptTo.every(isAgePublicKey)) {
    throw invalidOption('snapshots.encrypt_to', 'must list valid age public keys; "age-keygen -y FILE" prints the one for a key file');
  }
  return { intervalMs, retain, encryptTo, storage: path === '' ? buildS3(raw) : { kind: 'folder', path } };
}

/** A key is checked here, including its checksum, because a mistyped one would otherwise show only when this server leads. */
function isAgePublicKey(key: string): boolean {
  return /^age(1pq|1tag|1tagpq)?$/.test(bech32.decodeUnsafe(key, false)?.prefix ?? '') && key === key.toLowerCase();
}

function buildS3(raw: RawReader): S3SnapshotStorage {
  const bucket = raw.string(BUCKET);
  if (bucket.includes('/')) throw invalidOption(BUCKET, 'must be the name of the bucket alone: a folder belongs into s3_key_prefix');
  return {
    kind: 's3',
    bucket,
    keyPrefix: raw.string('snapshots.aws_storage.s3_key_prefix').split('/').filter(Boolean).join('/'),
    region: raw.string('snapshots.aws_storage.s3_region'),
    endpoint: readUrl(raw, 'snapshots.aws_storage.s3_endpoint'),
    isPathStyle: raw.boolean('snapshots.aws_storage.s3_force_path_style'),
    isEncrypted: raw.boolean('snapshots.aws_storage.s3_server_side_encryption'),
    kmsKeyId: raw.string('snapshots.aws_storage.s3_kms_key'),
    keys: readKeys(raw),
    roleArn: raw.string('snapshots.aws_storage.role_arn'),
    roleSessionName: raw.string('snapshots.aws_storage.role_session_name'),
    webIdentityTokenFile: raw.string('snapshots.aws_storage.web_identity_token_file'),
    stsEndpoint: readUrl(raw, 'snapshots.aws_storage.sts_endpoint'),
  };
}

function readKeys(raw: RawReader): S3SnapshotStorage['keys'] {
  const accessKeyId = raw.string('snapshots.aws_storage.access_key_id');
  const secretAccessKey = new Secret(raw.string('snapshots.aws_storage.secret_access_key'));
  const sessionToken = new Secret(raw.string('snapshots.aws_storage.session_token'));
  if (accessKeyId === '') {
    if (!secretAccessKey.isEmpty) throw invalidOption('snapshots.aws_storage.secret_access_key', 'needs access_key_id');
    if (!sessionToken.isEmpty) throw invalidOption('snapshots.aws_storage.session_token', 'needs access_key_id');
    return undefined;
  }
  if (secretAccessKey.isEmpty) throw invalidOption('snapshots.aws_storage.access_key_id', 'needs secret_access_key');
  return { accessKeyId, secretAccessKey, sessionToken: sessionToken.isEmpty ? undefined : sessionToken };
}

/** An address without a scheme means HTTPS. It is checked here, because a bad one would otherwise show only when this server leads. */
function readUrl(raw: RawReader, key: KeyOf<'string'>): string {
  const url = raw.string(key);
  if (url === '' || /^https?:$/.test(URL.parse(url.includes('://') ? url : `https://${url}`)?.protocol ?? '')) return url;
  throw invalidOption(key, 'must be an HTTP or HTTPS address');
}
