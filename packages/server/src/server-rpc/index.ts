export { ServerRpcClient, type ServerRpcClientOptions } from './client.ts';
export { DEFAULT_SERVER_RPC_LIMITS, ENROLL_LIMITS, GOSSIP_LIMITS, type ServerRpcLimits } from './limits.ts';
export { RpcListener, type RpcListenerOptions } from './listener.ts';
export {
  AGENT_CALLS,
  ENROLL_CALLS,
  ENROLL_PREFACE,
  GOSSIP_CALLS,
  type ServerRpcCall,
  type ServerRpcDeps,
  type ServerRpcHandler,
  type ServerRpcStream,
} from './protocol.ts';
export { createServerRpcService, type ServerRpcService, type ServerRpcServiceOptions } from './service.ts';
