import { Buffer } from 'node:buffer';
import { generatePrivateKey, secretFingerprint } from '@lictor/pki/internal';
import { readCertificates, readPrivateKey } from '@lictor/pki/tls';
import { createCa } from '../certificates.ts';
import { holdersOf, OPERATOR, serversOf } from '../cluster.ts';
import { createKeyPair } from '../files.ts';
import type { Rotation, RotationContext, Stage } from './rotation.ts';
import { findUnmet, listNodes } from './usage.ts';

const JOURNAL = 'the journal of the rotation';

export function rotateCertificates(context: RotationContext): Rotation {
  const summary = 'Wrote new keys and certificates for the servers and the operator.';
  return {
    nodes: serversOf(context.cluster),
    stages: [{ kind: 'change', summary, apply: () => replaceKeyPairs(context) }, waitForCertificates(context)],
  };
}

/**
 * All agents trust both CAs while the certificates change, so each can reach every other at any moment. The material is PEM with the new
 * CA's key, its certificate, and the certificates of the old CAs.
 */
export function rotateCa(context: RotationContext): Rotation {
  const { folder, cluster, deps } = context;
  const servers = serversOf(cluster).map(({ name }) => name);
  const trust = async (pems: readonly string[], holders = holdersOf(cluster)): Promise<void> => {
    for (const holder of holders) folder.replace(holder, 'ca.pem', pems.join(''));
  };
  const findUnmetByAll = async (pems: readonly string[], label: string, isUsed: boolean) => {
    const { all: nodes } = await listNodes(context);
    const expectations = pems.map((pem) => ({ fingerprint: fingerprintOf(pem, JOURNAL), label, nodes, isUsed }));
    return findUnmet(context, expectations);
  };
  const findOldCaUsers = (material: string) => findUnmetByAll(casOf(material).old, 'the old CA', false);
  return {
    nodes: cluster.nodes,
    createMaterial: async () => {
      const key = await generatePrivateKey();
      return [key.pem.reveal(), createCa(cluster.datacenter, key, deps), folder.read(OPERATOR, 'ca.pem')].join('\n');
    },
    stages: [
      { kind: 'change', summary: 'Added a new CA beside the old one.', apply: (material) => trust(casOf(material).both) },
      { kind: 'wait', findObstacles: (material) => findUnmetByAll(casOf(material).next, 'the new CA', true) },
      {
        kind: 'change',
        summary: 'Wrote keys and certificates from the new CA for the servers and the operator.',
        apply: (material) => {
          // The first certificate in the operator's file is the one that signs.
          const { next, old } = casOf(material);
          folder.replace(OPERATOR, 'ca.pem', [...next, ...old].join(''));
          folder.replace(OPERATOR, 'ca-key.pem', readPrivateKey(Buffer.from(material), JOURNAL).pem.reveal());
          return replaceKeyPairs(context);
        },
      },
      waitForCertificates(context),
      // A client that starts also trusts the CAs that the servers list, so the servers must drop the old one before any client does.
      { kind: 'change', summary: "Removed the old CA from the servers' files.", apply: (material) => trust(casOf(material).next, servers) },
      { kind: 'wait', findObstacles: async (material) => (await findOldCaUsers(material)).filter(({ node }) => servers.includes(node)) },
      { kind: 'change', summary: 'Removed the old CA from the other files.', apply: (material) => trust(casOf(material).next) },
      { kind: 'wait', findObstacles: findOldCaUsers },
    ],
  };
}

async function replaceKeyPairs({ folder, cluster, deps }: RotationContext): Promise<void> {
  const { signer } = await folder.readSharedSecrets(deps.nowMs);
  for (const holder of [...serversOf(cluster), OPERATOR] as const) {
    const files = await createKeyPair(cluster.datacenter, holder, signer, deps);
    for (const [file, text] of Object.entries(files)) folder.replace(holder === OPERATOR ? holder : holder.name, file, text);
  }
}

function waitForCertificates(context: RotationContext): Stage {
  const { folder, cluster } = context;
  const expectationOf = ({ name }: { readonly name: string }) => {
    const fingerprint = fingerprintOf(folder.read(name, 'cert.pem'), folder.pathOf(name, 'cert.pem'));
    return { fingerprint, label: 'its new certificate', nodes: [name], isUsed: true };
  };
  return { kind: 'wait', findObstacles: () => findUnmet(context, serversOf(cluster).map(expectationOf)) };
}

function casOf(material: string): Readonly<Record<'next' | 'old' | 'both', readonly string[]>> {
  const pems = readCertificates(Buffer.from(material), JOURNAL).map((certificate) => certificate.toString());
  const [next, old] = [pems.slice(0, 1), pems.slice(1)];
  return { next, old, both: [...old, ...next] };
}

function fingerprintOf(pem: string, source: string): string {
  return secretFingerprint(readCertificates(Buffer.from(pem), source)[0]?.raw ?? pem);
}
