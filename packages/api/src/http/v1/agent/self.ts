import { ENVOY_VERSIONS } from '@lictor/protocol/internal';
import type { ApiDeps, BuildInfo } from '../../deps.ts';
import { encodeJson } from '../../reply/encode-json.ts';
import { jsonReply, type Reply } from '../../reply/reply.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { acl, type Route } from '../../routing/route.ts';
import { debugConfigJson } from '../../serializers/debug-config.ts';

/** GET /v1/agent/self and /v1/agent/version. */
export const agentSelfRoutes = [
  { method: 'GET', path: '/v1/agent/self', acl: acl.agent('read'), handle: self },
  { method: 'GET', path: '/v1/agent/version', acl: acl.none, handle: version },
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
  return jsonReply(encodeJson(body, request.indent));
}

function buildStats({ prerelease, revision, version }: BuildInfo): Readonly<Record<string, string>> {
  return { prerelease, revision, version, version_metadata: '' };
}

/** `Port` is the TLS port when there is one, as older clients expect, which do not know `Ports`. */
function xdsJson(plaintext: number, tls: number): object {
  return { SupportedProxies: { envoy: ENVOY_VERSIONS }, Port: tls > 0 ? tls : plaintext, Ports: { Plaintext: plaintext, TLS: tls } };
}

function version(request: ApiRequest, { build }: ApiDeps): Reply {
  const human = build.prerelease === '' ? build.version : `${build.version}-${build.prerelease}`;
  return jsonReply(encodeJson({ SHA: build.revision, BuildDate: build.buildDate, HumanVersion: human, FIPS: '' }, request.indent));
}
