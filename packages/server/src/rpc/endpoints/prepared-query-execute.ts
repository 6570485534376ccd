import { shuffled } from '@lictor/base';
import {
  type CallOptions,
  LictorError,
  type PreparedQuery,
  type PreparedQueryRemoteRequest,
  type PreparedQueryResult,
  type RpcReply,
  Secret,
} from '@lictor/protocol/internal';
import { type DatacenterCalls, type DatacenterDirectory, datacentersByDistance } from '../../forward/datacenters.ts';
import { nearestFirst, originOf, selectInstances } from '../../queries/prepared-query-instances.ts';
import { hiddenQuery, isVisible, redact, resolveQuery } from '../../queries/prepared-query.ts';
import type { StateReader } from '../../state/types.ts';
import type { AsyncReadContext, AsyncReadEndpoint, AsyncReadEndpoints } from '../types.ts';
import { failOver } from './prepared-query-failover.ts';
import { isRemoteRequest } from './prepared-query-validate.ts';
import { measure } from './shared/wrappers.ts';

export interface PreparedQueryServices {
  readonly datacenters: DatacenterDirectory;
  readonly remoteDatacenters: Pick<DatacenterCalls, 'call'>;
}

/** The index of every execution. Clients cannot block on executions, so Consul returns a constant index, too. */
const INDEX = 1;

/** Executes and explains prepared queries, also for other datacenters. */
export function createPreparedQueryAsyncReads(services: PreparedQueryServices) {
  const explain: AsyncReadEndpoint<'PreparedQuery.Explain'> = async (request, context) => {
    assertLimit(request.limit);
    const { authorizer, logger } = context;
    const query = resolveQuery(context.reader(), request.idOrName, request.agent.segment);
    if (!isVisible(authorizer, query)) {
      logger.warn('Explain on prepared query denied due to ACLs', { query: query.ID });
      throw hiddenQuery(authorizer, query);
    }
    return { index: INDEX, value: redact(authorizer, query) };
  };

  const execute: AsyncReadEndpoint<'PreparedQuery.Execute'> = async (request, context) => {
    assertLimit(request.limit);
    const { datacenter: here, random } = context;
    const reader = context.reader();
    const query = resolveQuery(reader, request.idOrName, request.agent.segment);
    const instances = shuffled(await select(reader, query, request.connect, context), random);
    const origin = query.Service.Peer === '' ? originOf(reader, query.Service.Near, request, here) : '';
    const nodes = atMost(request.limit, nearestFirst(reader, origin, instances));
    const local = resultOf(query, here, nodes);
    if (nodes.length > 0) return { index: INDEX, value: local };
    const { limit, connect } = request;
    const value = await failOver(query, { limit, connect }, local, {
      clock: context.clock,
      logger: context.logger,
      otherDatacenters: () => datacentersByDistance(services.datacenters, here).filter((datacenter) => datacenter !== here),
      execute: (datacenter, remoteRequest, signal) => askRemote(datacenter, remoteRequest, context, signal),
      executeImported: async (imported) => (await executeRemote(imported, context)).value,
    });
    return { index: INDEX, value };
  };

  const executeRemote: AsyncReadEndpoint<'PreparedQuery.ExecuteRemote'> = async (request, context) => {
    if (!isRemoteRequest(request)) throw new LictorError('invalid-argument', 'not a prepared query');
    const { query, limit, connect } = request;
    const nodes = shuffled(await select(context.reader(), query, connect, context), context.random);
    return { index: INDEX, value: resultOf(query, context.datacenter, atMost(limit, nodes)) };
  };

  async function select(reader: StateReader, query: PreparedQuery, connect: boolean, context: AsyncReadContext) {
    const authorizer = query.Token === '' ? context.authorizer : await context.authorizerOf(new Secret(query.Token));
    const readContext = { authorizer, datacenter: context.datacenter, noteFiltered: () => context.noteFiltered() };
    return selectInstances(reader, query, connect, readContext);
  }

  async function askRemote(
    datacenter: string,
    request: PreparedQueryRemoteRequest,
    context: AsyncReadContext,
    signal: AbortSignal,
  ): Promise<PreparedQueryResult> {
    const call = remoteCall(context.options, signal);
    const reply = await services.remoteDatacenters.call(datacenter, 'PreparedQuery.ExecuteRemote', request, call);
    const { value, meta } = reply as RpcReply<'PreparedQuery.ExecuteRemote'>;
    if (meta.resultsFilteredByAcls) context.noteFiltered();
    return value;
  }

  return {
    'PreparedQuery.Explain': (request, context) => measure(context, 'prepared-query.explain', () => explain(request, context)),
    'PreparedQuery.Execute': (request, context) => measure(context, 'prepared-query.execute', () => execute(request, context)),
    'PreparedQuery.ExecuteRemote': (request, context) =>
      measure(context, 'prepared-query.execute_remote', () => executeRemote(request, context)),
  } satisfies AsyncReadEndpoints;
}

/** @throws LictorError `invalid-argument` */
function assertLimit(limit: number): void {
  if (!Number.isSafeInteger(limit)) throw new LictorError('invalid-argument', 'malformed request to execute a prepared query');
}

/** Forwards the caller's token and consistency. Indexes are not forwarded, because they are only valid in their own datacenter. */
function remoteCall({ token, query: { consistency, maxStaleMs } = {}, signal: callers }: CallOptions, signal: AbortSignal): CallOptions {
  return {
    ...(token === undefined ? {} : { token }),
    query: { ...(consistency === undefined ? {} : { consistency }), ...(maxStaleMs === undefined ? {} : { maxStaleMs }) },
    signal: callers === undefined ? signal : AbortSignal.any([callers, signal]),
  };
}

function atMost<Item>(limit: number, items: readonly Item[]): readonly Item[] {
  return limit > 0 ? items.slice(0, limit) : items;
}

function resultOf(
  { Service: service, DNS: dns }: PreparedQuery,
  datacenter: string,
  nodes: PreparedQueryResult['Nodes'],
): PreparedQueryResult {
  return {
    Service: service.Service,
    Nodes: nodes,
    DNS: dns,
    Datacenter: service.Peer === '' ? datacenter : '',
    PeerName: service.Peer,
    Failovers: 0,
  };
}
