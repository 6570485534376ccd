import type { AclAccess, AclResource } from '@lictor/mesh/internal';
import type { ReadSources } from '../../cache/recorded-reads.ts';
import type { ApiDeps } from '../deps.ts';
import type { Operation } from '../openapi/operation.ts';
import type { Reply } from '../reply/reply.ts';
import type { ApiRequest } from '../request/api-request.ts';

export type HttpMethod = 'GET' | 'PUT' | 'POST' | 'DELETE';

/**
 * Who may use a route. Every route states its rule; there is no default.
 * 1. `none`: every client, as Consul documents.
 * 2. `agent`: the agent decides, inside the matched route, before the handler runs and for as long as it blocks or streams.
 * 3. `server`: the servers decide by the token of the call and by the data that the request names.
 * 4. `items`: the handler decides for each item that it returns or changes.
 */
export type AclRule =
  | { readonly by: 'none' }
  | { readonly by: 'agent'; readonly resource: AclResource; readonly access: AclAccess; readonly segment: SegmentOf }
  | { readonly by: 'server' | 'items'; readonly resource: AclResource; readonly access: AclAccess };

/** Returns the name of the resource that an agent rule protects, or undefined when the handler will answer that it does not exist. */
export type SegmentOf = (request: ApiRequest, deps: ApiDeps) => string | undefined;

export interface Route {
  readonly method: HttpMethod;
  /** A path, or a prefix when it ends in `/`; the part after the prefix is `request.pathSuffix`. */
  readonly path: string;
  readonly acl: AclRule;
  readonly handle: Handler;
  /** Describes an endpoint that Consul does not have. */
  readonly openApi?: Operation;
  /** True for answers that have no end. They are compressed and measured differently. */
  readonly streams?: boolean;
  /**
   * The methods of a path below the prefix, when they differ between paths. The 405 of such a path names these methods alone, without
   * OPTIONS, as Consul does.
   */
  readonly methodsOf?: (pathSuffix: string) => readonly HttpMethod[];
  /** True for reads that are no GET: they are logged like reads. */
  readonly isRead?: boolean;
  /** The handler again, when its answers may be cached. `pureRead` sets both. */
  readonly read?: PureRead;
}

/** Answers a request. A thrown LictorError has its own status; other errors become a 500 with their message. */
export type Handler = (request: ApiRequest, deps: ApiDeps) => Reply | Promise<Reply>;

/** A handler whose answer follows from the request, the configuration and what it reads, and that does nothing else. */
export type PureRead = (request: ApiRequest, sources: ReadSources) => Promise<Reply>;

/** Declares the handler of a GET whose encoded answers may be cached. The route's rule must be one that the servers enforce. */
export function pureRead(read: PureRead): { readonly handle: Handler; readonly read: PureRead } {
  return { handle: read, read };
}

export const acl = {
  none: { by: 'none' },
  /** `agent:` rules protect this agent's node. */
  agent: (access: AclAccess): AclRule => ({ by: 'agent', resource: 'agent', access, segment: (_request, deps) => deps.config().nodeName }),
  node: (access: AclAccess): AclRule => ({ by: 'agent', resource: 'node', access, segment: (_request, deps) => deps.config().nodeName }),
  operator: (access: AclAccess): AclRule => ({ by: 'agent', resource: 'operator', access, segment: () => '' }),
  local: (resource: AclResource, access: AclAccess, segment: SegmentOf): AclRule => ({ by: 'agent', resource, access, segment }),
  items: (resource: AclResource, access: AclAccess): AclRule => ({ by: 'items', resource, access }),
  server: (resource: AclResource, access: AclAccess): AclRule => ({ by: 'server', resource, access }),
} as const;
