import type { HealthCheck } from '@lictor/protocol/internal';
import { sharedListSerializer, type SlicedSerializer } from '../reply/serializer.ts';
import { storedCheckJson } from './rows.ts';

export const serializeChecks: SlicedSerializer<readonly HealthCheck[]> = sharedListSerializer(checkJson);

/** The form of a check in catalog and health endpoints. */
export function checkJson(check: HealthCheck): object {
  const { Definition: definition } = check;
  // `H2PingUseTLS` defaults to true in checks of every type, but is shown only for H2PING checks.
  const hidesTls = definition?.H2PingUseTLS === true && !definition.H2PING;
  return storedCheckJson(hidesTls ? { ...check, Definition: { ...definition, H2PingUseTLS: false } } : check);
}

/** The form of a check in GET /v1/agent/checks, which never includes its definition. */
export function agentCheckJson(check: HealthCheck): object {
  return storedCheckJson({ ...check, Definition: {}, PeerName: '' });
}

/** The form of a check in /v1/agent/health/service: the Go client's type, with every field of the definition. */
export function agentHealthCheckJson(check: HealthCheck): object {
  return {
    Node: check.Node,
    CheckID: check.CheckID,
    Name: check.Name,
    Status: check.Status,
    Notes: check.Notes,
    Output: check.Output,
    ServiceID: check.ServiceID,
    ServiceName: check.ServiceName,
    ServiceTags: check.ServiceTags.length === 0 ? null : check.ServiceTags,
    Type: '',
    ExposedPort: 0,
    Definition: BLANK_DEFINITION,
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

const BLANK_DEFINITION = {
  Interval: '0s',
  Timeout: '0s',
  DeregisterCriticalServiceAfter: '0s',
  HTTP: '',
  Header: null,
  Method: '',
  Body: '',
  TLSServerName: '',
  TLSSkipVerify: false,
  TCP: '',
  TCPUseTLS: false,
  UDP: '',
  GRPC: '',
  OSService: '',
  GRPCUseTLS: false,
};
