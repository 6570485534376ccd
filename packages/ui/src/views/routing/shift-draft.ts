import { type ConfigEntry, type DiscoveryChain, foldName, isSameName, type ServiceSplit } from '@lictor/protocol/internal';
import { formatWeight, targetsOf } from './chain.ts';
import type { ProposedSubset } from './groupings.ts';
import { type Measure, type Target, targetName } from './measure.ts';

/** Weights are counted in hundredths of a percent, as the servers do. */
const WHOLE = 10_000;
export const SPLITTABLE = ['http', 'http2', 'grpc'];

export interface ResolverEntry extends ConfigEntry {
  readonly DefaultSubset?: string;
  readonly Subsets?: Readonly<Record<string, { readonly Filter?: string; readonly OnlyPassing?: boolean }>>;
  readonly Failover?: Readonly<Record<string, unknown>>;
}

export interface SplitterEntry extends ConfigEntry {
  readonly Splits?: readonly ServiceSplit[];
}

/** The entries that a shift may write. One that does not exist has only its kind and name, and the index 0. */
export interface Entries {
  readonly defaults: ConfigEntry;
  readonly resolver: ResolverEntry;
  readonly splitter: SplitterEntry;
}

/** A row of the form. */
export interface ShiftTarget extends Target {
  readonly key: string;
  /** The stored split, whose other fields are kept. */
  readonly split: ServiceSplit | undefined;
  /** The resolver lacks the subset, and gets it when the target gets a weight. */
  readonly isNew: boolean;
}

/** The text of each weight, by the key of its target. */
export type Weights = ReadonlyMap<string, string>;

export interface Finding {
  readonly text: string;
  /** The form does not ask for confirmation while it has such a finding. */
  readonly isRefusal: boolean;
}

export interface EntryChange {
  readonly before: ConfigEntry;
  readonly after: ConfigEntry;
}

