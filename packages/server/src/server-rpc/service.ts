import * as grpc from '@grpc/grpc-js';
import { PartialValueBudget } from './assembler.ts';
import { DEFAULT_SERVER_RPC_LIMITS, type ServerRpcLimits } from './limits.ts';
import { CALLS, CLUSTER_METADATA, type ServerRpcDeps, type ServerRpcHandler, type ServerRpcStream } from './protocol.ts';
import { ServedStream } from './served-stream.ts';
import { SlicedCodec } from './sliced-codec.ts';
import { admitWrites } from './write-admission.ts';

export interface ServerRpcServiceOptions {
  /** The gRPC method to serve: `CALLS` when absent. */
  readonly calls?: grpc.MethodDefinition<Buffer, Buffer>;
  /** The cluster of this server, empty while it belongs to none. Callers that expect another cluster are refused. */
  readonly clusterId?: () => string;
  /** Returns why the caller may not call, or undefined when it may. */
  readonly authorize?: (call: ServerRpcStream) => string | undefined;
  readonly limits?: Partial<ServerRpcLimits>;
}

/** A service to be added to a gRPC server with `addService`. */
export interface ServerRpcService {
  readonly definition: grpc.ServiceDefinition;
  readonly implementation: grpc.UntypedServiceImplementation;
  /** Refuses new streams and calls; resolves when all calls that may change something have been answered. */
  readonly drain: () => Promise<void>;
  /** Ends all streams and refuses new ones; the signals of calls in progress abort. */
  readonly close: () => void;
}

interface CallStatus {
  readonly code: grpc.status;
  readonly details: string;
}

const STOPPED: CallStatus = { code: grpc.status.UNAVAILABLE, details: 'this server is shutting down' };

export function createServerRpcService(options: ServerRpcServiceOptions, handler: ServerRpcHandler, deps: ServerRpcDeps): ServerRpcService {
  const limits = { ...DEFAULT_SERVER_RPC_LIMITS, ...options.limits };
  const budget = new PartialValueBudget(limits.maxPartialBytes);
  const codec = new SlicedCodec(budget, deps.clock);
  const admitting = admitWrites(handler, deps);
  const streams = new Set<ServedStream>();
  let isClosed = false;

  const serve = (call: ServerRpcStream): void => {
    // An error without a listener would end the process.
    call.on('error', () => undefined);
    const refusal = isClosed ? STOPPED : refusalOf(call, options, deps);
    if (refusal !== undefined) {
      call.emit('error', refusal);
      return;
    }
    const stream = new ServedStream(call, admitting, { limits, budget, codec }, deps, () => streams.delete(stream));
    streams.add(stream);
    stream.start();
  };

  return {
    definition: { calls: options.calls ?? CALLS },
    implementation: { calls: serve },
    drain: async () => {
      isClosed = true;
      await Promise.all([...streams].map((stream) => stream.drain()));
    },
    close: () => {
      isClosed = true;
      for (const stream of streams) stream.end(STOPPED);
    },
  };
}

/**
 * Returns the status with which the stream is refused, if any. Authorisation is checked first, so that unauthorised callers do not learn
 * the cluster's id.
 */
function refusalOf(call: ServerRpcStream, options: ServerRpcServiceOptions, deps: ServerRpcDeps): CallStatus | undefined {
  const denied = denialOf(call, options, deps);
  if (denied !== undefined) {
    deps.metrics.incrCounter('rpc.peer.denied');
    return { code: grpc.status.PERMISSION_DENIED, details: denied };
  }
  const own = options.clusterId?.() ?? '';
  const [theirs] = call.metadata.get(CLUSTER_METADATA);
  if (own === '' || theirs === undefined || theirs === own) return undefined;
  deps.metrics.incrCounter('rpc.peer.rejected');
  return { code: grpc.status.FAILED_PRECONDITION, details: `this server belongs to cluster ${own}, not ${String(theirs)}` };
}

/** Why the caller may not call. An error while checking counts as a denial. */
function denialOf(call: ServerRpcStream, { authorize }: ServerRpcServiceOptions, { logger }: ServerRpcDeps): string | undefined {
  try {
    return authorize?.(call);
  } catch (error) {
    logger.error('authorising an RPC caller failed', { peer: call.getPeer(), error });
    return 'not authorised';
  }
}
