import type { HealthCheck, NodeService } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { remoteDatacenter } from '../../api/location.ts';
import type { WritePermission } from '../../api/permissions.ts';
import { lictor, type Operation, operation } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { Notice } from '../../components/values.tsx';
import { path } from '../../text/path.ts';
import { formatCommand } from '../../text/shell.ts';

interface Props {
  readonly node: string;
  /** The instance that the actions concern. Without one, they concern the whole node. */
  readonly service?: NodeService;
  readonly checks: readonly HealthCheck[];
}

/**
 * The buttons for maintenance and deregistration. Only the node's own agent can do these, and a page can reach only the agent that served
 * it.
 */
export function NodeActions({ node, service, checks }: Props) {
  const self = useLive<{ Config: { NodeName: string } }>('/v1/agent/self');
  if (self.status === 0) return null;
  const isLocal = self.value?.Config.NodeName === node && remoteDatacenter.value === undefined;
  const subject = service === undefined ? node : `${service.ID} on ${node}`;
  const needs: WritePermission = service === undefined ? ['node', node] : ['service', service.Service];
  const enable = !checks.some(
    ({ CheckID }) => CheckID === (service === undefined ? '_node_maintenance' : `_service_maintenance:${service.ID}`),
  );
  const verb = enable ? 'Start maintenance' : 'End maintenance';
  const maintain = (reason: string): Operation => {
    const command = formatCommand('maint', { enable, disable: !enable, service: service?.ID, reason: reason || undefined });
    const target = service === undefined ? '/v1/agent/maintenance' : path`/v1/agent/service/maintenance/${service.ID}`;
    return isLocal ? operation('PUT', target + path`?enable=${String(enable)}&reason=${reason}`, { command }) : { command };
  };
  const deregister =
    isLocal && service !== undefined
      ? {
          effect:
            'The agent forgets the instance with its checks and its sidecar, until a configuration file or a program registers it again.',
          ...operation('PUT', path`/v1/agent/service/deregister/${service.ID}`, {
            command: lictor('services deregister', { id: service.ID }),
          }),
        }
      : {
          effect: `It leaves the catalog with all that belongs to it. If an agent runs on ${node}, that agent registers it again.`,
          ...operation('PUT', '/v1/catalog/deregister', { body: { Node: node, ServiceID: service?.ID } }),
        };
  return (
    <>
      <Action
        needs={needs}
        verb={verb}
        title={`${verb} of ${subject}`}
        {...maintain('')}
        {...(enable && { input: { fields: [{ label: 'Reason' }], apply: maintain } })}
        effect={
          <>
            <p>During maintenance it is critical, so DNS and proxies send it no new traffic.</p>
            {!isLocal && (
              <Notice tone="warn">
                Only the agent of {node} can do this. Run the command there, or open that agent's UI with a token that has agent:read.
              </Notice>
            )}
          </>
        }
      />
      <Action needs={needs} verb="Deregister" title={`Deregister ${subject}`} isDangerous {...deregister} />
    </>
  );
}