/** Lists the stored splits, then the subsets without a split, the proposed subsets that the resolver lacks, and the added services. */
export function shiftTargets(
  { resolver, splitter }: Entries,
  chain: DiscoveryChain,
  proposed: readonly ProposedSubset[],
  added: readonly string[],
): ShiftTarget[] {
  const own = splitter.Name;
  const subsets = new Map(Object.entries(resolver.Subsets ?? {}));
  const routed = targetsOf(chain);
  const targetOf = (service: string, subset: string, split?: ServiceSplit): ShiftTarget => {
    const isOwn = isSameName(service, own);
    const { Filter = '', OnlyPassing = false } = (isOwn && subsets.get(subset || (resolver.DefaultSubset ?? ''))) || {};
    const other = isOwn ? undefined : routed.find((each) => isSameName(each.service, service) && each.subset === subset);
    const selection = { filter: other?.filter ?? Filter, onlyPassing: other?.onlyPassing ?? OnlyPassing, place: other?.place };
    return { key: `${foldName(service)}/${subset}`, service, subset, ...selection, split, isNew: false };
  };
  const bare = (filter = ''): string => filter.replaceAll(/["`\s]/g, '');
  const missing = proposed.filter(
    ({ name, filter }) => !subsets.has(name) && ![...subsets.values()].some(({ Filter }) => bare(Filter) === bare(filter)),
  );
  const ofService = [
    ...Array.from(subsets.keys(), (name) => targetOf(own, name)),
    ...missing.map(({ name, filter }) => ({ ...targetOf(own, name), filter, isNew: true })),
  ];
  const all = [
    ...(splitter.Splits ?? []).map((split) => targetOf(split.Service || own, split.ServiceSubset ?? '', split)),
    ...(ofService.length > 0 ? ofService : [targetOf(own, '')]),
    ...added.map((service) => targetOf(service, '')),
  ];
  return all.filter(({ key }, position) => all.findIndex((each) => each.key === key) === position);
}

/** The weights that keep the traffic as it is. Without a splitter, the default subset has all of it, or else each instance the same share. */
export function presentWeights({ resolver, splitter }: Entries, measures: readonly Measure<ShiftTarget>[]): Weights {
  const parts = measures.map(({ target, healthy = 0 }) => {
    if (splitter.Splits !== undefined) return target.split?.Weight ?? 0;
    if (!isSameName(target.service, splitter.Name)) return 0;
    if (resolver.DefaultSubset) return Number(target.subset === resolver.DefaultSubset);
    return healthy;
  });
  const hundredths = splitter.Splits === undefined ? divide(100, parts).map((percent) => 100 * percent) : parts.map(scale);
  return new Map(measures.map(({ target }, position) => [target.key, String(hundredths[position]! / 100)]));
}

/** Gives one target a weight, and divides the rest among the others as it is divided now. */
export function rebalance(weights: Weights, key: string, percent: number): Weights {
  const others = [...weights].filter(([each]) => each !== key);
  const parts = others.map(([, text]) => weightOf(text) ?? 0);
  const rest = divide(100 - percent, parts);
  return new Map([...weights, ...others.map(([each], position) => [each, String(rest[position])] as const), [key, String(percent)]]);
}

/** Undefined for a text that is not a percentage with up to two decimals. */
export function weightOf(text: string | undefined = ''): number | undefined {
  return /^\d{1,3}(?:\.\d{0,2})?$/.test(text.trim()) && Number(text) <= 100 ? Number(text) : undefined;
}

/**
 * Finds what the servers would refuse, and what would fail calls although they accept it.
 * @param isFiltered whether the token may not see all instances
 */
export function findingsOf(
  { resolver, splitter }: Entries,
  measures: readonly Measure<ShiftTarget>[],
  weights: Weights,
  { protocol, isFiltered }: { readonly protocol: string; readonly isFiltered: boolean },
): Finding[] {
  const refusal = (text: string): Finding => ({ text, isRefusal: true });
  const invalid = measures.filter(({ target }) => weightOf(weights.get(target.key)) === undefined);
  const sum = measures.reduce((total, { target }) => total + scale(weightOf(weights.get(target.key)) ?? 0), 0);
  const findings = invalid.map(({ target }) =>
    refusal(`The weight of ${targetName(target)} must be a number from 0 to 100, with up to two decimals.`),
  );
  if (invalid.length === 0 && sum !== WHOLE)
    findings.push(refusal(`The weights add up to ${formatWeight(sum / 100)}, and must add up to 100 %.`));
  if (!SPLITTABLE.includes(protocol))
    findings.push(refusal(`Only requests can be split. Choose the protocol that ${splitter.Name} speaks.`));
  for (const { target, healthy } of measures) {
    const weight = weightOf(weights.get(target.key)) ?? 0;
    if (weight === 0 || healthy !== 0) continue;
    const isOwn = isSameName(target.service, splitter.Name);
    const failsOver = isOwn && [target.subset, '*'].some((name) => Object.hasOwn(resolver.Failover ?? {}, name));
    const seen = isFiltered ? ' that your token may see' : '';
    const effect = failsOver ? 'would go to its failover' : 'would fail';
    // Taking a part of the traffic away from a dead target must stay possible.
    const isRefusal = !failsOver && !isFiltered && weight > (target.split?.Weight ?? 0);
    findings.push({
      text: `${targetName(target)} has no healthy instance${seen}, so its ${formatWeight(weight)} of the calls ${effect}.`,
      isRefusal,
    });
  }
  return findings;
}

/**
 * Lists the writes in an order in which each state between them is valid, and only the last moves traffic: the protocol, the new subsets, and
 * the splitter. Fields that the form does not show stay as they are.
 * @param newProtocol empty when the protocol stays
 */
export function changesOf(
  { defaults, resolver, splitter }: Entries,
  targets: readonly ShiftTarget[],
  weights: Weights,
  newProtocol: string,
): EntryChange[] {
  const used = targets
    .map((target) => ({ ...target, Weight: weightOf(weights.get(target.key)) ?? 0 }))
    .filter(({ split, Weight }) => split !== undefined || Weight > 0);
  const created = used.filter(({ isNew }) => isNew).map(({ subset, filter }) => [subset, { Filter: filter }] as const);
  const Splits = used.map(({ split, Weight, service, subset }) =>
    split
      ? { ...split, Weight }
      : { Weight, ...(service !== splitter.Name && { Service: service }), ...(subset && { ServiceSubset: subset }) },
  );
  const changes: EntryChange[] = [];
  if (newProtocol !== '') changes.push({ before: defaults, after: { ...defaults, Protocol: newProtocol } });
  if (created.length > 0)
    changes.push({ before: resolver, after: { ...resolver, Subsets: { ...resolver.Subsets, ...Object.fromEntries(created) } } });
  if (used.some(({ split, Weight }) => Weight !== split?.Weight)) changes.push({ before: splitter, after: { ...splitter, Splits } });
  return changes;
}

function scale(weight: number): number {
  return Math.round(100 * weight);
}

/** Divides a whole number in proportion to the parts, so that the results add up to it. When all parts are 0, the first gets it. */
function divide(whole: number, parts: readonly number[]): number[] {
  const total = parts.reduce((sum, part) => sum + part, 0);
  let [passed, given] = [0, 0];
  return parts.map((part) => {
    passed += part;
    const share = (total === 0 ? whole : Math.round((whole * passed) / total)) - given;
    given += share;
    return share;
  });
}
