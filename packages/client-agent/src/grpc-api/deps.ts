import type { Secret } from '@lictor/protocol';
import type { GrpcPortsDeps } from '../grpc/ports.ts';
import type { AdsDeps } from '../xds/service.ts';

/** The dependencies of the gRPC API. */
export interface GrpcApiDeps extends GrpcPortsDeps, Omit<AdsDeps, 'slices' | 'buildResources'> {
  readonly defaultToken: () => Secret;
}
