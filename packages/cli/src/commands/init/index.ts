import { Buffer } from 'node:buffer';
import { systemClock, systemRandom } from '@lictor/base/system';
import { parsePrivateKey } from '@lictor/pki/internal';
import { readPrivateKey } from '@lictor/pki/tls';
import { defineCommand, describeError, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, durationFlag, listFlag, stringFlag } from '../../framework/flags.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { certificateEndMs, createCertificate } from './certificates.ts';
import { type Cluster, type ClusterNode, OPERATOR, parseNode, planCluster, serversOf, warnOfServerCount } from './cluster.ts';
import { createNodeFiles, createOperatorFiles } from './files.ts';
import { ClusterFolder } from './folder.ts';
import { Servers } from './servers.ts';
import { DEFAULT_DIR, renderRenewalSteps, renderStartSteps } from './steps.ts';

const READ_ERROR = "Error reading the cluster's folder";
const DEFAULT_WAIT_MS = 120_000;

const dirFlag = stringFlag(`Keep the cluster's files in this folder. Default: ${DEFAULT_DIR}.`, DEFAULT_DIR, 'path');

export const command = defineCommand({
  usage: `
Usage: {program} init [options]

  Writes the files of a secure cluster, and prints the commands that start it.
  Each node gets a folder with an install script and a configuration with mutual
  TLS, encrypted gossip, ACLs that deny by default, and tokens for its agent, DNS
  and node proxy. Servers also save a snapshot every hour. The folder "operator"
  has the key of the CA and the management token, which no node gets.

      $ {program} init -server s1=10.0.0.1 -server s2=10.0.0.2 \\
          -server s3=10.0.0.3 -client c1=10.0.0.4

  Run it again to add nodes. It creates their tokens if it reaches a server, and
  never changes a secret or the folder of an existing node.

      $ {program} init -client c2=10.0.0.5
`,
  flags: {
    server: listFlag('Add a server with this name and IP address. May be given more than once.', 'name=address'),
    client: listFlag('Add a client with this name and IP address. May be given more than once.', 'name=address'),
    datacenter: stringFlag('Set the name of the datacenter of a new cluster. Default: dc1.', '', 'name'),
    dir: dirFlag,
    offline: booleanFlag('Do not contact a server, and leave the tokens of added nodes to "init tokens".'),
  },
  run: async ({ flags, args, io }) => {
    limitArguments(args, 0);
    const requested = (['server', 'client'] as const).flatMap((role) => flags[role].map((text) => parseNode(role, text, `-${role}`)));
    const folder = new ClusterFolder(io, flags.dir);
    const existing = await withErrorPrefix(READ_ERROR, async () => folder.readCluster());
    const cluster = planCluster(existing, flags.datacenter, requested);
    const added = cluster.nodes.filter((node) => !existing?.nodes.includes(node));
    const warning = warnOfServerCount(cluster);
    if (warning !== undefined) printError(io, `Warning: ${warning}`);

    await withErrorPrefix("Error writing the cluster's folder", async () => {
      const deps = { nowMs: systemClock.now(), random: systemRandom };
      if (existing === undefined) folder.create(OPERATOR, await createOperatorFiles(cluster, deps));
      const shared = await folder.readSharedSecrets(deps.nowMs);
      for (const node of added) folder.create(node.name, await createNodeFiles(cluster, node, shared, deps));
      folder.writeEnvironment(cluster);
    });
    print(io, added.length === 0 ? `${flags.dir} has all nodes already.` : `Wrote the folders of ${namesOf(added)} to ${flags.dir}.`);
    if (existing === undefined) print(io, `Keep ${flags.dir} private and back it up: it has the key of the CA and the management token.`);

    const callsServers = existing !== undefined && added.length > 0 && !flags.offline;
    const hasTokens = callsServers && (await maybeCreateTokens(folder, cluster, added, io));
    print(io, renderStartSteps(cluster, added.length > 0 ? added : cluster.nodes, hasTokens, { program: io.program, dir: flags.dir }));
  },
});

