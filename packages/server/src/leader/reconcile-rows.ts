import { type HealthCheck, type Member, type NodeService, portOfMember } from '@lictor/protocol/internal';
import { SERF_HEALTH_CHECK_ID } from '../fsm/catalog/nodes.ts';
import { NO_PROXY } from '../fsm/catalog/rows.ts';

export const CONSUL_SERVICE = 'consul';

/** The outputs that Consul writes. */
const OUTPUTS = { passing: 'Agent alive and reachable', critical: 'Agent not live or unreachable' } as const;

/** The check that shows whether gossip can reach a member's node. */
export function serfHealth(node: string, status: keyof typeof OUTPUTS, output: string = OUTPUTS[status]): HealthCheck {
  return {
    Node: node,
    CheckID: SERF_HEALTH_CHECK_ID,
    Name: 'Serf Health Status',
    Status: status,
    Notes: '',
    Output: output,
    ServiceID: '',
    ServiceName: '',
    ServiceTags: [],
    Type: '',
    Interval: '',
    Timeout: '',
    ExposedPort: 0,
    Definition: {},
    PeerName: '',
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

/** The instance of the `consul` service that represents a server. */
export function consulService(member: Member): NodeService {
  const isReplica = String(member.tags['read_replica'] === '1');
  const grpcPort = portOfMember(member, 'grpc_port');
  const grpcTlsPort = portOfMember(member, 'grpc_tls_port');
  return {
    Kind: '',
    ID: CONSUL_SERVICE,
    Service: CONSUL_SERVICE,
    Tags: [],
    Address: '',
    TaggedAddresses: null,
    Meta: {
      ...(grpcPort > 0 ? { grpc_port: String(grpcPort) } : {}),
      ...(grpcTlsPort > 0 ? { grpc_tls_port: String(grpcTlsPort) } : {}),
      non_voter: isReplica,
      raft_version: '3',
      read_replica: isReplica,
      serf_protocol_current: '2',
      serf_protocol_max: '5',
      serf_protocol_min: '1',
      version: versionOf(member),
    },
    Port: portOfMember(member, 'port'),
    SocketPath: '',
    Weights: { Passing: 1, Warning: 1 },
    EnableTagOverride: false,
    Proxy: NO_PROXY,
    Connect: { Native: false },
    PeerName: '',
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

/** The version of Consul's API that a member reports. Its build tag is `1.21.0:` or `1.21.0:revision`. */
export function versionOf({ tags }: Member): string {
  return tags['build']?.split(':', 1)[0] ?? '';
}
