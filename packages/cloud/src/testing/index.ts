// The tests outside this package import these.
export { exchange } from '../http.ts';
export { signerOf, stubAwsEnvironment } from './aws.ts';
export { ec2Page } from './ec2.ts';
export { PrivateCaService } from './private-ca.ts';
export { serve } from './server.ts';
