import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PACKAGE_FOLDERS } from '../support/packages.ts';

/** Code that the sources must not contain, because it can cause whole classes of vulnerabilities. */
const ROOT = resolve(import.meta.dirname, '../..');

interface Ban {
  readonly what: string;
  readonly pattern: RegExp;
  /** Files in which it is allowed, each with the reason. */
  readonly allowed?: Readonly<Record<string, string>>;
}

/** These packages run only on developers' machines. */
const PRIVATE = new Set(['bench', 'conformance', 'test-kit']);

const packages = PACKAGE_FOLDERS.filter((name) => !PRIVATE.has(name));
const sources = packages.flatMap((name) => {
  const folder = join('packages', name, 'src');
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file) && !/\.test\.ts$|\.d\.ts$|(?:^|\/)testing\//.test(file))
    .map((file) => ({ path: join(folder, file), text: withoutComments(readFileSync(join(ROOT, folder, file), 'utf8')) }));
});

function check({ pattern, allowed = {} }: Ban): void {
  const found = sources.filter(({ text }) => pattern.test(text)).map(({ path }) => path);
  expect(found.filter((path) => !(path in allowed))).toEqual([]);
  expect(Object.keys(allowed).filter((path) => !found.includes(path))).toEqual([]);
}

it('the search covers all packages', () => {
  expect(sources.length).toBeGreaterThan(400);
});

