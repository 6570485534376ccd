// The parts of the AWS SDK that Lictor uses. Other modules import this one with `import()`, so that only a process that talks to AWS loads
// it. It is a file of its own in the command's bundle, and therefore contains nothing of Lictor's.
export {
  ACMPCAClient,
  CreateCertificateAuthorityCommand,
  DeleteCertificateAuthorityCommand,
  DescribeCertificateAuthorityCommand,
  GetCertificateAuthorityCertificateCommand,
  GetCertificateAuthorityCsrCommand,
  GetCertificateCommand,
  ImportCertificateAuthorityCertificateCommand,
  IssueCertificateCommand,
  UpdateCertificateAuthorityCommand,
} from '@aws-sdk/client-acm-pca';
export {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
export { defaultProvider } from '@aws-sdk/credential-provider-node';
export { Sha256 } from '@smithy/core/checksum';
export { loadConfig } from '@smithy/core/config';
export { buildQueryString, HttpResponse } from '@smithy/core/protocols';
export { SignatureV4 } from '@smithy/signature-v4';
