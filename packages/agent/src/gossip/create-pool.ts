import { joinHostPort, type Metrics } from '@lictor/base';
import { memberName, memberTags } from '@lictor/client-agent/internal';
import type { GossipPoolConfig, RuntimeConfig } from '@lictor/config/internal';
import { type Candidate, GossipPool, LAN_PROFILE, NodeTransport, type Transport, WAN_PROFILE } from '@lictor/gossip';
import { compileRegex } from '@lictor/mesh/internal';
import { API_VERSION } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';
import { loadPoolKeys } from './keyrings.ts';

export interface PoolDeps extends CommonDeps {
  readonly metrics: Metrics;
  /** Wraps the transport, for tests that delay or drop messages. */
  readonly wrapTransport: (transport: Transport) => Transport;
}

/** Creates the LAN or WAN pool of this agent without starting it. @throws LictorError, GossipError */
export function createPool(config: RuntimeConfig, pool: GossipPoolConfig, wan: boolean, { wrapTransport, ...deps }: PoolDeps): GossipPool {
  const { bindAddress: host, port, advertiseAddress, allowedCidrs, timing, reconnectTimeoutMs } = pool;
  const profile = { ...(wan ? WAN_PROFILE : LAN_PROFILE), ...timing, ...(reconnectTimeoutMs !== undefined && { reconnectTimeoutMs }) };
  const { keys, onKeysChanged } = loadPoolKeys(config, wan ? 'remote' : 'local', deps.logger);
  return new GossipPool(
    {
      profile,
      name: memberName(config, wan),
      id: config.nodeId,
      tags: memberTags(config, wan, `${API_VERSION}:`),
      advertise: joinHostPort(advertiseAddress, port),
      defaultPort: port,
      // Both pools share the encryption key. The label makes each pool reject the messages of the other.
      label: wan ? 'wan' : 'lan',
      keys,
      onKeysChanged,
      verifyIncoming: config.gossip.verifyIncoming,
      verifyOutgoing: config.gossip.verifyOutgoing,
      allowedNetworks: allowedCidrs ?? undefined,
      ignoresOldEvents: true,
      matchesPattern: (pattern, value) => compileRegex(pattern).matchesPart(value),
      metricLabels: { network: wan ? 'wan' : 'lan' },
      admits: (candidate) => (wan ? checkWanCandidate(candidate) : checkLanCandidate(candidate, config.datacenter)),
    },
    { ...deps, transport: wrapTransport(new NodeTransport({ host, port, streamTimeoutMs: profile.streamTimeoutMs })) },
  );
}

function checkLanCandidate({ name, tags }: Candidate, datacenter: string): string | undefined {
  const theirs = tags['dc'] ?? '';
  return theirs === datacenter ? undefined : `Member '${name}' part of wrong datacenter '${theirs}', not '${datacenter}'`;
}

function checkWanCandidate({ name, tags }: Candidate): string | undefined {
  return tags['role'] === 'consul' ? undefined : `Member '${name}' is not a server`;
}
