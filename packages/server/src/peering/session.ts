import { sleep } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol/internal';
import type { PeeringRow } from '../state/tables/peerings.ts';
import { commit, type PeeringContext } from './context.ts';
import { Exporter } from './exporter.ts';
import { Importer } from './importer.ts';
import { STREAM_HEARTBEAT_MS } from './limits.ts';
import type { PeeringStream } from './stream.ts';

/**
 * Exports and imports services on an open stream; the dialling and the accepting side run the same code. It resolves when the peer has
 * deleted the peering.
 * @throws the reason why the stream has ended, after the last import has been committed or has failed
 */
export async function runPeeringSession(peering: PeeringRow, stream: PeeringStream, context: PeeringContext): Promise<void> {
  const fail = (error: unknown): void => stream.close(error);
  try {
    await commit(context, 'peering.state', { id: peering.ID, state: 'ACTIVE' });
    context.logger.info('the stream to a peer is open', { peer: peering.Name });
    new Exporter(peering, stream, context).run().catch(fail);
    sendHeartbeats(stream, context).catch(fail);
    await receiveUntilTerminated(stream, new Importer(peering, context, stream.closed), new SliceQueue(context.clock));
  } finally {
    stream.close();
  }
}

async function sendHeartbeats(stream: PeeringStream, { clock }: PeeringContext): Promise<never> {
  for (;;) {
    await stream.send({ type: 'heartbeat' });
    await sleep(clock, STREAM_HEARTBEAT_MS, stream.closed);
  }
}

async function receiveUntilTerminated(stream: PeeringStream, importer: Importer, slices: SliceQueue): Promise<void> {
  for (;;) {
    const message = await stream.receive();
    if (message.type === 'terminate') return;
    if (message.type === 'cluster') await importer.applyCluster(message);
    else if (message.type === 'exports') await importer.applyExports(message.services);
    else if (message.type === 'service') await importer.applyService(message);
    else if (message.type === 'instances') await importer.applyInstances(message);
    else if (message.type !== 'heartbeat' && message.type !== 'unknown') {
      throw new LictorError('invalid-argument', `the peer has sent "${message.type}" on an open stream`);
    }
    // Without time slices, a run of buffered messages that cause no proposal would block the event loop.
    await slices.turn();
  }
}
