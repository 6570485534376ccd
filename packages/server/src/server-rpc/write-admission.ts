import { FairQueue } from '@lictor/base';
import { cancelled, retryLater, rulesOf, WRITE_ADMISSION, WRITE_OVERHEAD_BYTES } from '@lictor/protocol/internal';
import type { ServerRpcCall, ServerRpcDeps, ServerRpcHandler } from './protocol.ts';

/** Carries out a call that has come from `peer` in a request of so many bytes. */
export type AdmittingHandler = (call: ServerRpcCall, peer: string, bytes: number) => Promise<unknown>;

/** Sessions and certificates expire unless these writes arrive, and operators repair a cluster by them. */
const NEVER_WAITS = /^(?:Session\.Renew$|ConnectCA\.|AutoEncrypt\.|Operator\.|Snapshot\.)/;

/**
 * Makes the writes of other agents take turns. Each agent admits its own callers, but a storm through many of them would still put all of their
 * writes before that of a quiet caller. A caller is a peer with a token.
 */
export function admitWrites(handler: ServerRpcHandler, { clock, metrics }: ServerRpcDeps): AdmittingHandler {
  const queue = new FairQueue(WRITE_ADMISSION, clock);
  const write: AdmittingHandler = async (call, peer, bytes) => {
    const { token, signal } = call.options;
    const admitted = queue.admit(`${peer} ${token?.reveal() ?? ''}`, WRITE_OVERHEAD_BYTES + bytes);
    const permit = admitted instanceof Promise ? await admitted : admitted;
    if (permit === undefined) {
      metrics.incrCounter('rpc.peer.overloaded');
      throw retryLater();
    }
    try {
      if (signal?.aborted === true) throw cancelled();
      return await handler(call);
    } finally {
      permit.release();
    }
  };
  return (call, peer, bytes) =>
    rulesOf(call.method)?.kind === 'write' && !NEVER_WAITS.test(call.method) ? write(call, peer, bytes) : handler(call);
}
