import { printable, sleep } from '@lictor/base';
import { systemClock, systemRandom } from '@lictor/base/system';
import { shellWord } from '@lictor/mesh/internal';
import { CommandFailure, defineCommand, EXIT, limitArguments, withErrorPrefix } from '../../../framework/command.ts';
import { booleanFlag, durationFlag } from '../../../framework/flags.ts';
import { print } from '../../../framework/io.ts';
import { addressFlag, dirFlag, openCluster } from '../shared.ts';
import { renderUpdateSteps } from '../steps.ts';
import { rotateCa, rotateCertificates } from './certificates.ts';
import { rotateGossipKey } from './gossip-key.ts';
import { advanceRotation, type Obstacle, type Rotation, type RotationContext } from './rotation.ts';
import { rotateManagementToken, rotateNodeTokens, rotateServiceTokens } from './tokens.ts';

const DEFAULT_WAIT_MS = 10_000;
const PAUSE_MS = 500;

const SECRETS = new Map<string, { readonly takesName?: true; plan(context: RotationContext, name: string | undefined): Rotation }>([
  ['gossip-key', { plan: rotateGossipKey }],
  ['node-tokens', { plan: rotateNodeTokens, takesName: true }],
  ['service-tokens', { plan: rotateServiceTokens, takesName: true }],
  ['management-token', { plan: rotateManagementToken }],
  ['certificates', { plan: rotateCertificates }],
  ['ca', { plan: rotateCa }],
]);

export const command = defineCommand({
  usage: `
Usage: {program} init rotate [options] SECRET [NAME]

  Replaces a secret of a cluster from "init" without downtime. SECRET is one of:

      gossip-key             the key that encrypts gossip
      node-tokens [NODE]     the agent, DNS and node proxy tokens of one or all nodes
      service-tokens [NAME]  the tokens of one or all services from "init service"
      management-token       the operator's token
      certificates           the keys and certificates of the servers and the operator
      ca                     the agents' CA, and all of those keys and certificates

  The old secret is retired only when no agent uses it. If nodes need new files
  first, the command prints how to install them and exits with 3. Run it again to
  continue, also after an interruption. It exits with 0 when the rotation is
  complete. See docs/guides/secret-rotation.md.
`,
  flags: {
    force: booleanFlag('Retire the old secret immediately, as after a leak. Whatever still uses it fails until it gets the new one.'),
    dir: dirFlag,
    address: addressFlag,
    wait: durationFlag('Wait this long for a leader, and for agents to load installed files. Default: 10s.', DEFAULT_WAIT_MS),
  },
  run: async ({ flags, args, io }) => {
    const [kind = '', name] = args;
    const secret = SECRETS.get(kind);
    if (secret === undefined) throw new CommandFailure(`Name the secret to rotate: ${[...SECRETS.keys()].join(', ')}.`);
    if (args.some((word) => word.startsWith('-'))) throw new CommandFailure('Put the options before the name of the secret.');
    limitArguments(args, secret.takesName ? 2 : 1);
    const context = { ...(await openCluster(io, flags)), deps: { nowMs: systemClock.now(), random: systemRandom } };
    const { folder, cluster } = context;
    const rotation = secret.plan(context, name);

    const check = async (findObstacles: () => Promise<readonly Obstacle[]>): Promise<readonly Obstacle[]> => {
      if (flags.force) return [];
      // A reload takes a moment, but files that this run has written cannot have been installed yet.
      const deadlineMs = systemClock.monotonic() + (folder.changedNodes(cluster).length > 0 ? 0 : flags.wait);
      for (;;) {
        const found = await findObstacles();
        if (found.length === 0 || systemClock.monotonic() >= deadlineMs) return found;
        await sleep(systemClock, PAUSE_MS, io.signal);
      }
    };
    const obstacles = await withErrorPrefix('Error rotating the secret; run the command again to continue', () => {
      folder.writeInstallScripts(cluster);
      return advanceRotation(args.join('-'), rotation, { folder, io, check, isForced: flags.force });
    });

    const names = { program: io.program, dir: flags.dir };
    if (obstacles.length === 0) {
      // A forced or interrupted rotation can end with files that an earlier run has written, and that are not installed yet.
      const outdated = flags.force || rotation.endsBeforeInstall ? rotation.nodes : folder.changedNodes(cluster);
      print(io, `The rotation is complete${outdated.length > 0 ? ' once the new files are installed' : ''}. Back up ${flags.dir} again.`);
      if (outdated.length > 0) print(io, renderUpdateSteps(outdated, names));
      return EXIT.ok;
    }
    const byNode = Map.groupBy(obstacles, ({ node }) => node);
    print(io, 'The rotation is waiting:');
    for (const [node, [first]] of byNode) print(io, printable(`  ${node} ${first?.reason}.`));
    const outdated = cluster.nodes.filter((node) => byNode.has(node.name));
    const again = [...(flags.address === '' ? [] : [`-address=${shellWord(flags.address)}`]), ...args];
    print(io, renderUpdateSteps(outdated, names, again));
    return EXIT.incomplete;
  },
});
