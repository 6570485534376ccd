import { secretFingerprint } from '@lictor/pki/internal';
import { CommandFailure } from '../../../framework/command.ts';
import { mustFindNode, OPERATOR } from '../cluster.ts';
import { type Grant, MANAGEMENT_GRANT, NODE_PROXY_TOKEN, nodeGrantsOf, serviceGrantOf } from '../grants.ts';
import type { Session } from '../servers.ts';
import { IssuedTokens } from '../tokens.ts';
import type { Obstacle, Rotation, RotationContext } from './rotation.ts';
import { type Expectation, findUnmet, listNodes } from './usage.ts';

export function rotateManagementToken(context: RotationContext): Rotation {
  return rotateTokens(context, [MANAGEMENT_GRANT]);
}

/** @param name undefined for all nodes */
export function rotateNodeTokens(context: RotationContext, name: string | undefined): Rotation {
  const { cluster } = context;
  const grants = (name === undefined ? cluster.nodes : [mustFindNode(cluster, name)]).flatMap((node) => nodeGrantsOf(cluster, node));
  return rotateTokens(context, grants);
}

/** @param name undefined for all services */
export function rotateServiceTokens(context: RotationContext, name: string | undefined): Rotation {
  const { folder, cluster } = context;
  const grants = cluster.nodes.flatMap((node) =>
    folder
      .servicesOf(node)
      .filter((service) => name === undefined || service === name)
      .map((service) => serviceGrantOf(cluster, node, service)),
  );
  if (grants.length === 0) throw new CommandFailure(`"init service" has not added ${name ?? 'any service'} to this cluster.`);
  return rotateTokens(context, grants);
}

/** The material has one line for each grant, with the fingerprint of the secret that is being replaced. */
function rotateTokens(context: RotationContext, grants: readonly Grant[]): Rotation {
  const { folder, servers, deps } = context;
  const issue = async (session: Session): Promise<void> => {
    const tokens = await IssuedTokens.open(session);
    for (const grant of grants) await tokens.replace(grant, deps.random);
  };
  const retire = async (session: Session, material: string): Promise<void> => {
    const tokens = await IssuedTokens.open(session);
    for (const grant of grants) {
      // A restored snapshot may lack the new token.
      await tokens.ensure(grant, deps.random);
      for (const { AccessorID } of tokens.formerOf(grant, replacedIn(material, grant)))
        await session.client.acl.tokens.delete(AccessorID, { signal: session.signal });
    }
  };
  const noun = grants.length === 1 ? 'token' : 'tokens';
  return {
    nodes: context.cluster.nodes.filter(({ name }) => grants.some(({ holder }) => holder === name)),
    createMaterial: async () => grants.map((grant) => keyOf(grant) + secretFingerprint(folder.readToken(grant))).join('\n'),
    stages: [
      { kind: 'change', summary: `Created the new ${noun}.`, apply: () => servers.call(issue) },
      { kind: 'wait', findObstacles: (material) => findObstacles(context, grants, material) },
      { kind: 'change', summary: `Deleted the old ${noun}.`, apply: (material) => servers.call((session) => retire(session, material)) },
    ],
  };
}

function keyOf({ holder, file }: Grant): string {
  return `${holder}/${file} `;
}

function replacedIn(material: string, grant: Grant): string | undefined {
  const key = keyOf(grant);
  return material
    .split('\n')
    .find((line) => line.startsWith(key))
    ?.slice(key.length);
}

async function findObstacles(context: RotationContext, grants: readonly Grant[], material: string): Promise<Obstacle[]> {
  const tokens = await context.servers.call((session) => IssuedTokens.open(session));
  const { alive } = await listNodes(context);
  const expectations = grants.flatMap((grant): Expectation[] => {
    const { holder, file } = grant;
    const old = tokens.formerOf(grant, replacedIn(material, grant)).map(({ SecretID }) => ({
      fingerprint: secretFingerprint(SecretID),
      label: `the old ${holder}/${file}`,
      nodes: alive,
      isUsed: false,
    }));
    // No agent loads these two. install.sh gives the node proxy its token before it reloads the agent.
    if (holder === OPERATOR || file === NODE_PROXY_TOKEN) return old;
    const fingerprint = secretFingerprint(context.folder.readToken(grant));
    return [{ fingerprint, label: `the new ${holder}/${file}`, nodes: [holder], isUsed: true }, ...old];
  });
  return findUnmet(context, expectations);
}
