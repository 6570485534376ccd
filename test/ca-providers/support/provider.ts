import { tmpdir } from 'node:os';
import { createCaProviders } from '@lictor/agent/internal/testing';
import type { Clock, Logger } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import {
  type CaProvider,
  createCaProvider,
  createCsr,
  generatePrivateKey,
  parseCertificate,
  parseCsr,
  type ParsedCertificate,
  type SpiffeId,
} from '@lictor/pki/internal';
import { TEST_CLUSTER_ID } from '@lictor/pki/testing';
import { onTestFinished } from 'vitest';

export const WEB: SpiffeId = {
  kind: 'service',
  trustDomain: `${TEST_CLUSTER_ID}.consul`,
  partition: 'default',
  namespace: 'default',
  datacenter: 'dc1',
  service: 'web',
};

/** Creates the Vault provider as a server does. */
export function createVaultProvider(clock: Clock, logger: Logger = new MemoryLogger()): CaProvider {
  return createCaProvider(
    createCaProviders({ caConfig: {}, caCredentialDirs: [tmpdir()] }, { clock, logger, random: systemRandom }),
    'vault',
  );
}

export interface Started {
  readonly provider: CaProvider;
  readonly rootPem: string;
  /** The provider's timers fire only when this clock advances. */
  readonly clock: FakeClock;
  readonly logger: MemoryLogger;
  readonly leaf: () => Promise<ParsedCertificate>;
}

/** Takes the steps of a new leader. The provider is stopped with the test. */
export async function startProvider(config: object, clusterId = TEST_CLUSTER_ID): Promise<Started> {
  const clock = new FakeClock(Date.now());
  const logger = new MemoryLogger();
  const provider = createVaultProvider(clock, logger);
  onTestFinished(() => provider.stop());
  await provider.configure({ clusterId, datacenter: 'dc1', config: { ...config }, state: null });
  const rootPem = await provider.generateRoot();
  await provider.activeLeafSigningCert();
  const csr = parseCsr(createCsr({ id: WEB, key: await generatePrivateKey() }));
  return { provider, rootPem, clock, logger, leaf: async () => parseCertificate(await provider.sign({ csr, id: WEB })) };
}
