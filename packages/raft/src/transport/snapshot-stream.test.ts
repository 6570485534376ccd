import { once } from 'node:events';
import { Readable } from 'node:stream';
import { Client, credentials, Metadata, type ServerDuplexStream, status } from '@grpc/grpc-js';
import { pack } from 'msgpackr/pack';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EMPTY_MEMBERSHIP } from '../core/membership.ts';
import { MemorySnapshotStore } from '../storage/memory-snapshot-store.ts';
import { encodeFrame } from './codec.ts';
import { GRPC_CHANNEL_OPTIONS } from './grpc-transport.ts';
import { SNAPSHOT } from './protocol.ts';
import { receiveSnapshot, sendSnapshot } from './snapshot-stream.ts';
import { listening } from './testing/listening.ts';

const META = { index: 5, term: 2, membership: EMPTY_MEMBERSHIP };
const ENVELOPE = { from: 'a', to: 'b', term: 2 };

async function clientOf(serve: (call: ServerDuplexStream<Buffer, Buffer>) => void): Promise<Client> {
  const peer = await listening();
  peer.server.addService({ snapshot: SNAPSHOT }, { snapshot: serve });
  const client = new Client(peer.address, credentials.createInsecure(), GRPC_CHANNEL_OPTIONS);
  onTestFinished(() => {
    client.close();
    peer.stop();
  });
  return client;
}

describe('the transfer of a snapshot', () => {
  it.each([
    ['did not send the start offset', 3],
    ['did not confirm the snapshot', 8],
  ])('fails for its sender when the peer %s', async (text, offsetBytes) => {
    const client = await clientOf((call) => {
      call.write(Buffer.alloc(offsetBytes));
      call.resume().on('end', () => call.end());
    });
    const snapshot = await new MemorySnapshotStore().save(META, Readable.from([]));
    await expect(sendSnapshot(client, new Metadata(), { type: 'snapshot', ...ENVELOPE, snapshot: META }, snapshot)).rejects.toThrow(text);
  });

  it.each([
    ['not a snapshot', [encodeFrame([{ type: 'timeout-now', ...ENVELOPE }])]],
    ['raft message: no list', [pack([[2, 'a', 'b', 2, 0, 0, 0, 'entries']])]],
    ['the sender closed the stream', []],
  ])('is aborted by its receiver with "%s"', async (details, frames) => {
    const client = await clientOf(
      (call) => void receiveSnapshot(call, (meta) => new MemorySnapshotStore().receive(meta)).catch(() => undefined),
    );
    const call = client.makeBidiStreamRequest(SNAPSHOT.path, SNAPSHOT.requestSerialize, SNAPSHOT.responseDeserialize);
    for (const frame of frames) call.write(frame);
    expect(await once(call.end().resume(), 'error')).toMatchObject([{ code: status.ABORTED, details }]);
  });
});
