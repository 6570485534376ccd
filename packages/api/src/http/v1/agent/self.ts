import { statfs } from 'node:fs/promises';
import { arch, cpus, freemem, hostname, platform, release, totalmem, uptime, version } from 'node:os';
import { ENVOY_VERSIONS, LictorError, schema, Secret } from '@lictor/protocol/internal';
import type { AgentTokenKind, ApiDeps, BuildInfo } from '../../deps.ts';
import { EMPTY_REPLY, type Reply, valueReply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { readJsonBody } from '../../request/json-body.ts';
import { acl, type Route } from '../../routing/route.ts';
import { debugConfigJson } from '../../serializers/debug-config.ts';

/** Token names by the name in the path, including those of older versions of Consul. */
const KINDS: ReadonlyMap<string, AgentTokenKind> = new Map([
  ['default', 'default'],
  ['acl_token', 'default'],
  ['agent', 'agent'],
  ['acl_agent_token', 'agent'],
  ['agent_recovery', 'agentRecovery'],
  ['agent_master', 'agentRecovery'],
  ['acl_agent_master_token', 'agentRecovery'],
  ['replication', 'replication'],
  ['acl_replication_token', 'replication'],
  ['config_file_service_registration', 'configFileRegistration'],
  ['dns', 'dns'],
  ['dns_token', 'dns'],
]);

const tokenBody = schema.object({ Token: schema.string() });

/** The agent itself: its configuration, version, host and tokens. */
export const agentSelfRoutes = [
  { method: 'GET', path: '/v1/agent/self', acl: acl.agent('read'), handle: self },
  { method: 'GET', path: '/v1/agent/version', acl: acl.none, handle: showVersion },
  { method: 'GET', path: '/v1/agent/host', acl: acl.operator('read'), handle: host },
  { method: 'PUT', path: '/v1/agent/token/', acl: acl.agent('write'), handle: setToken },
] as const satisfies readonly Route[];

function self(request: ApiRequest, deps: ApiDeps): Reply {
  const { config } = request;
  const { build, grpcPorts } = deps;
  const body = {
    Config: {
      Datacenter: config.datacenter,
      PrimaryDatacenter: config.primaryDatacenter,
      NodeName: config.nodeName,
      NodeID: config.nodeId,
      Revision: build.revision,
      Server: config.server,
      Version: build.version,
      BuildDate: build.buildDate,
    },
    DebugConfig: debugConfigJson(config, build),
    Coord: config.gossip.hasCoordinates ? deps.membership.coordinate() : null,
    Member: deps.membership.members(false).find((member) => member.Name === config.nodeName) ?? null,
    Stats: { build: buildStats(build), ...deps.stats() },
    Meta: { ...config.nodeMeta, 'consul-network-segment': '', 'consul-version': build.version },
    xDS: xdsJson(grpcPorts.grpc, grpcPorts.grpcTls),
  };
  return valueReply(request, body);
}

function buildStats({ prerelease, revision, version }: BuildInfo): Readonly<Record<string, string>> {
  return { prerelease, revision, version, version_metadata: '' };
}

/** `Port` is the TLS port when there is one, as older clients expect, which do not know `Ports`. */
function xdsJson(plaintext: number, tls: number): object {
  return { SupportedProxies: { envoy: ENVOY_VERSIONS }, Port: tls > 0 ? tls : plaintext, Ports: { Plaintext: plaintext, TLS: tls } };
}

function showVersion(request: ApiRequest, { build }: ApiDeps): Reply {
  const human = build.prerelease === '' ? build.version : `${build.version}-${build.prerelease}`;
  return valueReply(request, { SHA: build.revision, BuildDate: build.buildDate, HumanVersion: human, FIPS: '' });
}

/** GET /v1/agent/host, in gopsutil's form as far as Node knows the values. */
async function host(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  const body = {
    Memory: memory(),
    CPU: processors(),
    Host: hostInfo(deps.clock.now()),
    Disk: await disk(request.config.dataDir ?? '/'),
    CollectionTime: Math.round(deps.clock.now() * 1e6),
    Errors: null,
  };
  return valueReply(request, body);
}

function memory(): object {
  const total = totalmem();
  const free = freemem();
  return { total, available: free, used: total - free, usedPercent: ((total - free) / total) * 100, free };
}

function processors(): object[] {
  return cpus().map(({ model, speed }, cpu) => ({ cpu, modelName: model, mhz: speed, cores: 1 }));
}

function hostInfo(nowMs: number): object {
  const upSeconds = Math.floor(uptime());
  return {
    hostname: hostname(),
    uptime: upSeconds,
    bootTime: Math.floor(nowMs / 1_000) - upSeconds,
    os: platform(),
    platform: platform(),
    platformVersion: version(),
    kernelVersion: release(),
    kernelArch: arch(),
  };
}

async function disk(path: string): Promise<object> {
  const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(path);
  const used = (blocks - bfree) * bsize;
  return {
    path,
    total: blocks * bsize,
    free: bavail * bsize,
    used,
    usedPercent: blocks === 0 ? 0 : ((blocks - bfree) / blocks) * 100,
    inodesTotal: files,
    inodesUsed: files - ffree,
    inodesFree: ffree,
  };
}

async function setToken(request: ApiRequest, deps: ApiDeps): Promise<Reply> {
  if (!request.config.aclEnabled) throw new LictorError('acl-disabled', 'ACL support disabled');
  const { Token } = await readJsonBody(request, tokenBody, { goStruct: 'AgentToken' });
  const kind = KINDS.get(request.pathSuffix);
  if (kind === undefined) throw new LictorError('not-found', `Token ${JSON.stringify(request.pathSuffix)} is unknown`);
  await deps.tokens.set(kind, new Secret(Token));
  deps.logger.info("Updated agent's ACL token", { kind: request.pathSuffix });
  return EMPTY_REPLY;
}
