import { option } from './types.ts';

/** The names are those of Consul Enterprise's snapshot agent. Its own block `snapshot_agent` stays ignored, because it configures that program. */
export const snapshotOptions = [
  option('snapshots.interval', 'duration', 'Take a scheduled snapshot (backup) this often.', { default: '1h' }),
  option('snapshots.retain', 'int', 'Keep this many scheduled snapshots; 0 keeps all.', { default: 30 }),
  option('snapshots.encrypt_to', 'strings', 'Encrypt snapshots to these age public keys. Each of their private keys can decrypt them.'),
  option('snapshots.local_storage.path', 'string', 'Save snapshots to this directory on the leader.'),
  option('snapshots.aws_storage.s3_bucket', 'string', 'Upload snapshots from the leader to this S3 bucket.'),
  option('snapshots.aws_storage.s3_key_prefix', 'string', 'Store snapshots under this key prefix.', { default: 'consul-snapshot' }),
  option('snapshots.aws_storage.s3_region', 'string', "Set the bucket's region, overriding `AWS_REGION`."),
  option('snapshots.aws_storage.s3_endpoint', 'string', 'Use the S3-compatible object store at this URL.'),
  option('snapshots.aws_storage.s3_force_path_style', 'bool', 'Use path-style instead of virtual-hosted URLs.', { default: false }),
  option('snapshots.aws_storage.s3_server_side_encryption', 'bool', 'Encrypt snapshots with S3-managed keys (SSE-S3).', { default: false }),
  option('snapshots.aws_storage.s3_kms_key', 'string', 'Encrypt snapshots with this KMS key (SSE-KMS), such as `alias/aws/s3`.'),
  option('snapshots.aws_storage.access_key_id', 'string', "Use this static access key instead of the AWS SDK's credential chain.", {
    isSecret: true,
  }),
  option('snapshots.aws_storage.secret_access_key', 'string', 'Use this secret with access_key_id.', { isSecret: true }),
  option('snapshots.aws_storage.session_token', 'string', 'Use this session token with temporary credentials.', { isSecret: true }),
  option('snapshots.aws_storage.role_arn', 'string', 'Assume this IAM role.'),
  option('snapshots.aws_storage.role_session_name', 'string', 'Use this session name when assuming the role.'),
  option('snapshots.aws_storage.web_identity_token_file', 'string', 'Assume the role with the token in this file.'),
  option('snapshots.aws_storage.sts_endpoint', 'string', 'Assume the role through the STS endpoint at this URL.'),
] as const;
