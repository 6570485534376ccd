import * as grpc from '@grpc/grpc-js';
import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import { encodePem, findPemSections } from '@lictor/pki/internal';
import {
  type AutoConfigReply,
  type AutoConfigRequest,
  type CallOptions,
  LictorError,
  type RpcMethod,
  type RpcReply,
  type RpcRequest,
  type Secret,
} from '@lictor/protocol/internal';
import type { RemoteCalls } from './forward/forwarder.ts';
import { AGENT_CALLS, ENROLL_CALLS, ENROLL_LIMITS, ServerRpcClient } from './server-rpc/index.ts';
import { AgentTls, enrollTls, loadRpcTlsFiles, type RpcTlsConfig, type RpcTlsMaterial } from './tls/index.ts';

export interface AgentCallsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The source of jitter for the pauses before a reconnect. Default: the operating system's. */
  readonly random?: Random;
}

/** @deprecated Use `AgentCallsDeps`. */
export type AgentCallsPorts = AgentCallsDeps;

/** A client agent's streams to servers, one for each server that it calls. */
export interface AgentCalls extends RemoteCalls {
  /**
   * Uses other certificates and CAs for new streams. Without `material` the files are read again.
   * @throws LictorError when the new certificates cannot be used; the old ones then stay in use
   */
  reloadTls(material?: RpcTlsMaterial): void;
  /** Ends the subscriptions at all other servers, so that their subscribers read again. */
  keepSubscriptionsAt?(address: string): void;
  close(): void;
}

/** The certificate that an agent got from the servers, with the settings to call them. */
export interface AgentIdentity {
  /** The certificate, followed by the intermediates. */
  readonly certPem: string;
  readonly keyPem: Secret;
  /** PEM of the CAs that issue the servers' certificates. */
  readonly manualCaPems: readonly string[];
  readonly verifiesServerHostname: boolean;
}

/** The streams of a client agent with `auto_encrypt`, which gets its certificate from the servers. */
export interface EnrolledCalls extends AgentCalls {
  /**
   * Requests a certificate from the server at `address`, without sending one.
   * @throws LictorError `unavailable` when the server cannot be reached or verified, or the server's error
   */
  enroll(
    address: string,
    request: RpcRequest<'AutoEncrypt.Sign'>,
    options: { readonly token: Secret; readonly signal: AbortSignal },
  ): Promise<RpcReply<'AutoEncrypt.Sign'>>;
  /** Uses the identity for new streams. @throws LictorError `invalid-argument`; the previous identity then stays in use */
  use(identity: AgentIdentity): void;
}

/** The call of a client agent with `auto_config`. */
interface IntroducingCalls {
  /** Presents an intro token to the server at `address`, without a certificate. @throws LictorError as `enroll` */
  introduce(address: string, request: AutoConfigRequest, signal: AbortSignal): Promise<AutoConfigReply>;
}

/** @throws LictorError when the TLS files cannot be used */
export function createAgentCalls(tls: RpcTlsConfig | null, deps: AgentCallsDeps): AgentCalls {
  const secured = tls === null ? undefined : new AgentTls(tls.options, tls.material ?? loadRpcTlsFiles(tls.files, deps, tls.options));
  const credentials = secured?.channelCredentials ?? grpc.credentials.createInsecure();
  const client = new ServerRpcClient({ calls: AGENT_CALLS, credentials: () => credentials }, deps);
  return {
    call: (address, method, request, options) => client.call(address, method, request, options),
    reloadTls: (material) => {
      if (tls !== null) secured?.replace(material ?? loadRpcTlsFiles(tls.files, deps, tls.options));
    },
    keepSubscriptionsAt: (address) => client.keepSubscriptionsAt(address),
    close: () => client.close(),
  };
}

/**
 * Creates the calls of an agent with `auto_encrypt`. Servers are verified with the CAs that `serverCaPems` returns, never with the mesh's CA,
 * which issues certificates only for services and agents.
 * @throws LictorError when the TLS files cannot be used
 */
