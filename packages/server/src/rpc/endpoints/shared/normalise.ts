import type { HealthCheck, NodeService } from '@lictor/protocol/internal';

/** Fills in the defaults of an instance, for registrations and transactions alike. */
export function normaliseInstance(service: NodeService): NodeService {
  // Clients that do not know named ports see the default port.
  const Port = service.Port || (service.Ports?.find((port) => port.Default)?.Port ?? 0);
  return { ...service, ID: service.ID || service.Service, Port };
}

/** Fills in the defaults of a check, for registrations and transactions alike. */
export function normaliseCheck(check: HealthCheck): HealthCheck {
  return { ...check, CheckID: check.CheckID || check.Name, Type: check.Type || checkType(check.Definition) };
}

/** Sessions are stored under their UUID in lower case, and callers may spell it in either. */
export function normaliseSessionId(id: string): string {
  return id.toLowerCase();
}

export function withNormalisedSession<T extends { readonly Session: string }>(holder: T): T {
  return holder.Session ? { ...holder, Session: normaliseSessionId(holder.Session) } : holder;
}

/** Derives the check's type from its definition, for registrations without a type. */
function checkType(definition: HealthCheck['Definition']): string {
  const repeats = (definition.Interval ?? 0) > 0;
  if (repeats && definition.GRPC !== undefined) return 'grpc';
  if (repeats && definition.HTTP !== undefined) return 'http';
  if ((definition.TTL ?? 0) > 0) return 'ttl';
  if (repeats && definition.TCP !== undefined) return 'tcp';
  if (repeats && definition.UDP !== undefined) return 'udp';
  if (definition.AliasNode !== undefined || definition.AliasService !== undefined) return 'alias';
  const hasArgs = (definition.ScriptArgs?.length ?? 0) > 0;
  if (repeats && hasArgs && definition.DockerContainerID !== undefined) return 'docker';
  if (repeats && hasArgs) return 'script';
  if (repeats && definition.H2PING !== undefined) return 'h2ping';
  if (repeats && definition.OSService !== undefined) return 'os_service';
  return '';
}
