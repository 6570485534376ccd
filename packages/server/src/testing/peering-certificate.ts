import { peeringServerName } from '@lictor/protocol/internal';
import { until } from '@lictor/test-kit';
import { readOwnIdentity } from '../peering/context.ts';
import type { TestServer } from './server.ts';

/** The first peering makes the leader ask for a certificate in the background, whose log entries must not fall into a test. */
export async function untilPeeringCertificate({ peering, store }: TestServer, datacenter: string): Promise<void> {
  const serverName = peeringServerName(datacenter, readOwnIdentity(store.reader(), datacenter).TrustDomain);
  await until(() => peering?.secureContextFor(serverName), 'the leader has its certificate for peers');
}