export const tokensCommand = defineCommand({
  usage: `
Usage: {program} init tokens [options]

  Creates the tokens whose secrets "init" has written: the management token, and
  those of each node that has a folder. It waits for a leader first, and at the
  end until the servers have synced with their tokens. Existing tokens stay as
  they are, so the command can be repeated.

  It calls port 8501 of the servers with the operator's certificate, and ignores
  CONSUL_HTTP_ADDR and the other variables.
`,
  flags: {
    dir: dirFlag,
    address: stringFlag('Call this address instead, such as the end of a tunnel: host:port for HTTPS, or a URL.', '', 'address'),
    wait: durationFlag('Wait this long for a leader, and for the sync. Default: 2m.', DEFAULT_WAIT_MS),
  },
  run: async ({ flags, args, io }) => {
    limitArguments(args, 0);
    const folder = new ClusterFolder(io, flags.dir);
    const cluster = await withErrorPrefix(READ_ERROR, async () => folder.mustReadCluster());
    const options = { address: flags.address, waitMs: flags.wait, clock: systemClock, signal: io.signal };
    const servers = await withErrorPrefix(READ_ERROR, async () => new Servers(folder, cluster, options));
    try {
      print(io, 'Waiting for a leader.');
      await withErrorPrefix('Error creating the tokens', () => servers.createTokens(cluster.nodes));
      print(io, `The cluster has the tokens of ${namesOf(cluster.nodes)}. Waiting for the servers to use them.`);
      await withErrorPrefix('Error waiting for the servers', () => servers.waitForSync());
      print(io, 'The servers are ready.');
    } finally {
      await servers.close();
    }
  },
});

export const renewCommand = defineCommand({
  usage: `
Usage: {program} init renew [options]

  Renews the certificates of the servers and the operator for a year, and prints
  the commands that install them. The keys stay. It calls no server, so it also
  works after the certificates have expired. Clients renew theirs automatically.
`,
  flags: { dir: dirFlag },
  run: async ({ flags, args, io }) => {
    limitArguments(args, 0);
    const folder = new ClusterFolder(io, flags.dir);
    const cluster = await withErrorPrefix(READ_ERROR, async () => folder.mustReadCluster());
    const endMs = await withErrorPrefix('Error renewing the certificates', () => renewCertificates(folder, cluster));
    print(
      io,
      `Renewed the certificates of ${namesOf(serversOf(cluster))} and the operator until ${new Date(endMs).toISOString().slice(0, 10)}.`,
    );
    print(io, renderRenewalSteps(cluster, { program: io.program, dir: flags.dir }));
  },
});

/** Makes one attempt. A failure is only a warning, because the cluster may not run yet, or may be out of this machine's reach. */
async function maybeCreateTokens(folder: ClusterFolder, cluster: Cluster, nodes: readonly ClusterNode[], io: Io): Promise<boolean> {
  let servers: Servers | undefined;
  try {
    servers = new Servers(folder, cluster, { address: '', waitMs: 0, clock: systemClock, signal: io.signal });
    await servers.createTokens(nodes);
    print(io, `Created the tokens of ${namesOf(nodes)}.`);
    return true;
  } catch (error) {
    printError(io, `Warning: the tokens do not exist yet: ${describeError(error)}`);
    return false;
  } finally {
    await servers?.close();
  }
}

/** @returns the end of the new certificates */
async function renewCertificates(folder: ClusterFolder, cluster: Cluster): Promise<number> {
  const deps = { nowMs: systemClock.now(), random: systemRandom };
  const { signer } = await folder.readSharedSecrets(deps.nowMs);
  for (const holder of [OPERATOR, ...serversOf(cluster)] as const) {
    const name = holder === OPERATOR ? holder : holder.name;
    const key = parsePrivateKey(readPrivateKey(Buffer.from(folder.read(name, 'key.pem')), folder.pathOf(name, 'key.pem')).pem);
    folder.writeCertificate(name, createCertificate({ datacenter: cluster.datacenter, holder, key }, signer, deps));
  }
  return certificateEndMs(signer, deps);
}

function namesOf(nodes: readonly ClusterNode[]): string {
  return nodes.map(({ name }) => name).join(', ');
}
