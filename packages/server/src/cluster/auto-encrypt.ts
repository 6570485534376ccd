import { type Clock, isObject, type Logger, type Metrics } from '@lictor/base';
import { trustDomainOf } from '@lictor/pki/internal';
import { type CallOptions, LictorError, METHODS, rejected, type RpcRequest, type ServerRpc } from '@lictor/protocol/internal';
import { readCaConfig, readCaRoots } from '../connect-ca/roots.ts';
import { SigningLimiter } from '../connect-ca/signing-limiter.ts';
import { requireAutoConfig } from '../rpc/endpoints/auto-config/index.ts';
import { requireAllowed } from '../rpc/endpoints/auto-encrypt.ts';
import type { StateStore } from '../state/store.ts';
import type { AgentAdmission, ServedCall } from './network.ts';

export interface EnrollmentOptions {
  readonly datacenter: string;
  /** Whether agents may request certificates (`auto_encrypt.allow_tls`). */
  readonly isAllowed: boolean;
  /** Whether agents may request their configuration with an intro token (`auto_config.authorization.enabled`). Default: false. */
  readonly hasAutoConfig?: boolean;
}

export interface EnrollmentDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  /** Signs the request on this server, or forwards it to the leader. */
  readonly server: ServerRpc;
}

/**
 * The rate limit for all unauthenticated callers of this server together, so that they cannot use up the leader's signing limit, which
 * services share.
 */
const ENROLL_LIMITS = { csrMaxPerSecond: 50, csrMaxConcurrent: 0 };

export interface FollowRootsDeps {
  readonly store: StateStore;
  readonly admission: AgentAdmission;
  readonly logger: Logger;
}

/**
 * Serves callers without a client certificate, which may only request one. Other options of the call, such as a datacenter or a wait time, are
 * ignored.
 * @returns The handler, which throws LictorError with Consul's messages.
 */
export function createEnrollment(options: EnrollmentOptions, { clock, metrics, server }: EnrollmentDeps): ServedCall {
  const limiter = new SigningLimiter(clock);
  const admit = (method: string, request: unknown): ((given: CallOptions) => Promise<unknown>) => {
    if (method === 'AutoEncrypt.Sign') {
      const signRequest = parseSignRequest(request);
      requireAllowed(options.isAllowed, signRequest.datacenter, options.datacenter);
      return (given) => server.call(method, signRequest, given);
    }
    if (method === 'AutoConfig.InitialConfiguration') {
      requireAutoConfig(options.hasAutoConfig === true);
      if (!METHODS[method].isRequest(request)) throw new LictorError('invalid-argument', `malformed request: ${method}`);
      return (given) => server.call(method, request, given);
    }
    throw rejected(`rpc: can't find method ${JSON.stringify(method.slice(0, 80))}`);
  };
  return async ({ method, request, options: { token, signal } }) => {
    const call = admit(method, request);
    metrics.incrCounter('rpc.enroll');
    return limiter.run(ENROLL_LIMITS, () => call({ ...(token !== undefined && { token }), ...(signal !== undefined && { signal }) }));
  };
}

/** @throws LictorError `invalid-argument` */
function parseSignRequest(request: unknown): RpcRequest<'AutoEncrypt.Sign'> {
  if (isObject(request)) {
    const { csr, datacenter } = request;
    if (typeof csr === 'string' && typeof datacenter === 'string') return { csr, datacenter };
  }
  throw new LictorError('invalid-argument', 'AutoEncrypt.Sign takes a CSR and a datacenter');
}

/**
 * Keeps the mesh's roots trusted on the RPC port, so that agents can call with certificates of the mesh's CA.
 * @returns A function that stops following the roots.
 */
export function followMeshRoots(datacenter: string, { store, admission, logger }: FollowRootsDeps): () => void {
  const trust = () => {
    const reader = store.reader();
    const clusterId = readCaConfig(reader)?.ClusterID;
    const roots = readCaRoots(reader);
    if (clusterId === undefined || roots.length === 0) return reader.dependencies();
    try {
      admission.trustMesh({
        trustDomain: trustDomainOf(clusterId),
        datacenter,
        rootPems: roots.map(({ RootCert }) => RootCert),
        intermediatePems: roots.flatMap(({ IntermediateCerts }) => IntermediateCerts ?? []),
      });
    } catch (thrown) {
      // The old roots stay trusted.
      logger.error('Failed to update AutoEncrypt CAPems', { error: LictorError.from(thrown).message });
    }
    return reader.dependencies();
  };
  const waiter = store.notifier.wait(trust(), () => store.notifier.renew(waiter, trust()));
  return () => store.notifier.leave(waiter);
}
