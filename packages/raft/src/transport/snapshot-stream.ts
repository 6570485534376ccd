import { once } from 'node:events';
import { type Client, type Metadata, type ServerDuplexStream, status } from '@grpc/grpc-js';
import { messageOf } from '@lictor/base';
import type { SnapshotMeta } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import type { Message, SnapshotRequest } from '../core/message.ts';
import type { SnapshotReceiver, StoredSnapshot } from '../driver/ports.ts';
import { decodeFrame, encodeFrame } from './codec.ts';
import { SNAPSHOT } from './protocol.ts';

const OFFSET_BYTES = 8;
const PART_BYTES = 256 * 1024;

/** Resolves when the whole snapshot has been delivered, and rejects otherwise. */
export async function sendSnapshot(client: Client, metadata: Metadata, message: SnapshotRequest, snapshot: StoredSnapshot): Promise<void> {
  const { path, requestSerialize, responseDeserialize } = SNAPSHOT;
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  const failed = new Promise<never>((_, reject) => call.once('error', reject));
  failed.catch(() => undefined);
  const answers = (call as AsyncIterable<Buffer>)[Symbol.asyncIterator]();
  call.write(encodeFrame([{ ...message, snapshot: snapshot.meta }]));
  const offset = await Promise.race([answers.next(), failed]);
  if (offset.done === true || offset.value.length !== OFFSET_BYTES) throw new Error('the peer did not send the start offset');
  for await (const chunk of snapshot.read(Number(offset.value.readBigUInt64BE()))) {
    for (let at = 0; at < chunk.length; at += PART_BYTES) {
      if (!call.write(Buffer.from(chunk.subarray(at, at + PART_BYTES)))) await Promise.race([once(call, 'drain'), failed]);
    }
  }
  call.end();
  const done = await Promise.race([answers.next(), failed]);
  if (done.done === true) throw new Error('the peer did not confirm the snapshot');
}

/** Receives one snapshot. Resolves with the message that the caller must then handle. */
export async function receiveSnapshot(
  call: ServerDuplexStream<Buffer, Buffer>,
  open: (meta: SnapshotMeta) => Promise<SnapshotReceiver>,
): Promise<Message> {
  let receiver: SnapshotReceiver | undefined;
  try {
    let message: SnapshotRequest | undefined;
    // Keep the call open after the last chunk, since the answer follows it.
    for await (const chunk of call.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      if (message !== undefined && receiver !== undefined) {
        await receiver.append(chunk);
        continue;
      }
      const [first] = decodeFrame(chunk);
      if (first?.type !== 'snapshot') throw new RaftError('corrupt', 'not a snapshot');
      message = first;
      receiver = await open(message.snapshot);
      const offset = Buffer.alloc(OFFSET_BYTES);
      offset.writeBigUInt64BE(BigInt(receiver.offset));
      call.write(offset);
    }
    if (message === undefined || receiver === undefined || call.cancelled) throw new Error('the sender closed the stream');
    await receiver.finish();
    call.write(Buffer.alloc(0));
    call.end();
    return message;
  } catch (error) {
    await receiver?.close();
    call.emit('error', { code: status.ABORTED, details: messageOf(error) });
    throw error;
  }
}
