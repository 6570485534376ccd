import {
  type AgentSurvey,
  type DoctorCheck,
  type DoctorFinding,
  type Excerpt,
  formatDuration,
  MAX_FINDINGS,
} from '@lictor/protocol/internal';
import type { Fact, Facts } from './facts.ts';

/** A check notes what it finds, and returns the summary that is shown if it passes. It depends on nothing but the facts. */
export type Check = (facts: Facts, examination: CheckRun) => string;

const SEVERITIES: readonly DoctorFinding['Severity'][] = ['critical', 'warning', 'info'];
const MAX_LISTED_NAMES = 5;
const DAY_MS = 86_400_000;

/** Collects the outcome of one check. A check reads facts through it, so that a missing fact cannot pass unnoticed. */
export class CheckRun {
  readonly #findings: DoctorFinding[] = [];
  readonly #unchecked = new Set<string>();
  #omitted = 0;

  add(Severity: DoctorFinding['Severity'], Subject: string, Problem: string, Remedy: string): void {
    this.#findings.push({ Severity, Subject, Problem, Remedy });
  }

  leaveUnchecked(reason: string): void {
    this.#unchecked.add(reason);
  }

  read<Value>(fact: Fact<Value>): Value | undefined {
    if ('value' in fact) return fact.value;
    this.leaveUnchecked(fact.missing);
    return undefined;
  }

  /** Returns the items, each of which is to become a finding, and counts those that were left out. */
  readExcerpt<Item>(fact: Fact<Excerpt<Item>>): readonly Item[] {
    const { items = [], total = 0 } = this.read(fact) ?? {};
    this.#omitted += total - items.length;
    return items;
  }

  /** Returns the answers of the agents, and notes which of the `relevant` ones have given none. */
  readAnswers<Answer extends { readonly node: string }>(
    fact: Fact<AgentSurvey<Answer>>,
    isRelevant: (node: string) => boolean = () => true,
  ): readonly Answer[] {
    const survey = this.read(fact);
    if (survey === undefined) return [];
    const [earlier, unanswered] = [survey.earlier.filter(isRelevant), [...survey.silent, ...survey.unknown].filter(isRelevant)];
    if (earlier.length > 0) this.leaveUnchecked(`agents of an earlier version report nothing about themselves: ${listOf(earlier)}`);
    if (unanswered.length > 0) this.leaveUnchecked(`no answer from ${listOf(unanswered)}`);
    return survey.answers.filter(({ node }) => isRelevant(node));
  }

  conclude(ID: string, summary: string): DoctorCheck {
    const sorted = SEVERITIES.flatMap((severity) => this.#findings.filter(({ Severity }) => Severity === severity));
    const Status = sorted.length > 0 ? 'findings' : this.#unchecked.size > 0 ? 'incomplete' : 'passed';
    return {
      ID,
      Status,
      Summary: Status === 'passed' ? summary : '',
      Findings: sorted.slice(0, MAX_FINDINGS),
      Omitted: this.#omitted + Math.max(0, sorted.length - MAX_FINDINGS),
      Unchecked: [...this.#unchecked],
    };
  }
}

export function listOf(names: readonly string[]): string {
  const listed = names.slice(0, MAX_LISTED_NAMES).join(', ');
  return names.length > MAX_LISTED_NAMES ? `${listed} and ${names.length - MAX_LISTED_NAMES} more` : listed;
}

export function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function sizeOf(bytes: number): string {
  return bytes < 2 ** 30 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${(bytes / 2 ** 30).toFixed(1)} GiB`;
}

/** The length of a period, in days when it is long. */
export function periodOf(periodMs: number): string {
  const lengthMs = Math.abs(periodMs);
  return lengthMs >= 2 * DAY_MS ? `${Math.round(lengthMs / DAY_MS)} days` : formatDuration(Math.round(lengthMs / 1000) * 1000);
}

/** A name as one word of a shell command, because people paste remedies and others choose the names. */
export function shellWord(name: string): string {
  return /^[\w.:@/-]+$/.test(name) ? name : `'${name.replaceAll("'", `'\\''`)}'`;
}
