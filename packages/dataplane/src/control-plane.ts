import { status } from '@grpc/grpc-js';
import { messageOf } from '@lictor/base';
import { withInstance } from '@lictor/mesh/internal';
import { applyChange, type ProxySnapshot, type Secret } from '@lictor/protocol/internal';
import type { SnapshotControlPlane } from '@lictor/proxy/internal';
import { type ServerClient, statusOf } from './server-client.ts';
import type { ServerLink } from './server-link.ts';
import { type DataplaneSettings, nodeOf } from './settings.ts';

/** Returns what one built-in proxy asks of its agent elsewhere, as calls to the link's current server. */
export function controlPlaneAt(link: Pick<ServerLink, 'next'>, settings: DataplaneSettings): SnapshotControlPlane {
  const Node = nodeOf(settings);
  const nextServer = async (signal: AbortSignal): Promise<ServerClient> => {
    const server = await link.next(signal);
    if (server === undefined) throw signal.reason;
    return server;
  };
  /** The tokens of the first and of the last stream that was denied since the last snapshot. */
  let denied: { readonly first: Secret; readonly last: Secret } | undefined;
  return {
    async *open({ ProxyID }, signal) {
      for (;;) {
        const server = await nextServer(signal);
        const { token } = server;
        let snapshot: ProxySnapshot | undefined;
        try {
          for await (const change of server.follow('WatchSnapshots', { Node, ProxyID }, signal)) {
            denied = undefined;
            yield (snapshot = applyChange(snapshot, change));
          }
          return;
        } catch (error) {
          if (statusOf(error) === status.PERMISSION_DENIED) denied = { first: denied?.first ?? token, last: token };
          // A move to another server is no failure of the proxy.
          if (!server.isAbandoned) throw error;
        }
      }
    },
    // A token that has vanished is an outage. One that lacks the service is refused, unless a new login may still bring it.
    refusalOf: (error) => {
      const isFinal = settings.credentialType !== 'login' || denied?.first !== denied?.last;
      return statusOf(error) === status.PERMISSION_DENIED && isFinal ? messageOf(error) : undefined;
    },
    executeQuery: async (NameOrID, Datacenter, signal) => {
      const server = await nextServer(signal);
      try {
        return (await server.ask('ExecuteQuery', { Node, NameOrID, Datacenter }, signal)).Nodes;
      } catch (error) {
        if (statusOf(error) === status.NOT_FOUND) return [];
        throw error;
      }
    },
    lookUpInstance: async (Address, Port, signal) =>
      (await (await nextServer(signal)).ask('LookUpInstance', { Address, Port }, signal)).Services,
    reportTraffic: async (report, signal) => {
      const server = await nextServer(signal);
      try {
        await server.ask('ReportTraffic', withInstance(report, { Node }), signal);
        return 'taken';
      } catch (error) {
        if (statusOf(error) === status.PERMISSION_DENIED || statusOf(error) === status.INVALID_ARGUMENT) return 'refused';
        throw error;
      }
    },
  };
}
