/// <reference types="node" preserve="true" />
export type { AwsAccess, AwsIdentity, AwsKeys } from './aws/access.ts';
export { findAwsIdentity, signCallerIdentity, signOwnEntity } from './aws/identity.ts';
export type { SignedRequest } from './aws/signed-request.ts';
export { createAwsPcaProvider } from './aws-pca/provider.ts';
export { discover, type DiscoverySource } from './discover/discover.ts';
export { type ObjectStore, openS3Store, type S3Settings, type StoredObject } from './s3/s3-store.ts';
