import { ProfileError, type ProfileName, takeProfile } from '@lictor/base/system';
import { LictorError } from '@lictor/protocol/internal';
import { absentReply } from '../reply/reply.ts';
import { acl, type Handler, type Route } from '../routing/route.ts';

/**
 * /debug/pprof: Consul answers Go profiles here. Lictor answers V8's own (`.cpuprofile`, `.heapprofile` and Node's report), which
 * Chromium's developer tools open. It needs `enable_debug`, or a token with operator:read.
 */
export const pprofRoutes = [
  { method: 'GET', path: '/debug/pprof/heap', acl: acl.operator('read'), handle: serve('heap') },
  { method: 'GET', path: '/debug/pprof/profile', acl: acl.operator('read'), handle: serve('profile') },
  { method: 'GET', path: '/debug/pprof/trace', acl: acl.operator('read'), handle: serve('trace') },
  { method: 'GET', path: '/debug/pprof/goroutine', acl: acl.operator('read'), handle: serve('goroutine') },
] as const satisfies readonly Route[];

function serve(name: ProfileName): Handler {
  return async (request, { clock }) => {
    if (!request.config.enableDebug && !request.config.aclEnabled) return absentReply();
    const { fileName, json } = await takeProfile(name, request.query.get('seconds'), clock, request.signal).catch((thrown: unknown) => {
      throw thrown instanceof ProfileError
        ? new LictorError(thrown.code === 'busy' ? 'rejected' : 'invalid-argument', thrown.message)
        : thrown;
    });
    const headers = ['Content-Disposition', `attachment; filename="${fileName}"`];
    return { status: 200, contentType: 'application/octet-stream', headers, body: json };
  };
}
