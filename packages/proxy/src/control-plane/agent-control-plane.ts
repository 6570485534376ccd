import { joinHostPort, lazyPromise } from '@lictor/base';
import {
  type CheckServiceNode,
  connectProxyConfig,
  decode,
  type Intention,
  type ProxySnapshot,
  type ProxySnapshotRequest,
  type StrictService,
  type Weights,
} from '@lictor/protocol/internal';
import { type Answer, type ApiCheckServiceNode, ApiError, type LictorClient, type QueryOptions } from '@lictor/sdk';
import { apiPath } from '@lictor/sdk/internal';
import type { ControlPlane, IntentionSet, ProxyRegistration, Read } from './control-plane.ts';
import { readStream } from './snapshot-control-plane.ts';

/** Whether a connection that no intention matches is allowed. `aclPolicy` is the default policy in the response's header. */
type DefaultPolicy = (aclPolicy: string) => Promise<boolean>;

/** Any server may answer, so that discovery goes on without a leader. */
const STALE: QueryOptions = { consistency: 'stale' };

/** Creates the proxy's control plane on the HTTP API of a Lictor or Consul agent. */
export function createAgentControlPlane(client: LictorClient): ControlPlane {
  const allowsByDefault = defaultPolicyOf(client);
  return {
    readSnapshots: (request) => readStream((signal) => snapshotsOf(client, request, signal)),
    readRegistration: (proxyId) => readRegistration(client, proxyId),
    readRoots: () => byIndex((options) => client.agent.connectRoots(options)),
    readLeaf: (service) => byIndex((options) => client.agent.connectLeaf(service, options)),
    readIntentions: (destination) => readIntentions(client, destination, allowsByDefault),
    readInstances: (service, datacenter) =>
      byIndex(async (options) => {
        const query = { ...STALE, ...options, passingOnly: true, ...(datacenter !== '' && { datacenter }) };
        const { value, meta } = await client.health.connect(service, query);
        return { value: value.map(completeInstance), meta };
      }),
    executeQuery: (nameOrId, datacenter, signal) => executeQuery(client, nameOrId, datacenter, signal),
    lookUpInstance: async (host, port, signal) => {
      const options = { ...STALE, signal, parameters: { address: joinHostPort(host, port) } };
      return (await client.http.query<readonly StrictService[]>('/v1/connect/instance', options)).value;
    },
    authorize: async (target, clientCertUri, clientCertSerial) => {
      const reply = await client.agent.authorize({ Target: target, ClientCertURI: clientCertUri, ClientCertSerial: clientCertSerial });
      return { authorized: reply.Authorized === true, reason: reply.Reason };
    },
    reportReady: (proxyId) => reportReady(client, proxyId),
    reportTraffic: (report, signal) => client.connect.reportTraffic(report, { signal }),
    register: ({ id, name, address, port, destination, checkId }) =>
      client.agent.registerService({
        Kind: 'connect-proxy',
        ID: id,
        Name: name,
        Address: address,
        Port: port,
        Proxy: { DestinationServiceName: destination },
        Check: {
          CheckID: checkId,
          Name: 'proxy heartbeat',
          TTL: '30s',
          Notes: 'The built-in proxy keeps this check passing.',
          Status: 'passing',
        },
      }),
    passCheck: (checkId) => client.agent.updateCheck(checkId, 'passing'),
    deregister: (serviceId) => client.agent.deregisterService(serviceId),
  };
}

/** The stream ends without a snapshot when the agent lacks the endpoint. */
async function* snapshotsOf(client: LictorClient, request: ProxySnapshotRequest, signal: AbortSignal): AsyncGenerator<ProxySnapshot> {
  try {
    yield* client.agent.proxySnapshots(request, { signal });
  } catch (error) {
    const isUnknownPath = error instanceof ApiError && error.status === 404 && !error.body.startsWith('unknown service ID');
    if (!isUnknownPath) throw error;
  }
}

/**
 * Turns a query that blocks by index into a read. The index is reset when it goes backwards or is 0, as Consul's documentation of
 * blocking queries demands.
 */