export function createEnrolledCalls(
  { options, files, material: given }: RpcTlsConfig,
  deps: AgentCallsDeps,
): EnrolledCalls & IntroducingCalls & { serverCaPems(): readonly string[] } {
  let own = given ?? loadRpcTlsFiles(files, deps, options);
  let enrollChannel = enrollTls(options, own);
  let identity: AgentIdentity | undefined;
  let tls: AgentTls | undefined;
  // The client is replaced only when the rules of verification change, so that a renewed certificate does not close open streams.
  let client: ServerRpcClient | undefined;

  // The servers' list of CAs dates from the enrolment, so it must not bring back a CA that the operator has since removed from the files.
  let everInFiles = certificatesIn(own.caPems);

  /** A certificate in the files has priority over the one from the servers, as in Consul. */
  const materialOf = (read: RpcTlsMaterial, { certPem, keyPem, manualCaPems }: AgentIdentity): RpcTlsMaterial => {
    const caPems = read.caPems.length === 0 ? manualCaPems : [...read.caPems, ...certificatesIn(manualCaPems).difference(everInFiles)];
    return read.certPem === '' ? { caPems, certPem, keyPem } : { ...read, caPems };
  };

  const apply = (next: AgentIdentity, material: RpcTlsMaterial): void => {
    const isSameRule = identity?.verifiesServerHostname === next.verifiesServerHostname;
    if (tls !== undefined && isSameRule) {
      tls.replace(material);
    } else {
      const verifyServerHostname = options.verifyServerHostname || next.verifiesServerHostname;
      const renewed = new AgentTls({ ...options, verifyOutgoing: true, verifyServerHostname }, material);
      const before = client;
      tls = renewed;
      client = new ServerRpcClient({ calls: AGENT_CALLS, credentials: () => renewed.channelCredentials }, deps);
      before?.close();
    }
    identity = next;
  };

  const callWithoutCertificate = async <M extends RpcMethod>(address: string, method: M, request: RpcRequest<M>, given: CallOptions) => {
    const enrollClient = new ServerRpcClient({ calls: ENROLL_CALLS, credentials: () => enrollChannel, limits: ENROLL_LIMITS }, deps);
    try {
      return (await enrollClient.call(address, method, request, given)) as RpcReply<M>;
    } finally {
      enrollClient.close();
    }
  };

  return {
    call: async (address, method, request, callOptions) => {
      if (client === undefined) throw new LictorError('unavailable', 'rpc error getting client: the agent has no certificate yet');
      return client.call(address, method, request, callOptions);
    },
    enroll: (address, request, callOptions) => callWithoutCertificate(address, 'AutoEncrypt.Sign', request, callOptions),
    introduce: async (address, request, signal) =>
      (await callWithoutCertificate(address, 'AutoConfig.InitialConfiguration', request, { signal })).value,
    serverCaPems: () => (identity === undefined ? own : materialOf(own, identity)).caPems,
    use: (next) => apply(next, materialOf(own, next)),
    reloadTls: (material) => {
      const read = material ?? loadRpcTlsFiles(files, deps, options);
      const channel = enrollTls(options, read);
      if (identity !== undefined) apply(identity, materialOf(read, identity));
      own = read;
      everInFiles = everInFiles.union(certificatesIn(read.caPems));
      enrollChannel = channel;
    },
    keepSubscriptionsAt: (address) => client?.keepSubscriptionsAt(address),
    close: () => client?.close(),
  };
}

/** Lists the certificates in PEM bundles in one spelling, because the same CA may have other line breaks in another file. */
function certificatesIn(bundles: readonly string[]): Set<string> {
  const sections = findPemSections(Buffer.from(bundles.join('\n')));
  return new Set(sections.flatMap(({ label, der }) => (label === 'CERTIFICATE' && der !== undefined ? encodePem(label, der) : [])));
}
