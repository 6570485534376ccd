import { lookup } from 'node:dns/promises';
import type { HttpsIdentity } from '@lictor/api';
import { AutoEncrypt, enrollAddresses, type EnrolledIdentity } from '@lictor/client-agent/internal';
import type { RuntimeConfig } from '@lictor/config';
import type { GossipPool } from '@lictor/gossip';
import { LictorError, type ServerRpc } from '@lictor/protocol';
import { createEnrolledCalls, type EnrolledCalls } from '@lictor/server/agent-rpc';
import { discoverAddresses } from '../gossip/discover.ts';
import { serverSourceOf } from '../gossip/servers.ts';
import type { RoleDeps } from './role.ts';
import { rpcTlsOf } from './rpc-tls.ts';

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
export function createAutoEncryptClient(config: RuntimeConfig, lan: GossipPool, deps: RoleDeps): AutoEncryptClient {
  const calls = createEnrolledCalls(rpcTlsOf(config, deps.rpcTls), deps);
  const source = serverSourceOf(lan);
  const listeners = new Set<() => void>();
  const stopping = new AbortController();
  let identity: EnrolledIdentity | undefined;
  let autoEncrypt: AutoEncrypt | undefined;

  const addresses = async (): Promise<readonly string[]> => {
    const known = source.servers().map(({ address }) => address);
    if (known.length > 0) return known;
    const join = await discoverAddresses(config.gossip.lan.join.addresses, deps, stopping.signal);
    return enrollAddresses({ join, serverPort: config.ports.server, resolve: resolveHost });
  };
  const stop = (): void => {
    autoEncrypt?.stop();
    stopping.abort();
  };
  const use = (next: EnrolledIdentity): void => {
    calls.use(next);
    identity = next;
    for (const listener of listeners) listener();
  };
  return {
    calls,
    httpsIdentity: {
      current: () => {
        if (identity === undefined) throw new LictorError('unavailable', 'the agent has no certificate yet');
        const { certPem, keyPem, manualCaPems, meshCaPems } = identity;
        return { certPem, keyPem, caPems: [...manualCaPems, ...meshCaPems] };
      },
      onChange: (listener) => {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
    },
    start: async (server, signal) => {
      const { datacenter, nodeName, autoEncrypt: options, connect } = config;
      const { dnsSans, ipSans } = options;
      autoEncrypt = new AutoEncrypt(
        { datacenter, nodeName, dnsSans, ipSans, rootChangeSpreadMs: connect.leafRootChangeSpreadMs },
        {
          ...deps,
          server,
          addresses,
          use,
          token: deps.agentToken,
          enroll: (address, request, callOptions) => calls.enroll(deps.machine.routeTo(address), request, callOptions),
          onServersFound: (listener) => source.onChange(listener),
        },
      );
      signal?.addEventListener('abort', stop, { once: true });
      const started = autoEncrypt.start();
      // A signal that has already aborted fires no event.
      if (signal?.aborted) stop();
      await started.finally(() => signal?.removeEventListener('abort', stop));
    },
    stop,
  };
}

async function resolveHost(host: string): Promise<readonly string[]> {
  return (await lookup(host, { all: true })).map(({ address }) => address);
}
