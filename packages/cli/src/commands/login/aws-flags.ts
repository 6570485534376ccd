import { CommandFailure } from '../../framework/command.ts';
import { booleanFlag, type FlagValues, stringFlag } from '../../framework/flags.ts';

export const awsFlags = {
  'aws-auto-bearer-token': booleanFlag('Log in with AWS credentials, which are found as the AWS SDKs find them.'),
  'aws-include-entity': booleanFlag('Also sign a request for the IAM role or user. Methods with EnableIAMEntityDetails need it.'),
  'aws-sts-endpoint': stringFlag("Sign for this endpoint of STS. Default: the region's.", '', 'url'),
  'aws-region': stringFlag("Sign for this region. Default: AWS_REGION, AWS_DEFAULT_REGION or the profile's.", '', 'region'),
  'aws-server-id-header-value': stringFlag("Sign this value, which must be the method's ServerIDHeaderValue."),
  'aws-access-key-id': stringFlag('Use this access key. Requires -aws-secret-access-key.'),
  'aws-secret-access-key': stringFlag('The secret of -aws-access-key-id.'),
  'aws-session-token': stringFlag('The session token of a temporary -aws-access-key-id.'),
} as const;
export type AwsFlags = FlagValues<typeof awsFlags>;

/** @throws CommandFailure when a flag lacks another that it needs */
export function validateAwsFlags(flags: AwsFlags): void {
  const { 'aws-access-key-id': id, 'aws-secret-access-key': secret, 'aws-session-token': session } = flags;
  const hasAny = Object.entries(flags).some(([name, value]) => name in awsFlags && Boolean(value));
  if (hasAny && !flags['aws-auto-bearer-token']) throw new CommandFailure("Missing '-aws-auto-bearer-token' flag");
  if (id !== '' && secret === '') throw new CommandFailure("Missing '-aws-secret-access-key' flag");
  if (id === '' && secret !== '') throw new CommandFailure("Missing '-aws-access-key-id' flag");
  if (id === '' && session !== '') throw new CommandFailure("Missing '-aws-access-key-id' and '-aws-secret-access-key' flags");
}
