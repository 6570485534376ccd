import { experimental } from '@grpc/grpc-js';
import { lazyValue } from '@lictor/base';
import { registerGrpcResolver, resolveHostNow } from '@lictor/base/system';

const toTarget = lazyValue(() => registerGrpcResolver(experimental, 'lictor-check', resolveHostNow));

/** Returns the channel target for the `host:port` of a check. */
export function grpcTargetOf(address: string): string {
  return toTarget()(address);
}
