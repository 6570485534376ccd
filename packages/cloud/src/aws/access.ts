import type { Secret } from '@lictor/protocol/internal';

export interface AwsKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: Secret;
  /** Only temporary keys have one. */
  readonly sessionToken?: Secret | undefined;
}

/** Says how to sign in to AWS. An empty text counts as an absent one. */
export interface AwsAccess {
  /** Default: AWS_REGION, AWS_DEFAULT_REGION, the region of the profile, and then `defaultRegion`. */
  readonly region?: string | undefined;
  readonly defaultRegion?: string | undefined;
  /** Default: the SDK's chain of the environment, the profile, SSO, a web identity, and the role of the ECS task or EC2 instance. */
  readonly keys?: AwsKeys | undefined;
  readonly profile?: string | undefined;
  /** Default: `~/.aws/credentials`. */
  readonly credentialsFile?: string | undefined;
  /** A role to assume, with the token in `webIdentityTokenFile` or else with the keys. */
  readonly roleArn?: string | undefined;
  readonly roleSessionName?: string | undefined;
  readonly webIdentityTokenFile?: string | undefined;
  /** Default: the endpoint of the region. */
  readonly stsEndpoint?: string | undefined;
}

/** Credentials in the form that the SDK takes. */
export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

export interface AwsEndpoint {
  /** The service and the region are those of the signature. */
  readonly service: string;
  readonly region: string;
  readonly url: URL;
}

/** Who calls AWS, and in which region. */
export interface AwsIdentity {
  readonly region: string;
  readonly sts: AwsEndpoint;
  /** Returns credentials that are valid now. @throws Error when there are none */
  readonly credentials: () => Promise<AwsCredentials>;
}