describe('input never becomes a program (CVE-2021-41803, Istio CVE-2026-39350)', () => {
  it.each<Ban>([
    {
      what: 'a filter expression put together from parts',
      pattern: /\bfilter: *`[^`]*\$\{|\bfilter: *[^,\n]*\+ *\w|compileFilter\(`/,
    },
    {
      what: 'a JavaScript regular expression made at run time',
      pattern: /new RegExp\(/,
      allowed: {
        'packages/config/src/build/validate.ts': 'the datacenter, which was checked to be [a-z0-9_-]',
        'packages/traffic/src/inbound/relayed-caller.ts': 'made of a constant that the rules for Envoy share',
        'packages/xds/src/observed-traffic/counter.ts': 'made of a constant that the rules for Envoy share',
      },
    },
    { what: 'text that a browser reads as HTML', pattern: /(?:inner|outer|insertAdjacent)HTML|document\.write/i },
    { what: 'a pattern of RE2 with input inside', pattern: /compileRegex\(`|RE2JS\.compile\(`/ },
    {
      what: 'code',
      pattern: /\bnew Function\(|(?<![.\w])eval\(|from 'node:vm'/,
      allowed: {
        'packages/agent/src/role/memory-gauge.ts': 'the constant text gc',
        'packages/cli/src/loader/chunk-loader.ts': 'the files of the bundle, whose names the build has written',
        'packages/cli/src/loader/code-cache.ts': 'the same files, and their bytecode from files that only this user can write',
      },
    },
    {
      what: 'a command line for a shell',
      pattern: /\bexecSync\(|from 'node:child_process'/,
      allowed: {
        'packages/cli/src/framework/child-process.ts': 'lock, watch and maint run what the person at the terminal names',
        'packages/dev/src/processes.ts': "the commands of a developer's own project file, and a constant script",
        'packages/cli/src/commands/connect/envoy/launch.ts':
          'execFile of Envoy with --version, and a constant script for the shell with all paths as its arguments',
        'packages/cli/src/commands/proxy/handover/successor.ts': "spawn of the process's own command line",
        'packages/base/src/system/program-output.ts': 'execFile of the program that exec= or a kubeconfig names',
        'packages/cli/src/framework/browser.ts': 'spawn of the browser with one http or https URL as its argument',
        'packages/client-agent/src/checks/probes/os-service.ts': 'execFile with the name behind --',
        'packages/agent/src/service-manager/socket.ts': 'execFile of systemd-notify, where Node has no datagram sockets',
        'packages/config/src/system-interfaces.ts': "execFile of the machine's route command with fixed arguments",
        'packages/cli/src/commands/debug/past-log.ts': 'spawn of journalctl with fixed arguments and a number',
        'packages/client-agent/src/remote-exec/program.ts': 'the jobs of exec, which are command lines by design, only when enabled',
        'packages/client-agent/src/checks/probes/script.ts': 'script checks: spawn with arguments, only when enabled',
        'packages/pki/src/provider/system/command.ts': "spawn of a CA plug-in, which only the server's files name",
      },
    },
  ])('no $what', check);
});

describe('certificates (Node CVE-2021-44531, CVE-2021-44532, CVE-2021-44533, CVE-2025-59464, node-forge CVE-2022-24771, CVE-2022-24772, CVE-2022-24773, CVE-2026-33894, CVE-2026-33895)', () => {
  it.each<Ban>([
    {
      what: 'names read from the text that Node makes of a certificate',
      pattern: /\.subjectaltname|X509Certificate\([^)]*\)\.subjectAltName|getPeerCertificate\(/,
    },
    {
      what: 'part of node-forge but its ASN.1 reader and writer',
      pattern: /from 'node-forge(?!\/lib\/asn1\.js')(?!'.*)|import (?!type)[^;]*from 'node-forge'/,
    },
    {
      what: 'TLS without verification',
      pattern: /rejectUnauthorized: false/,
      allowed: {
        'packages/api/src/grpc/tls-port.ts': 'checked after the handshake, when the server name is known',
        'packages/traffic/src/tls/mesh-acceptor.ts': 'verified by our own rules in authenticate.ts, so that the reason can be told',
      },
    },
    {
      what: 'host check replaced',
      pattern: /checkServerIdentity/,
      allowed: {
        'packages/pki/src/tls/server-identity.ts': 'the check for a name or an IP address, as Go makes it; rejectUnauthorized stays true',
        'packages/traffic/src/outbound/dial-peer.ts': 'replaced by the SPIFFE check, which alone verifies chains of peered clusters',
        'packages/traffic/src/outbound/backend-transport.ts':
          "replaced by the check for a route's SubjectAltNames; rejectUnauthorized stays true",
        'packages/server/src/peering/grpc.ts': "replaced by the SPIFFE ID of the peer's servers; rejectUnauthorized stays true",
        'packages/proxy/src/gateway/sni/external-service.ts': 'a link without SNI has no name to check, as with Envoy',
        'packages/server/src/tls/outgoing.ts': 'replaced by the check for server.<dc>.<domain>; rejectUnauthorized stays true',
      },
    },
    {
      what: 'TLS below 1.2',
      pattern: /TLSv1(?:\.1)?'|SSLv|NODE_TLS_REJECT_UNAUTHORIZED/,
      allowed: { 'packages/xds/src/proto/generated/messages.ts': "only types, which list the values of Envoy's fields" },
    },
  ])('no $what', check);
});

describe('outgoing TLS has one description of trust', () => {
  /** A file that makes a TLS connection or an HTTPS request, or gives a gRPC channel its certificates. */
  const CONNECTS =
    /requestOutside\(|new OtlpClient\(|createFromSecureContext\(|\bcreateSsl\(|\b(?:connect|request|get)\b[^;]*\} from 'node:(?:tls|https|http2)'|\([^()]*'node:https'/;
  const TAKES_TRUST = /\btlsOptionsForUrl\b|\bnew Trust\(|\bprobeTlsOptions\(|\.(?:loadO|o)ptionsFor\(/;
  /** Files that connect without asking for the options themselves, each with the reason. */
  const EXCEPTIONS: Readonly<Record<string, string>> = {
    'packages/base/src/system/outside-request.ts': 'its callers pass the options',
    'packages/base/src/system/serve-pages.ts': 'it only serves',
    'packages/base/src/telemetry/otlp-client.ts': 'its callers pass the options',
    'packages/kubernetes/src/api/client.ts': "the official client passes the CA of the pod's account, or of a kubeconfig",
    'packages/sdk/src/transport.ts': 'tls.ts beside it passes the options',
    'packages/client-agent/src/checks/probes/docker.ts': 'plain HTTP only',
    'packages/client-agent/src/checks/probes/h2ping.ts': 'dial.ts beside it makes the connection',
    'packages/server/src/tls/outgoing.ts': "the agents' own mTLS, which has the same anchors but never the CAs of the machine",
  };
  /** The mesh's own mTLS verifies SPIFFE IDs by the roots of the mesh. */
  const MESH = /^packages\/(?:traffic\/src\/(?:identity|outbound|runtime)|sdk\/src\/connect)\//;
  const outside = sources.filter(({ path }) => !MESH.test(path));

  it('from which every client takes its options', () => {
    const others = outside.filter(({ text }) => CONNECTS.test(text) && !TAKES_TRUST.test(text));
    expect(others.map(({ path }) => path).sort()).toEqual(Object.keys(EXCEPTIONS).sort());
  });

  it('which alone chooses the CAs', () => {
    const choosesCas =
      /allowPartialTrustChain|rootCertificates|getCACertificates|readMachineCas|\bca: \[|createSecureContext\(\{[^}]*\bca\b/;
    const others = outside.filter(({ path, text }) => choosesCas.test(text) && !path.startsWith('packages/pki/src/tls/'));
    // The RPC port adds the roots of the mesh to the CAs by which it verifies its callers.
    expect(others.map(({ path }) => path)).toEqual(['packages/server/src/tls/rpc-tls.ts']);
  });
});

describe('HTTP (Node CVE-2026-21710, CVE-2024-27982; @fastify/http-proxy CVE-2021-21322, CVE-2026-15631, CVE-2026-16117, CVE-2026-107318, CVE-2026-120213)', () => {
  it.each<Ban>([
    {
      what: 'lenient parser',
      pattern: /insecureHTTPParser: true|lenient/i,
      allowed: {
        'packages/xds/src/proto/generated/messages.ts': "only types, which list the values of Envoy's fields",
        'packages/dataplane/src/probes.ts': 'a probe reads one response on its own connection, and forwards none of it',
        'packages/client-agent/src/checks/probes/http.ts':
          "answers to checks, one a connection, which decide about the check's status alone",
      },
    },
    { what: 'headersDistinct, which throws for __proto__', pattern: /(?:headers|trailers)Distinct(?! = )/ },
    {
      what: 'trust in X-Forwarded headers',
      pattern: /x-forwarded|trustProxy/i,
      allowed: {
        'packages/api/src/http/v1/prepared-query.ts': 'near=_ip orders an answer by it, as Consul does, and decides nothing',
        'packages/mesh/src/intention/relayed-caller.ts': 'names a caller from a peer, and is believed only from our own mesh gateway',
        'packages/xds/src/resources/inbound.ts': 'Envoy reads the header after it has written it from the verified certificate',
        'packages/mesh/src/proxy-settings/access-log.ts': 'the default access log shows it beside the real address, as in Consul',
        'packages/traffic/src/edge/request-filters.ts': 'adds the address and scheme that a gateway has seen, and decides nothing by them',
        'packages/traffic/src/outbound/redirect.ts':
          'reads the scheme that the listener, a trusted load balancer or the calling application wrote',
        'packages/mesh/src/discovery-chain/match-route.ts': 'lists the headers whose lines Envoy joins',
        'packages/mesh/src/edge/preflight.ts': 'lists the headers that a preflight request has too, and reads none of them',
        'packages/traffic/src/http/forwarded.ts': 'as with Envoy, hashes and variables use what the local application sends; no rule does',
        'packages/traffic/src/http/read-request.ts': 'as with Envoy, routes and variables read the scheme from it; no rule does',
        'packages/traffic/src/inbound/client-cert.ts': 'writes the header from the verified certificate, and never reads it',
      },
    },
    {
      what: 'proxying framework',
      pattern: /(?:from|import\(?) *'(?:@fastify\/(?:http-proxy|reply-from|middie|express)|express|http-proxy)/,
    },
    {
      what: 'HTTP/2 server, which has limits of its own to test',
      pattern: /createSecureServer|performServerHandshake|import (?!type)[^;]*from 'node:http2'/,
      allowed: {
        'packages/api/src/http/http2/connections.ts': 'the HTTPS API, whose limits connections.test.ts beside it tests',
        'packages/client-agent/src/checks/probes/h2ping.ts': 'a client that sends one ping',
        'packages/sdk/src/connect/mesh.ts': "the program's own server with its own options, which only verified callers reach",
      },
    },
    {
      what: 'fetch, which follows redirects with what it was given',
      pattern: /(?<![.\w#])fetch\(/,
      allowed: {
        'packages/ui/src/api/request.ts': 'browsers have nothing else, and it refuses redirects',
        'packages/sdk/src/connect/mesh.ts': 'the standard fetch for programs; its dispatcher refuses hosts outside the mesh',
      },
    },
  ])('no $what', check);
});

/** Removes comments and keeps the line numbers. */
function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(?<![:'"`])\/\/.*$/gm, '');
}
