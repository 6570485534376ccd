import { memoised, messageOf } from '@lictor/base';
import { compileRegex, type Regex, regexSize } from '@lictor/mesh/internal';
import { NAME_PREFIX_MATCH, type PreparedQuery, type PreparedQueryDefinition, type PreparedQueryService } from '@lictor/protocol/internal';
import { checkNames, evaluateText, type Scope } from './evaluate-text.ts';
import { MAX_REGEXP_LENGTH, MAX_REGEXP_SIZE, MAX_TEXT_LENGTH } from './guards.ts';
import { type Expression, parseInterpolation } from './parse-text.ts';

type Templated = Pick<PreparedQueryDefinition, 'Name' | 'Template' | 'Service'>;

export interface Template {
  /** @param segment the network segment of the requesting agent. @throws Error */
  render(name: string, segment: string): PreparedQueryService;
}

export function isTemplate({ Template: { Type: type } }: Pick<PreparedQueryDefinition, 'Template'>): boolean {
  return type !== '';
}

/**
 * Parses all strings of the query and renders them once with the shortest name that the template matches, so that errors appear when the
 * query is written, not when it is executed.
 * @throws Error
 */
export function compileTemplate({ Name: prefix, Template: options, Service: service }: Templated): Template {
  if (options.Type !== NAME_PREFIX_MATCH) throw new Error(`Bad Template.Type '${options.Type}'`);
  const expressions = parseTexts(service);
  const regex = options.Regexp === '' ? undefined : compileNameRegex(options.Regexp);
  const render = (name: string, segment: string): PreparedQueryService => {
    const scope = scopeOf(prefix, name, segment, regex);
    const filled = mapTexts(service, (path, text) => evaluate(expressions.get(path), scope, path, text));
    return options.RemoveEmptyTags ? { ...filled, Tags: (filled.Tags ?? []).filter((tag) => tag !== '') } : filled;
  };
  const minimal = scopeOf(prefix, prefix, '', regex);
  mapTexts(service, (path, text) => {
    const expression = expressions.get(path);
    inContext(path, text, 'evaluation for', () => expression !== undefined && checkNames(expression, minimal));
    return text;
  });
  render(prefix, '');
  return { render };
}

/** The compiled template of a row. Rows are immutable, so each is compiled once. */
export const templateOf = memoised<PreparedQuery, Template>(compileTemplate);

function parseTexts(service: PreparedQueryService): ReadonlyMap<string, Expression> {
  const expressions = new Map<string, Expression>();
  mapTexts(service, (path, text) => {
    expressions.set(
      path,
      inContext(path, text, 'format', () => parseInterpolation(text)),
    );
    return text;
  });
  return expressions;
}

function compileNameRegex(pattern: string): Regex {
  if (pattern.length > MAX_REGEXP_LENGTH || regexSize(pattern) > MAX_REGEXP_SIZE) throw new Error('Bad Regexp: it is too large');
  try {
    return compileRegex(pattern);
  } catch (thrown) {
    throw new Error(`Bad Regexp: ${messageOf(thrown)}`, { cause: thrown });
  }
}

function scopeOf(prefix: string, name: string, segment: string, regex: Regex | undefined): Scope {
  const groups = regex?.groups(name) ?? [];
  return {
    variables: new Map([
      ['name.full', name],
      ['name.prefix', prefix],
      // As in Consul, the suffix is the whole name when its prefix differs by case.
      ['name.suffix', name.startsWith(prefix) ? name.slice(prefix.length) : name],
      ['agent.segment', segment],
    ]),
    functions: new Map([['match', (index) => groups[index] ?? '']]),
  };
}

function evaluate(expression: Expression | undefined, scope: Scope, path: string, text: string): string {
  if (expression === undefined) return text;
  const filled = inContext(path, text, 'evaluation for', () => evaluateText(expression, scope));
  if (filled.length > MAX_TEXT_LENGTH) throw new Error(`Bad evaluation for '${text}' in Service${path}: longer than ${MAX_TEXT_LENGTH}`);
  return filled;
}

function inContext<Result>(path: string, text: string, what: string, run: () => Result): Result {
  try {
    return run();
  } catch (thrown) {
    throw new Error(`Bad ${what} '${text}' in Service${path}: ${messageOf(thrown)}`, { cause: thrown });
  }
}

/**
 * Copies the query's service part and replaces every string by the result of `change`, which gets the string's path in Consul's notation
 * (`.Failover.Datacenters[0]`, `.NodeMeta[env]`).
 */
export function mapTexts(service: PreparedQueryService, change: (path: string, text: string) => string): PreparedQueryService {
  const list = (path: string, texts: readonly string[] | null): string[] | null =>
    texts === null ? null : texts.map((text, position) => change(`${path}[${position}]`, text));
  const map = (path: string, texts: Readonly<Record<string, string>> | null): Record<string, string> | null => {
    if (texts === null) return null;
    const changed = Object.create(null) as Record<string, string>;
    for (const key of Object.keys(texts)) changed[key] = change(`${path}[${key}]`, texts[key] ?? '');
    return changed;
  };
  const { Failover: failover } = service;
  return {
    Service: change('.Service', service.Service),
    SamenessGroup: change('.SamenessGroup', service.SamenessGroup),
    Failover: {
      NearestN: failover.NearestN,
      Datacenters: list('.Failover.Datacenters', failover.Datacenters),
      Targets:
        failover.Targets?.map(({ Peer: peer, Datacenter: datacenter }, position) => ({
          Peer: change(`.Failover.Targets[${position}].Peer`, peer),
          Datacenter: change(`.Failover.Targets[${position}].Datacenter`, datacenter),
        })) ?? null,
    },
    OnlyPassing: service.OnlyPassing,
    IgnoreCheckIDs: list('.IgnoreCheckIDs', service.IgnoreCheckIDs),
    Near: change('.Near', service.Near),
    Tags: list('.Tags', service.Tags),
    NodeMeta: map('.NodeMeta', service.NodeMeta),
    ServiceMeta: map('.ServiceMeta', service.ServiceMeta),
    Connect: service.Connect,
    Peer: change('.Peer', service.Peer),
  };
}
