import { option } from './types.ts';

/** The names are those of Consul Enterprise's snapshot agent. Its own block `snapshot_agent` stays ignored, because it configures that program. */
export const snapshotOptions = [
  option('snapshots.interval', 'duration', 'The time between two scheduled snapshots.', { default: '1h' }),
  option('snapshots.retain', 'int', 'Keep this many scheduled snapshots, or all with 0.', { default: 30 }),
  option('snapshots.local_storage.path', 'string', 'Let the leader save snapshots to this folder.'),
  option('snapshots.aws_storage.s3_bucket', 'string', 'Let the leader save snapshots to this bucket.'),
  option('snapshots.aws_storage.s3_key_prefix', 'string', 'The folder in the bucket.', { default: 'consul-snapshot' }),
  option('snapshots.aws_storage.s3_region', 'string', 'The region of the bucket, instead of `AWS_REGION`.'),
  option('snapshots.aws_storage.s3_endpoint', 'string', 'The URL of another store that speaks S3.'),
  option('snapshots.aws_storage.s3_force_path_style', 'bool', 'Name the bucket in the path instead of the host.', { default: false }),
  option('snapshots.aws_storage.s3_server_side_encryption', 'bool', 'Let S3 encrypt snapshots with keys of its own.', { default: false }),
  option('snapshots.aws_storage.s3_kms_key', 'string', 'Let S3 encrypt snapshots with this key of KMS, such as `alias/aws/s3`.'),
  option('snapshots.aws_storage.access_key_id', 'string', "A fixed access key, instead of the AWS SDK's search for credentials.", {
    isSecret: true,
  }),
  option('snapshots.aws_storage.secret_access_key', 'string', 'The secret of that key.', { isSecret: true }),
  option('snapshots.aws_storage.session_token', 'string', 'The session token of a temporary key.', { isSecret: true }),
  option('snapshots.aws_storage.role_arn', 'string', 'Assume this role.'),
  option('snapshots.aws_storage.role_session_name', 'string', "The name of the role's session."),
  option('snapshots.aws_storage.web_identity_token_file', 'string', 'Assume the role with the token in this file.'),
  option('snapshots.aws_storage.sts_endpoint', 'string', 'The URL of STS, at which the role is assumed.'),
] as const;
