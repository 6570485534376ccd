import { isObject } from '@lictor/base';
import { float, integer, list, object, optional, port, type Schema, string } from '../schema/index.ts';

/** The role of an AI workload and its settings (Consul 2.x), with the field names of Consul's Go client. Unset fields are omitted. */
export type ServiceAi = Readonly<Record<string, unknown>>;

const fields = object({
  /** `inference-model`, `mcp-server` or `ai-agent`. Each role has one of the blocks below. */
  Role: string(),
  InferenceModel: optional(
    object({ Protocol: string(), Path: string(), Defaults: optional(object({ MaxTokens: integer(), Temperature: float() })) }),
  ),
  MCPServer: optional(object({ Transport: string(), Path: string(), ProtocolVersion: string() })),
  Agent: optional(
    object({
      Inference: optional(object({ Specialization: list(string()), Vendor: string() })),
      MCP: optional(object({ Port: port(), HITL: optional(object({ Port: port(), ApprovalTimeout: string() })) })),
      RateLimits: optional(object({ ToolCallsPerMinute: integer(), ToolCallsPerHour: integer() })),
      Interceptor: optional(object({ Port: port() })),
    }),
  ),
});

export const serviceAi: Schema<ServiceAi> = {
  goType: 'api.AgentServiceAI',
  type: { kind: 'record', item: { kind: 'opaque' } },
  zero: () => ({}),
  decode: (value, context) => withoutZeros(fields.decode(value, context)),
};

function withoutZeros(value: object): ServiceAi {
  const kept = Object.entries(value).filter(
    ([, member]) => member !== '' && member !== 0 && !(Array.isArray(member) && member.length === 0),
  );
  return Object.fromEntries(kept.map(([name, member]: [string, unknown]) => [name, isObject(member) ? withoutZeros(member) : member]));
}
