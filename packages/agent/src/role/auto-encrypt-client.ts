import type { HttpsIdentity } from '@lictor/api/internal';
import { AutoEncrypt, type AutoEncryptDeps, type EnrolledIdentity, type EnrollmentKind } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import { LictorError, type ServerRpc } from '@lictor/protocol/internal';
import { createEnrolledCalls, type EnrolledCalls } from '@lictor/server/agent-rpc';
import { serverSourceOf } from '../gossip/servers.ts';
import type { RoleDeps } from './role.ts';
import { rpcTlsOf } from './rpc-tls.ts';
import { resolveServers, type ServerAddresses } from '../gossip/discover.ts';

type Enroll = AutoEncryptDeps['enroll'];

/** What differs between `auto_encrypt` and `auto_config`: how a client gets a certificate while it has none that the servers accept. */
export interface Enrollment {
  readonly kind: EnrollmentKind;
  readonly dnsSans: readonly string[];
  readonly ipSans: readonly string[];
  /** The servers to ask while gossip knows none. */
  servers(): ServerAddresses;
  /** Keeps the identity for the next start. Without it the key stays in memory. */
  readonly store?: { read(): EnrolledIdentity | undefined; write(identity: EnrolledIdentity): void };
  enroll(calls: ReturnType<typeof createEnrolledCalls>, ...request: Parameters<Enroll>): ReturnType<Enroll>;
  /** Runs from the first certificate until the signal aborts. */
  follow?(server: ServerRpc, reenroll: (reason: string) => Promise<void>, signal: AbortSignal): Promise<void>;
}

/** The calls and the certificate of a client that gets its certificate from the servers. */
export interface AutoEncryptClient {
  readonly calls: EnrolledCalls;
  readonly httpsIdentity: HttpsIdentity;
  /**
   * Resolves when the first certificate is in use. Renewals are requested through `server`.
   * @throws LictorError `cancelled` when `stop` is called or `signal` aborts first
   */
  start(server: ServerRpc, signal?: AbortSignal): Promise<void>;
  stop(): void;
}

/** @throws LictorError for TLS files that cannot be used */
export function createAutoEncryptClient(config: RuntimeConfig, lan: GossipPool, enrollment: Enrollment, deps: RoleDeps): AutoEncryptClient {
  const calls = createEnrolledCalls(rpcTlsOf(config, deps.rpcTls), deps);
  const source = serverSourceOf(lan);
  const listeners = new Set<() => void>();
  const stopping = new AbortController();
  let identity: EnrolledIdentity | undefined;
  let autoEncrypt: AutoEncrypt | undefined;

  const addresses = async (): Promise<readonly string[]> => {
    const known = source.servers().map(({ address }) => address);
    return known.length > 0 ? known : resolveServers(enrollment.servers(), deps, stopping.signal);
  };
  const stop = (): void => {
    autoEncrypt?.stop();
    stopping.abort();
  };
  const use = (next: EnrolledIdentity): void => {
    calls.use(next);
    identity = next;
    enrollment.store?.write(next);
    for (const listener of listeners) listener();
  };
  return {
    calls,
    httpsIdentity: {
      current: () => {
        if (identity === undefined) throw new LictorError('unavailable', 'the agent has no certificate yet');
        const { certPem, keyPem, meshCaPems } = identity;
        return { certPem, keyPem, caPems: [...calls.serverCaPems(), ...meshCaPems] };
      },
      onChange: (listener) => {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
    },
    start: async (server, signal) => {
      const { datacenter, nodeName, connect } = config;
      const { kind, dnsSans, ipSans, store } = enrollment;
      autoEncrypt = new AutoEncrypt(
        { kind, datacenter, nodeName, dnsSans, ipSans, rootChangeSpreadMs: connect.leafRootChangeSpreadMs },
        {
          ...deps,
          server,
          addresses,
          use,
          token: deps.agentToken,
          enroll: (address, request, callOptions) => enrollment.enroll(calls, deps.machine.routeTo(address), request, callOptions),
          onServersFound: (listener) => source.onChange(listener),
        },
      );
      signal?.addEventListener('abort', stop, { once: true });
      const started = autoEncrypt.start(store?.read());
      // A signal that has already aborted fires no event.
      if (signal?.aborted) stop();
      await started.finally(() => signal?.removeEventListener('abort', stop));
      void enrollment.follow?.(server, autoEncrypt.reenroll.bind(autoEncrypt), stopping.signal);
    },
    stop,
  };
}

/** Returns undefined without `auto_encrypt.tls`. */
export function createAutoEncryptEnrollment(currentConfig: () => RuntimeConfig): Enrollment | undefined {
  const { autoEncrypt, ports } = currentConfig();
  if (!autoEncrypt.tls) return undefined;
  return {
    kind: 'auto-encrypt',
    dnsSans: autoEncrypt.dnsSans,
    ipSans: autoEncrypt.ipSans,
    servers: () => ({ join: currentConfig().gossip.lan.join.addresses, serverPort: ports.server }),
    enroll: (calls, ...request) => calls.enroll(...request),
  };
}
