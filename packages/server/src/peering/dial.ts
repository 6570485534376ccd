import { shuffled } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { addressesOfAcceptor, findMeshGateways, lanAddressOf, peersThroughGateways } from '../queries/peering-addresses.ts';
import type { Acceptor, ClusterIdentity } from '../state/tables/peerings.ts';
import type { PeeringContext } from './context.ts';
import type { PeeringMessage } from './messages.ts';
import { PeeringStream } from './stream.ts';
import { isDialable } from './validate.ts';

const MAX_REASON_LENGTH = 200;

/**
 * Sends the first message of a stream to each address in turn until the peer's leader answers. Its followers fail the TLS handshake,
 * because only the leader has a peering certificate.
 * @throws LictorError `permission-denied` when the peer refuses, `unavailable` when no address answers
 */
export async function handshake(
  { acceptor, cluster }: { readonly acceptor: Acceptor; readonly cluster: ClusterIdentity },
  request: PeeringMessage<'exchange' | 'open'>,
  context: PeeringContext,
  signal: AbortSignal,
): Promise<{ readonly stream: PeeringStream; readonly answer: PeeringMessage }> {
  const failures: string[] = [];
  for (const address of addressesToDial(acceptor, context)) {
    if (signal.aborted) break;
    const stream = new PeeringStream(context.dial(address, cluster), context.clock, signal);
    const [answer] = await Promise.all([stream.receive(), stream.send(request)]).catch((error: unknown) => {
      failures.push(`${address}: ${printable(LictorError.from(error).message)}`);
      return [];
    });
    if (answer !== undefined && answer.type !== 'refused') return { stream, answer };
    stream.close();
    if (answer !== undefined) throw new LictorError('permission-denied', printable(answer.reason));
  }
  throw new LictorError('unavailable', `the leader of the peer cannot be reached: ${failures.join('; ')}`);
}

/** As in Consul, the peer is dialled directly while this cluster has no mesh gateway. */
function addressesToDial(acceptor: Acceptor, { store, random }: PeeringContext): readonly string[] {
  const reader = store.reader();
  const gateways = peersThroughGateways(reader) ? findMeshGateways(reader).map(lanAddressOf).filter(isDialable) : [];
  return shuffled(gateways.length > 0 ? gateways : addressesOfAcceptor(acceptor), random);
}

/** Truncates text from a peer and replaces its control characters, because the text appears in logs and terminals. */
function printable(text: string): string {
  return text.slice(0, MAX_REASON_LENGTH).replaceAll(/[^ -~]/g, '?');
}
