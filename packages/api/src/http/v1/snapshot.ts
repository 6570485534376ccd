import { finished } from 'node:stream/promises';
import { partsOf } from '@lictor/base';
import { LictorError, UnknownMethodError } from '@lictor/protocol/internal';
import type { ApiDeps } from '../deps.ts';
import { EMPTY_REPLY, GZIP_TYPE, metaHeaders, type Reply, streamReply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';
import { readBody } from '../request/body.ts';
import { readLongUpload } from '../request/long-upload.ts';
import { parseReadParameters, toCallOptions } from '../request/read-options.ts';
import { write, writeOptions } from '../request/write.ts';
import { acl, type Route } from '../routing/route.ts';

/** /v1/snapshot. */
export const snapshotRoutes = [
  { method: 'GET', path: '/v1/snapshot', acl: acl.server('acl', 'write'), handle: save, streams: true },
  { method: 'PUT', path: '/v1/snapshot', acl: acl.server('acl', 'write'), handle: restore },
] as const satisfies readonly Route[];

/** Limits the archive for servers without transfers, which take it in one call. */
const WHOLE_MAX_BYTES = 512 * 1024 * 1024;
/** Each part of an upload costs a round trip. */
const PART_BYTES = 1024 * 1024;
const NOTHING = new Uint8Array(0);

/** After a failure the connection is closed without the last chunk, so that the client notices. */
async function save(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const ended = new AbortController();
  const options = toCallOptions(request, { ...parseReadParameters(request), minIndex: 0 });
  const signal = AbortSignal.any([request.signal, ended.signal]);
  const download = await deps.server.call('Snapshot.Download', {}, { ...options, signal }).catch(unlessUnknown);
  if (download === undefined) {
    const { value, meta } = await deps.server.call('Snapshot.Save', {}, options);
    return {
      status: 200,
      contentType: GZIP_TYPE,
      headers: metaHeaders(meta),
      body: Buffer.from(value.buffer, value.byteOffset, value.length),
    };
  }
  const reply = streamReply(GZIP_TYPE, async (sink) => {
    try {
      for (let part = await download.value(NOTHING); part.length > 0; part = await download.value(NOTHING)) await sink.send(part);
    } finally {
      ended.abort();
    }
  });
  return { ...reply, headers: metaHeaders(download.meta) };
}

async function restore(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const ended = new AbortController();
  try {
    const upload = await deps.server.call('Snapshot.Upload', {}, { ...writeOptions(request), signal: ended.signal }).catch(unlessUnknown);
    if (upload === undefined) return await restoreWhole(request, deps);
    for await (const { bytes } of partsOf(readLongUpload(request.message), PART_BYTES)) if (bytes.length > 0) await upload.value(bytes);
    request.appliedIndex = await upload.value(NOTHING);
    return EMPTY_REPLY;
  } catch (error) {
    ended.abort();
    // Many clients read the answer only after they have sent everything.
    const { message } = request;
    if (!('body' in message) && LictorError.from(error).code !== 'too-large') await finished(message.resume()).catch(() => undefined);
    throw error;
  } finally {
    ended.abort();
  }
}

async function restoreWhole(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const tooLarge = (): string => `Snapshot too large, max size: ${WHOLE_MAX_BYTES} bytes. Servers of a newer version take any size.`;
  await write('Snapshot.Restore', { archive: await readBody(request.message, WHOLE_MAX_BYTES, tooLarge) }, request, deps);
  return EMPTY_REPLY;
}

function unlessUnknown(thrown: unknown): undefined {
  if (!(thrown instanceof UnknownMethodError)) throw thrown;
  return undefined;
}
