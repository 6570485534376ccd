import { parseEndpoint } from '../http.ts';
import type { AwsEndpoint } from './access.ts';

/** The domains of the partitions other than the public one, by the beginning of their regions' names. */
const DOMAINS: readonly (readonly [prefix: string, domain: string])[] = [
  ['cn-', 'amazonaws.com.cn'],
  ['eusc-', 'amazonaws.eu'],
  ['us-iso-', 'c2s.ic.gov'],
  ['us-isob-', 'sc2s.sgov.gov'],
  ['us-isof-', 'csp.hci.ic.gov'],
  ['eu-isoe-', 'cloud.adc-e.uk'],
];

/** @param given an address that replaces the one of the region */
export function regionalEndpoint(service: string, region: string, given = ''): AwsEndpoint {
  const [, domain = 'amazonaws.com'] = DOMAINS.find(([prefix]) => region.startsWith(prefix)) ?? [];
  const url = parseEndpoint(given || `${service}.${region}.${domain}`, `${service.toUpperCase()} endpoint`);
  // The global endpoint of STS accepts only signatures for the region in which it runs.
  return { service, region: url.host === 'sts.amazonaws.com' ? 'us-east-1' : region, url };
}

/** IAM has one endpoint in each partition of AWS. */
export function iamEndpoint(region: string): AwsEndpoint {
  if (region.startsWith('cn-')) return { service: 'iam', region: 'cn-north-1', url: new URL('https://iam.cn-north-1.amazonaws.com.cn') };
  if (region.startsWith('us-gov-')) return { service: 'iam', region: 'us-gov-west-1', url: new URL('https://iam.us-gov.amazonaws.com') };
  return { service: 'iam', region: 'us-east-1', url: new URL('https://iam.amazonaws.com') };
}
