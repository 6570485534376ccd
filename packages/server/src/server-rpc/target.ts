import { experimental } from '@grpc/grpc-js';
import { lazyValue } from '@lictor/base';
import { registerGrpcResolver, resolveHost } from '@lictor/base/system';

const toTarget = lazyValue(() => registerGrpcResolver(experimental, 'lictor-dns', resolveHost));

/** Returns the channel target for a `host:port` whose host may be a name. During a DNS outage it leads to the last known addresses. */
export function grpcTargetOf(address: string): string {
  return toTarget()(address);
}
