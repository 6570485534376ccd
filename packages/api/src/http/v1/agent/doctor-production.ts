import { type ClusterSetup, PRODUCTION_RULES } from '@lictor/config/internal';
import { CheckRun, countOf, type Fact, type Facts, listOf } from '@lictor/mesh/internal';
import type { DoctorCheck, ProductionSurvey } from '@lictor/protocol/internal';

export interface ProductionFacts extends Pick<Facts, 'members'> {
  readonly survey: Fact<ProductionSurvey>;
  readonly cluster: Fact<ClusterSetup>;
}

/** Gives one finding for each broken rule, however many agents break it, because agents usually share their files. */
export function checkProduction(facts: ProductionFacts, skipped: readonly string[]): DoctorCheck {
  const checkRun = new CheckRun();
  const [answers, cluster] = [checkRun.readAnswers(facts.survey), checkRun.read(facts.cluster)];
  const nodesWhere = (holds: (brokenRules: readonly string[] | null) => boolean | undefined): string[] =>
    answers.filter(({ brokenRules }) => holds(brokenRules)).map(({ node }) => node);

  const rules = PRODUCTION_RULES.filter(({ name }) => !skipped.includes(name));
  for (const { name, problem, remedy, isBrokenByCluster } of rules) {
    const nodes = nodesWhere((broken) => broken?.includes(name));
    if (nodes.length > 0) checkRun.add('warning', name, `${problem} This concerns ${listOf(nodes)}.`, remedy);
    else if (cluster !== undefined && isBrokenByCluster?.(cluster)) checkRun.add('warning', name, problem, remedy);
  }

  const known = new Set([...skipped, ...PRODUCTION_RULES.map(({ name }) => name)]);
  const unchecked = {
    'agents whose gossip is not fully encrypted report their settings only when -http-addr names them': nodesWhere(
      (broken) => broken === null,
    ),
    'agents of a later version break rules that this one lacks': nodesWhere((broken) => broken?.some((name) => !known.has(name))),
    'failed agents cannot be asked': (checkRun.read(facts.members) ?? [])
      .filter(({ status }) => status === 'failed')
      .map(({ name }) => name),
  };
  for (const [reason, nodes] of Object.entries(unchecked)) if (nodes.length > 0) checkRun.leaveUnchecked(`${reason}: ${listOf(nodes)}`);
  return checkRun.conclude('production', `the settings of ${countOf(answers.length, 'agent')} pass ${countOf(rules.length, 'rule')}`);
}
