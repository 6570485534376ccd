import { once } from 'node:events';
import { coalesce, messageOf } from '@lictor/base';
import type { SliceQueue } from '@lictor/base/system';
import {
  type Authorizer,
  authorizeReport,
  catalogProxyOf,
  filterText,
  representedBy,
  translateCheckedInstances,
  validateTrafficReport,
} from '@lictor/mesh/internal';
import {
  decode,
  LictorError,
  type NodeService,
  type ProxyServiceMethod,
  type ProxyServiceRequest,
  proxyServiceRequests,
  type ProxyServiceResponses,
  type SelectedProxy,
} from '@lictor/protocol/internal';
import { requireDuringCall } from '../grpc/authorize.ts';
import type { GrpcCall, GrpcMethod, GrpcService } from '../grpc/call.ts';
import { SnapshotStream } from '../proxy-streams/snapshot-stream.ts';
import type { StreamAdmission } from '../xds/admission.ts';
import type { GrpcApiDeps } from './deps.ts';
import { requireToken } from './methods.ts';

interface Deps extends GrpcApiDeps {
  readonly admission: StreamAdmission;
  readonly slices: SliceQueue;
}

const MAX_REQUEST_BYTES = 4096;
const MAX_REPORT_BYTES = 512 * 1024;

/** Gives a dataplane's built-in proxies what other proxies get from their agent, and tells a dataplane which proxies to run. */
export function proxyService(deps: Deps): GrpcService {
  const unary = (method: GrpcMethod): GrpcMethod => Object.assign(method, { isUnary: true });
  return {
    WatchProxies: (call) => watchProxies(call, deps),
    WatchSnapshots: (call) => watchSnapshots(call, deps),
    ExecuteQuery: unary((call) => executeQuery(call, deps)),
    LookUpInstance: unary((call) => lookUpInstance(call, deps)),
    ReportTraffic: unary((call) => reportTraffic(call, deps)),
  };
}

async function watchProxies(call: GrpcCall, { permissions, cache, slices }: Deps): Promise<void> {
  const { Node: node, ProxyID, Meta } = readRequest('WatchProxies', call);
  const pairs = Object.entries(Meta).map(([key, value]) => filterText`Meta[${key}] == ${value}`);
  if (node === '' || (ProxyID === '' && pairs.length === 0))
    throw new LictorError('invalid-argument', 'Node, and ProxyID or Meta are required');
  let authorizer: Authorizer | undefined;
  let services: readonly NodeService[] | undefined;
  let sent = '';
  const sendChange = coalesce(async () => {
    await slices.turn();
    if (services === undefined) return;
    const Proxies = services.map((service) => selectedProxyOf(service, authorizer));
    const text = JSON.stringify({ Proxies } satisfies ProxyServiceResponses['WatchProxies']);
    if (text !== sent) await call.send(Buffer.from((sent = text)));
  });
  await requireToken(call, permissions, (current) => {
    authorizer = current;
    sendChange();
  });
  const { token, signal } = call;
  if (signal.aborted) return;
  const query = { node, filter: ['Kind != ""', ...pairs].join(' and '), ...(ProxyID !== '' && { serviceId: ProxyID }) };
  cache.watch('Catalog.NodeServices', query, { token, signal }, ({ value, error }) => {
    if (value === undefined) return error === undefined ? undefined : call.fail(error);
    services = Object.values(value?.Services ?? {});
    sendChange();
  });
  await once(signal, 'abort');
}

function selectedProxyOf(service: NodeService, authorizer: Authorizer | undefined): SelectedProxy {
  const { ID, Kind, Service, Port, Meta, Proxy } = service;
  return { ID, Kind, Service, Port, Meta, Proxy, IsPermitted: authorizer?.allows('service', representedBy(service), 'write') === true };
}

async function watchSnapshots(call: GrpcCall, { server, admission, proxySnapshots, proxyStreams, slices, clock }: Deps): Promise<void> {
  const { Node, ProxyID } = readRequest('WatchSnapshots', call);
  if (Node === '' || ProxyID === '') throw new LictorError('invalid-argument', 'Node and ProxyID are required');
  const { token, signal, peer } = call;
  const { value } = await server.call('Catalog.NodeServices', { node: Node, serviceId: ProxyID }, { token, signal });
  const { node, proxy } = catalogProxyOf(value, ProxyID);
  const catalogNode = node.Node;
  await admission.run(call, { service: representedBy(proxy), catalogNode }, async ({ mayRepresent }) => {
    const write = (change: ProxyServiceResponses['WatchSnapshots']): Promise<void> => {
      if (!signal.aborted) proxyStreams.add(stream.report);
      return respond(call, change);
    };
    const stream: SnapshotStream = new SnapshotStream({ node: catalogNode, peer, mayRepresent, write }, clock);
    const options = { token, signal, mayRepresent, catalogNode, slices };
    await proxySnapshots
      .follow({ ProxyID, Service: '', Upstreams: [] }, options, async (snapshot) => {
        await admission.updates.wait(signal);
        await stream.send(snapshot);
      })
      .finally(() => proxyStreams.delete(stream.report));
  });
}

async function executeQuery(call: GrpcCall, { server, config }: Deps): Promise<void> {
  const { Node: node, NameOrID: idOrName, Datacenter: datacenter } = readRequest('ExecuteQuery', call);
  const agent = { node, datacenter: config().datacenter, segment: '' };
  const request = { idOrName, limit: 0, connect: true, near: '', ip: call.peer, agent };
  // Any server may answer, so that discovery goes on without a leader.
  const options = { token: call.token, signal: call.signal, datacenter, query: { consistency: 'stale' } } as const;
  const { value } = await server.call('PreparedQuery.Execute', request, options);
  const Nodes = translateCheckedInstances(config(), value.Datacenter, value.Nodes);
  await respond(call, { Nodes } satisfies ProxyServiceResponses['ExecuteQuery']);
}

async function lookUpInstance(call: GrpcCall, { server }: Deps): Promise<void> {
  const { Address: address, Port: port } = readRequest('LookUpInstance', call);
  const options = { token: call.token, signal: call.signal, query: { consistency: 'stale' } } as const;
  const { value: Services } = await server.call('Catalog.StrictServices', { at: { address, port } }, options);
  await respond(call, { Services } satisfies ProxyServiceResponses['LookUpInstance']);
}

async function reportTraffic(call: GrpcCall, { permissions, traffic }: Deps): Promise<void> {
  const report = readRequest('ReportTraffic', call, MAX_REPORT_BYTES);
  validateTrafficReport(report);
  await requireDuringCall(call, permissions, (authorizer) => authorizeReport(authorizer, report));
  const meter = traffic.meterOf(call.token);
  if (meter === undefined) throw new LictorError('rate-limited', 'This server takes no more traffic reports for now');
  meter.add(report);
  await respond(call, {});
}

function readRequest<M extends ProxyServiceMethod>(method: M, call: GrpcCall, maxBytes = MAX_REQUEST_BYTES): ProxyServiceRequest<M> {
  const bytes = call.peek();
  if (bytes.length > maxBytes) throw new LictorError('too-large', `a request may have ${maxBytes} bytes`);
  try {
    return decode<unknown>(proxyServiceRequests[method], JSON.parse(Buffer.from(bytes).toString())) as ProxyServiceRequest<M>;
  } catch (error) {
    throw new LictorError('invalid-argument', `malformed request: ${messageOf(error)}`, { cause: error });
  }
}

function respond(call: GrpcCall, response: object): Promise<void> {
  return call.send(Buffer.from(JSON.stringify(response)));
}
