// `lictor init rotate` asks all agents whether they use certain tokens and certificates. An agent only confirms the fingerprints in the
// question, so a member of the gossip pool learns nothing about secrets that it does not know.
import { Buffer } from 'node:buffer';
import type { Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Agent } from '@lictor/client-agent/internal';
import { secretFingerprint } from '@lictor/pki/internal';
import { readCertificates } from '@lictor/pki/tls';
import { MAX_FINGERPRINTS, schema, type SecretUsage } from '@lictor/protocol/internal';
import type { CommonDeps } from '../deps.ts';
import { splitBundle } from './own-certificates.ts';
import { answerQueries, askMembers, type SurveyPool } from './query.ts';

const QUERY_NAME = 'lictor-secret-usage';

const isAnswer = schema.guard(schema.object({ used: schema.list(schema.string()) }));

/** @param pool undefined for a development server without gossip, which has only itself to ask */
export function startUsageSurveys(agent: Agent, pool: SurveyPool | undefined, deps: CommonDeps) {
  let certificates: Promise<readonly string[]> | undefined;
  agent.tls.onChange(() => (certificates = undefined));
  const findUsed = async (asked: readonly string[]): Promise<string[]> => {
    const loaded = await (certificates ??= new SliceQueue(deps.clock).runNow(fingerprintCertificates(agent)));
    // A server creates the initial management token again after a restart, so its configuration counts as a use.
    const tokens = [...agent.heldTokens().map(({ token }) => token), agent.config().aclOptions.initialManagementToken];
    const used = new Set([...loaded, ...tokens.map((token) => secretFingerprint(token.reveal()))]);
    return asked.filter((fingerprint) => used.has(fingerprint));
  };
  const survey = async (asked: readonly string[]): Promise<SecretUsage> => {
    if (pool === undefined) return { Agents: [{ Node: agent.config().nodeName, Fingerprints: await findUsed(asked) }] };
    const parse = (value: unknown, { name }: { readonly name: string }) => (isAnswer(value) ? { node: name, used: value.used } : undefined);
    const { answers } = await askMembers(pool, QUERY_NAME, deps.clock, parse, asked.join());
    return { Agents: answers.map(({ node, used }) => ({ Node: node, Fingerprints: used })) };
  };
  const answer = async (_receivedMs: number, question: string) => ({ used: await findUsed(question.split(',', MAX_FINGERPRINTS)) });
  return { survey, stop: pool === undefined ? () => undefined : answerQueries(pool, QUERY_NAME, answer, deps) };
}

/** Lists the certificates that the agent presents to other agents, and the CAs that it trusts for them. */
function* fingerprintCertificates({ tls }: Agent): Steps<readonly string[]> {
  const { certPem, caPems } = tls.internalRpc;
  const found: string[] = [];
  for (const pem of [certPem, ...caPems].flatMap(splitBundle)) {
    found.push(...readCertificates(Buffer.from(pem), 'a certificate in force').map(({ raw }) => secretFingerprint(raw)));
    yield;
  }
  return found;
}
