import { Buffer } from 'node:buffer';
import { systemClock, systemRandom } from '@lictor/base/system';
import { parsePrivateKey } from '@lictor/pki/internal';
import { readPrivateKey } from '@lictor/pki/tls';
import { defineCommand, describeError, limitArguments, withErrorPrefix } from '../../framework/command.ts';
import { booleanFlag, durationFlag, listFlag, stringFlag } from '../../framework/flags.ts';
import { type Io, print, printError } from '../../framework/io.ts';
import { certificateEndMs, createCertificate } from './certificates.ts';
import { type Cluster, namesOf, OPERATOR, parseNode, planCluster, serversOf, warnOfServerCount, widenFirstServers } from './cluster.ts';
import { createNodeFiles, createOperatorFiles } from './files.ts';
import { ClusterFolder } from './folder.ts';
import { followGossipKey } from './gossip-key.ts';
import { Servers } from './servers.ts';
import { addressFlag, dirFlag, maybeCreateTokens, openCluster, READ_ERROR, WRITE_ERROR } from './shared.ts';
import { renderRenewalSteps, renderStartSteps, renderUpdateSteps } from './steps.ts';
import { createTokens, grantsOf } from './tokens.ts';

export { command as rotateCommand } from './rotate/index.ts';
export { command as serviceCommand } from './service.ts';

const DEFAULT_WAIT_MS = 120_000;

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

  Run it again to add nodes. If it reaches a server, it creates their tokens and
  takes the gossip key from the cluster. New servers are added to the
  configuration of the existing nodes.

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
    const cluster = widenFirstServers(planCluster(existing, flags.datacenter, requested));
    const added = cluster.nodes.filter((node) => !existing?.nodes.includes(node));
    const warning = warnOfServerCount(cluster);
    if (warning !== undefined) printError(io, `Warning: ${warning}`);

    await withErrorPrefix(WRITE_ERROR, async () => {
      const deps = { nowMs: systemClock.now(), random: systemRandom };
      if (existing === undefined) folder.create(OPERATOR, await createOperatorFiles(cluster, deps));
      const shared = await folder.readSharedSecrets(deps.nowMs);
      for (const node of added) folder.create(node.name, await createNodeFiles(cluster, node, shared, deps));
      folder.writeServers(cluster);
    });
    print(io, added.length === 0 ? `${flags.dir} has all nodes already.` : `Wrote the folders of ${namesOf(added)} to ${flags.dir}.`);
    if (existing === undefined) print(io, `Keep ${flags.dir} private and back it up: it has the key of the CA and the management token.`);

    const callsServers = existing !== undefined && added.length > 0 && !flags.offline;
    const servers = new Servers(folder, cluster, { address: '', waitMs: 0, clock: systemClock, signal: io.signal });
    const grants = grantsOf({ folder, cluster }, added);
    const hasTokens = callsServers && (await maybeCreateTokens(servers, grants, grants, io));
    if (hasTokens) {
      print(io, `Created the tokens of ${namesOf(added)}.`);
      await maybeFollowGossipKey(servers, io);
    }
    const nodes = added.length > 0 ? added : cluster.nodes;
    const changed = folder.changedNodes(cluster).filter((node) => !nodes.includes(node));
    const addsServers = serversOf({ nodes }).some(({ name }) => existing?.firstServers.includes(name) === false);
    print(io, renderStartSteps(cluster, { nodes, changed, hasTokens, addsServers }, { program: io.program, dir: flags.dir }));
  },
});

export const tokensCommand = defineCommand({
  usage: `
Usage: {program} init tokens [options]

  Creates the tokens whose secrets "init" has written: the management token, and
  those of each node and service. It waits for a leader first, and at the end
  until the servers have synced with their tokens. Existing tokens stay as they
  are, so the command can be repeated. A deleted token gets a new secret, because
  the old one may have leaked.

  It calls port 8501 of the servers with the operator's certificate, and ignores
  CONSUL_HTTP_ADDR and the other variables.
`,
  flags: {
    dir: dirFlag,
    address: addressFlag,
    wait: durationFlag('Wait this long for a leader, and for the sync. Default: 2m.', DEFAULT_WAIT_MS),
  },
  run: async ({ flags, args, io }) => {
    limitArguments(args, 0);
    const { folder, cluster, servers } = await openCluster(io, flags);
    print(io, 'Waiting for a leader.');
    await withErrorPrefix('Error creating the tokens', () =>
      servers.call((session) => createTokens(session, grantsOf(session, cluster.nodes), [], systemRandom)),
    );
    const reissued = folder.changedNodes(cluster);
    print(io, `The cluster has the tokens of ${namesOf(cluster.nodes)}.`);
    if (reissued.length > 0)
      print(io, `The deleted tokens of ${namesOf(reissued)} have new secrets, because the old ones may have leaked.`);
    await maybeFollowGossipKey(servers, io);
    const changed = folder.changedNodes(cluster);
    if (changed.length > 0) {
      await withErrorPrefix(WRITE_ERROR, async () => folder.writeInstallScripts(cluster));
      print(io, renderUpdateSteps(changed, { program: io.program, dir: flags.dir }));
    }
    // A server cannot sync before its new token is installed.
    if (serversOf({ nodes: reissued }).length > 0) return;
    print(io, 'Waiting for the servers to use their tokens.');
    await withErrorPrefix('Error waiting for the servers', () => servers.waitForSync());
    print(io, 'The servers are ready.');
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
    const { folder, cluster } = await openCluster(io, flags);
    const endMs = await withErrorPrefix('Error renewing the certificates', () => renewCertificates(folder, cluster, io));
    print(
      io,
      `Renewed the certificates of ${namesOf(serversOf(cluster))} and the operator until ${new Date(endMs).toISOString().slice(0, 10)}.`,
    );
    print(io, renderRenewalSteps(cluster, { program: io.program, dir: flags.dir }));
  },
});

/** The keyring cannot be read while a member is failing, which must not keep its replacement from being added. */
async function maybeFollowGossipKey(servers: Servers, io: Io): Promise<void> {
  const report = (error: unknown): void => print(io, `The gossip key was not compared with the cluster's: ${describeError(error)}`);
  // The inner handler keeps the step from being repeated.
  await servers.call((session) => followGossipKey(session).catch(report)).catch(report);
}

/** @returns the end of the new certificates */
async function renewCertificates(folder: ClusterFolder, cluster: Cluster, io: Io): Promise<number> {
  const deps = { nowMs: systemClock.now(), random: systemRandom };
  const { signer } = await folder.readSharedSecrets(deps.nowMs);
  for (const holder of [OPERATOR, ...serversOf(cluster)] as const) {
    const name = holder === OPERATOR ? holder : holder.name;
    const key = parsePrivateKey(readPrivateKey(Buffer.from(folder.read(name, 'key.pem')), folder.pathOf(name, 'key.pem')).pem);
    folder.write(name, 'cert.pem', createCertificate({ datacenter: cluster.datacenter, holder, key }, signer, deps));
  }
  const endMs = certificateEndMs(signer, deps);
  if (endMs === signer.certificate.notAfterMs) {
    printError(io, `Warning: the CA expires within a year, and the certificates with it. Replace it with "${io.program} init rotate ca".`);
  }
  return endMs;
}
