import { ACL_RESOURCES, closestTo, type HclDocument, InputError, parseInput } from '@lictor/protocol';
import { ACL_LEVELS, type AclLevel, hasNames, type PolicyRule } from './rule.ts';

type Path = readonly (string | number)[];
type Kind = Pick<PolicyRule, 'resource' | 'isPrefix'>;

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

/**
 * Reads the rules of a policy, in HCL or JSON. Unknown keys are refused, where Consul skips them: a misspelled `deny` must not go unnoticed.
 * @param file names the text in errors
 * @throws InputError with line and column
 */
export function parseRules(text: string, file = 'Rules'): readonly PolicyRule[] {
  const document = parseInput(text, file, 'hcl');
  const rules: PolicyRule[] = [];
  for (const [written, value] of Object.entries(document.value)) {
    const key = written.toLowerCase();
    if (IGNORED.test(key)) continue;
    const kind = KINDS.get(key);
    if (kind === undefined) throw unknownKey(document, [written], [...KINDS.keys()]);
    if (!hasNames(kind.resource)) {
      if (value !== '') rules.push({ ...kind, name: '', level: readLevel(document, [written], value, false) });
      continue;
    }
    for (const [path, byName] of blocksOf(document, [written], value)) {
      for (const [name, bodies] of Object.entries(byName)) {
        for (const [bodyPath, body] of blocksOf(document, [...path, name], bodies))
          rules.push(readRule(document, bodyPath, kind, name, body));
      }
    }
  }
  return rules;
}

/** HCL has a list of blocks where JSON has a list or one object. */
function blocksOf(document: HclDocument, path: Path, value: unknown): (readonly [Path, object])[] {
  if (Array.isArray(value)) return value.flatMap((each: unknown, index) => blocksOf(document, [...path, index], each));
  if (typeof value === 'object' && value !== null) return [[path, value]];
  throw fault(document, path, `expected a block with a name, such as ${path[0]} "name" { policy = "read" }`);
}

function readRule(document: HclDocument, path: Path, { resource, isPrefix }: Kind, name: string, body: object): PolicyRule {
  const known = resource === 'service' ? ['policy', 'intentions'] : ['policy'];
  const levels = new Map<string, AclLevel>();
  for (const [written, value] of Object.entries(body)) {
    const key = written.toLowerCase();
    if (!known.includes(key)) throw unknownKey(document, [...path, written], known);
    if (levels.has(key)) throw fault(document, [...path, written], `${key} is set twice`);
    if (value !== '') levels.set(key, readLevel(document, [...path, written], value, resource === 'key'));
  }
  const level = levels.get('policy');
  if (level === undefined) throw fault(document, path, `the rule for ${JSON.stringify(name)} has no policy`);
  const intentions = levels.get('intentions');
  return intentions === undefined ? { resource, name, isPrefix, level } : { resource, name, isPrefix, level, intentions };
}

function readLevel(document: HclDocument, path: Path, value: unknown, hasList: boolean): AclLevel {
  const levels = ACL_LEVELS.filter((level) => hasList || level !== 'list');
  const level = levels.find((each) => typeof value === 'string' && each === value.toLowerCase());
  if (level !== undefined) return level;
  throw fault(document, path, `Invalid ${path[0]} policy ${JSON.stringify(value)}: expected one of ${levels.join(', ')}`);
}

function unknownKey(document: HclDocument, path: Path, known: readonly string[]): InputError {
  const key = String(path.at(-1));
  if (ENTERPRISE.test(key)) return fault(document, path, `${key} rules belong to Consul Enterprise`);
  const meant = closestTo(key, known);
  const advice = meant === undefined ? `expected one of ${known.join(', ')}` : `did you mean ${meant}?`;
  return fault(document, path, `unknown key ${JSON.stringify(key)}: ${advice}`);
}

function fault(document: HclDocument, path: Path, message: string): InputError {
  return new InputError(message, { ...document.placeOf(path), key: '' });
}
