import { isObject } from '@lictor/base';
import { validateNodeMeta } from '@lictor/mesh/internal';
import {
  explainDuration,
  parseDuration,
  type PreparedQueryDefinition,
  type PreparedQueryRemoteRequest,
  type PreparedQueryService,
  rejected,
} from '@lictor/protocol/internal';
import {
  isPreparedQueryFields,
  MAX_LIST_ITEMS,
  MAX_NAME_LENGTH,
  MAX_REGEXP_LENGTH,
  MAX_TEXT_LENGTH,
  MAX_TOTAL_LENGTH,
} from '../../fsm/prepared-query/guards.ts';
import { REDACTED_TOKEN } from '../../queries/prepared-query.ts';

/**
 * Checks the rules that do not depend on the state. The command handler checks names, sessions and templates.
 * @throws LictorError `rejected`, with Consul's message
 */
export function validateQuery(query: PreparedQueryDefinition): void {
  const problem = findProblem(query);
  if (problem !== undefined) throw rejected(`Invalid prepared query: ${problem}`);
}

function findProblem(query: PreparedQueryDefinition): string | undefined {
  if (query.Name === '' && query.Template.Type === '' && query.Session === '') return 'Must be bound to a session';
  // A client that reads a query and writes it back would otherwise replace the token by the placeholder.
  if (query.Token === REDACTED_TOKEN) {
    return `Bad Token '${query.Token}', it looks like a query definition with a redacted token was submitted`;
  }
  return serviceProblem(query.Service) ?? ttlProblem(query.DNS.TTL) ?? sizeProblem(query);
}

function serviceProblem(service: PreparedQueryService): string | undefined {
  if (service.Service === '') return 'Must provide a Service name to query';
  const { NearestN: nearest, Datacenters: datacenters, Targets: targets } = service.Failover;
  if (nearest < 0) return `Bad NearestN '${nearest}', must be >= 0`;
  const hasTargets = targets !== null && targets.length > 0;
  if (hasTargets && (nearest !== 0 || (datacenters !== null && datacenters.length > 0))) {
    return 'Targets cannot be populated with NearestN or Datacenters';
  }
  const metaProblem = validateNodeMeta(service.NodeMeta, true);
  if (metaProblem !== undefined) return metaProblem;
  if (service.SamenessGroup !== '') return 'sameness-groups are an enterprise-only feature';
  const isAmbiguous = targets?.some((target) => target.Peer !== '' && target.Datacenter !== '') === true;
  return isAmbiguous ? 'a failover target cannot have both Peer and Datacenter' : undefined;
}

function ttlProblem(ttl: string): string | undefined {
  if (ttl === '') return undefined;
  const ttlMs = parseDuration(ttl);
  if (ttlMs === undefined) return `Bad DNS TTL '${ttl}': time: ${explainDuration(ttl)}`;
  return ttlMs < 0 ? `DNS TTL '${Math.round(ttlMs * 1e6)}', must be >=0` : undefined;
}

function sizeProblem(query: PreparedQueryDefinition): string | undefined {
  if (query.Name.length > MAX_NAME_LENGTH) return `Name is longer than ${MAX_NAME_LENGTH} characters`;
  if (query.Template.Regexp.length > MAX_REGEXP_LENGTH) return `Template.Regexp is longer than ${MAX_REGEXP_LENGTH} characters`;
  if (isPreparedQueryFields({ ...query, ID: 'any' })) return undefined;
  return `a list has more than ${MAX_LIST_ITEMS} items, a text more than ${MAX_TEXT_LENGTH} characters, or all together more than ${MAX_TOTAL_LENGTH}`;
}

/** Checks the sizes of a query from another datacenter, too. */
export function isRemoteRequest(value: unknown): value is PreparedQueryRemoteRequest {
  return isObject(value) && isPreparedQueryFields(value.query) && Number.isSafeInteger(value.limit) && typeof value.connect === 'boolean';
}
