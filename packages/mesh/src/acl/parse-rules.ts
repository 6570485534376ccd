import {
  ACL_RESOURCES,
  closestTo,
  type HclDocument,
  InputError,
  type InputPlace,
  parseTolerantInput,
  RepeatedValues,
} from '@lictor/protocol/internal';
import { ACL_LEVELS, type AclLevel, formatRule, hasNames, type PolicyRule } from './rule.ts';

type Path = readonly (string | number)[];
type Kind = Pick<PolicyRule, 'resource' | 'isPrefix'>;
/** A value with its place in the text. */
type Member = readonly [path: Path, value: unknown];

export interface ParsedPolicy {
  readonly rules: readonly PolicyRule[];
  /** The parts that are skipped or only tolerated, each with its line and column. */
  readonly warnings: readonly string[];
}

/** The kinds of rules by their key in a policy. */
const KINDS: ReadonlyMap<string, Kind> = new Map(
  ACL_RESOURCES.filter((resource) => resource !== 'intention').flatMap((resource) => {
    const exact: [string, Kind] = [resource, { resource, isPrefix: false }];
    return hasNames(resource) ? [exact, [`${resource}_prefix`, { resource, isPrefix: true }]] : [exact];
  }),
);
/** Consul still accepts the rules of its withdrawn v2 catalog, and ignores them. */
const IGNORED = /^identity(?:_prefix)?$/;
const ENTERPRISE = /^(?:(?:namespace|partition)(?:_prefix)?|sentinel)$/;
const MAX_WARNINGS = 20;

/**
 * Reads the rules of a policy, in HCL or JSON. Unknown keys are skipped, as in Consul, unless they deny something: a misspelled `deny` rule
 * must not go unnoticed.
 * @param file names the text in errors
 * @throws InputError with line and column
 */
export function parseRules(text: string, file?: string): readonly PolicyRule[] {
  return parsePolicy(text, file).rules;
}

/** Like `parseRules`, and also tells what was skipped. @throws InputError with line and column */
export function parsePolicy(text: string, file = 'Rules'): ParsedPolicy {
  return new PolicyReader(text, file).read();
}

/**
 * Rewrites rules from before Consul 1.4, in which every name was a prefix, in today's syntax.
 * @throws InputError with line and column
 */
export function translateLegacyRules(text: string, file?: string): string {
  return parseRules(text, file)
    .map((rule) => `${formatRule({ ...rule, isPrefix: hasNames(rule.resource) })}\n`)
    .join('');
}

class PolicyReader {
  readonly #warnings: string[] = [];
  readonly #document: HclDocument;

  constructor(text: string, file: string) {
    this.#document = parseTolerantInput(text, file, ({ detail }) => this.#warn(() => `${detail} (accepted, as in Consul)`));
  }

  read(): ParsedPolicy {
    const rules = Object.entries(this.#document.value).flatMap(([key, value]) => this.#readRules(key, value));
    return { rules, warnings: this.#warnings };
  }

  #readRules(key: string, value: unknown): PolicyRule[] {
    if (IGNORED.test(key.toLowerCase())) return [];
    const kind = KINDS.get(key.toLowerCase());
    if (kind === undefined) {
      this.#skip([[key], value], () => describeUnknownKey(key, [...KINDS.keys()]));
      return [];
    }
    if (!hasNames(kind.resource)) {
      const level = this.#readLevel(valuesOf([[key], value]), false);
      return level === undefined ? [] : [{ ...kind, name: '', level }];
    }
    return this.#blocksOf([[key], value]).flatMap(([path, byName]) =>
      Object.entries(byName).flatMap(([name, bodies]) => {
        if (name.toLowerCase() !== 'policy' || typeof bodies !== 'string')
          return this.#blocksOf([[...path, name], bodies]).map(([bodyPath, body]) => this.#readRule(bodyPath, kind, name, body));
        this.#skip([[...path, name], bodies], () => expectedBlock(key));
        return [];
      }),
    );
  }

