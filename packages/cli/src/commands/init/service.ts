import { randomUuid } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { isIdentityName } from '@lictor/mesh/internal';
import { CommandFailure, defineCommand, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, listFlag, portFlag } from '../../framework/flags.ts';
import { print } from '../../framework/io.ts';
import { SERVICE_TOKEN_DIR } from './agent-config.ts';
import { type ClusterNode, mustFindNode, namesOf } from './cluster.ts';
import type { ClusterFolder } from './folder.ts';
import { SERVICES, serviceGrantOf } from './grants.ts';
import { addressFlag, dirFlag, maybeCreateTokens, openCluster, WRITE_ERROR } from './shared.ts';
import { renderServiceSteps } from './steps.ts';

interface Upstream {
  readonly name: string;
  readonly port: number;
}

/** The name must fit into a DNS label. */
const MAX_NAME = 63;
const MAX_PORT = 65_535;
/** A token for such a name could overwrite the registrations of the servers, or of another service's sidecar. */
const RESERVED_NAME = /^consul$|-sidecar-proxy$/;

export const command = defineCommand({
  usage: `
Usage: {program} init service [options] NAME

  Adds a service with a sidecar to nodes of a cluster from "init", and prints the
  commands that install it. On each node the service gets its own token, which
  can act only as that service.

      $ {program} init service -node c2 -port 8080 api
      $ {program} init service -node c1 -upstream api:9191 web

  To change a service later, for example to add a health check, edit
  NODE/services/NAME.hcl and run the node's install.sh again.
`,
  flags: {
    node: listFlag('Run the service on this node. Required. May be given more than once.', 'name'),
    port: portFlag('Set the port on which the application listens at 127.0.0.1. Leave it out for a service that only makes calls.'),
    upstream: listFlag('Forward this local port to another service. May be given more than once.', 'name:port'),
    dir: dirFlag,
    address: addressFlag,
    offline: booleanFlag('Do not contact a server, and leave the tokens to "init tokens".'),
  },
  run: async ({ flags, args, io }) => {
    limitArguments(args, 1);
    const name = parseName(args[0] ?? '');
    const upstreams = flags.upstream.map(parseUpstream);
    validatePorts(flags.port, upstreams);
    if (flags.node.length === 0) throw new CommandFailure('Name the node that runs the service with -node.');
    const { folder, cluster, servers } = await openCluster(io, flags);
    const nodes = [...new Set(flags.node)].map((node) => mustFindNode(cluster, node));
    const [file, definition] = [`${SERVICES}/${name}.hcl`, renderService(name, flags.port, upstreams)];
    const conflicting = nodes.find((node) => folder.has(node.name, file) && folder.read(node.name, file) !== definition);
    if (conflicting !== undefined) {
      throw new CommandFailure(`${folder.pathOf(conflicting.name, file)} has other settings. Edit that file, or delete it and try again.`);
    }
    for (const node of nodes) refuseTakenPorts(folder, node, name, upstreams);

    const grants = nodes.map((node) => serviceGrantOf(cluster, node, name));
    const unused = grants.filter((grant) => !folder.has(grant.holder, grant.file));
    await withErrorPrefix(WRITE_ERROR, async () => {
      folder.writeInstallScripts(cluster);
      for (const grant of unused) folder.write(grant.holder, grant.file, `${randomUuid(systemRandom)}\n`);
      for (const node of nodes) folder.write(node.name, file, definition);
    });
    const hasTokens = !flags.offline && (await maybeCreateTokens(servers, grants, unused, io));
    print(io, `Added ${name} to the folders of ${namesOf(nodes)}.`);
    const calls = upstreams.map((upstream) => [name, upstream.name] as const);
    print(io, renderServiceSteps(nodes, calls, hasTokens, { program: io.program, dir: flags.dir }));
  },
});

function parseName(name: string): string {
  const place = `The service ${JSON.stringify(name)}`;
  if (RESERVED_NAME.test(name)) throw new CommandFailure(`${place}: this name is reserved`);
  if (name.length <= MAX_NAME && isIdentityName(name)) return name;
  throw new CommandFailure(`${place}: a name has 1 to ${MAX_NAME} lowercase letters, digits, and inner hyphens or underscores`);
}

function parseUpstream(text: string): Upstream {
  const [, name, port] = /^([^:]*):([1-9]\d*)$/.exec(text) ?? [];
  if (name !== undefined && Number(port) <= MAX_PORT) return { name: parseName(name), port: Number(port) };
  throw new CommandFailure(`-upstream ${JSON.stringify(text)}: expected NAME:PORT, such as api:9191`);
}

function validatePorts(own: number, upstreams: readonly Upstream[]): void {
  if (own === 0 && upstreams.length === 0) throw new CommandFailure('A service needs -port, -upstream or both.');
  const used = [`port ${own}`, ...upstreams.flatMap(({ name, port }) => [`upstream ${name}`, `port ${port}`])];
  const repeated = used.find((each, position) => used.indexOf(each) !== position);
  if (repeated !== undefined) throw new CommandFailure(`The ${repeated} is given twice.`);
}

/** A service whose upstream port is taken would make its calls with the other service's identity. */
function refuseTakenPorts(folder: ClusterFolder, node: ClusterNode, name: string, upstreams: readonly Upstream[]): void {
  for (const other of folder.servicesOf(node)) {
    const file = `${SERVICES}/${other}.hcl`;
    if (other === name || !folder.has(node.name, file)) continue;
    const ports: readonly string[] = folder.read(node.name, file).match(/(?<=\b(?:local_bind_)?port *= *)\d+/g) ?? [];
    const taken = upstreams.find(({ port }) => ports.includes(String(port)));
    if (taken !== undefined) throw new CommandFailure(`The service ${other} already uses port ${taken.port} on ${node.name}.`);
  }
}

function renderService(name: string, port: number, upstreams: readonly Upstream[]): string {
  const lines = upstreams.map((each) => `          { destination_name = "${each.name}", local_bind_port = ${each.port} },\n`);
  const sidecar = lines.length === 0 ? '' : `\n      proxy {\n        upstreams = [\n${lines.join('')}        ]\n      }\n    `;
  return `# Edit this file in the node's folder from \`lictor init\`. install.sh overwrites the copy on the node.
service {
  name  = "${name}"
${port === 0 ? '' : `  port  = ${port}\n`}  token = { file = "${SERVICE_TOKEN_DIR}/${name}.token" }
  connect {
    sidecar_service {${sidecar}}
  }
}
`;
}
