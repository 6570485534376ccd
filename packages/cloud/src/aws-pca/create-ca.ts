import { hash } from 'node:crypto';
import type { Random } from '@lictor/base';
import { caCommonName, type CaProviderOptions } from '@lictor/pki/internal';
import type { PcaClient } from './client.ts';
import type { KeyAlgorithm } from './config.ts';

/** How many CAs of one kind can be created and given up within the five minutes for which AWS remembers a token. */
const MAX_TOKENS = 8;

export interface NewCa extends Pick<CaProviderOptions, 'clusterId' | 'datacenter'> {
  readonly keyAlgorithm: KeyAlgorithm;
}

/**
 * Creates a root CA with Consul's name and tags, and returns its ARN. AWS bills each CA by the month, so the call's idempotency token follows
 * from the configuration: a leader that repeats the work of a failed attempt within five minutes gets the same CA.
 */
export async function createCa(client: PcaClient, ca: NewCa, random: Random, signal: AbortSignal | undefined): Promise<string> {
  const { clusterId, datacenter, keyAlgorithm } = ca;
  for (let attempt = 0; attempt < MAX_TOKENS; attempt++) {
    const arn = await client.create(
      {
        CertificateAuthorityType: 'ROOT',
        CertificateAuthorityConfiguration: {
          Subject: { CommonName: caCommonName('aws', clusterId, random) },
          KeyAlgorithm: keyAlgorithm,
          SigningAlgorithm: keyAlgorithm === 'EC_prime256v1' ? 'SHA256WITHECDSA' : 'SHA256WITHRSA',
        },
        RevocationConfiguration: { CrlConfiguration: { Enabled: false } },
        IdempotencyToken: hash('sha256', [clusterId, datacenter, keyAlgorithm, attempt].join()).slice(0, 32),
        Tags: [
          { Key: 'consul_cluster_id', Value: clusterId },
          { Key: 'consul_datacenter', Value: datacenter },
        ],
      },
      signal,
    );
    // The CA exists now, so its ARN must reach the state even when its status cannot be read. Otherwise every retry would leave one behind.
    const status = await client.status(arn, signal).catch(() => undefined);
    if (status === 'FAILED') throw new Error(`AWS has failed to create ${arn}`);
    // The token may lead to a CA that was deleted a moment ago, after a rotation that was refused.
    if (status !== 'DELETED' && status !== 'DISABLED') return arn;
  }
  throw new Error(`${MAX_TOKENS} private CAs were created and given up within five minutes: try again later`);
}