  /** HCL has a list of blocks where JSON has a list or one object. */
  #blocksOf([path, value]: Member): (readonly [Path, object])[] {
    if (Array.isArray(value)) return Array.from<unknown>(value).flatMap((each, index) => this.#blocksOf([[...path, index], each]));
    if (typeof value === 'object' && value !== null) return [[path, value]];
    throw this.#fault(path, expectedBlock(String(path[0])));
  }

  #readRule(path: Path, { resource, isPrefix }: Kind, name: string, body: object): PolicyRule {
    const settings = new Map<string, Member[]>([['policy', []]]);
    if (resource === 'service') settings.set('intentions', []);
    for (const [key, value] of Object.entries(body)) {
      const earlier = settings.get(key.toLowerCase());
      if (earlier === undefined) this.#skip([[...path, key], value], () => describeUnknownKey(key, [...settings.keys()]));
      else settings.set(key.toLowerCase(), earlier.concat(valuesOf([[...path, key], value])));
    }
    const level = this.#readLevel(settings.get('policy') ?? [], resource === 'key');
    if (level === undefined) throw this.#fault(path, `the rule for ${JSON.stringify(name)} has no policy`);
    const intentions = this.#readLevel(settings.get('intentions') ?? [], false);
    return intentions === undefined ? { resource, name, isPrefix, level } : { resource, name, isPrefix, level, intentions };
  }

  /** Reads the values that a text gives one setting. The last one counts, as in Consul. */
  #readLevel(values: readonly Member[], hasList: boolean): AclLevel | undefined {
    const [path, value] = values.at(-1) ?? [[], ''];
    for (const earlier of values.slice(0, -1))
      if (earlier[1] !== value) this.#skip(earlier, () => 'the value is set twice, and only the last one counts');
    if (value === '') return undefined;
    if (value === null) {
      this.#skip([path, value], () => 'null is no policy');
      return undefined;
    }
    const levels = ACL_LEVELS.filter((level) => hasList || level !== 'list');
    const level = levels.find((each) => typeof value === 'string' && each === value.toLowerCase());
    if (level !== undefined) return level;
    throw this.#fault(path, `Invalid ${path[0]} policy ${JSON.stringify(value)}: expected one of ${levels.join(', ')}`);
  }

  /** @throws InputError when the skipped part denies something, because the policy would allow more than its author meant */
  #skip([path, value]: Member, reason: () => string): void {
    if (denies(value)) throw this.#fault(path, `${reason()} (a part that denies cannot be skipped)`);
    this.#warn(() => `${this.#fault(path, reason()).detail} (skipped)`);
  }

  /** Takes the warning as a function, because a policy may have thousands of skipped parts and only the first warnings are kept. */
  #warn(text: () => string): void {
    if (this.#warnings.length < MAX_WARNINGS) this.#warnings.push(text());
  }

  #fault(path: Path, message: string): InputError {
    const place: InputPlace = { ...this.#document.placeOf(path), key: '' };
    return new InputError(message, place);
  }
}

function valuesOf([path, value]: Member): Member[] {
  return value instanceof RepeatedValues ? Array.from(value, (each, index) => [[...path, index], each]) : [[path, value]];
}

function denies(value: unknown): boolean {
  if (typeof value === 'string') return value.trim().toLowerCase() === 'deny';
  return typeof value === 'object' && value !== null && Object.values(value).some(denies);
}

function describeUnknownKey(key: string, known: readonly string[]): string {
  if (ENTERPRISE.test(key)) return `${key} rules belong to Consul Enterprise`;
  const meant = closestTo(key, known);
  return `unknown key ${JSON.stringify(key)}: ${meant === undefined ? `expected one of ${known.join(', ')}` : `did you mean ${meant}?`}`;
}

function expectedBlock(key: string): string {
  return `expected a block with a name, such as ${key} "name" { policy = "read" }`;
}
