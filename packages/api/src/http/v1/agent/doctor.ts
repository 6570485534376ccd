import { doneWithin, messageOf } from '@lictor/base';
import {
  allowAll,
  type Authorizer,
  Authorizers,
  diagnose,
  type Fact,
  factOf,
  type Facts,
  isTokenNotFound,
  isVoter,
  memberFactOf,
  readAuthorities,
  type ReplicationFact,
  requireAccess,
  requireAccessBelow,
} from '@lictor/mesh/internal';
import { findSignerFault, parseCertificate } from '@lictor/pki/internal';
import {
  type Consistency,
  formatDuration,
  LictorError,
  NO_TOKEN,
  type RpcMethod,
  type RpcRequest,
  type RpcValue,
  UnknownMethodError,
} from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import * as openApi from '../../openapi/operation.ts';
import { type Reply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { confirmToken } from '../../routing/authorize.ts';
import { acl, type Route } from '../../routing/route.ts';
import { ACCESS_KINDS, accessSetupOf, checkProduction, type ProductionFacts } from './doctor-production.ts';
import { filterRefusals } from './doctor-refusals.ts';

/** It is longer than the default `rpc_hold_timeout`, so that a call usually ends with its own, more telling error. */
const CALL_TIMEOUT_MS = 10_000;

const CHECK_CLUSTER: openApi.Operation = {
  id: 'checkCluster',
  summary: "Check the agent's datacenter",
  parameters: [
    openApi.query('production', 'Add the check for production.', openApi.TRUE),
    openApi.query('skip', 'The rules for production to leave out.', openApi.listOf(openApi.text)),
  ],
  answer: openApi.named('DoctorReport'),
};

/** GET /v1/agent/lictor/doctor, Lictor's own endpoint. Each check has its own permissions, and says so when the token lacks one. */
export const agentDoctorRoutes = [
  { method: 'GET', path: '/v1/agent/lictor/doctor', acl: acl.items('operator', 'read'), handle: doctor, openApi: CHECK_CLUSTER },
] as const satisfies readonly Route[];

async function doctor(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const reads = new ServerReads(await factOf(callOnce('Status.Leader', {}, 'stale', request, deps)), request, deps);
  const permissions = resolvePermissions(reads, request, deps);
  const [facts, settings] = await Promise.all([
    gatherFacts(reads, permissions, request, deps),
    request.query.has('production') ? gatherSettings(reads, permissions, deps) : undefined,
  ]);
  const report = diagnose(facts);
  if (settings === undefined) return valueReply(request, report);
  const production = checkProduction({ ...settings, members: facts.members }, request.query.all('skip'));
  return valueReply(request, { ...report, Checks: [...report.Checks, production] });
}

/**
 * Gathers what the request's token may know about this datacenter. A fact that cannot be had comes with the reason.
 * @throws LictorError `permission-denied` for a token that does not exist
 */
async function gatherFacts(reads: ServerReads, permissions: Promise<Authorizer>, request: ApiRequest, deps: ApiDeps): Promise<Facts> {
  const { datacenter, nodeName: node } = request.config;
  const readMembers = async () => {
    requireAccessBelow(await permissions, 'node', '', 'read');
    return deps.membership.members(false).map(memberFactOf);
  };
  const readSurvey = async () => {
    requireAccess(await permissions, 'operator', '', 'read');
    requireAccessBelow(await permissions, 'node', '', 'read');
    return filterRefusals(await deps.surveyAgents(), await permissions);
  };
  const replications = factOf(readReplications(reads, request.config.aclEnabled));
  const [servers, members, survey, authorities, stoppedProxies, deniedUpstreams, unusedEntries, invalidRows, schedule] = await Promise.all([
    factOf(reads.read('Operator.AutopilotState', {}).then(({ Servers }) => Object.values(Servers))),
    factOf(readMembers()),
    factOf(readSurvey()),
    factOf(readAuthorities(reads.read('ConnectCA.Roots', {}), parseCertificate, findSignerFault)),
    factOf(reads.read('Doctor.StoppedProxies', {})),
    factOf(reads.read('Doctor.DeniedUpstreams', {})),
    factOf(reads.read('Doctor.UnusedEntries', {})),
    factOf(reads.read('Doctor.InvalidRows', {})),
    factOf(reads.read('Doctor.SnapshotSchedule', {})),
    permissions.catch((error: unknown) => (isTokenNotFound(error) ? Promise.reject(error) : undefined)),
  ]);
  const nowMs = deps.clock.now();
  return {
    datacenter,
    node,
    nowMs,
    leader: reads.leader,
    servers,
    members,
    survey,
    authorities,
    stoppedProxies,
    deniedUpstreams,
    unusedEntries,
    invalidRows,
    replications: await replications,
    schedule,
  };
}

/** Only the leader replicates, and the lack of one is a finding of its own. */
async function readReplications(reads: ServerReads, hasAcls: boolean): Promise<readonly ReplicationFact[]> {
  if (!reads.hasLeader) return [];
  const [entries, acls] = await Promise.all([
    reads.read('ConfigEntry.ReplicationStatus', {}),
    hasAcls ? reads.read('ACL.ReplicationStatus', {}) : undefined,
  ]);
  return [{ ...entries, subject: 'config entries' }, ...(acls === undefined ? [] : [{ ...acls, subject: 'ACLs' as const }])];
}

/** Gathers the facts of the check for production. The settings of agents need agent:read, as they do at /v1/agent/self. */
async function gatherSettings(
  reads: ServerReads,
  permissions: Promise<Authorizer>,
  deps: ApiDeps,
): Promise<Omit<ProductionFacts, 'members'>> {
  const readSurvey = async () => {
    requireAccess(await permissions, 'operator', '', 'read');
    requireAccessBelow(await permissions, 'node', '', 'read');
    requireAccessBelow(await permissions, 'agent', '', 'read');
    return deps.surveyProduction();
  };
  const readCluster = async () => {
    const [{ Servers }, autopilot] = await Promise.all([
      reads.read('Operator.AutopilotState', {}),
      reads.read('Operator.AutopilotGetConfiguration', {}),
    ]);
    return { ...autopilot, voters: Object.values(Servers).filter(isVoter).length };
  };
  const readAccess = async () => {
    // The servers leave out the entries that a token cannot read, which would look like a pass.
    requireAccessBelow(await permissions, 'service', '', 'read');
    requireAccessBelow(await permissions, 'intention', '', 'read');
    const [anonymous, ...entries] = await Promise.all([
      reads.read('ACL.ResolveToken', { datacenter: deps.config().datacenter }, NO_TOKEN),
      ...ACCESS_KINDS.map((kind) => reads.read('ConfigEntry.List', { kind })),
    ]);
    return accessSetupOf(entries.flat(), anonymous);
  };
  const [survey, cluster, access] = await Promise.all([factOf(readSurvey()), factOf(readCluster()), factOf(readAccess())]);
  return { survey, cluster, access };
}

/** The agent resolves a new token only through the leader, so without one it asks any server. */
async function resolvePermissions(reads: ServerReads, request: ApiRequest, deps: ApiDeps): Promise<Authorizer> {
  const { token, config } = request;
  if (!config.aclEnabled) return allowAll;
  const known = reads.hasLeader
    ? await confirmToken(token, deps).catch((error: unknown) => (isDenial(error) ? Promise.reject(error) : undefined))
    : deps.permissions?.peek(token);
  if (known !== undefined) return known;
  const resolved = await reads.read('ACL.ResolveToken', { datacenter: config.datacenter }).catch((error: unknown) => {
    if (isDenial(error)) throw error;
    throw new LictorError('unavailable', `the token cannot be resolved: ${messageOf(error)}`, { cause: error });
  });
  return resolved === null ? allowAll : new Authorizers({ defaultPolicy: config.aclDefaultPolicy, isLogOnly: false }).create(resolved);
}

async function callOnce<M extends RpcMethod>(
  method: M,
  body: RpcRequest<M>,
  consistency: Consistency,
  request: Pick<ApiRequest, 'token' | 'signal'>,
  { server, clock }: ApiDeps,
): Promise<RpcValue<M>> {
  const timeout = new AbortController();
  const signal = AbortSignal.any([request.signal, timeout.signal]);
  const calling = server.call(method, body, { token: request.token, query: { consistency }, signal });
  if (await doneWithin(clock, CALL_TIMEOUT_MS, calling)) return (await calling).value;
  timeout.abort();
  throw new LictorError('deadline-exceeded', `no answer within ${formatDuration(CALL_TIMEOUT_MS)}`);
}

function isDenial(error: unknown): boolean {
  return LictorError.from(error).code === 'permission-denied';
}

/** Reads from the leader, or else from any server: old facts help more than none when the cluster is broken. */
class ServerReads {
  readonly leader: Fact<string>;
  readonly hasLeader: boolean;
  readonly #hasServer: boolean;
  readonly #request: ApiRequest;
  readonly #deps: ApiDeps;

  constructor(leader: Fact<string>, request: ApiRequest, deps: ApiDeps) {
    this.leader = leader;
    this.#hasServer = 'value' in leader;
    this.hasLeader = 'value' in leader && leader.value !== '';
    this.#request = request;
    this.#deps = deps;
  }

  async read<M extends RpcMethod>(method: M, body: RpcRequest<M>, token = this.#request.token): Promise<RpcValue<M>> {
    if (!this.#hasServer) throw new LictorError('unavailable', 'no server answers');
    const call = (consistency: Consistency) => callOnce(method, body, consistency, { token, signal: this.#request.signal }, this.#deps);
    try {
      return await (this.hasLeader
        ? call('default').catch((error: unknown) => (isDenial(error) ? Promise.reject(error) : call('stale')))
        : call('stale'));
    } catch (error) {
      if (!(error instanceof UnknownMethodError)) throw error;
      throw new LictorError('rejected', 'the server that answers runs an earlier version, which lacks this check', { cause: error });
    }
  }
}