function byIndex<T>(query: (options: QueryOptions) => Promise<Answer<T>>): Read<T> {
  return async (cursor, signal) => {
    const asked = Number(cursor ?? 0) || 0;
    const { value, meta } = await query({ signal, ...(asked > 0 && { index: asked }) });
    // Consul 1.8 sends no index with intentions. The content then serves as the cursor, and the query cannot block.
    if (meta.index === 0) return { value, cursor: `content ${JSON.stringify(value)}`, isUnindexed: true };
    return { value, cursor: String(meta.index < asked ? 0 : meta.index) };
  };
}

function readRegistration(client: LictorClient, proxyId: string): Read<ProxyRegistration> {
  return async (cursor, signal) => {
    const { value, meta } = await client.agent.service(proxyId, { signal, ...(cursor !== undefined && { hash: cursor }) });
    const registration = {
      id: value.ID,
      kind: value.Kind ?? '',
      address: value.Address,
      port: value.Port,
      proxy: decode(connectProxyConfig, value.Proxy ?? {}),
    };
    return { value: registration, cursor: meta.contentHash || (value.ContentHash ?? '') };
  };
}

async function executeQuery(
  client: LictorClient,
  nameOrId: string,
  datacenter: string,
  signal: AbortSignal,
): Promise<readonly CheckServiceNode[]> {
  try {
    const options = { ...STALE, signal, connect: true, ...(datacenter !== '' && { datacenter }) };
    return (await client.preparedQuery.execute(nameOrId, options)).value.Nodes.map(completeInstance);
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return [];
    throw error;
  }
}

function readIntentions(client: LictorClient, destination: string, allowsByDefault: DefaultPolicy): Read<IntentionSet> {
  return byIndex(async (options) => {
    const { value, meta } = await client.connect.matchIntentions('destination', destination, options);
    const reported = meta.defaultIntentionPolicy;
    const defaultAllow = reported !== undefined ? reported === 'allow' : await allowsByDefault(meta.defaultAclPolicy);
    return { value: { intentions: value.map(completeIntention), defaultAllow }, meta };
  });
}

/**
 * Finds the verdict for connections that no intention matches, when the agent's response does not report it. The first of these that is
 * known applies, and otherwise the verdict is deny:
 *
 * 1. The agent's `default_intention_policy`, if the token may read it.
 * 2. The ACL default policy in the response header.
 * 3. The agent's ACL settings, because Consul before 1.10 sends no such header.
 */
function defaultPolicyOf(client: LictorClient): DefaultPolicy {
  // A policy is empty when it is not set or the token may not read it.
  const configured = lazyPromise(async () => {
    try {
      const { DebugConfig: config } = await client.agent.self();
      const intentions = config['DefaultIntentionPolicy'];
      const acl = config['ACLsEnabled'] === false ? 'allow' : config['ACLDefaultPolicy'];
      return { intentions: typeof intentions === 'string' ? intentions : '', acl: typeof acl === 'string' ? acl : '' };
    } catch (error) {
      // A temporary failure fails the read, because the ACL default policy might allow what the unknown policy denies.
      if (error instanceof ApiError && error.status < 500 && error.status !== 429) return { intentions: '', acl: '' };
      throw error;
    }
  });
  return async (aclPolicy) => {
    const { intentions, acl } = await configured();
    return (intentions || aclPolicy || acl) === 'allow';
  };
}

/**
 * Asks the agent to run the proxy's checks now. A Consul agent lacks the endpoint, answers 404 or 405, and runs them at their next
 * interval.
 */
async function reportReady(client: LictorClient, proxyId: string): Promise<void> {
  try {
    await client.http.write('PUT', apiPath('agent', 'lictor', 'proxy-ready', proxyId));
  } catch (error) {
    if (!(error instanceof ApiError && (error.status === 404 || error.status === 405))) throw error;
  }
}

/** The agent omits empty fields from JSON, but the types declare them as present. */
function completeIntention(intention: Intention): Intention {
  const partial: Partial<Intention> = intention;
  return { ...intention, ID: partial.ID ?? '', Description: partial.Description ?? '', Meta: partial.Meta ?? {} };
}

function completeInstance(entry: ApiCheckServiceNode): CheckServiceNode {
  const weights: Partial<Weights> | undefined = entry.Service.Weights;
  const Weights = { Passing: weights?.Passing ?? 1, Warning: weights?.Warning ?? 1 };
  const checks: ApiCheckServiceNode['Checks'] | null = entry.Checks;
  return { ...entry, Service: { ...entry.Service, Weights }, Checks: (checks ?? []).map((check) => ({ ...check, Definition: {} })) };
}
