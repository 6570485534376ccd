/// <reference types="node" preserve="true" />
/** The production implementations of the ports. The core packages use the real clock and random source nowhere else. */
export { acceptInBatches } from './node-internals/accept-in-batches.ts';
export { AppendFile } from './append-file.ts';
export { syncFolderIfSupported, writeFileAtomic } from './atomic-file.ts';
export { systemClock } from './clock.ts';
export { takesReservedDescriptor } from './descriptors.ts';
export { freePort, isPortFree } from './free-ports.ts';
export { keepProcessAlive } from './keep-alive.ts';
export { killGroup } from './kill-group.ts';
export { loadDropPageCache, loadMallocTrim } from './libc.ts';
export { linesOf } from './lines.ts';
export { malformedAnswerText, readAnswer, refusedAnswerBytes } from './http-answer.ts';
export type { DatagramPeer, DatagramSocket } from './network/datagram-socket.ts';
export { type DatagramOptions, openDatagrams, openReplySocket } from './network/datagrams.ts';
export { registerGrpcResolver } from './network/grpc-resolver.ts';
export type { ResolveHost } from './network/host-cache.ts';
export { isLinkLocal } from './network/link-local.ts';
export { type ListenTarget, startListening } from './network/listen.ts';
export { refusedCertificateOf } from './network/refused-certificate.ts';
export { lookupHost, lookupWith, preferIpv4, resolveHost, resolveHostNow } from './network/resolve.ts';
export {
  bindToAsyncContext,
  isReset,
  listenerHandleOf,
  plainSocketOf,
  type ReadHandle,
  readInto,
  resetSocket,
} from './node-internals/handles.ts';
export { loadOriginalDestination, type OriginalDestination, type ReadOriginalDestination } from './original-destination.ts';
export { forwardThrough, requestOutside, tunnelThrough } from './outside-request.ts';
export { PROFILE_NAMES, ProfileError, type ProfileName, takeProfile } from './profiles.ts';
export { outputOf } from './program-output.ts';
export { systemRandom } from './random.ts';
export { createPageServer, type Page, type PageReply, type PageRequest, servePages, Unavailable } from './serve-pages.ts';
export { attachSocket, canMoveSockets, type DetachedSocket, detachSocket, isMovable } from './node-internals/move-socket.ts';
export { MAX_UNREAD_BYTES, standardOutput } from './standard-output.ts';
export { systemThreads, type ThreadData } from './threads/system-threads.ts';
export { hasThreadEnded, ownThreadId } from './threads/thread-id.ts';
export { THREAD_CALM_MS, THREAD_RESTART_MS, THREAD_SAMPLE_MS, ThreadPool, type ThreadWork } from './threads/thread-pool.ts';
export type { Thread, ThreadCount, Threads } from './threads/threads.ts';
export { SliceQueue, type TurnBudget, turnBudgetOf } from './time-slicer.ts';
export { MAX_SOCKET_NAME_BYTES, UnixDatagramSocket } from './unix-datagram.ts';
export { proxyAuthorization, webProxyFor } from './web-proxy.ts';
export { withoutWarnings } from './without-warnings.ts';
export { WriteBatch } from './write-batch.ts';
export { writeFully } from './write-fully.ts';
