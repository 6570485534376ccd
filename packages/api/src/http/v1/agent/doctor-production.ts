import { isObject } from '@lictor/base';
import { type AccessSetup, type ClusterSetup, PRODUCTION_RULES } from '@lictor/config/internal';
import { CheckRun, countOf, type Fact, type Facts, listOf, usesAudit } from '@lictor/mesh/internal';
import { type ConfigEntry, type DoctorCheck, type ProductionSurvey, type ResolvedToken, WILDCARD } from '@lictor/protocol/internal';

export interface ProductionFacts extends Pick<Facts, 'members'> {
  readonly survey: Fact<ProductionSurvey>;
  readonly cluster: Fact<ClusterSetup>;
  readonly access: Fact<AccessSetup>;
}

/** Gives one finding for each broken rule, however many agents break it, because agents usually share their files. */
export function checkProduction(facts: ProductionFacts, skipped: readonly string[]): DoctorCheck {
  const checkRun = new CheckRun();
  const [answers, cluster] = [checkRun.readAnswers(facts.survey), checkRun.read(facts.cluster)];
  const nodesWhere = (holds: (brokenRules: readonly string[] | null, hasCheckedTokens?: boolean) => boolean | undefined): string[] =>
    answers.filter(({ brokenRules, hasCheckedTokens }) => holds(brokenRules, hasCheckedTokens)).map(({ node }) => node);

  const rules = PRODUCTION_RULES.filter(({ name }) => !skipped.includes(name));
  const access = rules.some((rule) => rule.isBrokenByAccess) ? checkRun.read(facts.access) : undefined;
  for (const { name, problem, remedy, isBrokenByCluster, isBrokenByAccess } of rules) {
    const nodes = nodesWhere((broken) => broken?.includes(name));
    if (nodes.length > 0) checkRun.add('warning', name, `${problem} This concerns ${listOf(nodes)}.`, remedy);
    else if ((cluster && isBrokenByCluster?.(cluster)) || (access && isBrokenByAccess?.(access)))
      checkRun.add('warning', name, problem, remedy);
  }

  const known = new Set([...skipped, ...PRODUCTION_RULES.map(({ name }) => name)]);
  const unchecked = {
    'agents whose gossip is not fully encrypted report their settings only when -http-addr names them': nodesWhere(
      (broken) => broken === null,
    ),
    'agents of a later version break rules that this one lacks': nodesWhere((broken) => broken?.some((name) => !known.has(name))),
    'agents of an earlier version lack some rules': nodesWhere((broken, hasChecked) => broken !== null && hasChecked === undefined),
    'the servers have not resolved the tokens of these agents in time': nodesWhere((_, hasChecked) => hasChecked === false),
    'failed agents cannot be asked': (checkRun.read(facts.members) ?? [])
      .filter(({ status }) => status === 'failed')
      .map(({ name }) => name),
  };
  for (const [reason, nodes] of Object.entries(unchecked)) if (nodes.length > 0) checkRun.leaveUnchecked(`${reason}: ${listOf(nodes)}`);
  const passed = `the settings of ${countOf(answers.length, 'agent')} pass ${countOf(rules.length, 'rule')}`;
  return checkRun.conclude('production', `${passed}; check yourself that applications listen only on loopback`);
}

/** The kinds of config entries that `accessSetupOf` examines. */
export const ACCESS_KINDS = ['mesh', 'proxy-defaults', 'service-defaults', 'service-intentions'] as const;

/** @param anonymous null while ACLs are disabled, which another rule reports */
export function accessSetupOf(entries: readonly ConfigEntry[], anonymous: ResolvedToken | null): AccessSetup {
  const sources = entries.find(({ Kind, Name }) => Kind === 'service-intentions' && Name === WILDCARD)?.Sources;
  return {
    hasAnonymousAccess: anonymous?.sources.some(({ rules }) => rules.trim() !== '') ?? false,
    allowsAllCalls: Array.isArray(sources) && sources.filter(isObject).some(({ Name, Action }) => Name === WILDCARD && Action === 'allow'),
    usesAuditMode: entries.some(usesAudit),
    allowsPermissiveTls: entries.some((entry) => entry.MutualTLSMode === 'permissive' || entry.AllowEnablingPermissiveMutualTLS === true),
  };
}
