/// <reference types="node" preserve="true" />
export type { AwsAccess, AwsIdentity, AwsKeys } from './aws/access.ts';
export { signCallerIdentity, signOwnEntity } from './aws/caller-identity.ts';
export { findAwsIdentity } from './aws/identity.ts';
export type { SignedRequest } from './aws/signed-request.ts';
export { createAwsPcaProvider } from './aws-pca/provider.ts';
export { discover, type DiscoverySource } from './discover/discover.ts';
export type { ObjectStore, StoredObject } from './s3/object-store.ts';
export { openS3Store, type S3Settings } from './s3/s3-store.ts';
