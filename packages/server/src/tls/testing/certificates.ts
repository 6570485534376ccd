import { systemClock } from '@lictor/base/system';
import {
  authorityKeyIdExtension,
  createTestCa,
  leafExtKeyUsageExtension,
  signerKeyId,
  subjectAltNameExtension,
  type TestCa,
} from '@lictor/pki/testing';
import { Secret } from '@lictor/protocol/internal';
import type { RpcTlsMaterial, RpcTlsOptions } from '../material.ts';

/** A CA for the certificates of agents, like that of `consul tls ca create`. */
export interface AgentCa {
  readonly pem: string;
  /** The CA, certificate and key of an agent with these DNS names. */
  material(...dnsNames: readonly string[]): Promise<RpcTlsMaterial>;
}

export const EVERYTHING_VERIFIED: RpcTlsOptions = {
  datacenter: 'dc1',
  domain: 'consul.',
  verifyIncoming: true,
  verifyServerHostname: true,
  minVersion: 'TLSv1.2',
  ciphers: '',
};

export async function createAgentCa(): Promise<AgentCa> {
  const ca: TestCa = await createTestCa({ nowMs: systemClock.now() - 60_000 });
  return {
    pem: ca.rootPem,
    material: async (...dnsNames) => {
      const leaf = await ca.craft([
        leafExtKeyUsageExtension(),
        authorityKeyIdExtension(signerKeyId(ca.signer)),
        subjectAltNameExtension({ dnsNames, ips: ['127.0.0.1'] }, true),
      ]);
      return { caPems: [ca.rootPem], certPem: leaf.certPem, keyPem: new Secret(leaf.keyPem) };
    },
  };
}
