import { generateKeyPairSync } from 'node:crypto';
import { aclAuthMethod, aclBindingRule, decode, Secret, type ServerRpc, trafficReport } from '@lictor/protocol/internal';
import { exportedInstance } from '../fsm/catalog/imported.ts';
import type { PeeringBody, PeeringCommand } from '../fsm/commands/peering.ts';
import { aclCaller, TEST_ACL_CONFIG } from './acl.ts';
import { CANARY, type CanaryIds, populate } from './canary-state.ts';
import { untilPeeringCertificate } from './peering-certificate.ts';
import { createTestServer, type TestServer } from './server.ts';

export const MANAGER = TEST_ACL_CONFIG.initialManagementToken;
export const UNKNOWN_TOKEN = new Secret('5ec2e700-0000-4000-8000-000000000002');

const publicKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({ type: 'spki', format: 'pem' });
export const CANARY_METHOD = decode(aclAuthMethod, { Name: CANARY, Type: 'jwt', Config: { JWTValidationPubKeys: [publicKey] } });
export const CANARY_BINDING = decode(aclBindingRule, { AuthMethod: CANARY, BindType: 'service', BindName: CANARY });

/** The ids of the canaries, by the method that reads them. */
export type GuardedIds = CanaryIds & Readonly<Record<`ACL.${'Token' | 'Policy' | 'Role' | 'BindingRule'}Read`, string>>;

export const CANARY_TRAFFIC = decode(trafficReport, { Edges: [{ Source: CANARY, Destination: CANARY, Allowed: 1 }] });

/** A server with ACLs and default deny. */
export interface GuardedServer extends TestServer {
  tokenWith(rules: string): Promise<Secret>;
  /** Creates a canary of every kind of object, those of the ACL system included. */
  populate(): Promise<GuardedIds>;
}

export async function createGuardedServer(): Promise<GuardedServer> {
  const autoConfigAuthorization = { jwtConfig: CANARY_METHOD.Config, claimAssertions: [] };
  const server = await createTestServer(
    { acl: TEST_ACL_CONFIG, autoEncryptAllowTls: true, autoConfigAuthorization },
    { fireEvent: () => undefined },
  );
  const port: ServerRpc = { call: (method, request) => server.port.call(method, request, { token: MANAGER }) };
  const manager = aclCaller(server);
  let count = 0;
  return {
    ...server,
    tokenWith: async (Rules) => {
      const { ID } = await manager.setPolicy({ Name: `caller-${count++}`, Rules });
      return new Secret((await manager.createToken({ Policies: [{ ID }] })).SecretID);
    },
    populate: async () => {
      const policy = await manager.setPolicy({ Name: CANARY, Rules: 'operator = "read"' });
      const token = await manager.createToken({ Description: CANARY, Policies: [{ Name: CANARY }] });
      await manager.call('ACL.LearnSet', { id: token.AccessorID, operation: 'start' });
      await manager.call('ACL.AuthMethodSet', CANARY_METHOD);
      await addCanaryPeer(server, port);
      await port.call('Traffic.Report', CANARY_TRAFFIC);
      return {
        ...(await populate({ port, clock: server.clock })),
        'ACL.TokenRead': token.AccessorID,
        'ACL.PolicyRead': policy.ID,
        'ACL.RoleRead': (await manager.setRole({ Name: CANARY })).ID,
        'ACL.BindingRuleRead': (await manager.call('ACL.BindingRuleSet', CANARY_BINDING)).ID,
      };
    },
  };
}

/** Adds a peer from which a canary service is imported, and to which one is exported. */
async function addCanaryPeer(server: TestServer, port: ServerRpc): Promise<void> {
  const propose = <Type extends PeeringCommand>(type: Type, body: PeeringBody<Type>) =>
    server.consensus.propose({ type, version: 1, timeMs: 0, body });
  const id = 'peering-id';
  const offer = { Service: CANARY, Consumer: 'us', Protocol: 'tcp', Identities: [CANARY] };
  const instances = [decode(exportedInstance, { Node: { Node: CANARY }, ID: CANARY })];
  await propose('peering.write', { settings: { ID: id, Name: CANARY, Meta: {}, Acceptor: null }, establishment: '' });
  await propose('peering.bind', {
    id,
    establishment: '',
    stream: '',
    peer: { TrustDomain: 'peer.consul', Datacenter: 'dc2', RootPEMs: [] },
  });
  await propose('peering.import', { id, service: CANARY, offer, instances, maxSize: Number.MAX_SAFE_INTEGER });
  const Services = [{ Name: CANARY, Consumers: [{ Peer: CANARY }] }];
  await port.call('ConfigEntry.Apply', { entry: { Kind: 'exported-services', Name: 'default', Services } });
  await untilPeeringCertificate(server, 'dc1');
}
